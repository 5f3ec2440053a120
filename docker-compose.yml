# A cluster of two silos (Orleans server processes) with PostgreSQL, one external client and monitoring.
#   docker compose up --build
# See docs/deploy/compose.md for details. The Orleans silo and gateway ports and the database port are not published.
name: starling

# Rotate the logs so that they cannot fill the disk.
x-logging: &logging
  driver: json-file
  options: { max-size: 10m, max-file: "5" }

x-silo: &silo
  image: starling/server:${STARLING_VERSION:-local}
  # Starling's images are built here. The name `starling` on Docker Hub does not belong to this project.
  pull_policy: never
  entrypoint:
    - /app/starling
    - serve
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
  environment:
    STARLING_DATABASE_FILE: /run/secrets/database
    STARLING_HEALTH_URL: https://127.0.0.1:5081/alive
  depends_on:
    secrets: { condition: service_healthy }
    database: { condition: service_healthy }
  healthcheck:
    test: [CMD-SHELL, 'curl --fail --silent --show-error --insecure "$$STARLING_HEALTH_URL"']
    interval: 10s
    timeout: 5s
    retries: 3
    start_period: 60s
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  init: true
  restart: unless-stopped
  logging: *logging
  # A silo stores large states before it stops.
  stop_grace_period: 5m
  deploy:
    resources:
      limits: { cpus: "${STARLING_SILO_CPUS:-2}", memory: "${STARLING_SILO_MEMORY:-4g}" }

