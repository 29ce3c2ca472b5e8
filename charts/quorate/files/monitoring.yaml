apiVersion: v1
automountServiceAccountToken: false
kind: ServiceAccount
metadata:
  labels:
    app.kubernetes.io/component: monitoring
    app.kubernetes.io/managed-by: kustomize
    app.kubernetes.io/name: quorate
    app.kubernetes.io/part-of: quorate
  name: quorate-metrics-scraper
  namespace: quorate-system
---
apiVersion: v1
kind: Secret
metadata:
  annotations:
    kubernetes.io/service-account.name: quorate-metrics-scraper
  labels:
    app.kubernetes.io/component: monitoring
    app.kubernetes.io/managed-by: kustomize
    app.kubernetes.io/name: quorate
    app.kubernetes.io/part-of: quorate
  name: quorate-metrics-scraper
  namespace: quorate-system
type: kubernetes.io/service-account-token
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  labels:
    app.kubernetes.io/component: monitoring
    app.kubernetes.io/managed-by: kustomize
    app.kubernetes.io/name: quorate
    app.kubernetes.io/part-of: quorate
  name: quorate-metrics-scraper
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: quorate-metrics-reader
subjects:
- kind: ServiceAccount
  name: quorate-metrics-scraper
  namespace: quorate-system
---
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  labels:
    app.kubernetes.io/component: monitoring
    app.kubernetes.io/managed-by: kustomize
    app.kubernetes.io/name: quorate
    app.kubernetes.io/part-of: quorate
  name: quorate-operator
  namespace: quorate-system
spec:
  endpoints:
  - authorization:
      credentials:
        key: token
        name: quorate-metrics-scraper
    honorLabels: true
    path: /metrics
    port: metrics
    scheme: https
    tlsConfig:
      insecureSkipVerify: true
  selector:
    matchLabels:
      app.kubernetes.io/component: operator
      app.kubernetes.io/name: quorate
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  labels:
    app.kubernetes.io/component: monitoring
    app.kubernetes.io/managed-by: kustomize
    app.kubernetes.io/name: quorate
    app.kubernetes.io/part-of: quorate
  name: quorate-members
  namespace: quorate-system
spec:
  namespaceSelector:
    any: true
  podMetricsEndpoints:
  - path: /metrics
    port: metrics
    relabelings:
    - sourceLabels:
      - __meta_kubernetes_pod_label_etcd_quorate_dev_cluster
      targetLabel: name
    - sourceLabels:
      - __meta_kubernetes_pod_name
      targetLabel: member
  selector:
    matchLabels:
      app.kubernetes.io/component: member
      app.kubernetes.io/managed-by: quorate
---
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  labels:
    app.kubernetes.io/component: monitoring
    app.kubernetes.io/managed-by: kustomize
    app.kubernetes.io/name: quorate
    app.kubernetes.io/part-of: quorate
  name: quorate
  namespace: quorate-system
