#!/usr/bin/env bash
# Creates the secrets of docker-compose.yml, and gives each service its own. It runs as root in the `secrets` container.
# The originals are in deploy/secrets if that folder has any files, and otherwise in the volume `secrets`. See docs/deploy/compose.md.
set -euo pipefail
shopt -s inherit_errexit

usage="Usage: ./manage.sh COMMAND
  token ARGUMENT...            Run 'starling token' on the cluster's tokens.
  renew-certificate [NAME...]  Replace the silos' certificate. Without further host names or IP addresses, it keeps the current ones.
  renew-authority [NAME...]    Replace the certificate authority too.
  prepare                      Create the missing secrets, and publish.
  publish                      Check the secrets, and copy them to the volumes of the services.
  export [NAME...]             Copy the secrets to deploy/secrets, and create the missing ones there.
  watch                        Prepare, and then publish every change."

# Tests run this script outside a container, as any user.
root=${SECRETS_TEST_ROOT-}
silo_user=${SECRETS_TEST_USER:-10001}

host_folder=$root/deploy/secrets
store=$root/secrets
ready_file=$root/tmp/ready
token_roles=(admin client metrics)
# A certificate follows its key, and a token follows its hash, so that an interrupted copy never looks complete.
secret_files=(
  database-password database grafana-password authority.key authority.pem server.key server.pem
  tokens/tokens.json admin-token client-token metrics-token
)

# shellcheck source-path=SCRIPTDIR
source "$(dirname -- "$0")/certificates.sh"

fail() {
  echo "error: $*" >&2
  exit 1
}

has_files() { [[ -d $1 && -n $(find "$1/" -type f ! -name '.*' -print -quit) ]]; }

has_database() { has_files "$root/database"; }

# Copies a file atomically: install_file SOURCE TARGET MODE [OWNER]
install_file() {
  local source=$1 target=$2 mode=$3 owner=${4:-$UID}
  cmp -s "$source" "$target" && return
  install -D -m "$mode" -o "$owner" "$source" "$target.partial"
  sync "$target.partial"
  mv -f "$target.partial" "$target"
}

