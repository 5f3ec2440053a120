#!/usr/bin/env bash
# Usage, from the repository's root: studies/papers/run.sh STUDY [options of starling run]
# Runs one study in runs/papers/STUDY, and copies its table and figure to studies/papers/STUDY/results. Repeat the command to resume it.
set -euo pipefail
study=${1-}
options=("${@:2}")
files=studies/papers/$study
output=runs/papers/$study
tables=$output
measure=test_accuracy
python=${STARLING_PYTHON:-python3}

run_starling() { "${STARLING:-./starling}" "$@"; }

run_study() {
  [[ ! -d $files/results/finished ]] || "$python" studies/papers/collect.py --restore "$output"
  [[ " ${options[*]}" == *" --measure"* ]] || set -- "$@" --measure "$measure"
  run_starling run "$@" --out "$output" "${options[@]}"
}

# A study keeps a run only if it has copies of its input files, which are not recorded. One step with each seed writes them again.
write_input_copies() { run_starling run "$@" --set rounds=1 --set local.steps=1 --out "$output-inputs" --quiet >/dev/null; }

# Usage: add_table NAME [options of starling compare]. The table is recorded as results/NAME.txt.
add_table() { run_starling compare "$output" "${@:2}" --out "$output/other-tables/$1"; }

fetch_dataset() { run_starling data fetch "$1" --json | "$python" -c 'import json, sys; print(json.load(sys.stdin)["folder"])'; }

case $study in
  dfedsam*) measure=mean_node_accuracy ;;
  econtrol-stability | econtrol-least-squares) measure=test_loss ;;
  econtrol-mnist) measure=train_loss ;;
esac

case $study in
  econtrol-stability) run_study "$files"/{zero,gradient}-{third,one}.yaml --seeds 1 ;;
  econtrol-least-squares) run_study "$files"/{problem.py,econtrol.yaml,sgd.yaml,ef.yaml} --seeds 3 --vary data.zeta=0,10,100 ;;
  econtrol-mnist)
    mnist=$(fetch_dataset mnist)
    "$python" studies/papers/econtrol/half_by_label.py --mnist "$mnist"
    run_study "$files"/{econtrol,ef21,ef21-sgdm}.yaml --seeds 5 --tune local.learning_rate=0.001,0.01,0.1,1
    ;;
  fedavg-replication) run_study "$files"/replication-{iid,shards}.yaml --seeds 5 ;;
  fedavg-cnn) run_study "$files"/{network.py,cnn-batch-10.yaml} --seeds 5 ;;
  fedau-sine)
    cifar=$(fetch_dataset cifar10)
    "$python" "$files/draw_inputs.py" "$cifar/cifar-10-batches-bin"
    write_input_copies studies/papers/fedau/full/network.py "$files/fedau.yaml" --seeds 3
    run_study studies/papers/fedau/full/network.py "$files"/{fedau,participants,all-clients}.yaml --seeds 3
    ;;
  fedau-lenet) run_study "$files"/{fedavg,fedau}.yaml --seeds 10 ;;
  fedspeed-without-sam) run_study "$files"/fedspeed-without-sam.yaml --seeds 3 ;;
  fedspeed-long)
    run_study "$files"/{fedavg,fedspeed}.yaml --seeds 4
    add_table best --result best
    ;;
  dfedsam-ring) run_study "$files"/{dfedavg,dfedsam}.yaml --seeds 8 ;;
  dfedsam-topologies)
    run_study studies/papers/dfedsam-ring/dfedsam.yaml --seeds 4 \
      --vary topology.kind=ring,grid,exponential,complete
    add_table averaged-model --measure test_accuracy
    ;;
  fedau-cnn) run_study studies/papers/fedau/full/network.py "$files"/{participants,fedau}.yaml --seeds 1 ;;
  fedavg)
    run_study "$files"/{fedavg,fedsgd}-{iid,shards}.yaml --seeds 3
    tables=$output/to-target
    run_starling compare "$output" --target 0.97 --result last --out "$tables"
    ;;
  fedau) run_study "$files"/{fedavg,fedau}.yaml --seeds 3 ;;
  fedspeed) run_study "$files"/{fedavg,fedspeed}.yaml --seeds 3 ;;
  dfedsam) run_study "$files"/{dfedsam,dfedsam-mgs,dfedavg}.yaml --seeds 3 ;;
  onebit-adam) run_study "$files"/{adam,onebit-adam}.yaml --seeds 5 ;;
  econtrol)
    cifar=$(fetch_dataset cifar10)
    "$python" "$files/half_by_label.py" "$cifar/cifar-10-batches-bin"
    run_study "$files"/{econtrol,sgd,ef21,ef}.yaml --seeds 3 --tune local.learning_rate=0.03,0.1,0.3
    ;;
  *)
    echo "run.sh: '$study' is not a study. studies/papers/README.md lists the names." >&2
    exit 2
    ;;
esac
if [[ " ${options[*]}" =~ \ --(set|tune|vary|measure) ]]; then
  echo "run.sh: the results are not recorded, because the options change the study." >&2
  exit
fi
"$python" studies/papers/collect.py "$output" "$tables"
