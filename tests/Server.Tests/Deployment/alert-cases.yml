# Input of `promtool test rules`. A silo is cut off for 10 seconds, is removed, and rejoins.
rule_files: [../../../deploy/alerts.yml]
evaluation_interval: 5s
tests:
  - interval: 5s
    input_series:
      - { series: 'starling_unreachable{job="starling",silo="a",target="b"}', values: _ _ _ _ 1 1 stale }
      - { series: 'starling_silos{job="starling"}', values: 1 2 2 2 2 2 1 2+0x100 }
    promql_expr_test:
      - { expr: ALERTS, eval_time: 15s, exp_samples: [] }
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 90s
        exp_samples:
          - { labels: '{alertname="StarlingSiloCutOff"}', value: 1 }
          - { labels: '{alertname="StarlingSiloRemoved"}', value: 1 }
      - { expr: ALERTS, eval_time: 7m, exp_samples: [] }
