#!/usr/bin/env bash
# What `./starling test` runs. The last line of its output is "N passed, N failed, N skipped".
set -euo pipefail

cd -- "$(dirname -- "$(readlink -f -- "${BASH_SOURCE[0]}")")/.."

usage() {
  cat <<'END'
Usage: ./starling test [--fast | --slow | --all] [--no-install] [--filter EXPRESSION] [options of dotnet test]

Without options, runs the quick suite, which needs only the .NET SDK.

  --fast        Run the quick suite without its integration tests.
  --slow        Run the slow suite: PostgreSQL, clusters, chaos, the browser, Python, packaging, documentation and examples.
                First install what it needs (tests/install.sh).
  --all         Run both suites.
  --no-install  Install nothing. Tests whose tools are missing are reported as skipped.
  --filter      Run the .NET tests that match, for example --filter FullyQualifiedName~Codec. Unless you name a suite, this
                searches both and installs nothing.

Exit code: 0 if no test failed, 1 if one did, 2 if the options are wrong or select no test.
END
}

say() { echo "starling test: $*" >&2; }

reject() {
  say "$*"
  exit 2
}

read_options() {
  suite='' filter='' install=true options=()
  while (($#)); do
    case $1 in
      --fast | --slow | --all)
        [[ -z $suite || $suite == "${1#--}" ]] || reject "--$suite and $1 exclude each other. Give one of them."
        suite=${1#--}
        ;;
      --no-install) install=false ;;
      --filter | --filter=*)
        if [[ $1 == *=* ]]; then filter=${1#*=}; else filter=${2-} && shift; fi
        [[ -n $filter ]] || reject "--filter needs an expression, for example --filter FullyQualifiedName~Codec."
        ;;
      -h | --help) usage && exit ;;
      *) options+=("$1") ;;
    esac
    shift
  done
  [[ -n $suite || -n $filter ]] || suite=quick
}

# Analysers take a third of the build's time and find no test failure. .ci/run and `dotnet build` run them.
build() {
  local begin=$SECONDS log=$logs/build.log
  ./starling --version >/dev/null
  say "building the tests"
  if ! dotnet build Starling.slnx -c Release -v minimal -p:RunAnalyzers=false >"$log" 2>&1 </dev/null; then
    cat "$log"
    say "the build failed (see above)."
    exit 1
  fi
  echo "build in $((SECONDS - begin)) s"
}

# Prints one line for a finished job, and keeps its counts for the totals. Its log is shown if something failed.
report() {
  local name=$1 passed=$2 failed=$3 skipped=$4 seconds=$5 reasons=${6-} line
  echo "$passed $failed $skipped" >"$logs/$name.counts"
  printf -v line '%-36s %4d passed, %d failed, %d skipped in %d s' "$name" "$passed" "$failed" "$skipped" "$seconds"
  [[ $failed == 0 ]] || line=$(<"$logs/$name.log")$'\n'$line
  echo "$line${reasons:+$'\n'$reasons}"
}

# Runs the tests of one project that belong to a category and match the user's filter.
run_dotnet() {
  local project=Starling.$1.Tests selection=$2 name=$1${3-} code=0 begin=$SECONDS passed=0 failed=0 skipped=0 reasons=''
  local log=$logs/$name.log summary='Failed: +([0-9]+), Passed: +([0-9]+), Skipped: +([0-9]+)'
  [[ -z $filter ]] || selection="${selection:+($selection)&}($filter)"
  # A test that hangs fails with its name, instead of blocking the others.
  dotnet test "tests/$1.Tests/bin/Release/net10.0/$project.dll" ${selection:+--filter "$selection"} --logger "trx;LogFileName=$name.trx" \
    --results-directory "$logs" --blame-hang-timeout 10m --blame-hang-dump-type none "${options[@]}" >"$log" 2>&1 </dev/null || code=$?
  if [[ $(<"$log") =~ $summary ]]; then
    failed=${BASH_REMATCH[1]} passed=${BASH_REMATCH[2]} skipped=${BASH_REMATCH[3]}
  elif [[ $code == 0 ]] && grep -q 'No test matches' "$log"; then
    return
  else
    code=1
  fi
  # A test host that crashed reports no failed test.
  [[ $code == 0 || $failed != 0 ]] || failed=1
  [[ $skipped == 0 ]] ||
    reasons=$(sed -n '/outcome="NotExecuted"/,/<\/UnitTestResult>/ s/.*<Message>\([^<]*\).*/skipped: \1/p' "$logs/$name.trx" | sort | uniq -c)
  report "$name" "$passed" "$failed" "$skipped" $((SECONDS - begin)) "$reasons"
}

