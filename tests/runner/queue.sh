# shellcheck shell=bash
# Runs jobs side by side, and shows their progress. tests/run.sh sources this file.
declare scratch logs
# The jobs whose filter differs from that of the command line.
declare -A job_filters=()

# One lane for each core, as far as the memory allows: the largest test host needs 3 GB. There are at least two, because tests wait.
count_lanes() {
  local cores by_memory=2
  cores=$(OMP_NUM_THREADS='' nproc)
  [[ ! -r /proc/meminfo ]] || by_memory=$(awk '/^MemTotal:/ { print int($2 / 3900000) }' /proc/meminfo)
  ((cores <= by_memory)) || cores=$by_memory
  echo $((cores > 2 ? cores : 2))
}

# Prints text in place of the progress line.
print() {
  printf '%s%s\n' "${erase_line-}" "$1"
}

# In a terminal, redraws one line every second with the elapsed time, the phase and the running jobs.
start_progress() {
  mkdir "$scratch/running"
  [[ -t 1 && ${TERM-dumb} != dumb ]] || return 0
  erase_line=$'\r\e[K'
  while sleep 1 && kill -0 $$; do
    draw_progress
  done 2>/dev/null &
  progress_process=$!
}

draw_progress() {
  local running line columns
  running=$(ls "$scratch/running")
  columns=$(stty size </dev/tty | cut -d ' ' -f 2) || columns=0
  ((columns > 0)) || columns=80
  printf -v line '%d:%02d %s%s' $((SECONDS / 60)) $((SECONDS % 60)) "$(<"$scratch/phase")" "${running:+: ${running//$'\n'/, }}"
  printf '%s%s' "$erase_line" "${line:0:columns-1}"
}

stop_progress() {
  [[ -n ${progress_process-} ]] || return 0
  kill "$progress_process" 2>/dev/null || true
  wait "$progress_process" 2>/dev/null || true
  printf '%s' "$erase_line"
  progress_process=''
}

begin_phase() {
  echo "$1" >"$scratch/phase"
  [[ -n ${progress_process-} ]] || say "$1"
}

# Runs a command that sets the variables passed, failed, skipped and reasons, and writes to the file $log. Prints one line, after the log
# if something failed. A job counts as failed until it has reported, so an error in these scripts cannot hide tests.
run_job() {
  local name=$1 passed=0 failed=0 skipped=0 reasons='' begin=$SECONDS cpu line
  local log=$logs/$name.log filter=${job_filters[$name]-$filter}
  shift
  # The test runners handle Ctrl-C and exit normally, so the queue would continue with the next job.
  trap 'exit 130' INT
  echo "0 1 0 0 0" >"$logs/$name.counts"
  record_job "$@"
  touch "$scratch/running/$name"
  # Some of the server's tests have real deadlines, so all others yield the CPU to them.
  [[ $name == Server* ]] || renice -n 2 -p $BASHPID >/dev/null 2>&1 || true
  "$@"
  rm "$scratch/running/$name"
  times >"$scratch/$name.times"
  cpu=$(tail -n 1 "$scratch/$name.times" | awk -F '[ms ]+' '{ printf "%d", 60 * ($1 + $3) + $2 + $4 }')
  echo "$passed $failed $skipped $((SECONDS - begin)) $cpu" >"$logs/$name.counts"
  ((passed + failed + skipped > 0)) || return 0
  printf -v line '%-26s %4d passed, %d failed, %d skipped in %d s (CPU %d s)' "$name" $passed $failed $skipped $((SECONDS - begin)) "$cpu"
  [[ $failed == 0 ]] || line=$(<"$log")$'\n'$line
  print "$line${reasons:+$'\n'$reasons}"
}

# Runs each job that no other lane has taken.
run_lane() {
  local number
  for number in "${!jobs[@]}"; do
    if [[ $number == "${extra_lane_from-}" ]] && mkdir "$scratch/extra-lane" 2>/dev/null; then
      run_lanes 2
      return
    fi
    mkdir "$scratch/job-$number" 2>/dev/null || continue
    echo "testing ($((number + 1)) of ${#jobs[@]} jobs started)" >"$scratch/phase"
    (eval "run_job ${jobs[number]}")
  done
}

# Unlike background jobs, a pipeline stops on Ctrl-C.
run_lanes() {
  if (($1 == 1)); then
    run_lane
  else
    { run_lane >&3 | run_lanes $(($1 - 1)); } 3>&1
  fi
}

# Gives the jobs that are added from now on one more lane.
add_lane() {
  extra_lane_from=${#jobs[@]}
}

# Adds a job to the queue: a name, and a command for run_job. Add the longest jobs first.
add_job() {
  jobs+=("${*@Q}")
}
