---
metadata:
  annotations:
    etcd.quorate.dev/drill-backup: nightly-202611270230
    etcd.quorate.dev/operator: system/a
  labels:
    etcd.quorate.dev/drill: nightly
  name: drill-nightly-202611280000
  namespace: prod
  ownerReferences:
  - apiVersion: etcd.quorate.dev/v1alpha1
    blockOwnerDeletion: false
    controller: true
    kind: EtcdBackupSchedule
    name: nightly
    uid: 0a1b2c3d-0000-4000-8000-000000000002
spec:
  bootstrap:
    copy: true
    restore:
      allowUnprotected: true
      backupName: nightly-202611270230
  maintenance:
    compaction:
      policy: Never
  replicas: 1
  storage:
    size: 8Gi
    whenDeleted: Delete
  version: 3.7.3
---
metadata:
  annotations:
    etcd.quorate.dev/drill-backup: nightly-202611280230
    etcd.quorate.dev/operator: system/a
  labels:
    etcd.quorate.dev/drill: nightly
  name: drill-nightly-202611290000
  namespace: prod
  ownerReferences:
  - apiVersion: etcd.quorate.dev/v1alpha1
    blockOwnerDeletion: false
    controller: true
    kind: EtcdBackupSchedule
    name: nightly
    uid: 0a1b2c3d-0000-4000-8000-000000000002
spec:
  bootstrap:
    copy: true
    restore:
      allowUnprotected: true
      backupName: nightly-202611280230
  etcd:
    electionTimeout: 2.5s
    extraConfig:
      log-outputs: $(POD_NAME)
      max-txn-ops: "256"
    heartbeatInterval: 250ms
    maxRequestBytes: 3Mi
    snapshotCount: 50000
  maintenance:
    compaction:
      policy: Never
  networkPolicy:
    ingress: Restricted
  podTemplate:
    affinity:
      podAntiAffinity:
        preferredDuringSchedulingIgnoredDuringExecution:
        - podAffinityTerm:
            labelSelector:
              matchLabels:
                team: storage
            topologyKey: kubernetes.io/hostname
          weight: 100
    env:
    - name: GODEBUG
      value: madvdontneed=1
    - name: POD_NAME
      value: not-mine-to-set
    - name: ZONE
      valueFrom:
        fieldRef:
          fieldPath: metadata.labels['zone']
    imagePullPolicy: Always
    imagePullSecrets:
    - name: registry
    metadata:
      annotations:
        prometheus.io/scrape: "true"
    nodeSelector:
      disk: nvme
    priorityClassName: system-cluster-critical
    resources:
      limits:
        memory: 2Gi
      requests:
        cpu: 500m
        memory: 1Gi
    runtimeClassName: gvisor
    schedulerName: own
    securityContext:
      runAsUser: 1000
      supplementalGroups:
      - 7
    serviceAccountName: etcd
    terminationGracePeriodSeconds: 60
    tolerations:
    - effect: NoSchedule
      key: etcd
      operator: Exists
    topologySpreadConstraints:
    - maxSkew: 1
      topologyKey: rack
      whenUnsatisfiable: DoNotSchedule
  replicas: 3
  storage:
    size: 2Gi
    storageClassName: cheap
    whenDeleted: Delete
  version: 3.6.16
