# Gives the cluster's silos (Orleans server processes) Python, PyTorch and your plug-in. See docs/deploy/compose.md for details.
#   export STARLING_PLUGIN_DIR=$PWD/project STARLING_PLUGIN=net.py
#   docker compose -f docker-compose.yml -f deploy/compose.python.yml up -d --build
x-python: &python
  image: starling/server-python:${STARLING_VERSION:-local}
  working_dir: /plugin
  volumes:
    - type: bind
      source: ${STARLING_PLUGIN_DIR:?set it to the directory that contains your plug-in}
      target: /plugin
      read_only: true

# The plug-in must directly follow `serve`, so this repeats the entry point of docker-compose.yml.
x-serve: &serve
  - /app/starling
  - serve
  - /plugin/${STARLING_PLUGIN:?set it to the file name of your plug-in, such as net.py}
  - --json
  - --dashboard
  - --data=/data
  - --tokens=/run/tokens
  - --urls=https://0.0.0.0:5080,https://0.0.0.0:5081
  - --cert=/run/secrets/tls_certificate
  - --key=/run/secrets/tls_key
  - --cluster=starling
  - --cluster-authority=/run/secrets/tls_authority
  - --silo-port=11111
  - --gateway-port=30000

services:
  silo-1:
    <<: *python
    entrypoint: *serve
    build:
      target: server-python
      args:
        TorchIndex: ${STARLING_TORCH_INDEX:-https://download.pytorch.org/whl/cpu}
        TorchVersion: ${STARLING_TORCH_VERSION:-2.10.0}
        PythonPackages: ${STARLING_PYTHON_PACKAGES:-}

  silo-2:
    <<: *python
    entrypoint: *serve

  # `submit` loads the plug-in and its model to validate the experiment.
  admin:
    <<: *python
    healthcheck: { disable: true }
    deploy:
      resources:
        limits: { memory: "${STARLING_SILO_MEMORY:-4g}" }