services:
  # Creates the passwords, certificates and tokens, or imports deploy/secrets. Compose's own `secrets:` must exist before any service runs.
  secrets:
    image: starling/client:${STARLING_VERSION:-local}
    pull_policy: never
    # This service has no profile, so it builds the image for `client` and `admin` too.
    build: { context: ., dockerfile: deploy/Dockerfile, target: client }
    working_dir: /deploy/secrets-service
    entrypoint: [/usr/bin/env]
    command: [./manage.sh, watch]
    volumes:
      # Docker would create a missing deploy/secrets, so its parent is mounted.
      - ./deploy:/deploy
      # An existing database must not get a new password.
      - database:/database:ro
      - secrets:/secrets
      - tokens:/readers/tokens
      - silo-secrets:/readers/silo
      - database-secrets:/readers/database
      - client-secrets:/readers/client
      - admin-secrets:/readers/admin
      - prometheus-secrets:/readers/prometheus
      - grafana-secrets:/readers/grafana
    tmpfs: ["/tmp:mode=1777,size=16m", "/data:size=1m"]
    healthcheck:
      test: [CMD, test, -e, /tmp/ready]
      interval: 5s
      timeout: 5s
      retries: 3
      start_period: 45s
    # The files of deploy/secrets belong to the host's user and to the silos' user.
    user: "0"
    cap_drop: [ALL]
    cap_add: [CHOWN, DAC_OVERRIDE, FOWNER]
    network_mode: none
    read_only: true
    security_opt: ["no-new-privileges:true"]
    init: true
    restart: unless-stopped
    logging: *logging
    deploy:
      resources:
        limits: { cpus: "1", memory: 512m }

  silo-1:
    <<: *silo
    # Only silo-1 has a build section, because Compose builds services in parallel and both silos use this image.
    build: { context: ., dockerfile: deploy/Dockerfile, target: server }
    hostname: silo-1
    command: ["--advertise=${STARLING_SUBNET:-172.30.77}.11", --hosts=silo-1, --device=cpu]
    volumes: ["silo-1:/data", "silo-secrets:/run/secrets:ro", "tokens:/run/tokens:ro"]
    tmpfs: ["/tmp:mode=1777,size=1g"]
    ports: ["${STARLING_BIND:-127.0.0.1}:${SILO_1_GRPC_PORT:-5080}:5080", "${STARLING_BIND:-127.0.0.1}:${SILO_1_HTTP_PORT:-5081}:5081"]
    networks: { cluster: { ipv4_address: "${STARLING_SUBNET:-172.30.77}.11" } }

  silo-2:
    <<: *silo
    hostname: silo-2
    command: ["--advertise=${STARLING_SUBNET:-172.30.77}.12", --hosts=silo-2, --device=cpu]
    volumes: ["silo-2:/data", "silo-secrets:/run/secrets:ro", "tokens:/run/tokens:ro"]
    tmpfs: ["/tmp:mode=1777,size=1g"]
    ports: ["${STARLING_BIND:-127.0.0.1}:${SILO_2_GRPC_PORT:-5082}:5080", "${STARLING_BIND:-127.0.0.1}:${SILO_2_HTTP_PORT:-5083}:5081"]
    networks: { cluster: { ipv4_address: "${STARLING_SUBNET:-172.30.77}.12" } }

  database:
    # A new major version cannot read the old one's data, so dump, upgrade and restore. Version 18 also changes the data directory.
    image: docker.io/library/postgres:17-bookworm
    environment:
      POSTGRES_DB: starling
      POSTGRES_USER: starling
      POSTGRES_PASSWORD_FILE: /run/secrets/database_password
    volumes: ["database:/var/lib/postgresql/data", "database-secrets:/run/secrets:ro"]
    depends_on:
      secrets: { condition: service_healthy }
    tmpfs: [/tmp, /run/postgresql]
    healthcheck:
      test: [CMD-SHELL, pg_isready --host=127.0.0.1 --username=starling --dbname=starling]
      interval: 5s
      timeout: 5s
      retries: 12
      start_period: 30s
    read_only: true
    security_opt: ["no-new-privileges:true"]
    restart: unless-stopped
    logging: *logging
    stop_grace_period: 60s
    shm_size: 256m
    deploy:
      resources:
        limits: { cpus: "2", memory: 2g }
    networks: [cluster]

  # An external client with private samples. It joins deploy/client/experiment.yaml once you submit that experiment.
  client:
    image: starling/client:${STARLING_VERSION:-local}
    profiles: [client]
    pull_policy: never
    command: [join, "--server=https://silo-1:5080,https://silo-2:5080", --token-file=/run/secrets/client_token, --client-id=20, --data=/samples/samples.csv, --state=/data]
    environment:
      SSL_CERT_FILE: /run/secrets/tls_authority
    volumes: ["client:/data", "client-secrets:/run/secrets:ro", "./deploy/client:/samples:ro"]
    tmpfs: ["/tmp:mode=1777,size=256m"]
    depends_on:
      silo-1:
        condition: service_healthy
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    init: true
    restart: unless-stopped
    logging: *logging
    deploy:
      resources:
        limits: { cpus: "1", memory: 1g }
    networks: [cluster]

  # Runs one command as the administrator and exits: docker compose run --rm admin list
  # It waits up to a minute for either silo, so it works during startup and while one of them is down.
  admin:
    image: starling/client:${STARLING_VERSION:-local}
    profiles: [admin]
    pull_policy: never
    working_dir: /starling
    entrypoint:
      - /bin/sh
      - -c
      - |
        export STARLING_TOKEN="$$(cat /run/secrets/admin_token)"
        timeout 60 sh -c 'until /app/starling list --limit 1; do sleep 2; done' >/dev/null 2>&1 </dev/null
        exec /app/starling "$$@"
      - starling
    environment:
      STARLING_SERVER: https://silo-1:5080,https://silo-2:5080
      SSL_CERT_FILE: /run/secrets/tls_authority
    volumes: ["client:/data", "admin-secrets:/run/secrets:ro"]
    tmpfs: ["/tmp:mode=1777,size=256m"]
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    init: true
    logging: *logging
    deploy:
      resources:
        limits: { cpus: "1", memory: 1g }
    networks: [cluster]

  prometheus:
    # Long-term support releases get fixes for one year. This one is supported until July 2027.
    image: docker.io/prom/prometheus:v3.13.2
    profiles: [observability]
    command: [--config.file=/etc/prometheus/prometheus.yml, --storage.tsdb.path=/prometheus, --storage.tsdb.retention.time=30d, "--web.listen-address=127.0.0.1:9090"]
    # Prometheus has no login, so it listens on loopback, and Grafana shares its network namespace. Grafana has no TLS.
    ports: ["127.0.0.1:${GRAFANA_PORT:-3000}:3000"]
    volumes:
      - ./deploy/prometheus.yml:/etc/prometheus/prometheus.yml:ro
      - ./deploy/alerts.yml:/etc/prometheus/alerts.yml:ro
      - prometheus:/prometheus
      - prometheus-secrets:/run/secrets:ro
    healthcheck:
      test: [CMD, wget, -q, -O, "-", "http://127.0.0.1:9090/-/healthy"]
      interval: 10s
      timeout: 5s
      retries: 3
    depends_on:
      silo-1: { condition: service_healthy }
      silo-2: { condition: service_healthy }
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    restart: unless-stopped
    logging: *logging
    deploy:
      resources:
        limits: { cpus: "1", memory: 1g }
    networks: [cluster]

  grafana:
    image: docker.io/grafana/grafana:12.1.0
    profiles: [observability]
    environment:
      GF_SECURITY_ADMIN_PASSWORD__FILE: /run/secrets/grafana_password
      GF_ANALYTICS_REPORTING_ENABLED: "false"
      GF_ANALYTICS_CHECK_FOR_UPDATES: "false"
      GF_ANALYTICS_CHECK_FOR_PLUGIN_UPDATES: "false"
      GF_PLUGINS_PREINSTALL_DISABLED: "true"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/starling/dashboards/starling.json
    volumes:
      - ./deploy/grafana/provisioning:/etc/grafana/provisioning:ro
      - ./deploy/grafana/dashboards:/etc/starling/dashboards:ro
      - grafana:/var/lib/grafana
      - grafana-secrets:/run/secrets:ro
    tmpfs: [/tmp]
    healthcheck:
      test: [CMD, wget, -q, -O, "-", "http://127.0.0.1:3000/api/health"]
      interval: 10s
      timeout: 5s
      retries: 6
    depends_on:
      prometheus: { condition: service_healthy }
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    restart: unless-stopped
    logging: *logging
    deploy:
      resources:
        limits: { cpus: "1", memory: 512m }
    network_mode: service:prometheus

networks:
  cluster:
    ipam:
      config: [{ subnet: "${STARLING_SUBNET:-172.30.77}.0/24" }]

volumes:
  silo-1:
  silo-2:
  database:
  client:
  prometheus:
  grafana:
  # All secrets. Only the service `secrets` mounts this volume.
  secrets:
  # Copies of what each service may read. `tokens` has the hashes of the tokens, for the silos.
  tokens:
  silo-secrets:
  database-secrets:
  client-secrets:
  admin-secrets:
  prometheus-secrets:
  grafana-secrets:
