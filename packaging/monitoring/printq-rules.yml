# Prometheus alerting rules for printq. Each scrape job whose name begins with "printq" is one cluster.
#
# Facts about the whole cluster are taken from the leader, since a member that is cut off has old figures. They are
# aggregated by job, so that an alert goes on firing when leadership moves.

groups:
  - name: printq-cluster
    rules:
      - alert: PrintqDown
        expr: max by (job) (up{job=~"printq.*"}) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: No member of {{ $labels.job }} answers
          description: Start the members. If they run, check the token and the certificate that Prometheus uses.

      - alert: PrintqNoQuorum
        # Either gauge is 1 only on a member that works with a leader.
        expr: max by (job) (printq_ready + printq_refusing_documents) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.job }} has no leader: nothing is accepted and nothing prints"
          description: A majority of the members must be up and reach each other. printq status says which are missing.

      - alert: PrintqRefusingDocuments
        expr: max by (job) (printq_refusing_documents and printq_leading == 1) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: No member of {{ $labels.job }} accepts documents
          description: The leader is short of disk space or open files, and cannot hand over; or a member is short of memory. printq status says why.

      - alert: PrintqNoReserve
        expr: |
          max by (job) (printq_failures_tolerated and printq_leading == 1) < 1
          and max by (job) (sum without (state) (printq_members)) > 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: One more failure stops {{ $labels.job }}
          description: A member is down, or two members do not reach each other. printq status names them.

      - alert: PrintqMemberCutOff
        expr: max by (job) (printq_members{state="cut_off"}) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: A member of {{ $labels.job }} runs, but cannot exchange messages with the leader
          description: printq status names it. Check its peer address and the firewall.

      - alert: PrintqBackupOverdue
        # The packaged timer makes a backup each night.
        expr: time() - max by (job) (printq_backup_timestamp_seconds) > 2 * 86400
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.job }} has no backup from the last two days"
          description: Set up backups, or look at the journal of printq-backup.service.

  - name: printq-printing
    rules:
      - alert: PrintqPrintersStopped
        expr: max by (job) (printq_printers_stopped_with_jobs and printq_leading == 1) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Printers stopped with jobs waiting: {{ $value }}"
          description: printq status lists them by cause.

      - alert: PrintqSiteAbsent
        # PrintqPrintersStopped leaves out the printers of such a site. A job that has expired in the meantime still counts.
        expr: |
          max by (job, site) (printq_site_down{state="absent"} and ignoring (site, state) printq_leading == 1
            unless ignoring (state) max_over_time(printq_site_waiting_jobs[10m]) == 0) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "Site {{ $labels.site }} is absent: nothing prints there"
          description: Check its power, its line and its agent. printq site show {{ $labels.site }} names its printers.

      - alert: PrintqSiteCloned
        expr: max by (job, site) (printq_site_down{state="cloned"} and ignoring (site, state) printq_leading == 1) == 1
        labels: {severity: warning}
        annotations:
          summary: "Two agents have run as site {{ $labels.site }}: nothing prints there"
          description: Switch off the copy, and join again with the code from printq site renew {{ $labels.site }}.

      - alert: PrintqJobWaitsLong
        expr: max by (job) (printq_oldest_waiting_job_age_seconds and printq_leading == 1) > 3600
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A job has been waiting for {{ $value | humanizeDuration }}
          description: printq status says what the jobs wait for. Jobs of paused printers count; held jobs do not.

      - alert: PrintqJobsInDoubt
        expr: max by (job) (printq_jobs_in_doubt and printq_leading == 1) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: "Jobs in doubt: {{ $value }}"
          description: Somebody has to look at the paper, and answer in the console or with printq job resolve.

      - alert: PrintqJobsNeedPerson
        # PrintqJobsInDoubt and PrintqPrintersStopped cover the other two causes.
        expr: |
          max by (job, cause) (printq_jobs_needing_person{cause!~"in-doubt|printer-stopped"} and ignoring (cause) printq_leading == 1) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "Jobs that need a person ({{ $labels.cause }}): {{ $value }}"
          description: They do not move by themselves. printq status names their printers, and printq printers says what to do.

      - alert: PrintqRawJobsRefused
        expr: sum by (job, printer) (increase(printq_raw_refused_total[1h])) > 0
        labels: {severity: warning}
        annotations:
          summary: Raw TCP jobs for {{ $labels.printer }} were refused
          description: Their senders may have reported success. printq status names the last sender and the cause.

  - name: printq-member
    rules:
      - alert: PrintqMemberDown
        expr: up{job=~"printq.*"} == 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          description: Start the member. If its machine or disk is lost, run printq member replace.

      - alert: PrintqMemberAlarm
        expr: printq_alarms > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has an alarm"
          description: printq status --server {{ $labels.instance }} shows it, with the remedy.

      - alert: PrintqDiskLow
        expr: printq_disk_free_bytes < 2 * 1024 ^ 3
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value | humanize1024 }}B of disk space left"
          description: Below --low-disk, 1 GiB by default, the member refuses documents.

      - alert: PrintqDiskSlow
        expr: rate(printq_sync_seconds_total[5m]) / rate(printq_syncs_total[5m]) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: A sync of the disk of {{ $labels.instance }} takes {{ $value | humanizeDuration }}
          description: Every submit and every page waits for syncs. Check the disk.

      - alert: PrintqDocumentDamaged
        expr: increase(printq_documents_repaired_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: The disk of {{ $labels.instance }} has damaged a document
          description: Nothing is lost, since the other members have it. Check the disk.

      - alert: PrintqExpiring
        expr: max by (job, kind, name) (printq_expiry_timestamp_seconds and printq_expiring == 1)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "A certificate or token expires at {{ $value | humanizeTimestamp }}: {{ $labels.kind }} {{ $labels.name }}"
          description: Renew it. printq status says how.