spec:
  groups:
  - name: quorate
    rules:
    - alert: QuorateOperatorAbsent
      annotations:
        description: etcd keeps serving, but nothing is repaired, renewed or scaled.
          See `kubectl -n quorate-system get pods`.
        runbook_url: https://github.com/quorate/quorate/blob/main/docs/troubleshooting.md#quorateoperatorabsent
        summary: The Quorate operator is not running.
      expr: absent(up{job="quorate-operator-metrics", namespace="quorate-system"}
        == 1)
      for: 10m
      labels:
        severity: warning
    - alert: QuorateObservationsOld
      annotations:
        description: That cluster is not repaired, and its status and metrics are
          stale. The metric quorate_cluster_observation_age_seconds names it.
        runbook_url: https://github.com/quorate/quorate/blob/main/docs/troubleshooting.md#quorateobservationsold
        summary: The Quorate operator has not checked a cluster for more than ten
          minutes.
      expr: quorate_oldest_observation_age_seconds > 600
      for: 5m
      labels:
        severity: warning
    - alert: QuorateMemoryBudgetNearlyUsed
      annotations:
        description: Namespaces that do not fit are not managed. Raise resources.limits.memory
          of the operator's Deployment.
        runbook_url: https://github.com/quorate/quorate/blob/main/docs/troubleshooting.md#quoratememorybudgetnearlyused
        summary: The Quorate operator has used more than 85% of its memory budget.
      expr: quorate_operator_memory_budget_used_ratio > 0.85
      for: 15m
      labels:
        severity: warning
    - alert: QuorateNamespaceForbidden
      annotations:
        description: etcd keeps serving there, but nothing is repaired, and conditions
          are out of date. See `kubectl -n {{ $labels.namespace }} get rolebindings`.
        runbook_url: https://github.com/quorate/quorate/blob/main/docs/troubleshooting.md#quoratenamespaceforbidden
        summary: The Quorate operator lacks its rights in namespace {{ $labels.namespace
          }}.
      expr: increase(quorate_operator_forbidden_lists_total[4m]) > 0
      for: 5m
      labels:
        severity: warning
    - alert: QuorateClusterNotReady
      annotations:
        description: See its condition Ready with `kubectl -n {{ $labels.namespace
          }} describe etcdcluster {{ $labels.name }}`.
        runbook_url: https://github.com/quorate/quorate/blob/main/docs/troubleshooting.md#quorateclusternotready
        summary: etcd cluster {{ $labels.namespace }}/{{ $labels.name }} is not ready.
      expr: quorate_cluster_ready == 0 unless quorate_cluster_rollout_queued == 1
      for: 5m
      labels:
        severity: warning
    - alert: QuorateClusterStalled
      annotations:
        description: Its condition Stalled names the cause and the next step.
        runbook_url: https://github.com/quorate/quorate/blob/main/docs/troubleshooting.md#quorateclusterstalled
        summary: etcd cluster {{ $labels.namespace }}/{{ $labels.name }} waits for
          a person.
      expr: quorate_cluster_stalled == 1
      for: 1m
      labels:
        severity: warning
    - alert: QuorateQuorumLost
      annotations:
        description: It serves nothing until more of its members are back. See `kubectl
          -n {{ $labels.namespace }} describe etcdcluster {{ $labels.name }}`.
        runbook_url: https://github.com/quorate/quorate/blob/main/docs/troubleshooting.md#quoratequorumlost
        summary: etcd cluster {{ $labels.namespace }}/{{ $labels.name }} has lost
          its quorum.
      expr: quorate_cluster_quorum_margin < 0
      for: 30s
      labels:
        severity: critical
    - alert: QuorateNoFaultTolerance
      annotations:
        description: Bring its missing members back before anything else.
        runbook_url: https://github.com/quorate/quorate/blob/main/docs/troubleshooting.md#quoratenofaulttolerance
        summary: etcd cluster {{ $labels.namespace }}/{{ $labels.name }} survives
          no further loss.
      expr: quorate_cluster_quorum_margin == 0 and on (namespace, name) sum by (namespace,
        name) (quorate_cluster_members) > 1
      for: 5m
      labels:
        severity: warning
    - alert: QuorateDatabaseNearQuota
      annotations:
        description: At the quota etcd refuses writes. Delete keys, or set the sizes
          that kubectl quorate status names.
        runbook_url: https://github.com/quorate/quorate/blob/main/docs/troubleshooting.md#quoratedatabasenearquota
        summary: The database of {{ $labels.namespace }}/{{ $labels.member }} is near
          its quota.
      expr: quorate_cluster_database_size_bytes / quorate_cluster_database_quota_bytes
        > 0.85
      for: 10m
      labels:
        severity: warning
    - alert: QuorateVolumeNearlyFull
      annotations:
        description: Defragmentation needs room for a copy of the database, and large
          writes need 192 MiB. Raise spec.storage.size.
        runbook_url: https://github.com/quorate/quorate/blob/main/docs/troubleshooting.md#quoratevolumenearlyfull
        summary: The volume of {{ $labels.namespace }}/{{ $labels.member }} is nearly
          full.
      expr: quorate_cluster_volume_available_bytes < clamp_min(quorate_cluster_database_in_use_bytes
        + 128 * 2^20, 320 * 2^20)
      for: 5m
      labels:
        severity: warning
    - alert: QuorateBackupUnhealthy
      annotations:
        description: Its condition BackupHealthy names the cause and the last verified
          backup. See `kubectl -n {{ $labels.namespace }} describe etcdcluster {{
          $labels.name }}`. For an external etcd, describe its EtcdBackupSchedule.
        runbook_url: https://github.com/quorate/quorate/blob/main/docs/troubleshooting.md#quoratebackupunhealthy
        summary: The backups of etcd cluster {{ $labels.namespace }}/{{ $labels.name
          }} fail or are overdue.
      expr: quorate_cluster_backup_healthy == 0
      for: 15m
      labels:
        severity: warning
    - alert: QuorateBackupOld
      annotations:
        description: All that was written since would be lost with its volumes. See
          `kubectl -n {{ $labels.namespace }} get etcdbackups,etcdbackupschedules`.
        runbook_url: https://github.com/quorate/quorate/blob/main/docs/troubleshooting.md#quoratebackupold
        summary: No backup of etcd cluster {{ $labels.namespace }}/{{ $labels.name
          }} is verified for more than a week.
      expr: time() - quorate_cluster_last_verified_backup_timestamp_seconds > 8 *
        24 * 3600
      for: 1h
      labels:
        severity: warning
    - alert: QuorateDrillFailed
      annotations:
        description: A backup of it may not bring a cluster back. Its condition DrillSucceeded
          says why. See `kubectl -n {{ $labels.namespace }} describe etcdbackupschedule
          {{ $labels.name }}`.
        runbook_url: https://github.com/quorate/quorate/blob/main/docs/troubleshooting.md#quoratedrillfailed
        summary: The last drill of the backup schedule {{ $labels.namespace }}/{{
          $labels.name }} failed.
      expr: quorate_schedule_last_drill_success == 0
      for: 15m
      labels:
        severity: warning
    - alert: QuorateArchiveBehind
      annotations:
        description: A disaster would lose the writes since then. Its condition Archiving
          says why. See `kubectl -n {{ $labels.namespace }} describe etcdbackupschedule
          {{ $labels.name }}`.
        runbook_url: https://github.com/quorate/quorate/blob/main/docs/troubleshooting.md#quoratearchivebehind
        summary: The archive of the backup schedule {{ $labels.namespace }}/{{ $labels.name
          }} is minutes behind.
      expr: quorate_schedule_archive_lag_seconds > 180
      for: 2m
      labels:
        severity: warning
    - alert: QuorateArchiveGaps
      annotations:
        description: The moments in these gaps cannot be restored. Let compaction
          keep more history. See `kubectl -n {{ $labels.namespace }} describe etcdbackupschedule
          {{ $labels.name }}`.
        runbook_url: https://github.com/quorate/quorate/blob/main/docs/troubleshooting.md#quoratearchivegaps
        summary: Compaction repeatedly removes writes before the backup schedule {{
          $labels.namespace }}/{{ $labels.name }} has archived them.
      expr: changes(quorate_schedule_archive_gaps[1h]) > 1
      for: 1m
      labels:
        severity: warning
    - alert: QuorateMembersOutdated
      annotations:
        description: They may lack fixes until they restart. See its condition MembersUpToDate.
        runbook_url: https://github.com/quorate/quorate/blob/main/docs/troubleshooting.md#quoratemembersoutdated
        summary: Members of etcd cluster {{ $labels.namespace }}/{{ $labels.name }}
          do not run the operator's member image.
      expr: quorate_cluster_outdated_members > 0 unless quorate_cluster_rollout_queued
        == 1
      for: 1h
      labels:
        severity: warning
    - alert: QuorateCertificateExpires
      annotations:
        description: Quorate renews certificates much earlier. See its condition CertificatesValid.
        runbook_url: https://github.com/quorate/quorate/blob/main/docs/troubleshooting.md#quoratecertificateexpires
        summary: A certificate of etcd cluster {{ $labels.namespace }}/{{ $labels.name
          }} ends within a week.
      expr: quorate_cluster_certificate_expiry_timestamp_seconds - time() < 7 * 24
        * 3600
      for: 1h
      labels:
        severity: warning
    - alert: QuorateClientCertificateExpires
      annotations:
        description: From {{ $value | humanizeTimestamp }} on, that client cannot
          reconnect. Restart it, so that it reads its Secret again.
        runbook_url: https://github.com/quorate/quorate/blob/main/docs/troubleshooting.md#quorateclientcertificateexpires
        summary: User {{ $labels.user }} at {{ $labels.address }} has not loaded its
          renewed certificate for etcd cluster {{ $labels.namespace }}/{{ $labels.name
          }}.
      expr: quorate_cluster_expiring_client_certificate_timestamp_seconds
      for: 5m
      labels:
        severity: warning
    - alert: QuorateCARotation
      annotations:
        description: Before {{ $value | humanizeTimestamp }}, restart the clients
          that read their Secret only at startup.
        runbook_url: https://github.com/quorate/quorate/blob/main/docs/troubleshooting.md#quoratecarotation
        summary: The CAs of etcd cluster {{ $labels.namespace }}/{{ $labels.name }}
          are being rotated.
      expr: quorate_cluster_ca_rotation_deadline_timestamp_seconds
      for: 5m
      labels:
        severity: warning
    - alert: QuorateOldNamesBroken
      annotations:
        description: Clients may get old data. Run `kubectl quorate import -n {{ $labels.namespace
          }} {{ $labels.statefulset }} --into {{ $labels.name }}`.
        runbook_url: https://github.com/quorate/quorate/blob/main/docs/troubleshooting.md#quorateoldnamesbroken
        summary: The etcd that cluster {{ $labels.namespace }}/{{ $labels.name }}
          has replaced runs again, or its Services lead elsewhere.
      expr: quorate_cluster_old_names_broken == 1
      for: 1m
      labels:
        severity: critical
    - alert: QuorateRequestsSlow
      annotations:
        description: One request in ten takes {{ $value | humanizeDuration }}. `kubectl
          quorate top -n {{ $labels.namespace }} {{ $labels.name }}` shows who causes
          the load.
        runbook_url: https://github.com/quorate/quorate/blob/main/docs/troubleshooting.md#quoraterequestsslow
        summary: Requests to {{ $labels.namespace }}/{{ $labels.name }} are slow.
      expr: histogram_quantile(0.9, sum by (namespace, name, le) (rate(quorate_member_request_duration_seconds_bucket{member!=""}[5m])))
        > 0.128 and sum by (namespace, name) (rate(quorate_member_request_duration_seconds_bucket{member!="",
        le="+Inf"}[5m])) > 1
      for: 5m
      labels:
        severity: warning
    - alert: QuorateDiskSlow
      annotations:
        description: One write in a hundred takes {{ $value | humanizeDuration }}
          to reach it. Writes wait for that, and a slow leader loses its lead.
        runbook_url: https://github.com/quorate/quorate/blob/main/docs/troubleshooting.md#quoratediskslow
        summary: The disk of {{ $labels.namespace }}/{{ $labels.member }} is slow.
      expr: histogram_quantile(0.99, sum by (namespace, name, member, le) (rate(etcd_disk_wal_fsync_duration_seconds_bucket{member!=""}[5m])))
        > 0.5
      for: 10m
      labels:
        severity: warning
    - alert: QuorateNetworkSlow
      annotations:
        description: One round trip in a hundred takes {{ $value | humanizeDuration
          }}. Each write waits for one.
        runbook_url: https://github.com/quorate/quorate/blob/main/docs/troubleshooting.md#quoratenetworkslow
        summary: The network between {{ $labels.namespace }}/{{ $labels.member }}
          and its peers is slow.
      expr: histogram_quantile(0.99, sum by (namespace, name, member, le) (rate(etcd_network_peer_round_trip_time_seconds_bucket{member!=""}[5m])))
        > 0.15
      for: 10m
      labels:
        severity: warning
    - alert: QuorateLeaderChanges
      annotations:
        description: Each change stops writes for a moment. A slow disk, a slow network
          or too little CPU is the usual cause.
        runbook_url: https://github.com/quorate/quorate/blob/main/docs/troubleshooting.md#quorateleaderchanges
        summary: etcd cluster {{ $labels.namespace }}/{{ $labels.name }} changes its
          leader again and again.
      expr: max by (namespace, name) (increase(etcd_server_leader_changes_seen_total{member!=""}[15m]))
        > 4
      for: 5m
      labels:
        severity: warning
