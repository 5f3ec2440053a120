# Gives the cluster your compiled C# project, with the default images. See docs/deploy/compose.md for details.
#   export STARLING_PLUGIN_DIR=$PWD/../digits STARLING_PLUGIN=bin/Release/net11.0/digits.dll
#   docker compose -f docker-compose.yml -f deploy/compose.dotnet.yml up -d --build
# For a GPU, add `-f deploy/compose.gpu.yml`.
x-project: &project
  # Relative paths in your code then find the project's data, as with `dotnet run`.
  working_dir: /plugin
  volumes:
    - type: bind
      source: ${STARLING_PLUGIN_DIR:?set it to the directory of your project}
      target: /plugin
      read_only: true

# The plug-in must directly follow `serve`, so this repeats the entry point of docker-compose.yml.
x-serve: &serve
  - /app/starling
  - serve
  - /plugin/${STARLING_PLUGIN:?set it to your program within that directory, such as bin/Release/net11.0/digits.dll}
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
    <<: *project
    entrypoint: *serve

  silo-2:
    <<: *project
    entrypoint: *serve

  client:
    <<: *project
    command: [join, "/plugin/${STARLING_PLUGIN}", "--server=https://silo-1:5080,https://silo-2:5080", --token-file=/run/secrets/client_token, --client-id=20, --data=/samples/samples.csv, --state=/data]

  # A submission reads the project's dataset, and a study also loads the model.
  admin:
    <<: *project
    deploy:
      resources:
        limits: { memory: "${STARLING_SILO_MEMORY:-4g}" }