# Runs the tests of the Python package with STARLING_PYTHON.
run_pytest() {
  local name=python${1-} code=0 begin=$SECONDS passed=0 failed=0 skipped=0 outcome
  local log=$logs/$name.log
  [[ -z $filter ]] || return 0
  if ! "$STARLING_PYTHON" -c 'import importlib.util as u; exit(not all(map(u.find_spec, ["pytest", "torch"])))' >"$log" 2>&1; then
    echo "$STARLING_PYTHON is missing, or lacks pytest or torch" >>"$log"
    [[ ${STARLING_TEST_NO_SKIP-} != 1 ]] || failed=1
    report "$name" 0 $failed "$(cat python/tests/test_*.py | grep -c '^def test_')" 0 "        skipped: $(tail -n 1 "$log")"
    return
  fi
  STARLING="dotnet '$PWD/.starling/tool/starling.dll'" STARLING_TEST_CACHE=$scratch/cache \
    "$STARLING_PYTHON" -m pytest python/tests -q -rs -p no:cacheprovider --durations 10 --basetemp "$scratch/$name" >"$log" 2>&1 </dev/null || code=$?
  outcome=$(tail -n 1 "$log")
  [[ ! $outcome =~ ([0-9]+)\ passed ]] || passed=${BASH_REMATCH[1]}
  [[ ! $outcome =~ ([0-9]+)\ failed ]] || failed=${BASH_REMATCH[1]}
  [[ ! $outcome =~ ([0-9]+)\ error ]] || failed=$((failed + BASH_REMATCH[1]))
  [[ ! $outcome =~ ([0-9]+)\ skipped ]] || skipped=${BASH_REMATCH[1]}
  [[ $code == 0 || $failed != 0 ]] || failed=1
  report "$name" "$passed" "$failed" "$skipped" $((SECONDS - begin)) "$(sed -n 's/^SKIPPED /        skipped: /p' "$log")"
}

# Repeats the Python tests with the current PyTorch. Without such a Python they are skipped, also in CI.
run_with_current_python() {
  local project
  export STARLING_PYTHON=${STARLING_TEST_PYTHON:-$PWD/.starling/python/bin/python3}
  if [[ -z ${STARLING_TEST_PYTHON-} && ! -f .starling/python/packages.txt ]]; then
    say "there is no Python with the current PyTorch. Put micromamba on the PATH, or name such a Python in STARLING_TEST_PYTHON."
    export STARLING_TEST_NO_SKIP=0
  fi
  run_pytest -current-pytorch
  for project in "${projects[@]}"; do
    run_dotnet "$project" Category=Python -current-pytorch
  done
}

# Everything but the server's tests, at a lower priority: some of those have deadlines.
run_busy_tests() {
  local project
  renice -n 3 -p $BASHPID >/dev/null 2>&1 || true
  for project in "${projects[@]}"; do
    [[ $project == Server ]] || run_dotnet "$project" "$1"
  done
  if [[ $suite == slow || $suite == all ]]; then
    run_pytest
    run_with_current_python
  fi
}

# The server's tests mostly wait for timers, so they run beside the others. Unlike background jobs, a pipeline stops on Ctrl-C.
run_suite() {
  { run_dotnet Server "$1" >&3 | run_busy_tests "$1"; } 3>&1
}

summarise() {
  local passed failed skipped
  read -r passed failed skipped < <(find "$logs" -name '*.counts' -exec cat {} + | awk '{ p += $1; f += $2; s += $3 } END { print p + 0, f + 0, s + 0 }')
  ((passed + failed + skipped > 0)) || reject "no test${suite:+ of the $suite suite} matches the filter '$filter'. Try --filter FullyQualifiedName~PART_OF_A_NAME."
  if [[ $suite == quick || $suite == fast ]]; then
    echo "./starling test --all adds PostgreSQL, clusters, chaos, the browser, Python, packaging, documentation and examples, and installs their tools."
  fi
  echo "$passed passed, $failed failed, $skipped skipped"
  [[ $failed == 0 ]]
}

read_options "$@"
if [[ -n ${STARLING_TEST_PYTHON-} ]]; then
  STARLING_TEST_PYTHON=$(command -v -- "$STARLING_TEST_PYTHON") || reject "STARLING_TEST_PYTHON names no program. Set it to the path of a Python with PyTorch."
fi
declare -A selections=([fast]='Category!=Slow&Category!=Integration' [quick]='Category!=Slow' [slow]='Category=Slow' [all]='')
mapfile -t projects < <(basename -s .Tests tests/*.Tests)
logs=.starling/tests/${suite:-all}
scratch=$(mktemp -d)
trap 'rm -rf "$scratch"' EXIT
rm -rf "$logs"
mkdir -p "$logs"
export STARLING_PYTHON=/usr/bin/python3

if [[ $install == true && ($suite == slow || $suite == all) ]]; then
  begin=$SECONDS
  tests/install.sh
  echo "installation in $((SECONDS - begin)) s"
fi
build
begin=$SECONDS
run_suite "${selections[${suite:-all}]}"
echo "tests in $((SECONDS - begin)) s"
summarise
