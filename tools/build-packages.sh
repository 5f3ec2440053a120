#!/usr/bin/env bash
# Usage: tools/build-packages.sh [DIRECTORY]
# Builds the NuGet packages, the .NET tool, the Python source distribution and both platform wheels in DIRECTORY (default: artifacts/packages),
# with their checksums. It publishes nothing. It needs Linux, the .NET 11 SDK, binutils, and pip in $PYTHON (default: python3).
set -euo pipefail

root=$(dirname -- "$(readlink -f -- "${BASH_SOURCE[0]}")")/..
output=$(realpath -m -- "${1-$root/artifacts/packages}")
python=${PYTHON:-python3}
export DOTNET_NOLOGO=1 DOTNET_CLI_TELEMETRY_OPTOUT=1 MSBUILDDISABLENODEREUSE=1 StarlingDevice=cpu RestoreLockedMode=true
cd -- "$root"

if [[ -e $output ]]; then
  echo "build-packages.sh: $output exists. Delete it, or name another directory." >&2
  exit 2
fi
mkdir -p -- "$(dirname -- "$output")"
staging=$(mktemp -d -- "$output.XXXX")
trap 'rm -rf "$staging"' EXIT

# The tool's package and the wheels reuse this build. It is renewed, because ./starling ignores commits that leave the engine unchanged.
rm -f .starling/built
version=$(./starling --version)
[[ $version == *+* && $version != *-dirty ]] || echo "build-packages.sh: $version is not the build of a commit. Do not publish it." >&2

dotnet pack Starling.slnx -c Release -v minimal -o "$staging"
dotnet pack src/Client -v minimal -p:StarlingTool=true --artifacts-path .starling/build -o "$staging"
for engine in binary manylinux; do
  "$python" -m pip wheel --quiet --no-deps --no-index --config-settings engine=$engine --wheel-dir "$staging" ./python
done
PYTHONPATH=python/build "$python" -B -c 'import sys, wheel_of_checkout; wheel_of_checkout.build_sdist(sys.argv[1])' "$staging"

(cd "$staging" && sha256sum -- *.nupkg *.whl *.tar.gz >SHA256SUMS)
chmod 755 "$staging"
mv -- "$staging" "$output"
echo "Starling $version is in $output"
