#!/usr/bin/env bash
# Installs what the slow suite needs beside the .NET SDK. `./starling test --slow` calls it.
#
# - Debian's packages, as root. Other users get the command to run.
# - A second Python with the current PyTorch, from conda-forge, in .starling/python. That needs micromamba on the PATH, and is left out if
#   STARLING_TEST_PYTHON names a Python. The benchmarks use it too.
# - ESLint and the libraries of the Node.js client, with npm, in .starling/node. Debian's ESLint is too old for the dashboard's syntax.
set -euo pipefail

cd -- "$(dirname -- "$(readlink -f -- "${BASH_SOURCE[0]}")")/.."

debian_packages=(
  python3-numpy python3-torch python3-pytest python3-venv python3-pip   # file formats and the Python package
  python3-grpcio python3-protobuf python3-yaml python3-cryptography     # the Python client
  python3-torchvision                                                   # datasets that are read by batch
  python3-sklearn                                                       # models of scikit-learn
  python3-networkx                                                      # graphs of Python topologies
  mypy flake8 shellcheck                                                # linters of .ci/run
  mkdocs mkdocs-material python3-pymdownx python3-pygments              # the documentation site
  dataset-fashion-mnist postgresql chromium nginx
  procps iproute2                                                       # kill, network namespaces
  binutils                                                              # the tag of the manylinux wheel
  docker-compose prometheus openssl                                     # readers of the deployment's files
  texlive-latex-recommended poppler-utils                               # readers of a study's table and figure
  libopenblas0                                                          # makes Debian's NumPy and PyTorch fast
)
conda_packages=(
  python=3.12 pytorch-cpu torchvision transformers peft numpy pytest pip grpcio protobuf pyyaml cryptography mlflow-skinny scikit-learn cloudpickle
  ipykernel nbclient pandas matplotlib-base                             # the example notebook
  wandb optuna hydra-core onnx onnxscript                               # docs/guides/integrations.md
)
npm_packages=(eslint@10.17.0 @eslint/js@10.0.1 globals@17.16.0)
[[ ${1:-} != exhaustive ]] || debian_packages+=(firefox-esr)
# Other distributions of Node.js include npm, and conflict with Debian's package.
command -v npm >/dev/null || debian_packages+=(nodejs npm)

say() { echo "starling test: $*" >&2; }

# Runs a step, and shows its output only if it fails.
quietly() {
  local output
  output=$("$@" 2>&1 </dev/null) && return
  echo "$output"
  say "'$*' failed (see above). With --no-install, tests whose tools are missing are skipped."
  exit 1
}

install_debian_packages() {
  local missing=() package policy=/usr/sbin/policy-rc.d
  if ! command -v dpkg-query >/dev/null; then
    say "this system has no apt-get, so tests whose tools are missing are skipped."
    return
  fi
  for package in "${debian_packages[@]}"; do
    [[ $(dpkg-query -W -f '${db:Status-Status}' "$package" 2>/dev/null) == installed ]] || missing+=("$package")
  done
  [[ ${#missing[@]} != 0 ]] || return 0
  local install=(apt-get install -y --no-install-recommends "${missing[@]}")
  if [[ $(id -u) != 0 ]]; then
    say "tests whose tools are missing are skipped. To run them: sudo ${install[*]}"
    return
  fi
  say "${install[*]}"
  # Tests start their own services, so the packages must not. An existing policy stays.
  if [[ ! -e $policy ]]; then
    trap 'rm -f /usr/sbin/policy-rc.d' EXIT
    printf '#!/bin/sh\nexit 101\n' >$policy
    chmod +x $policy
  fi
  export DEBIAN_FRONTEND=noninteractive
  quietly apt-get update
  quietly "${install[@]}"
}

# The list of packages is written last, so an interrupted installation starts again.
create_current_python() {
  local environment=$PWD/.starling/python
  [[ -z ${STARLING_TEST_PYTHON-} ]] && command -v micromamba >/dev/null || return 0
  [[ $(cat "$environment/packages.txt" 2>/dev/null) != "${conda_packages[*]}" ]] || return 0
  say "creating a Python environment in .starling/python from conda-forge: ${conda_packages[*]}"
  rm -rf "$environment"
  quietly micromamba create --yes --prefix "$environment" --override-channels --channel conda-forge "${conda_packages[@]}"
  echo "${conda_packages[*]}" >"$environment/packages.txt"
}

install_npm_packages() {
  local prefix=$PWD/.starling/node manifest=examples/clients/node/package.json wanted
  command -v npm >/dev/null || return 0
  wanted="${npm_packages[*]} $(<$manifest)"
  [[ $(cat "$prefix/packages.txt" 2>/dev/null) != "$wanted" ]] || return 0
  say "installing the packages of $manifest and ${npm_packages[*]} in .starling/node"
  rm -rf "$prefix"
  mkdir -p "$prefix"
  cp $manifest "$prefix"
  # With --prefix, npm would not find the machine's configuration.
  (cd "$prefix" && quietly npm install --ignore-scripts --no-audit --no-fund "${npm_packages[@]}")
  echo "$wanted" >"$prefix/packages.txt"
}

# apt-get uses one core for minutes, so micromamba runs beside it. Unlike a background job, a pipeline stops on Ctrl-C.
create_current_python >&2 | {
  install_debian_packages
  install_npm_packages
}
