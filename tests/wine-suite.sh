#!/usr/bin/env bash
# Builds the quick suite for win-x64 and runs it under Wine, with the .NET SDK for Windows. This is not part of CI.
#
#   tests/wine-suite.sh                  all test projects
#   tests/wine-suite.sh Client Server    some of them
#
# It needs the .NET 11 SDK, micromamba, and Wine 10, as in Debian 13. The build and the logs are in .starling/wine.
# The exit code is 1 if a test fails. Wine cannot create elliptic-curve keys, so the tests that need them fail with error 0x80090029.
set -euo pipefail

cd -- "$(dirname -- "${BASH_SOURCE[0]}")/.."
source tests/runner/wine.sh
projects=("$@")
((${#projects[@]} > 0)) || mapfile -t projects < <(basename -s .Tests tests/*.Tests)

[[ -d $home/sdk ]] || micromamba create -q -y -p "$home/sdk" --platform win-64 -c conda-forge dotnet-sdk=10 dotnet-aspnetcore=10 vc14_runtime
options=(-c Release -v quiet --artifacts-path "$home/suite" -p:StarlingTool=true -p:StarlingDevice=cpu -p:LibtorchPlatform=win-x64
  -p:UseCurrentRuntimeIdentifier=false -p:PublishReadyToRun=false -p:UseAppHost=false)
dotnet build Starling.slnx "${options[@]}"
dotnet publish src/Client --no-build -o "$home/suite/tool" "${options[@]}"

start_wine
# With Wine's own C++ runtime, an exception in libtorch leaves autograd turned off on its thread.
cp "$home"/sdk/{vcruntime140,msvcp140}*.dll "$WINEPREFIX/drive_c/windows/system32"
WINEDLLOVERRIDES+=';vcruntime140,vcruntime140_1,msvcp140=n'
export WINEPATH=Z:$home/sdk/dotnet DOTNET_ROOT=Z:$home/sdk/dotnet STARLING_TEST_TOOL=Z:$home/suite/tool/starling.dll
# Otherwise, libtorch's OpenMP runtime asks for a processor topology that Wine does not provide.
export KMP_AFFINITY=disabled
# Wine would start the host's /usr/bin/python3, and lose track of it.
export STARLING_PYTHON=python.exe
code=0
for project in "${projects[@]}"; do
  assembly=Z:$home/suite/bin/Starling.$project.Tests/release/Starling.$project.Tests.dll
  timeout 15m wine "$home/sdk/dotnet/dotnet.exe" test "$assembly" --filter 'Category!=Slow' </dev/null >"$home/$project.log" 2>&1 || code=1
  grep -E '^ +Failed |^(Passed|Failed)!|Aborted' "$home/$project.log" || code=1
done
exit $code
