#!/usr/bin/env bash
# Usage: tools/build-device-package.sh [FILE]
# Builds a self-contained Starling for 64-bit ARM Linux as FILE (default: artifacts/starling-linux-arm64.tar.gz). It includes the .NET
# runtime, and needs neither libtorch nor Python. The build needs the .NET 11 SDK, and network access to download NuGet packages.
set -euo pipefail

root=$(dirname -- "$(readlink -f -- "${BASH_SOURCE[0]}")")/..
output=$(realpath -m -- "${1-$root/artifacts/starling-linux-arm64.tar.gz}")
export DOTNET_NOLOGO=1 DOTNET_CLI_TELEMETRY_OPTOUT=1 MSBUILDDISABLENODEREUSE=1 StarlingDevice=cpu
cd -- "$root"

if [[ -d $output ]]; then
  echo "build-device-package.sh: $output is a directory. Name a file, such as $output/starling.tar.gz." >&2
  exit 2
fi
mkdir -p -- "$(dirname -- "$output")"
staging=$(mktemp -d -- "$output.XXXX")
trap 'rm -rf "$staging"' EXIT

dotnet publish src/Client -v minimal --runtime linux-arm64 --self-contained -p:StarlingTool=true \
  --artifacts-path .starling/device -o "$staging/starling"
tar -czf "$staging/package" -C "$staging" --owner=0 --group=0 --mode=a+rX starling
mv -- "$staging/package" "$output"
echo "The package is $output. Unpack it on the device, and run starling/starling."
