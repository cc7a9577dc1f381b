# A Prometheus configuration for one printq cluster. Merge it into yours, and keep the job's name: the alerts use it.
#
# /metrics needs TLS and an access token with the role metrics. On a member, write the two files with
#
#   printq ca > printq-ca.pem
#   printq token new prometheus --role metrics > printq.token
#
# and put them next to this file, with the rules. Only Prometheus should be able to read the token.

rule_files:
  - printq-rules.yml

scrape_configs:
  - job_name: printq
    scrape_interval: 15s
    scheme: https
    tls_config:
      ca_file: printq-ca.pem
    authorization:
      credentials_file: printq.token
    # List every member, not the shared address or a load balancer.
    static_configs:
      - targets: ["print1.example.com:8631", "print2.example.com:8631", "print3.example.com:8631"]
