# Prometheus configuration for three nodes: prometheus --config.file=prometheus.yaml
global:
  scrape_interval: 15s
rule_files: [rules.yaml]
scrape_configs:
  - job_name: gofka
    static_configs:
      - targets: ["10.0.0.1:9404", "10.0.0.2:9404", "10.0.0.3:9404"]
