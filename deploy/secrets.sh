#!/usr/bin/env bash
# Keeps the secrets of docker-compose.yml in deploy/secrets. This is optional: `docker compose up` creates them in a volume.
# Existing secrets are kept, also those in that volume. Pass additional host names or IP addresses for a new certificate as arguments:
#   deploy/secrets.sh starling.example 192.0.2.7
# DOCKER sets the program that runs the client image (default: docker). STARLING_VERSION sets the image's tag (default: local).
set -euo pipefail

cd -- "$(dirname -- "$(readlink -f -- "${BASH_SOURCE[0]}")")"
docker=${DOCKER:-docker}
image=starling/client:${STARLING_VERSION:-local}
project=${COMPOSE_PROJECT_NAME:-$(sed -n 's/^COMPOSE_PROJECT_NAME=//p' ../.env 2>/dev/null || true)}

# Git Bash would turn the container's paths into Windows paths. Only the host's path must be one.
export MSYS_NO_PATHCONV=1 MSYS2_ARG_CONV_EXCL='*'
deploy=$(pwd -W 2>/dev/null || pwd)

mounts=(-v "$deploy:/deploy")
for name in secrets database; do
  volume=${project:-starling}_$name
  if "$docker" volume inspect "$volume" >/dev/null 2>&1; then
    mounts+=(-v "$volume:/$name:ro")
  fi
done

"$docker" image inspect "$image" >/dev/null 2>&1 || "$docker" build -f Dockerfile --target client -t "$image" ..
"$docker" run --rm --pull=never --network none --user 0 "${mounts[@]}" --entrypoint /deploy/secrets-service/manage.sh "$image" export "$@"
echo "$deploy/secrets: ready. The administrator's token is in admin-token, and the certificate authority in authority.pem."
