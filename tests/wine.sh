#!/usr/bin/env bash
# Publishes Starling for win-x64 and runs it under Wine. This is not part of CI.
#
#   tests/wine.sh              build, then check
#   tests/wine.sh --no-build   check the previous build
#
# It needs the .NET 11 SDK and Debian's wine and wine64. The build, the Wine prefix and the logs are in .starling/wine.
# The server listens on 127.0.0.1, ports 5380 and 5381. The exit code is 1 if a check fails.
set -euo pipefail

cd -- "$(dirname -- "${BASH_SOURCE[0]}")/.."
source tests/runner/wine.sh
root=$PWD
expected=$(sed -n 's/^final hash: *//p' README.md | head -n 1)

starling() { timeout 300 wine "$home/tool/starling.exe" "$@" </dev/null 2>&1 | tr -d '\r'; }

# check NAME PATTERN ARGUMENT...: runs the tool, which must succeed and print a line that matches.
check() {
  local name=$1 pattern=$2
  shift 2
  if ! starling "$@" >"$name.log" || ! grep -qE -- "$pattern" "$name.log"; then
    cat "$name.log" >&2
    fail "$name: 'starling $*' failed, or did not print '$pattern'."
  fi
  echo "ok  $name: $(grep -E -- "$pattern" "$name.log" | head -n 1)"
}

# A program holds report.html open while Starling replaces it.
check_open_reader() {
  timeout 60 wine cmd /c "ping -n 8 127.0.0.1 <${1//\//\\}\\report.html" </dev/null >reader.log 2>&1 &
  local reader=$! attempt
  for ((attempt = 0; attempt < 100; attempt++)); do [[ -s reader.log ]] || sleep 0.1; done
  check open-reader '^report: ' report "$1"
  wait $reader || true
}

# TLS is not checked, because Wine 8 cannot import a private key from PEM.
check_server() {
  local url=http://127.0.0.1:5380 attempt
  timeout 300 wine "$home/tool/starling.exe" serve --urls "$url,http://127.0.0.1:5381" --data server </dev/null >server.log 2>&1 &
  for ((attempt = 0; attempt < 60; attempt++)); do
    if grep -qs '^HTTP: ' server.log; then break; fi
    kill -0 $! 2>/dev/null || fail "the server ended: $(<server.log)"
    sleep 1
  done
  check serve "^final hash: +$expected" run quickstart.yaml --server "$url" --out served
}

if [[ ${1-} != --no-build ]]; then
  dotnet publish src/Client -v quiet -r win-x64 -o "$home/tool" --artifacts-path "$home/build" \
    -p:StarlingTool=true -p:SelfContained=true -p:PublishReadyToRun=false -p:StarlingDevice=cpu
fi
rm -rf "$home/work"
mkdir "$home/work"
cd "$home/work"
cp "$root/examples/quickstart.yaml" .
cp "$root/examples/diloco/"{diloco.yaml,links.csv} .

start_wine
check run "^final hash: +$expected" run quickstart.yaml --out whole
check verify 'identical' verify whole/quickstart/*
check first-rounds '^final hash: ' run quickstart.yaml --set rounds=10 --out resumed
check resume "^final hash: +$expected" resume resumed/quickstart/* --rounds 30
check study '^ *quickstart ' run quickstart.yaml --set rounds=5 --seeds 2 --out study
check verify-study 'identical' verify study/study.zip
check advise '^links.csv is an input' advise diloco.yaml --links LINKS.CSV --steps 8 --out .
cmp links.csv "$root/examples/diloco/links.csv"
check_open_reader whole/quickstart/*
check_server
