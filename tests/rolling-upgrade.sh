#!/usr/bin/env bash
# Upgrades a cluster of two silos from an earlier commit to this one, one silo after the other, while experiments run on it:
#
#   tests/rolling-upgrade.sh 6918131
#
# Each must end in the hash that `starling run` gives. Needs PostgreSQL of Debian's package, and ports 7100 to 7132 of 127.0.0.1.
set -euo pipefail

cd -- "$(dirname -- "$(readlink -f -- "${BASH_SOURCE[0]}")")/.."
earlier=${1:?names a commit}
folder=$(mktemp -d)
postgres=$(ls -d /usr/lib/postgresql/*/bin | tail -n 1)
database="Host=127.0.0.1;Port=7100;Username=starling;Database=postgres"
declare -A silos=()
as_user() { if [[ $(id -u) == 0 ]]; then runuser -u postgres -- "$@"; else "$@"; fi; }
finish() {
  kill "${silos[@]}" 2>/dev/null || true
  wait
  as_user "$postgres/pg_ctl" -D "$folder/postgres" -m immediate stop >/dev/null || true
  rm -rf "$folder"
}
trap finish EXIT
export STARLING_SERVER=http://127.0.0.1:7110

echo "building $earlier and this commit"
git clone -q . "$folder/earlier"
git -C "$folder/earlier" checkout -q "$earlier"
dotnet build "$folder/earlier/src/Client" -c Release -v quiet -nologo
dotnet build src/Client -c Release -v quiet -nologo
before=$folder/earlier/src/Client/bin/Release/net10.0/starling.dll
now=src/Client/bin/Release/net10.0/starling.dll

chmod 755 "$folder"
mkdir -m 777 "$folder/postgres"
[[ $(id -u) != 0 ]] || chown postgres "$folder/postgres"
as_user "$postgres/initdb" -D "$folder/postgres" -A trust -U starling --no-sync >/dev/null
as_user "$postgres/pg_ctl" -D "$folder/postgres" -w -l "$folder/postgres/log" -o \
  "-c listen_addresses=127.0.0.1 -p 7100 -c unix_socket_directories=$folder/postgres -c fsync=off" start >/dev/null

# Starts silo 1 or 2 from a build, and waits until it is there.
start() {
  local silo=$1 tool=$2 port=$((7100 + 10 * $1))
  dotnet "$tool" serve --cluster upgrade --database "$database" --data "$folder/silo-$silo" --log-level warning \
    --urls "http://127.0.0.1:$port,http://127.0.0.1:$((port + 1))" --silo-port $((port + 2)) --gateway-port $((port + 3)) \
    >>"$folder/silo-$silo.log" 2>&1 &
  silos[$silo]=$!
  for _ in {1..120}; do
    curl -fs "http://127.0.0.1:$((port + 1))/alive" >/dev/null && return
    sleep 0.5
  done
  cat "$folder/silo-$silo.log"
  exit 1
}

stop() {
  kill "${silos[$1]}"
  wait "${silos[$1]}" || true
}

rounds() {
  dotnet "$now" list --json | grep -oP "\"id\":\"$1\".*?\"rounds_done\":\K[0-9]+" || echo 0
}

# Waits until an experiment has so many rounds.
reach() {
  for _ in {1..600}; do
    (($(rounds "$1") >= $2)) && return
    sleep 0.2
  done
  echo "$1 does not reach round $2"
  cat "$folder"/silo-*.log
  exit 1
}

# Each experiment must outlast both upgrades. FedAdam's rounds are the shortest, because its clients store no state.
declare -A total=([scaffold]=12000 [fedadam]=36000 [dfedsam]=12000)
for algorithm in "scaffold" "fedadam" "dfedsam"; do
  cat >"$folder/$algorithm.yaml" <<EOF
seed: 7
rounds: ${total[$algorithm]}
data: { source: digits, clients: 12, partition: { kind: dirichlet, alpha: 0.5 } }
model: { kind: mlp, hidden: [64] }
local: { steps: 5, batch_size: 16, learning_rate: 0.05 }
algorithm: { name: $algorithm }
evaluation: { every: 50 }
EOF
done
echo "topology: { kind: ring }" >>"$folder/dfedsam.yaml"
sed 's/seed: 7/seed: 8/' "$folder/scaffold.yaml" >"$folder/midway.yaml"
cat >"$folder/site.yaml" <<EOF
rounds: 3
data: { source: external, external_clients: 1, features: 2, classes: 2 }
model: { kind: mlp, hidden: [4] }
local: { steps: 2, batch_size: 4, learning_rate: 0.05 }
algorithm: { name: fedavg }
EOF
printf 'a,b,label\n1,2,0\n2,1,1\n0,3,0\n3,0,1\n' >"$folder/site.csv"

# The upgraded silo accepts two experiments. The earlier client must be able to join one of them through the earlier silo.
submit_midway() {
  local site
  site=$(dotnet "$now" submit "$folder/site.yaml")
  timeout 120 dotnet "$before" join --server http://127.0.0.1:7120 --experiment "$site" --client-id 0 \
    --data "$folder/site.csv" --state "$folder/site"
  ids[midway]=$(dotnet "$now" submit "$folder/midway.yaml")
  total[midway]=${total[scaffold]}
}

start 1 "$before"
start 2 "$before"
declare -A ids=()
for algorithm in scaffold fedadam dfedsam; do
  ids[$algorithm]=$(dotnet "$before" submit "$folder/$algorithm.yaml")
done
reach "${ids[fedadam]}" 50
for silo in 1 2; do
  begin=$(rounds "${ids[fedadam]}")
  stop $silo
  start $silo "$now"
  end=$(rounds "${ids[fedadam]}")
  echo "silo $silo became this commit's between rounds $begin and $end of ${total[fedadam]}"
  for algorithm in "${!ids[@]}"; do
    (($(rounds "${ids[$algorithm]}") < total[$algorithm])) || { echo "$algorithm ended too early; give it more rounds"; exit 1; }
  done
  [[ $silo == 2 ]] || submit_midway
  reach "${ids[fedadam]}" $((end + 50))
done

for algorithm in scaffold fedadam dfedsam midway; do
  cluster=$(dotnet "$now" watch "${ids[$algorithm]}" | grep -oP 'final hash: *\K[0-9a-f]{64}') || cluster="no hash"
  here=$(dotnet "$now" run "$folder/$algorithm.yaml" --out "$folder/runs" | grep -oP 'final hash: *\K[0-9a-f]{64}')
  echo "$algorithm: cluster $cluster, run $here"
  [[ $cluster == "$here" ]] || { cat "$folder"/silo-*.log; exit 1; }
done
