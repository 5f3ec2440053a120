global:
  scrape_interval: 5s
  # The default of one minute would miss most network faults, because the cluster removes a silo after about 10 seconds.
  evaluation_interval: 5s

rule_files:
  - alerts.yml

scrape_configs:
  - job_name: starling
    scheme: https
    tls_config:
      ca_file: /run/secrets/tls_authority
    authorization:
      credentials_file: /run/secrets/metrics_token
    static_configs:
      - targets: ["silo-1:5081", "silo-2:5081"]
