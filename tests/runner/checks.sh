# shellcheck shell=bash
# The jobs of `./starling test --checks`.

lint() (
  code=0
  dotnet format whitespace . --folder --verify-no-changes --include src/ tests/ bench/ --exclude tests/stored/ '**/obj/' || code=1
  shellcheck --severity=warning --external-sources starling .ci/run deploy/*.sh deploy/*/*.sh tests/*.sh tests/{coverage,runner}/*.sh tools/*.sh \
    studies/papers/*.sh studies/papers/*/*.sh || code=1
  tests/lint-javascript.sh || code=1
  mypy --strict tools/docs tests/runner || code=1
  mypy --strict --disable-error-code import studies/papers/*.py examples/clients/loop/*.py || code=1
  cd python || exit
  mypy --python-executable /usr/bin/python3 || code=1
  flake8 . ../tools/docs ../tests/{coverage,forking,runner} ../examples/{python,lora,tasks,hospitals,clients/loop} ../studies ../bench/{commands,gpu,steps.py,gossip.py,gpt.py,modules.py,module_variants.py,resnet.py,tables.py,task.py,published/diloco_measured.py} || code=1
  exit $code
)

# Times on a shared machine mean nothing, so the benchmark only has to run. Its C++ baseline takes a minute to compile, and runs only where
# libtorch-dev is installed.
run_benchmark() {
  local output
  # Without micromamba there is no current PyTorch, and Debian's suffices for w3.
  has_current_python || export STARLING_TEST_PYTHON=/usr/bin/python3
  # With two cores, it would wait for minutes until both are free.
  output=$(DOTNET_PROCESSOR_COUNT=1 dotnet bench/bin/Release/net11.0/Starling.Bench.dll w3 --runs 1 --print-only) || return
  echo "$output"
  grep -q '^| Starling' <<<"$output"
}

add_checks() {
  add_job documentation-site run_check tools/docs/build.py
  add_job benchmark run_check run_benchmark
  add_job generated-references run_check tools/docs/generate.py --check
}
