# Creates and checks the certificate authority and the silos' certificate.
# shellcheck shell=bash disable=SC2154  # manage.sh, which includes this file, defines $originals, $place and $scratch.

default_names=(silo-1 silo-2 localhost 127.0.0.1)
new_key_options=(-newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -pkeyopt ec_param_enc:named_curve -nodes)
manage="docker compose run --rm secrets ./manage.sh"

# OpenSSL reports its progress on standard error, so that is shown only after a failure.
run_openssl() {
  local output
  output=$(openssl "$@" 2>&1) || fail "A certificate could not be created in $place. OpenSSL reports: $output"
}

# The old certificate goes first, so that an interruption never leaves it beside the new key.
save_key_pair() {
  rm -f "$originals/$1.pem"
  save_secret "$1.key"
  save_secret "$1.pem"
}

create_authority() {
  run_openssl req -x509 "${new_key_options[@]}" -days 3650 -subj "/CN=Starling authority" -addext keyUsage=critical,keyCertSign \
    -keyout "$scratch/authority.key" -out "$scratch/authority.pem"
  save_key_pair authority
}

format_names() {
  local name
  for name in "$@"; do
    if [[ $name =~ ^[0-9.]+$|: ]]; then
      echo "IP:$name"
    else
      echo "DNS:$name"
    fi
  done | sort -u | paste -sd ,
}

create_certificate() {
  check_certificate authority.pem renew-authority
  has_matching_key authority || reject authority.key "it is missing, or does not match authority.pem" renew-authority
  # Silos connect to each other with mutual TLS, so the certificate must also allow client authentication.
  cat >"$scratch/extensions" <<END
subjectAltName=$(format_names "${default_names[@]}" "$@")
keyUsage=critical,digitalSignature
extendedKeyUsage=serverAuth,clientAuth
END
  run_openssl req -new "${new_key_options[@]}" -subj /CN=starling -keyout "$scratch/server.key" -out "$scratch/request"
  run_openssl x509 -req -in "$scratch/request" -CA "$originals/authority.pem" -CAkey "$originals/authority.key" \
    -set_serial "0x$(openssl rand -hex 16)" -days 825 -extfile "$scratch/extensions" -out "$scratch/server.pem"
  save_key_pair server
}

read_current_names() {
  openssl x509 -in "$originals/server.pem" -noout -ext subjectAltName 2>/dev/null | grep -oP '(DNS|IP Address):\K[^,\s]+'
}

renew_certificate() {
  local previous removed
  mapfile -t previous < <(read_current_names)
  [[ $# != 0 ]] || set -- "${previous[@]}"
  create_certificate "$@"
  removed=$(printf '%s\n' "${previous[@]}" | grep -vixFf <(read_current_names) | paste -sd ' ' || true)
  if [[ -n $removed ]]; then
    echo "warning: These names were removed from the certificate: $removed. To keep them, run: $manage renew-certificate $* $removed" >&2
  fi
}

reject() {
  local file=$1 reason=$2 remedy=$3
  fail "$file in $place cannot be used: $reason. Restore it, or replace it with: $manage $remedy"
}

has_matching_key() {
  local public_key
  public_key=$(openssl pkey -in "$originals/$1.key" -passin pass: -pubout 2>/dev/null) || return
  [[ $public_key == "$(openssl x509 -in "$originals/$1.pem" -noout -pubkey)" ]]
}

check_certificate() {
  local file=$1 remedy=$2 text
  text=$(openssl x509 -in "$originals/$file" -noout -text 2>/dev/null) || reject "$file" "it is missing, or not in PEM format" "$remedy"
  [[ $text != *"Field Type:"* ]] || reject "$file" "it has explicit curve parameters, as macOS's openssl writes them" "$remedy"
  openssl x509 -in "$originals/$file" -noout -checkend 0 >/dev/null || reject "$file" "it has expired" "$remedy"
}

check_certificates() {
  local server=$originals/server.pem purpose output
  check_certificate authority.pem renew-authority
  check_certificate server.pem renew-certificate
  # Only the silos have the password of an encrypted key.
  if ! grep -qs ENCRYPTED "$originals/server.key"; then
    has_matching_key server || reject server.key "it is missing, or does not match server.pem" renew-certificate
  fi
  for purpose in sslserver sslclient; do
    if ! output=$(openssl verify -purpose "$purpose" -trusted "$originals/authority.pem" -untrusted "$server" "$server" 2>&1); then
      reject server.pem "verification with authority.pem failed ($(grep -m 1 -oP 'lookup: \K.*' <<<"$output"))" renew-certificate
    fi
  done
}
