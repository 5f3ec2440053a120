# shellcheck shell=bash
# The Wine prefix and the settings that tests/wine.sh and tests/wine-suite.sh share.

home=$PWD/.starling/wine
export WINEPREFIX=$home/prefix WINEDEBUG=${WINEDEBUG:--all} WINEDLLOVERRIDES='mshtml,winemenubuilder.exe=' DOTNET_NOLOGO=1 MSBUILDDISABLENODEREUSE=1
export DOTNET_CLI_TELEMETRY_OPTOUT=1
# Otherwise the .NET runtime crashes under Wine 8 when it frees a dynamic method, which a server does at startup.
export DOTNET_EnableWriteXorExecute=0
# Wine does not preserve the AVX-512 registers of a thread that the garbage collector interrupts, which silently changes results.
export DOTNET_EnableAVX512=0

fail() {
  echo "$0: $*" >&2
  exit 1
}

stop_wine() {
  # This ends only the processes of this prefix.
  wineserver --kill || true
  # `dotnet format` would follow Wine's links to the root and home directories, and search them.
  find "$WINEPREFIX" -type l -lname '/*' -delete
}

start_wine() {
  trap stop_wine EXIT
  [[ -d $WINEPREFIX ]] || wineboot --init >"$home/wineboot.log" 2>&1
  ln -sfn / "$WINEPREFIX/dosdevices/z:"
  wine --version 2>/dev/null
}

command -v wine >/dev/null || fail "Wine is missing. On Debian, install it with: apt-get install wine wine64"
mkdir -p "$home"
