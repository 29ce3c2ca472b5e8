---
apiVersion: batch/v1
kind: Job
metadata:
  annotations:
    etcd.quorate.dev/containers: save
  labels:
    app.kubernetes.io/component: backup
    app.kubernetes.io/managed-by: quorate
    app.kubernetes.io/name: etcd
    app.kubernetes.io/part-of: quorate
    etcd.quorate.dev/backup: nightly
  name: nightly-save
  namespace: prod
  ownerReferences:
  - apiVersion: etcd.quorate.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: EtcdBackup
    name: nightly
    uid: 0a1b2c3d-0000-4000-8000-000000000009
spec:
  activeDeadlineSeconds: 21600
  backoffLimit: 3
  completionMode: Indexed
  completions: 1
  podFailurePolicy:
    rules:
    - action: FailJob
      onExitCodes:
        containerName: save
        operator: In
        values:
        - 3
  template:
    metadata:
      annotations:
        kubectl.kubernetes.io/default-container: save
      labels:
        app.kubernetes.io/component: backup
        app.kubernetes.io/managed-by: quorate
        app.kubernetes.io/name: etcd
        app.kubernetes.io/part-of: quorate
        etcd.quorate.dev/backup: nightly
        etcd.quorate.dev/connects-to: demo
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
        - '{"version":"v0.0.0-dev","timeout":21600000000000,"store":{"url":"file:///store/etcd"},"paths":{"result":"/dev/termination-log","source":"/etc/quorate/source"},"cluster":{"namespace":"prod","name":"demo","uid":"0a1b2c3d-0000-4000-8000-000000000001","id":"c1d"},"source":{"endpoints":["https://demo-0.demo-peers.prod.svc:2379","https://demo-1.demo-peers.prod.svc:2379","https://demo-2.demo-peers.prod.svc:2379"]},"selection":{"name":"prod/demo/nightly.0a1b2c3d-0000-4000-8000-000000000009"},"save":{}}'
        env:
        - name: JOB_UID
          valueFrom:
            fieldRef:
              fieldPath: metadata.labels['batch.kubernetes.io/controller-uid']
        image: backup:v1
        imagePullPolicy: IfNotPresent
        name: save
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
        - mountPath: /etc/quorate/source
          name: source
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
      - name: store
        persistentVolumeClaim:
          claimName: backups
      - name: source
        secret:
          defaultMode: 288
          items:
          - key: client.crt
            path: client.crt
          - key: client.key
            path: client.key
          - key: client-ca.crt
            path: client-ca.crt
          secretName: demo-operator-tls
  ttlSecondsAfterFinished: 86400
status: {}
---
apiVersion: batch/v1
kind: Job
metadata:
  annotations:
    etcd.quorate.dev/containers: delete
  labels:
    app.kubernetes.io/component: backup
    app.kubernetes.io/managed-by: quorate
    app.kubernetes.io/name: etcd
    app.kubernetes.io/part-of: quorate
    etcd.quorate.dev/backup: nightly
  name: nightly-delete
  namespace: prod
  ownerReferences:
  - apiVersion: etcd.quorate.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: EtcdBackup
    name: nightly
    uid: 0a1b2c3d-0000-4000-8000-000000000009
spec:
  activeDeadlineSeconds: 21600
  backoffLimit: 3
  completionMode: Indexed
  completions: 1
  podFailurePolicy:
    rules:
    - action: FailJob
      onExitCodes:
        containerName: delete
        operator: In
        values:
        - 3
  template:
    metadata:
      annotations:
        kubectl.kubernetes.io/default-container: delete
      labels:
        app.kubernetes.io/component: backup
        app.kubernetes.io/managed-by: quorate
        app.kubernetes.io/name: etcd
        app.kubernetes.io/part-of: quorate
        etcd.quorate.dev/backup: nightly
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
        - '{"version":"v0.0.0-dev","timeout":21600000000000,"store":{"url":"file:///store/etcd"},"paths":{"result":"/dev/termination-log"},"selection":{"name":"prod/demo/nightly.0a1b2c3d-0000-4000-8000-000000000009"},"delete":{"ownerUID":"0a1b2c3d-0000-4000-8000-000000000009"}}'
        image: backup:v1
        imagePullPolicy: IfNotPresent
        name: delete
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
