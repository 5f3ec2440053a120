# Prometheus alert rules for Starling. docs/deploy/operations.md explains what to do about each alert.
groups:
  - name: starling
    rules:
      - alert: StarlingExperimentStalled
        # Raise the threshold if your rounds take longer than this.
        expr: max by (job) (starling_stalled_seconds) > 900
        annotations:
          summary: A running experiment has not committed a round for 15 minutes. `starling list` shows what it is waiting for.

      - alert: StarlingSiloMissing
        expr: up{job="starling"} == 0
        for: 1m
        annotations:
          summary: Silo {{ $labels.instance }} is not running, cannot be reached, or is waiting to join the cluster.

      - alert: StarlingSiloCutOff
        # A fault is reported only until the silo is removed, so keep it for long enough to send a notification.
        expr: max by (job, silo, target) (max_over_time(starling_unreachable[2m])) > 0
        annotations:
          summary: Silo {{ $labels.silo }} could not reach {{ $labels.target }} in the last 2 minutes.

      - alert: StarlingSiloRemoved
        # resets() counts decreases.
        expr: max by (job) (resets(starling_silos[5m])) > 0
        annotations:
          summary: A silo was stopped or declared dead in the last 5 minutes. The logs of the other silos give the reason.