---
apiVersion: v1
data:
  quorate.json: |
    {
      "uid": "quorate",
      "title": "Quorate / etcd",
      "tags": ["etcd", "quorate"],
      "schemaVersion": 39,
      "editable": true,
      "refresh": "30s",
      "time": {"from": "now-3h", "to": "now"},
      "templating": {"list": [
        {"type": "datasource", "name": "datasource", "label": "Prometheus", "query": "prometheus"},
        {"type": "query", "name": "namespace", "label": "Namespace", "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "query": {"query": "label_values(quorate_cluster_stalled, namespace)", "refId": "namespace"},
          "refresh": 2, "sort": 1, "multi": true, "includeAll": true, "allValue": ".+", "current": {"text": "All", "value": "$__all"}},
        {"type": "query", "name": "name", "label": "Cluster", "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "query": {"query": "label_values(quorate_cluster_stalled{namespace=~\"$namespace\"}, name)", "refId": "name"},
          "refresh": 2, "sort": 1, "multi": true, "includeAll": true, "allValue": ".+", "current": {"text": "All", "value": "$__all"}}
      ]},
      "panels": [
        {"id": 21, "type": "row", "title": "How is the whole fleet?", "gridPos": {"x": 0, "y": 0, "w": 24, "h": 1}},
        {"id": 22, "type": "stat", "title": "Clusters by state", "description": "All clusters, regardless of the selection above.", "gridPos": {"x": 0, "y": 1, "w": 12, "h": 7},
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "targets": [{"refId": "A", "legendFormat": "{{state}}", "expr": "sum by (state) (quorate_clusters)"}],
          "fieldConfig": {"defaults": {"decimals": 0, "min": 0}, "overrides": []}},
        {"id": 23, "type": "timeseries", "title": "Age of the oldest observation", "description": "It grows when an operator does not keep up.", "gridPos": {"x": 12, "y": 1, "w": 6, "h": 7},
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "targets": [{"refId": "A", "legendFormat": "{{namespace}}", "expr": "max by (namespace) (quorate_oldest_observation_age_seconds)"}],
          "fieldConfig": {"defaults": {"unit": "s", "min": 0}, "overrides": []}},
        {"id": 24, "type": "timeseries", "title": "Memory budget in use", "description": "Raise the operator's memory limit before it reaches 100%.", "gridPos": {"x": 18, "y": 1, "w": 6, "h": 7},
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "targets": [{"refId": "A", "legendFormat": "{{namespace}}", "expr": "max by (namespace) (quorate_operator_memory_budget_used_ratio)"}],
          "fieldConfig": {"defaults": {"unit": "percentunit", "min": 0}, "overrides": []}},

        {"id": 1, "type": "row", "title": "Is every cluster healthy?", "gridPos": {"x": 0, "y": 8, "w": 24, "h": 1}},
        {"id": 2, "type": "stat", "title": "Clusters that are not ready", "gridPos": {"x": 0, "y": 9, "w": 4, "h": 7},
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "targets": [{"refId": "A", "expr": "count(quorate_cluster_ready{namespace=~\"$namespace\", name=~\"$name\"}) - sum(quorate_cluster_ready{namespace=~\"$namespace\", name=~\"$name\"})"}],
          "fieldConfig": {"defaults": {"thresholds": {"mode": "absolute", "steps": [{"value": null, "color": "green"}, {"value": 1, "color": "red"}]}}, "overrides": []}},
        {"id": 3, "type": "stat", "title": "Clusters that wait for a person", "gridPos": {"x": 4, "y": 9, "w": 4, "h": 7},
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "targets": [{"refId": "A", "expr": "sum(quorate_cluster_stalled{namespace=~\"$namespace\", name=~\"$name\"})"}],
          "fieldConfig": {"defaults": {"thresholds": {"mode": "absolute", "steps": [{"value": null, "color": "green"}, {"value": 1, "color": "red"}]}}, "overrides": []}},
        {"id": 4, "type": "timeseries", "title": "How many more voters may fail", "description": "Below zero there is no quorum.", "gridPos": {"x": 8, "y": 9, "w": 16, "h": 7},
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "targets": [{"refId": "A", "legendFormat": "{{namespace}}/{{name}}", "expr": "quorate_cluster_quorum_margin{namespace=~\"$namespace\", name=~\"$name\"}"}],
          "fieldConfig": {"defaults": {"decimals": 0}, "overrides": []}},

        {"id": 5, "type": "row", "title": "Who leads?", "gridPos": {"x": 0, "y": 16, "w": 24, "h": 1}},
        {"id": 6, "type": "state-timeline", "title": "Leader", "gridPos": {"x": 0, "y": 17, "w": 12, "h": 7},
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "targets": [{"refId": "A", "legendFormat": "{{namespace}}/{{member}}", "expr": "etcd_server_is_leader{namespace=~\"$namespace\", name=~\"$name\", member!=\"\"}"}],
          "fieldConfig": {"defaults": {"mappings": [{"type": "value", "options": {"0": {"text": "follows", "color": "text"}, "1": {"text": "leads", "color": "green"}}}]}, "overrides": []}},
        {"id": 7, "type": "timeseries", "title": "Changes of the leader in an hour", "gridPos": {"x": 12, "y": 17, "w": 12, "h": 7},
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "targets": [{"refId": "A", "legendFormat": "{{namespace}}/{{name}}", "expr": "max by (namespace, name) (increase(etcd_server_leader_changes_seen_total{namespace=~\"$namespace\", name=~\"$name\", member!=\"\"}[1h]))"}]},

        {"id": 8, "type": "row", "title": "How full?", "gridPos": {"x": 0, "y": 24, "w": 24, "h": 1}},
        {"id": 9, "type": "timeseries", "title": "Database, as part of its quota", "description": "At the quota etcd refuses writes.", "gridPos": {"x": 0, "y": 25, "w": 12, "h": 7},
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "targets": [{"refId": "A", "legendFormat": "{{namespace}}/{{member}}", "expr": "quorate_cluster_database_size_bytes{namespace=~\"$namespace\", name=~\"$name\"} / quorate_cluster_database_quota_bytes"}],
          "fieldConfig": {"defaults": {"unit": "percentunit", "min": 0, "max": 1}, "overrides": []}},
        {"id": 10, "type": "timeseries", "title": "In use", "description": "The rest of the database is free pages, which defragmentation gives back.", "gridPos": {"x": 12, "y": 25, "w": 12, "h": 7},
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "targets": [{"refId": "A", "legendFormat": "{{namespace}}/{{member}}", "expr": "quorate_cluster_database_in_use_bytes{namespace=~\"$namespace\", name=~\"$name\"}"}],
          "fieldConfig": {"defaults": {"unit": "bytes"}, "overrides": []}},

        {"id": 11, "type": "row", "title": "How slow are disk and network?", "gridPos": {"x": 0, "y": 32, "w": 24, "h": 1}},
        {"id": 12, "type": "timeseries", "title": "Write to the log, 99th percentile", "gridPos": {"x": 0, "y": 33, "w": 8, "h": 7},
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "targets": [{"refId": "A", "legendFormat": "{{namespace}}/{{member}}", "expr": "histogram_quantile(0.99, sum by (namespace, member, le) (rate(etcd_disk_wal_fsync_duration_seconds_bucket{namespace=~\"$namespace\", name=~\"$name\", member!=\"\"}[$__rate_interval])))"}],
          "fieldConfig": {"defaults": {"unit": "s"}, "overrides": []}},
        {"id": 13, "type": "timeseries", "title": "Write to the database, 99th percentile", "gridPos": {"x": 8, "y": 33, "w": 8, "h": 7},
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "targets": [{"refId": "A", "legendFormat": "{{namespace}}/{{member}}", "expr": "histogram_quantile(0.99, sum by (namespace, member, le) (rate(etcd_disk_backend_commit_duration_seconds_bucket{namespace=~\"$namespace\", name=~\"$name\", member!=\"\"}[$__rate_interval])))"}],
          "fieldConfig": {"defaults": {"unit": "s"}, "overrides": []}},
        {"id": 14, "type": "timeseries", "title": "Round trip to a peer, 99th percentile", "gridPos": {"x": 16, "y": 33, "w": 8, "h": 7},
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "targets": [{"refId": "A", "legendFormat": "{{namespace}}/{{member}}", "expr": "histogram_quantile(0.99, sum by (namespace, member, le) (rate(etcd_network_peer_round_trip_time_seconds_bucket{namespace=~\"$namespace\", name=~\"$name\", member!=\"\"}[$__rate_interval])))"}],
          "fieldConfig": {"defaults": {"unit": "s"}, "overrides": []}},

        {"id": 25, "type": "row", "title": "How busy are the members?", "gridPos": {"x": 0, "y": 40, "w": 24, "h": 1}},
        {"id": 26, "type": "timeseries", "title": "Requests", "description": "Refused requests are included.", "gridPos": {"x": 0, "y": 41, "w": 8, "h": 7},
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "targets": [{"refId": "A", "legendFormat": "{{namespace}}/{{member}}", "expr": "sum by (namespace, member) (rate(quorate_member_user_requests_total{namespace=~\"$namespace\", name=~\"$name\", member!=\"\"}[$__rate_interval]))"}],
          "fieldConfig": {"defaults": {"unit": "reqps", "min": 0}, "overrides": []}},
        {"id": 27, "type": "timeseries", "title": "Request latency, 99th percentile", "description": "Reads and writes of keys, without waits for a limit.", "gridPos": {"x": 8, "y": 41, "w": 8, "h": 7},
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "targets": [{"refId": "A", "legendFormat": "{{namespace}}/{{name}} {{kind}}", "expr": "histogram_quantile(0.99, sum by (namespace, name, kind, le) (rate(quorate_member_request_duration_seconds_bucket{namespace=~\"$namespace\", name=~\"$name\", member!=\"\"}[$__rate_interval])))"}],
          "fieldConfig": {"defaults": {"unit": "s", "min": 0}, "overrides": []}},
        {"id": 28, "type": "timeseries", "title": "Memory", "description": "Resident memory. It includes mapped pages of the database, which the kernel can reclaim.", "gridPos": {"x": 16, "y": 41, "w": 8, "h": 7},
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "targets": [{"refId": "A", "legendFormat": "{{namespace}}/{{member}}", "expr": "process_resident_memory_bytes{namespace=~\"$namespace\", name=~\"$name\", member!=\"\"}"}],
          "fieldConfig": {"defaults": {"unit": "bytes", "min": 0}, "overrides": []}},

        {"id": 29, "type": "row", "title": "Which users cause the load?", "gridPos": {"x": 0, "y": 48, "w": 24, "h": 1}},
        {"id": 35, "type": "timeseries", "title": "Time spent by user", "description": "The ten highest, summed over the members. Seconds of work per second, without waits for the disk or for other requests.", "gridPos": {"x": 0, "y": 49, "w": 12, "h": 7},
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "targets": [{"refId": "A", "legendFormat": "{{namespace}}/{{name}} {{user}}", "expr": "topk(10, sum by (namespace, name, user) (rate(quorate_member_user_request_seconds_total{namespace=~\"$namespace\", name=~\"$name\", member!=\"\"}[$__rate_interval])))"}],
          "fieldConfig": {"defaults": {"unit": "s", "min": 0}, "overrides": []}},
        {"id": 36, "type": "timeseries", "title": "Read bytes by user", "description": "The ten highest, summed over the members.", "gridPos": {"x": 12, "y": 49, "w": 12, "h": 7},
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "targets": [{"refId": "A", "legendFormat": "{{namespace}}/{{name}} {{user}}", "expr": "topk(10, sum by (namespace, name, user) (rate(quorate_member_user_read_bytes_total{namespace=~\"$namespace\", name=~\"$name\", member!=\"\"}[$__rate_interval])))"}],
          "fieldConfig": {"defaults": {"unit": "binBps", "min": 0}, "overrides": []}},
        {"id": 30, "type": "timeseries", "title": "Requests by user", "description": "The ten highest, summed over the members.", "gridPos": {"x": 0, "y": 56, "w": 12, "h": 7},
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "targets": [{"refId": "A", "legendFormat": "{{namespace}}/{{name}} {{user}}", "expr": "topk(10, sum by (namespace, name, user) (rate(quorate_member_user_requests_total{namespace=~\"$namespace\", name=~\"$name\", member!=\"\"}[$__rate_interval])))"}],
          "fieldConfig": {"defaults": {"unit": "reqps", "min": 0}, "overrides": []}},
        {"id": 31, "type": "timeseries", "title": "Written bytes by user", "description": "The ten highest, summed over the members.", "gridPos": {"x": 12, "y": 56, "w": 12, "h": 7},
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "targets": [{"refId": "A", "legendFormat": "{{namespace}}/{{name}} {{user}}", "expr": "topk(10, sum by (namespace, name, user) (rate(quorate_member_user_written_bytes_total{namespace=~\"$namespace\", name=~\"$name\", member!=\"\"}[$__rate_interval])))"}],
          "fieldConfig": {"defaults": {"unit": "binBps", "min": 0}, "overrides": []}},
        {"id": 32, "type": "timeseries", "title": "Watches by user", "description": "The ten highest, summed over the members.", "gridPos": {"x": 0, "y": 63, "w": 12, "h": 7},
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "targets": [{"refId": "A", "legendFormat": "{{namespace}}/{{name}} {{user}}", "expr": "topk(10, sum by (namespace, name, user) (quorate_member_user_watches{namespace=~\"$namespace\", name=~\"$name\", member!=\"\"}))"}],
          "fieldConfig": {"defaults": {"unit": "short", "min": 0}, "overrides": []}},
        {"id": 33, "type": "timeseries", "title": "Refusals by user and check", "description": "The ten highest, summed over the members. A cluster without refusals shows zero.", "gridPos": {"x": 12, "y": 63, "w": 12, "h": 7},
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "targets": [{"refId": "A", "legendFormat": "{{namespace}}/{{name}} {{user}} {{check}}", "expr": "topk(10, sum by (namespace, name, user, check) (rate(quorate_member_user_refusals_total{namespace=~\"$namespace\", name=~\"$name\", member!=\"\"}[$__rate_interval])) or on (namespace, name) 0 * sum by (namespace, name) (etcd_server_has_leader{namespace=~\"$namespace\", name=~\"$name\", member!=\"\"}))"}],
          "fieldConfig": {"defaults": {"unit": "reqps", "min": 0}, "overrides": []}},

        {"id": 15, "type": "row", "title": "When was the last verified backup?", "gridPos": {"x": 0, "y": 70, "w": 24, "h": 1}},
        {"id": 16, "type": "timeseries", "title": "Age of the last verified backup", "description": "Without an archive, later writes would be lost with all volumes.", "gridPos": {"x": 0, "y": 71, "w": 8, "h": 7},
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "targets": [{"refId": "A", "legendFormat": "{{namespace}}/{{name}}", "expr": "time() - quorate_cluster_last_verified_backup_timestamp_seconds{namespace=~\"$namespace\", name=~\"$name\"}"}],
          "fieldConfig": {"defaults": {"unit": "s"}, "overrides": []}},
        {"id": 34, "type": "timeseries", "title": "Lag of the archive", "description": "By schedule. Later writes would be lost with all volumes. Up to a minute is normal for a cluster without writes.", "gridPos": {"x": 8, "y": 71, "w": 8, "h": 7},
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "targets": [{"refId": "A", "legendFormat": "{{namespace}}/{{name}}", "expr": "quorate_schedule_archive_lag_seconds{namespace=~\"$namespace\"}"}],
          "fieldConfig": {"defaults": {"unit": "s", "min": 0}, "overrides": []}},
        {"id": 17, "type": "timeseries", "title": "How long the last drill took to restore a backup", "description": "By schedule.", "gridPos": {"x": 16, "y": 71, "w": 8, "h": 7},
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "targets": [{"refId": "A", "legendFormat": "{{namespace}}/{{name}}", "expr": "quorate_schedule_last_drill_seconds{namespace=~\"$namespace\"}"}],
          "fieldConfig": {"defaults": {"unit": "s"}, "overrides": []}},

        {"id": 18, "type": "row", "title": "What does the operator do?", "gridPos": {"x": 0, "y": 78, "w": 24, "h": 1}},
        {"id": 19, "type": "timeseries", "title": "Steps", "gridPos": {"x": 0, "y": 79, "w": 12, "h": 7},
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "targets": [{"refId": "A", "legendFormat": "{{namespace}}/{{name}} {{action}}", "expr": "increase(quorate_cluster_actions_total{namespace=~\"$namespace\", name=~\"$name\"}[$__rate_interval])"}]},
        {"id": 20, "type": "timeseries", "title": "Errors", "description": "Each is tried again. The operator's log has their words.", "gridPos": {"x": 12, "y": 79, "w": 12, "h": 7},
          "datasource": {"type": "prometheus", "uid": "${datasource}"},
          "targets": [{"refId": "A", "legendFormat": "{{controller}}", "expr": "sum by (controller) (increase(controller_runtime_reconcile_errors_total{job=\"quorate-operator-metrics\"}[$__rate_interval]))"}]}
      ]
    }
kind: ConfigMap
metadata:
  labels:
    app.kubernetes.io/component: monitoring
    app.kubernetes.io/managed-by: kustomize
    app.kubernetes.io/name: quorate
    app.kubernetes.io/part-of: quorate
    grafana_dashboard: "1"
  name: quorate-dashboard
  namespace: quorate-system