# Users mount files of deploy/secrets in containers of other users, so there the folder's mode protects them.
install_secret() {
  local name=$1 from=$2 to=$3 mode=644 owner
  owner=$(stat -L -c %u "$to")
  [[ $to != "$store" && $name != authority.key ]] || mode=600
  if [[ $name == tokens/* ]]; then
    mode=600
    owner=$silo_user
  fi
  install_file "$from/$name" "$to/$name" "$mode" "$owner"
}

save_secret() { install_secret "$1" "$scratch" "$originals"; }

copy_secrets() {
  local from=$1 to=$2 name
  for name in "${secret_files[@]}"; do
    if [[ -f $from/$name ]]; then
      install_secret "$name" "$from" "$to"
    fi
  done
}

use_host_folder() {
  originals=$host_folder
  place=deploy/secrets
  chmod 700 "$host_folder"
  has_database && [[ -s $store/database-password ]] || return 0
  # One of the two may have been replaced on purpose.
  cmp -s {"$host_folder","$store"}/database-password && return
  cmp -s {"$host_folder","$store"}/authority.pem && return
  fail "deploy/secrets has neither the database password nor the certificate authority of this cluster." \
    "Move that folder away to keep the cluster's own secrets."
}

choose_originals() {
  originals=$store
  place="the volume 'secrets'"
  if has_files "$host_folder"; then
    use_host_folder
  fi
}

# The folder appears complete or not at all, because the secrets that it lacks would be created anew.
create_host_folder() {
  local partial=$host_folder.partial
  has_files "$host_folder" && return
  rm -rf "$partial"
  install -d -m 700 -o "$(stat -c %u "$root/deploy")" "$partial"
  copy_secrets "$store" "$partial"
  rm -rf "$host_folder"
  mv -T "$partial" "$host_folder"
}

create_password() {
  openssl rand -hex 24 | tr -d '\n' >"$scratch/$1"
  save_secret "$1"
}

create_database_password() {
  if has_database; then
    fail "The database exists, but its password, database-password, is not in $place. Restore deploy/secrets from a backup or from the" \
      "clone that started the cluster. To delete all experiments and start again, run: docker compose down --volumes"
  fi
  rm -f "$originals/database"
  create_password database-password
}

write_connection_string() {
  echo -n "Host=database;Database=starling;Username=starling;Password=$(<"$originals/database-password")" >"$scratch/database"
  save_secret database
}

# Containers of the silos' user can change the tokens in deploy/secrets, and the host's user can delete them.
set_token_permissions() {
  install -d -m 777 "$originals/tokens"
  find "$originals/tokens" -type f -exec chown "$silo_user" {} +
}

run_token_command() {
  "$root/app/starling" token "$@" --data "$originals/tokens"
  set_token_permissions
}

create_token() {
  local role=$1 options=()
  [[ $role != client ]] || options=(--client 20)
  run_token_command create --role "$role" "${options[@]}" >"$scratch/$role-token"
  save_secret "$role-token"
}

create_missing_secrets() {
  local role
  [[ -s $originals/database-password ]] || create_database_password
  [[ -s $originals/database ]] || write_connection_string
  [[ -s $originals/grafana-password ]] || create_password grafana-password
  [[ -s $originals/authority.pem || -s $originals/server.pem ]] || create_authority
  [[ -s $originals/server.pem ]] || create_certificate "$@"
  set_token_permissions
  for role in "${token_roles[@]}"; do
    [[ -s $originals/$role-token ]] || create_token "$role"
  done
}

# Only the reader mounts the volume, and each image has another user: grant READER FILE NAME_IN_VOLUME
grant() { install_file "$originals/$2" "$root/readers/$1/$3" 644; }

publish_tokens() {
  if [[ ! -s $originals/tokens/tokens.json ]]; then
    fail "tokens/tokens.json is not in $place. Restore it. To get new tokens instead, delete admin-token, client-token and" \
      "metrics-token there, and run: docker compose restart secrets"
  fi
  install_secret tokens/tokens.json "$originals" "$store"
  grant tokens tokens/tokens.json tokens.json
}

publish_secrets() {
  local reader
  # A revocation must arrive even if the certificate has expired.
  publish_tokens
  check_certificates
  copy_secrets "$originals" "$store"
  # An administrator who takes the authority's key off the machine does not expect a copy.
  if [[ ! -f $originals/authority.key && -f $originals/authority.pem ]]; then
    rm -f "$store/authority.key"
  fi
  grant database database-password database_password
  grant silo database database
  grant silo server.key tls_key
  grant silo server.pem tls_certificate
  grant admin admin-token admin_token
  grant client client-token client_token
  grant prometheus metrics-token metrics_token
  grant grafana grafana-password grafana_password
  for reader in silo admin client prometheus; do
    grant "$reader" authority.pem tls_authority
  done
  touch "$ready_file"
  echo "The secrets in $place are ready."
}

export_secrets() {
  create_host_folder
  use_host_folder
  create_missing_secrets "$@"
  write_connection_string
  check_certificates
}

# A token that is revoked in deploy/secrets must stop working without a restart. After an error, the container stays up for the remedy.
watch_secrets() {
  local seen=nothing current command
  trap 'exit 0' TERM INT
  rm -f "$ready_file"
  while true; do
    current=$(find "$host_folder/" -type f -printf '%p %i %s %T@\n' 2>/dev/null || true)
    if [[ $current != "$seen" ]]; then
      seen=$current
      command=prepare
      [[ ! -e $ready_file ]] || command=publish
      "$0" "$command" || echo "The secrets were not updated. After you fix the error, run: docker compose restart secrets" >&2
    fi
    sleep 1
  done
}

# Other services mount these paths as other users, who cannot read a clone that was made with umask 027 or 077.
# In such a clone, deploy itself is closed to the host's other users, so they gain nothing.
open_mounted_files() {
  local name
  [[ -z $(find "$root/deploy" -maxdepth 0 -perm -o=x) ]] || return 0
  for name in client grafana prometheus.yml alerts.yml; do
    [[ -e $root/deploy/$name && ! -L $root/deploy/$name ]] || continue
    chmod -R o+rX "$root/deploy/$name" || echo "warning: other containers may be unable to read deploy/$name." >&2
  done
}

begin_change() {
  mkdir -p "$store"
  exec 9<"$store"
  flock 9
  scratch=$(mktemp -d "$root/tmp/secrets.XXXXXX")
  trap 'rm -rf "$scratch"' EXIT
  choose_originals
}

[[ ${1-} != watch ]] || watch_secrets
begin_change
case ${1-} in
  token)
    run_token_command "${@:2}"
    publish_tokens
    ;;
  renew-certificate | renew-authority)
    [[ $1 != renew-authority ]] || create_authority
    renew_certificate "${@:2}"
    publish_secrets
    ;;
  prepare)
    open_mounted_files
    create_missing_secrets
    publish_secrets
    ;;
  publish) publish_secrets ;;
  export) export_secrets "${@:2}" ;;
  *) fail "'${1-}' is not a command. $usage" ;;
esac
