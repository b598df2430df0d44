# Alert rules for Prometheus; the scrape job of the nodes is called "takhin". Generated from the definitions of the metrics.
groups:
  - name: takhin
    rules:
      - alert: TakhinNodeDown
        expr: 'up{job="takhin"} == 0'
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: 'Node {{ $labels.instance }} can''t be reached.'
          description: 'See the node''s log: journalctl -u takhin.'

      - alert: TakhinNodeNotReady
        expr: 'takhin_ready == 0'
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: 'Node {{ $labels.instance }} runs and does not serve clients.'
          description: 'takhin health shows the reason.'

      - alert: TakhinUnhealthy
        expr: 'max by (job, code) (takhin_problem{severity="error"}) > 0'
        for: 15m
        labels:
          severity: critical
        annotations:
          summary: 'The cluster is unhealthy: {{ $labels.code }}.'
          description: 'takhin health has the details. {{ if eq $labels.code "node-down" }}Start the node. If it is lost, do what the message or the other problems say.{{ end }}{{ if eq $labels.code "not-ready" }}Do what the message says; otherwise wait with takhin wait ready, and start the nodes that are down.{{ end }}{{ if eq $labels.code "node-not-serving" }}Wait until it has started; otherwise read its log.{{ end }}{{ if eq $labels.code "node-refused" }}Do what the message says.{{ end }}{{ if eq $labels.code "unsupported-level" }}Install the release of the other nodes on it, and start it again.{{ end }}{{ if eq $labels.code "listener-mismatch" }}Give all nodes the same settings in section kafka, each with its own address.{{ end }}{{ if eq $labels.code "oidc-failing" }}Check the provider, and section oidc of the configuration.{{ end }}{{ if eq $labels.code "quorum-lost" }}Start any nodes that the message names; run takhin recover only if their disks are lost.{{ end }}{{ if eq $labels.code "raft-log-incomplete" }}Start the node that the message names; accept the loss only if no node has the entries.{{ end }}{{ if eq $labels.code "raft-log-diverged" }}Choose one of the two histories, as the message describes.{{ end }}{{ if eq $labels.code "replica-slow" }}Check its disk and CPU, or lower the load; takhin wait in-sync then waits for it.{{ end }}{{ if eq $labels.code "low-tolerance" }}Start the nodes that are down, or add voters.{{ end }}{{ if eq $labels.code "no-leader" }}Wait for the election; if it does not end, start the nodes that are down.{{ end }}{{ if eq $labels.code "under-replicated" }}Start any nodes that are down; takhin wait in-sync then waits for the replicas.{{ end }}{{ if eq $labels.code "replica-offline" }}Remove the cause; the replica then catches up. If no replica is intact, run takhin recover.{{ end }}{{ if eq $labels.code "log-damaged" }}Restore the topic from a backup, or discard the damaged records with takhin recover; a standalone node has to be converted first.{{ end }}{{ if eq $labels.code "replicas-differ" }}Replace the node that differs, and keep its files. Then run takhin cluster verify again, against the node that reports this.{{ end }}{{ if eq $labels.code "entry-skipped" }}Report it with the output of takhin debug bundle, then run takhin health --acknowledge against that node.{{ end }}{{ if eq $labels.code "deletion-paused" }}Check the output of takhin export. Then run takhin health --acknowledge, which deletes the records of topics that it does not list.{{ end }}{{ if eq $labels.code "storage-failed" }}Check the disk and the node''s log, then restart the node.{{ end }}{{ if eq $labels.code "storage-full" }}Enlarge the disk, delete topics, or shorten their retention.{{ end }}{{ if eq $labels.code "storage-stalled" }}Check the disk; stop the node if it does not recover.{{ end }}{{ if eq $labels.code "probe-failed" }}Remove the cause that the message names; the node''s log has more.{{ end }}{{ if eq $labels.code "record-skipped" }}Install the release that wrote it; or discard that state with takhin health --delete-unreadable against that node.{{ end }}{{ if eq $labels.code "transaction-overdue" }}Read the log of the node that reports it; the web UI lists the open transactions.{{ end }}{{ if eq $labels.code "producers-delayed" }}Let applications reuse their producers, or give all nodes a larger heap.{{ end }}{{ if eq $labels.code "backup-failing" }}See the reason with takhin backup status.{{ end }}{{ if eq $labels.code "mirror-failing" }}See the reason with takhin mirror status NAME.{{ end }}'

      - alert: TakhinHealthWarning
        expr: 'max by (job, code) (takhin_problem{severity="warning"}) > 0'
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: 'The health has a warning: {{ $labels.code }}.'
          description: 'takhin health has the details. {{ if eq $labels.code "acl-ineffective" }}Correct or remove the ACL, or check section oidc of the configuration.{{ end }}{{ if eq $labels.code "dead-letters-dropped" }}Give the group a topic with errors.deadletterqueue.group.enable=true, without compaction, schema validation and a small max.message.bytes.{{ end }}{{ if eq $labels.code "link-down" }}Check the network and the firewalls between them.{{ end }}{{ if eq $labels.code "clock-skew" }}Synchronize the clocks, for instance by NTP.{{ end }}{{ if eq $labels.code "defaults-mismatch" }}Correct the configuration of the node. If its values are the right ones, use takhin topic set-defaults, but a shorter retention deletes records of existing topics.{{ end }}{{ if eq $labels.code "registry-off" }}Set schemaRegistry.listen on the node. To give the registry up, turn it off on all nodes, and run: takhin topic alter _schemas -c deletion.protection=false{{ end }}{{ if eq $labels.code "resources-low" }}Raise the limit that the message names.{{ end }}{{ if eq $labels.code "raft-file-damaged" }}Check the disk, then run takhin health --acknowledge against that node.{{ end }}{{ if eq $labels.code "copies-kept" }}Run takhin cluster verify. Read what you need from logs/.trash with takhin node restore-topic, then run takhin health --acknowledge.{{ end }}{{ if eq $labels.code "records-lost" }}If they are needed, restore them from a backup, or within a day from the files in logs/.trash. Then run takhin health --acknowledge against that node.{{ end }}{{ if eq $labels.code "replica-repaired" }}Check the disk, then run takhin health --acknowledge against that node.{{ end }}{{ if eq $labels.code "not-compacted" }}Remove the cause that the message names.{{ end }}{{ if eq $labels.code "too-few-nodes" }}Add nodes with takhin add-voter, or lower the factor with takhin topic alter.{{ end }}{{ if eq $labels.code "rack-loss" }}Spread the nodes over three racks, and use a replication factor of at least 3.{{ end }}{{ if eq $labels.code "storage-low" }}Enlarge the disk, or shorten the retention of large topics. takhin topic list shows their sizes, and takhin top their growth.{{ end }}{{ if eq $labels.code "logs-lost" }}Check its volume, then run takhin health --acknowledge against that node.{{ end }}{{ if eq $labels.code "orphaned-records" }}Read what you need from them with takhin node restore-topic. Then run takhin health --acknowledge against that node, which deletes them after a day.{{ end }}{{ if eq $labels.code "state-large" }}Delete what is unused, or give all nodes a larger heap.{{ end }}{{ if eq $labels.code "webhook-failing" }}Check the receiver, or correct the URL with takhin webhook set; then run takhin webhook test.{{ end }}'

      - alert: TakhinProbeFails
        expr: 'takhin_probe_success{check!="ready"} == 0'
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: 'Clients of {{ $labels.instance }} are not served: the check {{ $labels.check }} fails.'
          description: 'takhin health shows the cause.'

      - alert: TakhinRaftGroupWithoutLeader
        expr: 'max by (job, raft_group) (takhin_raft_has_leader) == 0'
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'Raft group {{ $labels.raft_group }} has no leader: its partitions take no records.'
          description: 'Start the nodes that are down; takhin health shows how many are needed.'

      - alert: TakhinReplicaOffline
        expr: 'takhin_replicas_offline > 0'
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: '{{ $value }} replicas on {{ $labels.instance }} are offline ({{ $labels.cause }}).'
          description: 'takhin health shows the reason; the replicas catch up once it is gone.'

      - alert: TakhinBackupOld
        expr: 'takhin_backup_age_seconds > 900'
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: 'The newest restore point of {{ $labels.instance }} is {{ $value | humanizeDuration }} old.'
          description: 'takhin backup status shows the reason. Raise the limit if backup.interval is longer.'

      - alert: TakhinMirrorNotCurrent
        expr: 'min by (job, mirror) (takhin_mirror_current) == 0'
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: 'Mirror {{ $labels.mirror }} lags, is paused, or has stopped.'
          description: 'takhin mirror status shows the topics and the reason. Silence this during the first copy.'

      - alert: TakhinRestoreNotRehearsed
        expr: 'time() - max by (job) (takhin_backup_rehearsal_timestamp_seconds) > 691200'
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: 'No restore of the backup was rehearsed in the last 8 days.'
          description: 'Run takhin backup verify URL --restore, and schedule it once a week.'

      - alert: TakhinReplicaRepaired
        expr: 'increase(takhin_replicas_repaired_total[1h]) > 0'
        for: 0m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} had damaged replicas, which were repaired from another node.'
          description: 'Check the disk: takhin health names the partition, until takhin health --acknowledge.'

      - alert: TakhinFollowerLags
        expr: 'takhin_raft_follower_lag_entries > 10000'
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'Node {{ $labels.follower }} lags {{ $value }} entries behind in Raft group {{ $labels.raft_group }}.'
          description: 'Check that the node runs, its disk and its network.'

      - alert: TakhinSnapshotOverdue
        expr: '(time() - takhin_raft_snapshot_timestamp_seconds) * (delta(takhin_raft_applied_index[10m]) > bool 0) > 3600'
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: 'Raft group {{ $labels.raft_group }} on {{ $labels.instance }} writes no snapshots: its Raft log grows.'
          description: 'Search the node''s log for "snapshot"; offline replicas delay them as well.'

      - alert: TakhinConsumerLags
        expr: 'max by (job, group, topic) (takhin_consumer_lag_seconds) > 600'
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'Consumer group {{ $labels.group }} is {{ $value | humanizeDuration }} late in {{ $labels.topic }}.'
          description: 'takhin group lag {{ $labels.group }} shows partitions and members.'

      - alert: TakhinDiskFull
        expr: 'takhin_disk_free_bytes - takhin_disk_reserve_bytes <= 0'
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: 'The disk of {{ $labels.instance }} is full: it refuses writes.'
          description: 'Enlarge the disk, delete topics, or shorten their retention.'

      - alert: TakhinDiskAlmostFull
        expr: 'clamp_min(takhin_disk_free_bytes - takhin_disk_reserve_bytes, 0) / takhin_disk_total_bytes < 0.1'
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'The disk of {{ $labels.instance }} has {{ $value | humanizePercentage }} left.'
          description: 'Enlarge the disk, delete topics, or shorten their retention.'

      - alert: TakhinFileDescriptors
        expr: '(process_open_fds / process_max_fds and on (job, instance) takhin_info) > 0.8'
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its file descriptors.'
          description: 'Raise LimitNOFILE of the service.'

      - alert: TakhinMemoryMappings
        expr: 'takhin_mappings / takhin_mappings_max > 0.8'
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its memory mappings.'
          description: 'Raise vm.max_map_count with sysctl.'

      - alert: TakhinConnections
        expr: 'takhin_connections / takhin_connections_max > 0.8'
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its connections.'
          description: 'Raise maxConnections of the listener.'

      - alert: TakhinMemoryPoolExhausted
        expr: 'increase(takhin_memory_pool_refusals_total[5m]) > 0'
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: 'Memory pool {{ $labels.pool }} on {{ $labels.instance }} is exhausted: requests are refused or wait.'
          description: 'Give the node more heap, see docs/reference/limits.md.'

      - alert: TakhinGarbageCollection
        expr: 'rate(takhin_gc_seconds_total[5m]) > 0.2'
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: '{{ $labels.instance }} spends {{ $value | humanizePercentage }} of the time in garbage collection.'
          description: 'Give the node more heap.'

      - alert: TakhinCertificateExpires
        expr: 'takhin_certificate_expiration_timestamp_seconds - time() < 14 * 86400'
        for: 1h
        labels:
          severity: warning
        annotations:
          summary: 'The certificate "{{ $labels.certificate }}" of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}.'
          description: 'Replace the file; the node loads it within seconds. Certificates that the cluster issues renew themselves: see the log.'

      - alert: TakhinLoginsFail
        expr: 'increase(takhin_logins_failed_total[5m]) > 50'
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: '{{ $value }} logins failed on {{ $labels.instance }} within 5 minutes.'
          description: 'The audit log has their addresses.'

      - alert: TakhinAppendsFail
        expr: 'sum by (job, topic) (rate(takhin_topic_append_errors_total[5m])) / sum by (job, topic) (rate(takhin_topic_appends_total[5m])) > 0.05'
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: '{{ $value | humanizePercentage }} of the appends to {{ $labels.topic }} fail.'
          description: 'The producers'' logs have the errors; takhin health shows problems of the cluster.'
