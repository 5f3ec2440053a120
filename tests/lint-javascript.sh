#!/usr/bin/env bash
# Lints the dashboard and the Node.js client with the ESLint that tests/install.sh has installed.
set -euo pipefail

cd -- "$(dirname -- "$(readlink -f -- "${BASH_SOURCE[0]}")")/.."
export NODE_PATH=$PWD/.starling/node/node_modules
if [[ ! -x $NODE_PATH/.bin/eslint ]]; then
  echo "ESLint is not installed. Run tests/install.sh first." >&2
  exit 1
fi
exec "$NODE_PATH/.bin/eslint" --config tests/eslint.config.js src/Runs/Page/Files examples/clients/node tests/eslint.config.js
