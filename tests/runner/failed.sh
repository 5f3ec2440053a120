# shellcheck shell=bash disable=SC2034
# `./starling test --failed`. The file .starling/tests/last-run lists the directories with the results of the last run.
declare logs name filter is_built_with_tool

# Saves what is needed to repeat the current job. The arguments are its command.
record_job() {
  local job_command=("$@") job_filter=$filter job_is_built_with_tool=$is_built_with_tool
  declare -p job_command job_filter job_is_built_with_tool >"$logs/$name.job"
}

# Adds a job of the last run, narrowed to its failed tests if it named any. The argument is the path of its files without an extension.
add_failed_job() {
  local job_command job_filter job_is_built_with_tool listed tests stage name=${1##*/}
  # shellcheck disable=SC1090
  source "$1.job"
  # The stages of .ci/run have jobs of the same name.
  stage=$(basename "${1%/*}")
  [[ $stage == failed ]] || name+=-$stage
  listed=$(python3 tests/runner/failures.py "$1")
  mapfile -t tests <<<"$listed"
  if [[ -n $listed && ${job_command[0]} == *_pytest ]]; then
    job_command=("${job_command[@]:0:2}" "${tests[@]}")
  elif [[ -n $listed ]]; then
    job_filter=$(IFS='|' && echo "${tests[*]/#/FullyQualifiedName=}")
  fi
  [[ $job_is_built_with_tool == true ]] || with_python=true
  job_filters["$name"]=$job_filter
  add_job "$name" "${job_command[@]}"
}

add_failed_jobs() {
  local folder counts failures
  command -v python3 >/dev/null || reject "--failed needs python3 to read the results. Install it, or name the tests with --filter."
  [[ -f .starling/tests/last-run ]] || reject "no tests have run yet. Run ./starling test first."
  jobs=()
  while IFS= read -r folder; do
    for counts in "$folder"/*.counts; do
      [[ -f $counts ]] || continue
      read -r _ failures _ <"$counts"
      [[ $failures == 0 ]] || add_failed_job "${counts%.counts}"
    done
  done <.starling/tests/last-run
  ((${#jobs[@]} == 0)) || return 0
  echo "No test failed in the last run."
  exit 0
}
