apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: quorate
  namespace: quorate-system
spec:
  groups:
  - name: quorate
    rules:
    - alert: QuorateOperatorAbsent
      expr: absent(up{job="quorate-operator-metrics", namespace="quorate-system"} == 1)
      for: 10m
      labels:
        severity: warning
      annotations:
        runbook_url: https://github.com/quorate/quorate/blob/main/docs/troubleshooting.md#quorateoperatorabsent
        summary: The Quorate operator is not running.
        description: etcd keeps serving, but nothing is repaired, renewed or scaled. See `kubectl -n quorate-system get pods`.
    - alert: QuorateObservationsOld
      expr: quorate_oldest_observation_age_seconds > 600
      for: 5m
      labels:
        severity: warning
      annotations:
        runbook_url: https://github.com/quorate/quorate/blob/main/docs/troubleshooting.md#quorateobservationsold
        summary: The Quorate operator has not checked a cluster for more than ten minutes.
        description: That cluster is not repaired, and its status and metrics are stale. The metric quorate_cluster_observation_age_seconds names it.
    - alert: QuorateMemoryBudgetNearlyUsed
      expr: quorate_operator_memory_budget_used_ratio > 0.85
      for: 15m
      labels:
        severity: warning
      annotations:
        runbook_url: https://github.com/quorate/quorate/blob/main/docs/troubleshooting.md#quoratememorybudgetnearlyused
        summary: The Quorate operator has used more than 85% of its memory budget.
        description: Namespaces that do not fit are not managed. Raise resources.limits.memory of the operator's Deployment.
    - alert: QuorateNamespaceForbidden
      expr: increase(quorate_operator_forbidden_lists_total[4m]) > 0
      for: 5m
      labels:
        severity: warning
      annotations:
        runbook_url: https://github.com/quorate/quorate/blob/main/docs/troubleshooting.md#quoratenamespaceforbidden
        summary: The Quorate operator lacks its rights in namespace {{ $labels.namespace }}.
        description: etcd keeps serving there, but nothing is repaired, and conditions are out of date. See `kubectl -n {{ $labels.namespace }} get rolebindings`.
    - alert: QuorateClusterNotReady
      expr: quorate_cluster_ready == 0 unless quorate_cluster_rollout_queued == 1
      for: 5m
      labels:
        severity: warning
      annotations:
        runbook_url: https://github.com/quorate/quorate/blob/main/docs/troubleshooting.md#quorateclusternotready
        summary: etcd cluster {{ $labels.namespace }}/{{ $labels.name }} is not ready.
        description: See its condition Ready with `kubectl -n {{ $labels.namespace }} describe etcdcluster {{ $labels.name }}`.
    - alert: QuorateClusterStalled
      expr: quorate_cluster_stalled == 1
      for: 1m
      labels:
        severity: warning
      annotations:
        runbook_url: https://github.com/quorate/quorate/blob/main/docs/troubleshooting.md#quorateclusterstalled
        summary: etcd cluster {{ $labels.namespace }}/{{ $labels.name }} waits for a person.
        description: Its condition Stalled names the cause and the next step.
    - alert: QuorateQuorumLost
      expr: quorate_cluster_quorum_margin < 0
      for: 30s
      labels:
        severity: critical
      annotations:
        runbook_url: https://github.com/quorate/quorate/blob/main/docs/troubleshooting.md#quoratequorumlost
        summary: etcd cluster {{ $labels.namespace }}/{{ $labels.name }} has lost its quorum.
        description: It serves nothing until more of its members are back. See `kubectl -n {{ $labels.namespace }} describe etcdcluster {{ $labels.name }}`.
    - alert: QuorateNoFaultTolerance
      expr: quorate_cluster_quorum_margin == 0 and on (namespace, name) sum by (namespace, name) (quorate_cluster_members) > 1
      for: 5m
      labels:
        severity: warning
      annotations:
        runbook_url: https://github.com/quorate/quorate/blob/main/docs/troubleshooting.md#quoratenofaulttolerance
        summary: etcd cluster {{ $labels.namespace }}/{{ $labels.name }} survives no further loss.
        description: Bring its missing members back before anything else.
    - alert: QuorateDatabaseNearQuota
      expr: quorate_cluster_database_size_bytes / quorate_cluster_database_quota_bytes > 0.85
      for: 10m
      labels:
        severity: warning
      annotations:
        runbook_url: https://github.com/quorate/quorate/blob/main/docs/troubleshooting.md#quoratedatabasenearquota
        summary: The database of {{ $labels.namespace }}/{{ $labels.member }} is near its quota.
        description: At the quota etcd refuses writes. Delete keys, or set the sizes that kubectl quorate status names.
    - alert: QuorateVolumeNearlyFull
      expr: quorate_cluster_volume_available_bytes < clamp_min(quorate_cluster_database_in_use_bytes + 128 * 2^20, 320 * 2^20)
      for: 5m
      labels:
        severity: warning
      annotations:
        runbook_url: https://github.com/quorate/quorate/blob/main/docs/troubleshooting.md#quoratevolumenearlyfull
        summary: The volume of {{ $labels.namespace }}/{{ $labels.member }} is nearly full.
        description: Defragmentation needs room for a copy of the database, and large writes need 192 MiB. Raise spec.storage.size.
    - alert: QuorateBackupUnhealthy
      expr: quorate_cluster_backup_healthy == 0
      for: 15m
      labels:
        severity: warning
      annotations:
        runbook_url: https://github.com/quorate/quorate/blob/main/docs/troubleshooting.md#quoratebackupunhealthy
        summary: The backups of etcd cluster {{ $labels.namespace }}/{{ $labels.name }} fail or are overdue.
        description: Its condition BackupHealthy names the cause and the last verified backup. See `kubectl -n {{ $labels.namespace }} describe etcdcluster {{ $labels.name }}`. For an external etcd, describe its EtcdBackupSchedule.
    - alert: QuorateBackupOld
      expr: time() - quorate_cluster_last_verified_backup_timestamp_seconds > 8 * 24 * 3600
      for: 1h
      labels:
        severity: warning
      annotations:
        runbook_url: https://github.com/quorate/quorate/blob/main/docs/troubleshooting.md#quoratebackupold
        summary: No backup of etcd cluster {{ $labels.namespace }}/{{ $labels.name }} is verified for more than a week.
        description: All that was written since would be lost with its volumes. See `kubectl -n {{ $labels.namespace }} get etcdbackups,etcdbackupschedules`.
    - alert: QuorateDrillFailed
      expr: quorate_schedule_last_drill_success == 0
      for: 15m
      labels:
        severity: warning
      annotations:
        runbook_url: https://github.com/quorate/quorate/blob/main/docs/troubleshooting.md#quoratedrillfailed
        summary: The last drill of the backup schedule {{ $labels.namespace }}/{{ $labels.name }} failed.
        description: A backup of it may not bring a cluster back. Its condition DrillSucceeded says why. See `kubectl -n {{ $labels.namespace }} describe etcdbackupschedule {{ $labels.name }}`.
    - alert: QuorateArchiveBehind
      expr: quorate_schedule_archive_lag_seconds > 180
      for: 2m
      labels:
        severity: warning
      annotations:
        runbook_url: https://github.com/quorate/quorate/blob/main/docs/troubleshooting.md#quoratearchivebehind
        summary: The archive of the backup schedule {{ $labels.namespace }}/{{ $labels.name }} is minutes behind.
        description: A disaster would lose the writes since then. Its condition Archiving says why. See `kubectl -n {{ $labels.namespace }} describe etcdbackupschedule {{ $labels.name }}`.
    - alert: QuorateArchiveGaps
      expr: changes(quorate_schedule_archive_gaps[1h]) > 1
      for: 1m
      labels:
        severity: warning
      annotations:
        runbook_url: https://github.com/quorate/quorate/blob/main/docs/troubleshooting.md#quoratearchivegaps
        summary: Compaction repeatedly removes writes before the backup schedule {{ $labels.namespace }}/{{ $labels.name }} has archived them.
        description: The moments in these gaps cannot be restored. Let compaction keep more history. See `kubectl -n {{ $labels.namespace }} describe etcdbackupschedule {{ $labels.name }}`.
    - alert: QuorateMembersOutdated
      expr: quorate_cluster_outdated_members > 0 unless quorate_cluster_rollout_queued == 1
      for: 1h
      labels:
        severity: warning
      annotations:
        runbook_url: https://github.com/quorate/quorate/blob/main/docs/troubleshooting.md#quoratemembersoutdated
        summary: Members of etcd cluster {{ $labels.namespace }}/{{ $labels.name }} do not run the operator's member image.
        description: They may lack fixes until they restart. See its condition MembersUpToDate.
    - alert: QuorateCertificateExpires
      expr: quorate_cluster_certificate_expiry_timestamp_seconds - time() < 7 * 24 * 3600
      for: 1h
      labels:
        severity: warning
      annotations:
        runbook_url: https://github.com/quorate/quorate/blob/main/docs/troubleshooting.md#quoratecertificateexpires
        summary: A certificate of etcd cluster {{ $labels.namespace }}/{{ $labels.name }} ends within a week.
        description: Quorate renews certificates much earlier. See its condition CertificatesValid.
    - alert: QuorateClientCertificateExpires
      expr: quorate_cluster_expiring_client_certificate_timestamp_seconds
      for: 5m
      labels:
        severity: warning
      annotations:
        runbook_url: https://github.com/quorate/quorate/blob/main/docs/troubleshooting.md#quorateclientcertificateexpires
        summary: User {{ $labels.user }} at {{ $labels.address }} has not loaded its renewed certificate for etcd cluster {{ $labels.namespace }}/{{ $labels.name }}.
        description: From {{ $value | humanizeTimestamp }} on, that client cannot reconnect. Restart it, so that it reads its Secret again.
    - alert: QuorateCARotation
      expr: quorate_cluster_ca_rotation_deadline_timestamp_seconds
      for: 5m
      labels:
        severity: warning
      annotations:
        runbook_url: https://github.com/quorate/quorate/blob/main/docs/troubleshooting.md#quoratecarotation
        summary: The CAs of etcd cluster {{ $labels.namespace }}/{{ $labels.name }} are being rotated.
        description: Before {{ $value | humanizeTimestamp }}, restart the clients that read their Secret only at startup.
    # What follows is from the members' own metrics. Those of other etcds have no label member.
    - alert: QuorateOldNamesBroken
      expr: quorate_cluster_old_names_broken == 1
      for: 1m
      labels:
        severity: critical
      annotations:
        runbook_url: https://github.com/quorate/quorate/blob/main/docs/troubleshooting.md#quorateoldnamesbroken
        summary: The etcd that cluster {{ $labels.namespace }}/{{ $labels.name }} has replaced runs again, or its Services lead elsewhere.
        description: Clients may get old data. Run `kubectl quorate import -n {{ $labels.namespace }} {{ $labels.statefulset }} --into {{ $labels.name }}`.
    - alert: QuorateRequestsSlow
      expr: >-
        histogram_quantile(0.9, sum by (namespace, name, le) (rate(quorate_member_request_duration_seconds_bucket{member!=""}[5m]))) > 0.128
        and sum by (namespace, name) (rate(quorate_member_request_duration_seconds_bucket{member!="", le="+Inf"}[5m])) > 1
      for: 5m
      labels:
        severity: warning
      annotations:
        runbook_url: https://github.com/quorate/quorate/blob/main/docs/troubleshooting.md#quoraterequestsslow
        summary: Requests to {{ $labels.namespace }}/{{ $labels.name }} are slow.
        description: One request in ten takes {{ $value | humanizeDuration }}. `kubectl quorate top -n {{ $labels.namespace }} {{ $labels.name }}` shows who causes the load.
    - alert: QuorateDiskSlow
      expr: histogram_quantile(0.99, sum by (namespace, name, member, le) (rate(etcd_disk_wal_fsync_duration_seconds_bucket{member!=""}[5m]))) > 0.5
      for: 10m
      labels:
        severity: warning
      annotations:
        runbook_url: https://github.com/quorate/quorate/blob/main/docs/troubleshooting.md#quoratediskslow
        summary: The disk of {{ $labels.namespace }}/{{ $labels.member }} is slow.
        description: One write in a hundred takes {{ $value | humanizeDuration }} to reach it. Writes wait for that, and a slow leader loses its lead.
    - alert: QuorateNetworkSlow
      expr: histogram_quantile(0.99, sum by (namespace, name, member, le) (rate(etcd_network_peer_round_trip_time_seconds_bucket{member!=""}[5m]))) > 0.15
      for: 10m
      labels:
        severity: warning
      annotations:
        runbook_url: https://github.com/quorate/quorate/blob/main/docs/troubleshooting.md#quoratenetworkslow
        summary: The network between {{ $labels.namespace }}/{{ $labels.member }} and its peers is slow.
        description: One round trip in a hundred takes {{ $value | humanizeDuration }}. Each write waits for one.
    - alert: QuorateLeaderChanges
      expr: max by (namespace, name) (increase(etcd_server_leader_changes_seen_total{member!=""}[15m])) > 4
      for: 5m
      labels:
        severity: warning
      annotations:
        runbook_url: https://github.com/quorate/quorate/blob/main/docs/troubleshooting.md#quorateleaderchanges
        summary: etcd cluster {{ $labels.namespace }}/{{ $labels.name }} changes its leader again and again.
        description: Each change stops writes for a moment. A slow disk, a slow network or too little CPU is the usual cause.
