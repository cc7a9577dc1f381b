# Unit tests for promtool. Each case has a sample a minute, and lists all alerts that fire: the others must be quiet.
rule_files:
  - ../../../packaging/monitoring/printq-rules.yml

tests:
  - name: a healthy cluster in which leadership moves and a member restarts
    interval: 1m
    input_series:
      - {series: 'up{job="printq", instance="a"}', values: 1 1 0 1x120}
      - {series: 'up{job="printq", instance="b"}', values: 1x120}
      - {series: 'up{job="other", instance="x"}', values: 0x120}
      - {series: 'printq_leading{job="printq", instance="a"}', values: 1 1 0x120}
      - {series: 'printq_leading{job="printq", instance="b"}', values: 0 0 1x120}
      - {series: 'printq_ready{job="printq", instance="b"}', values: 1x120}
      - {series: 'printq_refusing_documents{job="printq", instance="b"}', values: 0x120}
      - {series: 'printq_failures_tolerated{job="printq", instance="b"}', values: 1 1 0 0 1x120}
      - {series: 'printq_members{job="printq", instance="b", state="up"}', values: 3x120}
      - {series: 'printq_members{job="printq", instance="b", state="cut_off"}', values: 0x120}
      - {series: 'printq_backup_timestamp_seconds{job="printq", instance="b"}', values: 1x120}
      - {series: 'printq_printers_stopped_with_jobs{job="printq", instance="b"}', values: 0 0 0 1 1 1 0x120}
      - {series: 'printq_oldest_waiting_job_age_seconds{job="printq", instance="b"}', values: 0+60x30 0x90}
      - {series: 'printq_jobs_in_doubt{job="printq", instance="b"}', values: 0x120}
      - {series: 'printq_alarms{job="printq", instance="b"}', values: 0x120}
      - {series: 'printq_disk_free_bytes{job="printq", instance="b"}', values: 1e10x120}
      - {series: 'printq_syncs_total{job="printq", instance="b"}', values: 0+100x120}
      - {series: 'printq_sync_seconds_total{job="printq", instance="b"}', values: 0+1x120}
      - {series: 'printq_documents_repaired_total{job="printq", instance="b"}', values: 0x120}
    promql_expr_test:
      - expr: &firing sum by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 2m
        exp_samples: []
      - expr: *firing
        eval_time: 5m
        exp_samples: []
      - expr: *firing
        eval_time: 30m
        exp_samples: []
      - expr: *firing
        eval_time: 2h
        exp_samples: []

  - name: a cluster of one has no reserve to lose
    interval: 1m
    input_series:
      - {series: 'printq_leading{job="printq", instance="a"}', values: 1x10}
      - {series: 'printq_failures_tolerated{job="printq", instance="a"}', values: 0x10}
      - {series: 'printq_members{job="printq", instance="a", state="up"}', values: 1x10}
    promql_expr_test:
      - expr: *firing
        eval_time: 10m
        exp_samples: []

  - name: members fail one by one
    interval: 1m
    input_series:
      - {series: 'up{job="printq", instance="a"}', values: 1x20 0x10}
      - {series: 'up{job="printq", instance="b"}', values: 1x10 0x20}
      - {series: 'up{job="printq", instance="c"}', values: 0x30}
      - {series: 'printq_leading{job="printq", instance="a"}', values: 1x10 0x9 stale}
      - {series: 'printq_ready{job="printq", instance="a"}', values: 1x10 0x9 stale}
      - {series: 'printq_refusing_documents{job="printq", instance="a"}', values: 0x20 stale}
      - {series: 'printq_failures_tolerated{job="printq", instance="a"}', values: 0x10 -1x9 stale}
      - {series: 'printq_members{job="printq", instance="a", state="up"}', values: 2x10 1x9 stale}
      - {series: 'printq_members{job="printq", instance="a", state="down"}', values: 1x10 2x9 stale}
    promql_expr_test:
      - expr: *firing
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="PrintqMemberDown", instance="c"}', value: 1}
          - {labels: '{alertname="PrintqNoReserve"}', value: 1}
      - expr: *firing
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="PrintqMemberDown", instance="b"}', value: 1}
          - {labels: '{alertname="PrintqMemberDown", instance="c"}', value: 1}
          - {labels: '{alertname="PrintqNoQuorum"}', value: 1}
      - expr: *firing
        eval_time: 25m
        exp_samples:
          - {labels: '{alertname="PrintqMemberDown", instance="a"}', value: 1}
          - {labels: '{alertname="PrintqMemberDown", instance="b"}', value: 1}
          - {labels: '{alertname="PrintqMemberDown", instance="c"}', value: 1}
          - {labels: '{alertname="PrintqDown"}', value: 1}

  - name: the old figures of a member that is cut off do not count
    interval: 1m
    input_series:
      - {series: 'printq_leading{job="printq", instance="a"}', values: 1x10}
      - {series: 'printq_leading{job="printq", instance="c"}', values: 0x10}
      - {series: 'printq_ready{job="printq", instance="a"}', values: 1x10}
      - {series: 'printq_ready{job="printq", instance="c"}', values: 0x10}
      - {series: 'printq_refusing_documents{job="printq", instance="a"}', values: 0x10}
      - {series: 'printq_refusing_documents{job="printq", instance="c"}', values: 0x10}
      - {series: 'printq_members{job="printq", instance="a", state="cut_off"}', values: 1x10}
      - {series: 'printq_jobs_in_doubt{job="printq", instance="c"}', values: 1x10}
      - {series: 'printq_printers_stopped_with_jobs{job="printq", instance="c"}', values: 1x10}
      - {series: 'printq_oldest_waiting_job_age_seconds{job="printq", instance="c"}', values: 9000x10}
    promql_expr_test:
      - expr: *firing
        eval_time: 10m
        exp_samples:
          - {labels: '{alertname="PrintqMemberCutOff"}', value: 1}

  - name: one disk is low, and then all are
    interval: 1m
    input_series:
      - {series: 'printq_leading{job="printq", instance="a"}', values: 1x20}
      - {series: 'printq_ready{job="printq", instance="a"}', values: 1x10 0x10}
      - {series: 'printq_refusing_documents{job="printq", instance="a"}', values: 0x10 1x10}
      - {series: 'printq_leading{job="printq", instance="b"}', values: 0x20}
      - {series: 'printq_ready{job="printq", instance="b"}', values: 0x20}
      - {series: 'printq_refusing_documents{job="printq", instance="b"}', values: 1x20}
      - {series: 'printq_disk_free_bytes{job="printq", instance="b"}', values: 5e8x20}
      - {series: 'printq_alarms{job="printq", instance="b"}', values: 1x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 8m
        exp_samples:
          - {labels: '{alertname="PrintqDiskLow", instance="b"}', value: 1}
          - {labels: '{alertname="PrintqMemberAlarm", instance="b"}', value: 1}
      - expr: *firing
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="PrintqDiskLow", instance="b"}', value: 1}
          - {labels: '{alertname="PrintqMemberAlarm", instance="b"}', value: 1}
          - {labels: '{alertname="PrintqRefusingDocuments"}', value: 1}

  - name: printers are off, also while leadership moves
    interval: 1m
    input_series:
      - {series: 'printq_leading{job="printq", instance="a"}', values: 1x3 0x70}
      - {series: 'printq_leading{job="printq", instance="b"}', values: 0x3 1x70}
      - {series: 'printq_printers_stopped_with_jobs{job="printq", instance="a"}', values: 200x70}
      - {series: 'printq_printers_stopped_with_jobs{job="printq", instance="b"}', values: 200x70}
      - {series: 'printq_oldest_waiting_job_age_seconds{job="printq", instance="b"}', values: 0+60x70}
      - {series: 'printq_jobs_in_doubt{job="printq", instance="b"}', values: 0x60 1x10}
    promql_expr_test:
      - expr: *firing
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="PrintqPrintersStopped"}', value: 1}
      - expr: *firing
        eval_time: 70m
        exp_samples:
          - {labels: '{alertname="PrintqPrintersStopped"}', value: 1}
          - {labels: '{alertname="PrintqJobWaitsLong"}', value: 1}
          - {labels: '{alertname="PrintqJobsInDoubt"}', value: 1}

  - name: jobs need a person
    interval: 1m
    input_series:
      - {series: 'printq_leading{job="printq", instance="a"}', values: 1x20}
      - {series: 'printq_leading{job="printq", instance="b"}', values: 0x20}
      - {series: 'printq_jobs_needing_person{job="printq", instance="a", cause="failed"}', values: 0x9 1x10}
      - {series: 'printq_jobs_needing_person{job="printq", instance="a", cause="printer-stopped"}', values: 5x20}
      - {series: 'printq_jobs_needing_person{job="printq", instance="b", cause="blocked"}', values: 1x20}
    promql_expr_test:
      - expr: *firing
        eval_time: 9m
        exp_samples: []
      - expr: *firing
        eval_time: 13m
        exp_samples:
          - {labels: '{alertname="PrintqJobsNeedPerson"}', value: 1}

  - name: a disk is failing
    interval: 1m
    input_series:
      - {series: 'printq_syncs_total{job="printq", instance="a"}', values: 0+100x20}
      - {series: 'printq_sync_seconds_total{job="printq", instance="a"}', values: 0+20x20}
      - {series: 'printq_documents_repaired_total{job="printq", instance="a"}', values: 0x10 1x10}
    promql_expr_test:
      - expr: *firing
        eval_time: 5m
        exp_samples: []
      - expr: *firing
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="PrintqDiskSlow", instance="a"}', value: 1}
          - {labels: '{alertname="PrintqDocumentDamaged", instance="a"}', value: 1}

  - name: backups have stopped
    interval: 1m
    input_series:
      - {series: 'printq_backup_timestamp_seconds{job="printq", instance="a"}', values: 1x3000}
    promql_expr_test:
      - expr: *firing
        eval_time: 47h
        exp_samples: []
      - expr: *firing
        eval_time: 50h
        exp_samples:
          - {labels: '{alertname="PrintqBackupOverdue"}', value: 1}

  - name: a raw job is refused
    interval: 1m
    input_series:
      - {series: 'printq_raw_refused_total{job="printq", instance="a", printer="labels"}', values: 0x10 1x80}
    promql_expr_test:
      - expr: *firing
        eval_time: 15m
        exp_samples:
          - {labels: '{alertname="PrintqRawJobsRefused"}', value: 1}
      - expr: *firing
        eval_time: 80m
        exp_samples: []

  - name: one site goes away, one is closed for the night, one is away only for a moment, one is cloned, and one has not joined yet
    interval: 1m
    input_series:
      - {series: 'printq_leading{job="printq", instance="a"}', values: 1x10}
      - {series: 'printq_leading{job="printq", instance="b"}', values: 0x10}
      - {series: 'printq_site_down{job="printq", instance="a", site="gone", state="absent"}', values: 1x10}
      - {series: 'printq_site_waiting_jobs{job="printq", instance="a", site="gone"}', values: 1 0x9}
      - {series: 'printq_site_down{job="printq", instance="a", site="closed", state="absent"}', values: 1x10}
      - {series: 'printq_site_waiting_jobs{job="printq", instance="a", site="closed"}', values: 0x10}
      - {series: 'printq_site_down{job="printq", instance="a", site="brief", state="absent"}', values: 1x3 stale}
      - {series: 'printq_site_down{job="printq", instance="a", site="twin", state="cloned"}', values: 1x10}
      - {series: 'printq_site_down{job="printq", instance="a", site="new", state="invited"}', values: 1x10}
      - {series: 'printq_site_down{job="printq", instance="b", site="outdated", state="absent"}', values: 1x10}
    promql_expr_test:
      - expr: sum by (alertname, site) (ALERTS{alertstate="firing"})
        eval_time: 6m
        exp_samples:
          - {labels: '{alertname="PrintqSiteAbsent", site="gone"}', value: 1}
          - {labels: '{alertname="PrintqSiteCloned", site="twin"}', value: 1}

  - name: one of two tokens is about to expire, as two members say
    interval: 1m
    input_series:
      - {series: 'printq_expiring{job="printq", instance="a", kind="token", name="old"}', values: 1x20}
      - {series: 'printq_expiring{job="printq", instance="b", kind="token", name="old"}', values: 1x20}
      - {series: 'printq_expiring{job="printq", instance="a", kind="token", name="new"}', values: 0x20}
      - {series: 'printq_expiry_timestamp_seconds{job="printq", instance="a", kind="token", name="old"}', values: 86400x20}
      - {series: 'printq_expiry_timestamp_seconds{job="printq", instance="b", kind="token", name="old"}', values: 86400x20}
      - {series: 'printq_expiry_timestamp_seconds{job="printq", instance="a", kind="token", name="new"}', values: 8640000x20}
    promql_expr_test:
      - expr: sum by (alertname, name) (ALERTS{alertstate="firing", kind="token"})
        eval_time: 16m
        exp_samples:
          - {labels: '{alertname="PrintqExpiring", name="old"}', value: 1}
