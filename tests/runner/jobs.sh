# shellcheck shell=bash disable=SC2034
# The commands of the jobs. They read and set the variables of run_job in queue.sh.
declare scratch in_memory logs name log filter options is_built_with_tool

locate_assembly() {
  if [[ $is_built_with_tool == true ]]; then
    echo ".starling/build/bin/Starling.$1.Tests/release/Starling.$1.Tests.dll"
  else
    echo "tests/$1.Tests/bin/Release/net11.0/Starling.$1.Tests.dll"
  fi
}

# Runs the tests of one project that match a selection and the user's filter.
run_dotnet() {
  local project=$1 selection=$2 code=0 summary='Failed: +([0-9]+), Passed: +([0-9]+), Skipped: +([0-9]+)'
  [[ -z $filter ]] || selection="${selection:+($selection)&}($filter)"
  [[ $project != Training ]] || unset OMP_WAIT_POLICY
  timeout --foreground 1h dotnet test "$(locate_assembly "$project")" ${selection:+--filter "$selection"} --logger "trx;LogFileName=$name.trx" \
    --results-directory "$logs" "${options[@]}" >"$log" 2>&1 </dev/null || code=$?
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
}

# Runs tests of the Python package with an interpreter. The other arguments are those of pytest.
run_pytest() {
  local code=0 outcome temporary=${in_memory:-$scratch}/$name
  export STARLING_PYTHON=$1
  shift
  if ! has_pytest "$STARLING_PYTHON"; then
    echo "$STARLING_PYTHON is missing, or lacks pytest or torch" >"$log"
    reasons="        skipped: $(<"$log")"
    skipped=$(cat "${@%%::*}" 2>/dev/null | grep -c '^def test_') || true
    [[ ${STARLING_TEST_NO_SKIP-} != 1 ]] || failed=1
    return
  fi
  STARLING="dotnet '$PWD/.starling/tool/starling.dll'" STARLING_TEST_CACHE=$scratch/cache "$STARLING_PYTHON" -m pytest "$@" \
    -q -rsfE -p no:cacheprovider --junitxml "$logs/$name.xml" --basetemp "$temporary" >"$log" 2>&1 </dev/null || code=$?
  rm -rf "$temporary" 2>/dev/null || true
  # Warnings can follow the summary. Without a summary, the job has failed.
  outcome=$(grep -E '^(=+ )?([0-9]+ [a-z]+|no tests ran).* in [0-9.]+s' "$log" | tail -n 1) || code=1
  [[ ! $outcome =~ ([0-9]+)\ passed ]] || passed=${BASH_REMATCH[1]}
  [[ ! $outcome =~ ([0-9]+)\ failed ]] || failed=${BASH_REMATCH[1]}
  [[ ! $outcome =~ ([0-9]+)\ error ]] || failed=$((failed + BASH_REMATCH[1]))
  [[ ! $outcome =~ ([0-9]+)\ skipped ]] || skipped=${BASH_REMATCH[1]}
  # With code 5, no test was selected.
  [[ $code == 0 || $code == 5 || $failed != 0 ]] || failed=1
  reasons=$(sed -n 's/^SKIPPED /        skipped: /p' "$log")
}

has_pytest() { "$1" -c 'import importlib.util as u; exit(not all(map(u.find_spec, ["pytest", "torch"])))' 2>/dev/null; }

has_current_python() { [[ -n ${STARLING_TEST_PYTHON-} || -f .starling/python/packages.txt ]]; }

locate_current_python() { echo "${STARLING_TEST_PYTHON:-$PWD/.starling/python/bin/python3}"; }

# Repeats the .NET tests that involve Python with the current PyTorch. Without one, they are skipped, also in CI.
repeat_dotnet() {
  has_current_python || export STARLING_TEST_NO_SKIP=0
  STARLING_PYTHON=$(locate_current_python) STARLING_TEST_SECOND_PASS=1 run_dotnet "$1" Category=Python
}

# Repeats with Debian's Python what python/tests/current-pytorch-only.txt does not list. The first argument is the form, `full` or `short`.
# The short form runs only those of them that python/tests/oldest-pytorch.txt lists.
repeat_pytest() {
  [[ ${STARLING_TEST_BOTH_PYTHONS-} == 1 ]] || export STARLING_TEST_SECOND_PASS=1 STARLING_TEST_FORM=$1
  shift
  run_pytest /usr/bin/python3 "$@"
}

# Runs the full form of tests that --long shortens.
run_full_pytest() {
  STARLING_TEST_FORM=full run_pytest "$(locate_main_python)" "$@"
}

# Runs a command, and counts it as one test.
run_check() {
  if "$@" >"$log" 2>&1 </dev/null; then passed=1; else failed=1; fi
}
