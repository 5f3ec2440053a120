#!/usr/bin/env bash
# Runs every test: ./starling test [--fast|--no-install] [options of dotnet test].
# --fast leaves out what takes seconds or needs a process, a database, Python or a network namespace: the classes marked [Slow], and every
# test that needs a tool. The rest takes under a minute after the build.
# On Debian and its kin it first installs what the tests need beside the SDK, as root; elsewhere, or with --no-install, the tests whose
# tool is missing are skipped, with the reason. The last line is "N passed, N failed, N skipped".
set -euo pipefail

cd -- "$(dirname -- "$(readlink -f -- "${BASH_SOURCE[0]}")")/.."
logs=.starling/tests
passed=0 failed=0 skipped=0

# pytest and its kin for the package in Python; NumPy for the file formats; gRPC, torch and YAML for the client in Python; a data set of the examples; a database; kill and network namespaces;
# what reads compose files, metrics and dashboards; a browser and a proxy; the C++ loops that benchmarks compare with.
packages=(procps python3-numpy python3-grpcio python3-protobuf python3-torch python3-yaml python3-cryptography dataset-fashion-mnist postgresql
  iproute2 docker-compose prometheus chromium nginx g++ libtorch-dev libopenblas-dev python3-pytest python3-venv python3-pip mypy flake8)

say() { echo "starling test: $*" >&2; }

# Runs a step with its output in a log, which is shown when it fails.
quietly() {
  local log=$logs/$1.log
  "${@:2}" >"$log" 2>&1 </dev/null || { cat "$log"; return 1; }
}

install() {
  local missing=() package line
  for package in "${packages[@]}"; do
    [[ $(dpkg-query -W -f '${db:Status-Status}' "$package" 2>/dev/null) == installed ]] || missing+=("$package")
  done
  [[ ${#missing[@]} != 0 ]] || return 0
  line="apt-get install -y --no-install-recommends ${missing[*]}"
  if [[ $(id -u) != 0 ]]; then
    say "tests whose tools are missing are skipped; to run them: sudo $line"
    return 0
  fi
  say "$line"
  export DEBIAN_FRONTEND=noninteractive
  # Services that a package would start are not needed: tests start their own. A policy that is there already stays.
  local policy=/usr/sbin/policy-rc.d
  if [[ ! -e $policy ]]; then
    trap "rm -f $policy" EXIT
    printf '#!/bin/sh\nexit 101\n' >$policy
    chmod +x $policy
  fi
  quietly apt-update apt-get update && quietly apt-install $line || { say "the installation failed (see above)."; exit 1; }
}

# Runs one test project, says how it went and adds to the totals; shows what it printed when something failed, and each reason to skip.
run_suite() {
  local project=$1 name log code=0 begin=$SECONDS summary='Failed: +([0-9]+), Passed: +([0-9]+), Skipped: +([0-9]+)'
  name=$(basename -- "$project" .csproj)
  log=$logs/$name.log
  # A test that hangs fails, with its name, instead of keeping the others from running.
  dotnet test "$project" -c Release --no-build --logger "trx;LogFileName=$name.trx" --results-directory "$logs" \
    --blame-hang-timeout 10m --blame-hang-dump-type none "${@:2}" >"$log" 2>&1 </dev/null || code=$?
  local failed_here=1 passed_here=0 skipped_here=0
  if [[ $(<"$log") =~ $summary ]]; then
    failed_here=${BASH_REMATCH[1]} passed_here=${BASH_REMATCH[2]} skipped_here=${BASH_REMATCH[3]}
  elif grep -q 'No test matches' "$log"; then
    return
  fi
  # A run that broke off has told of no failure.
  [[ $code == 0 || $failed_here != 0 ]] || failed_here=1
  [[ $failed_here == 0 ]] || cat "$log"
  printf '%-32s %4d passed, %d failed, %d skipped in %d s\n' "$name" "$passed_here" "$failed_here" "$skipped_here" "$((SECONDS - begin))"
  [[ $skipped_here == 0 ]] || sed -n '/outcome="NotExecuted"/,/<\/UnitTestResult>/ s/.*<Message>\([^<]*\).*/  skipped: \1/p' "$logs/$name.trx" | sort | uniq -c
  passed=$((passed + passed_here)) failed=$((failed + failed_here)) skipped=$((skipped + skipped_here))
}

# The tests of the package in Python, with the tool that the others have built.
run_python() {
  local log=$logs/python.log begin=$SECONDS outcome
  /usr/bin/python3 -c 'import pytest, torch' 2>/dev/null || { say "the tests of the package in Python are skipped: Debian's python3-pytest and python3-torch are missing"; return; }
  STARLING="dotnet $PWD/tests/Client.Tests/bin/Release/net10.0/starling.dll" \
    /usr/bin/python3 -m pytest python/tests -q -p no:cacheprovider >"$log" 2>&1 </dev/null || true
  outcome=$(tail -n 1 "$log")
  local failed_here=0 passed_here=0 skipped_here=0
  [[ ! $outcome =~ ([0-9]+)\ passed ]] || passed_here=${BASH_REMATCH[1]}
  [[ ! $outcome =~ ([0-9]+)\ (failed|error) ]] || failed_here=${BASH_REMATCH[1]}
  [[ ! $outcome =~ ([0-9]+)\ skipped ]] || skipped_here=${BASH_REMATCH[1]}
  [[ $passed_here != 0 || $failed_here != 0 ]] || failed_here=1
  [[ $failed_here == 0 ]] || cat "$log"
  printf '%-32s %4d passed, %d failed, %d skipped in %d s\n' python "$passed_here" "$failed_here" "$skipped_here" "$((SECONDS - begin))"
  passed=$((passed + passed_here)) failed=$((failed + failed_here)) skipped=$((skipped + skipped_here))
}

mkdir -p "$logs"
if [[ ${1-} == --fast ]]; then
  set -- --filter 'Category!=Slow' "${@:2}"
elif [[ ${1-} == --no-install ]]; then
  shift
elif command -v dpkg-query >/dev/null; then
  install
else
  say "tests whose tools are missing are skipped: this system has no apt-get to install them with."
fi
begin=$SECONDS
say "building"
quietly build dotnet build Starling.slnx -c Release -v minimal || { say "the build failed (see above)."; exit 1; }
echo "build of all projects in $((SECONDS - begin)) s"
begin=$SECONDS
for project in tests/*/*.Tests.csproj; do run_suite "$project" "$@"; done
[[ $* == *--filter* ]] || run_python
echo "tests in $((SECONDS - begin)) s"
echo "$passed passed, $failed failed, $skipped skipped"
[[ $failed == 0 ]]
