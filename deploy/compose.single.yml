# One silo (Orleans server process) with file storage, reachable from this machine only. It needs no database or secrets.
#   docker compose -f deploy/compose.single.yml up -d
#   docker compose -f deploy/compose.single.yml run --rm client submit examples/quickstart.yaml --watch
# It has no TLS, so publish its ports on 127.0.0.1 only. See docs/deploy/compose.md to allow remote access.
name: starling-single

# Rotate the logs so that they cannot fill the disk.
x-logging: &logging
  driver: json-file
  options: { max-size: 10m, max-file: "5" }

# Starling's images are built here, and never pulled. The name `starling` on Docker Hub does not belong to this project.
services:
  silo:
    image: starling/server:${STARLING_VERSION:-local}
    pull_policy: never
    build: { context: .., dockerfile: deploy/Dockerfile, target: server }
    # The service `client` may run as any user, so it gets a readable copy of a token in a volume that only these two mount.
    entrypoint:
      - /bin/sh
      - -ec
      - |
        [ -s /data/admin-token ] || /app/starling token create --role admin --data /data >/data/admin-token
        install -m 644 /data/admin-token /run/single-token/admin-token
        exec /app/starling "$$@"
      - starling
    command: [serve, --json, --data=/data, "--urls=http://0.0.0.0:5080,http://0.0.0.0:5081", --insecure, --hosts=silo]
    environment:
      STARLING_HEALTH_URL: http://127.0.0.1:5081/alive
    volumes: ["silo:/data", "token:/run/single-token"]
    tmpfs: ["/tmp:mode=1777,size=1g"]
    ports: ["127.0.0.1:${SILO_1_GRPC_PORT:-5080}:5080", "127.0.0.1:${SILO_1_HTTP_PORT:-5081}:5081"]
    healthcheck:
      test: [CMD-SHELL, 'curl --fail --silent --show-error "$$STARLING_HEALTH_URL"']
      interval: 10s
      timeout: 5s
      retries: 3
      start_period: 60s
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    init: true
    logging: *logging
    restart: unless-stopped
    stop_grace_period: 5m
    deploy:
      resources:
        limits: { cpus: "${STARLING_SILO_CPUS:-2}", memory: "${STARLING_SILO_MEMORY:-4g}" }

  # Runs one command, such as submit, watch, list or fetch, and exits.
  client:
    image: starling/client:${STARLING_VERSION:-local}
    profiles: [client]
    pull_policy: never
    build: { context: .., dockerfile: deploy/Dockerfile, target: client }
    entrypoint: [/bin/sh, -ec, 'STARLING_TOKEN="$$(cat /run/single-token/admin-token)" exec /app/starling "$$@"', starling]
    command: [list]
    environment:
      STARLING_SERVER: http://silo:5080
    volumes: ["client:/data", "token:/run/single-token:ro"]
    tmpfs: ["/tmp:mode=1777,size=256m"]
    depends_on:
      silo: { condition: service_healthy }
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    init: true
    logging: *logging
    deploy:
      resources:
        limits: { cpus: "1", memory: 1g }

volumes:
  silo:
  client:
  token:
