---
apiVersion: batch/v1
kind: Job
metadata:
  annotations:
    etcd.quorate.dev/check-scope: ""
    etcd.quorate.dev/containers: check
    etcd.quorate.dev/recovery-scope: ""
  labels:
    app.kubernetes.io/component: backup
    app.kubernetes.io/managed-by: quorate
    app.kubernetes.io/name: etcd
    app.kubernetes.io/part-of: quorate
    etcd.quorate.dev/schedule: nightly
  name: nightly-check
  namespace: prod
  ownerReferences:
  - apiVersion: etcd.quorate.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: EtcdBackupSchedule
    name: nightly
    uid: 0a1b2c3d-0000-4000-8000-000000000010
spec:
  activeDeadlineSeconds: 3600
  backoffLimit: 3
  completionMode: Indexed
  completions: 1
  podFailurePolicy:
    rules:
    - action: FailJob
      onExitCodes:
        containerName: check
        operator: In
        values:
        - 3
  template:
    metadata:
      annotations:
        kubectl.kubernetes.io/default-container: check
      labels:
        app.kubernetes.io/component: backup
        app.kubernetes.io/managed-by: quorate
        app.kubernetes.io/name: etcd
        app.kubernetes.io/part-of: quorate
        etcd.quorate.dev/schedule: nightly
        etcd.quorate.dev/store-volume: backups
    spec:
      affinity:
        podAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - labelSelector:
              matchLabels:
                etcd.quorate.dev/store-volume: backups
            topologyKey: kubernetes.io/hostname
      automountServiceAccountToken: false
      containers:
      - args:
        - '{"version":"v0.0.0-dev","timeout":3600000000000,"store":{"url":"file:///store/etcd"},"paths":{"result":"/dev/termination-log"},"check":{"series":"prod/demo/nightly-","cleanOlderThan":950400000000000}}'
        image: backup:v1
        imagePullPolicy: IfNotPresent
        name: check
        resources:
          requests:
            cpu: 100m
            memory: 128Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        volumeMounts:
        - mountPath: /store
          name: store
      enableServiceLinks: false
      restartPolicy: Never
      securityContext:
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 65532
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile:
          type: RuntimeDefault
      terminationGracePeriodSeconds: 10
      volumes:
      - name: store
        persistentVolumeClaim:
          claimName: backups
  ttlSecondsAfterFinished: 86400
status: {}
---
apiVersion: batch/v1
kind: Job
metadata:
  annotations:
    etcd.quorate.dev/check-scope: s
    etcd.quorate.dev/containers: check
    etcd.quorate.dev/recovery-scope: r
  labels:
    app.kubernetes.io/component: backup
    app.kubernetes.io/managed-by: quorate
    app.kubernetes.io/name: etcd
    app.kubernetes.io/part-of: quorate
    etcd.quorate.dev/schedule: nightly
  name: nightly-check
  namespace: prod
  ownerReferences:
  - apiVersion: etcd.quorate.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: EtcdBackupSchedule
    name: nightly
    uid: 0a1b2c3d-0000-4000-8000-000000000010
spec:
  activeDeadlineSeconds: 3600
  backoffLimit: 3
  completionMode: Indexed
  completions: 1
  podFailurePolicy:
    rules:
    - action: FailJob
      onExitCodes:
        containerName: check
        operator: In
        values:
        - 3
  template:
    metadata:
      annotations:
        kubectl.kubernetes.io/default-container: check
      labels:
        app.kubernetes.io/component: backup
        app.kubernetes.io/managed-by: quorate
        app.kubernetes.io/name: etcd
        app.kubernetes.io/part-of: quorate
        etcd.quorate.dev/schedule: nightly
    spec:
      automountServiceAccountToken: false
      containers:
      - args:
        - '{"version":"v0.0.0-dev","timeout":3600000000000,"store":{"url":"s3://bucket/prefix","region":"eu"},"paths":{"result":"/dev/termination-log","credentials":"/etc/quorate/store-credentials"},"selection":{"namespace":"prod","cluster":"demo","exclude":["c01"],"newCluster":"prod/demo"},"check":{"series":"prod/demo/nightly-","expected":["prod/demo/nightly-202611280300.0a1b2c3d-0000-4000-8000-000000000009","prod/demo/nightly-202611270300"],"cleanOlderThan":950400000000000}}'
        image: backup:v1
        imagePullPolicy: IfNotPresent
        name: check
        resources:
          requests:
            cpu: 100m
            memory: 128Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        volumeMounts:
        - mountPath: /etc/quorate/store-credentials
          name: store-credentials
          readOnly: true
      enableServiceLinks: false
      restartPolicy: Never
      securityContext:
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 65532
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile:
          type: RuntimeDefault
      terminationGracePeriodSeconds: 10
      volumes:
      - name: store-credentials
        secret:
          defaultMode: 288
          secretName: s3
  ttlSecondsAfterFinished: 86400
status: {}
