# This workflow passes actionlint, but has not yet run on a hosted runner.
name: CI

on:
  push:
    branches: [main]
  pull_request:
  schedule:
    - cron: '17 3 * * 0'

permissions:
  contents: read

env:
  QUICK_START_HASH: e17550103047c5b97d84be5860e932b78d81db3775ac1e4177ae9aea70f02e90

jobs:
  tests:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    # The tests install Debian's packages as root, and create network namespaces.
    container:
      image: debian:12
      options: --privileged --init
    steps:
      - run: apt-get update && apt-get install -y --no-install-recommends bzip2 ca-certificates curl g++ git libicu72 openssl python3
      - uses: actions/checkout@v4
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - uses: actions/setup-dotnet@v4
        with:
          dotnet-version: 11.0.x
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      # The tests install the current PyTorch with micromamba. The simulated GPU needs that version.
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: .ci/run
        if: github.event_name != 'schedule'
      - run: STARLING_TEST_NO_SKIP=1 ./starling test --exhaustive
        if: github.event_name == 'schedule'

  quick-start:
    strategy:
      fail-fast: false
      matrix:
        include:
          - { os: ubuntu-latest, starling: ./starling }
          - { os: macos-latest, starling: ./starling }
          - { os: windows-latest, starling: .\starling.ps1 }
    runs-on: ${{ matrix.os }}
    timeout-minutes: 45
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-dotnet@v4
        with:
          dotnet-version: 11.0.x
      - name: Run the quick start
        run: ${{ matrix.starling }} run examples/quickstart.yaml
      - name: Compare its hash
        shell: bash
        run: grep "$QUICK_START_HASH" runs/quickstart/*/manifest.json
      - run: ${{ matrix.starling }} test
      - uses: actions/setup-python@v5
        with:
          python-version: "3.12"
      - run: python -m pip install numpy
      - run: python -m pip install torch --index-url https://download.pytorch.org/whl/cpu
      - name: Run a Python plug-in
        run: >-
          ${{ matrix.starling }} run examples/python/fedspeed.py examples/fedspeed.yaml
          --set rounds=5 --set "model={ kind: Mlp }" --set "algorithm={ name: FedSpeedLoop }"
      - run: ${{ matrix.starling }} doctor

  # The commands of docs/deploy/compose.md.
  compose:
    runs-on: ubuntu-latest
    timeout-minutes: 40
    defaults:
      run:
        shell: bash # Naming the shell turns on pipefail.
    steps:
      - uses: actions/checkout@v4
      - run: docker compose up --build --wait
      - name: Run the quick start, an experiment with the external client, and a study
        run: |
          docker compose run --rm admin submit examples/quickstart.yaml --watch | grep "$QUICK_START_HASH"
          docker compose run --rm -v "$PWD/deploy/client:/files" admin submit /files/experiment.yaml --watch
          docker compose run --rm admin run examples/fedau-vs-fedavg/fedavg.yaml examples/fedau-vs-fedavg/fedau.yaml \
            --set rounds=100 --seeds 3 --server https://silo-1:5080,https://silo-2:5080 --out runs/study
          docker compose cp client:/data/study .
          cat study/table.txt
      - name: Copy the token and the certificate, which no log may contain
        run: |
          docker compose cp secrets:/secrets/admin-token .
          docker compose cp secrets:/secrets/authority.pem .
          docker compose logs >compose.log
          if grep --quiet --fixed-strings --file admin-token --file authority.pem compose.log; then exit 1; fi
      - name: Keep the secrets and the results after down and up
        run: |
          docker compose down
          docker compose up --wait
          curl --fail --cacert authority.pem --header "authorization: Bearer $(cat admin-token)" https://localhost:5081/metrics
          docker compose run --rm admin list | grep quickstart
      - if: failure()
        run: docker compose logs --tail 100
      - name: Run a single server
        run: |
          docker compose down
          docker compose -f deploy/compose.single.yml up --build --wait
          docker compose -f deploy/compose.single.yml run --rm client submit examples/quickstart.yaml --watch | grep "$QUICK_START_HASH"
