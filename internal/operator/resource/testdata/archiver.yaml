---
apiVersion: batch/v1
kind: Job
metadata:
  annotations:
    etcd.quorate.dev/archiver-id: 1afb2dc95540fb76185910f2a93cd313
    etcd.quorate.dev/containers: archive
    etcd.quorate.dev/image: backup:v1
  labels:
    app.kubernetes.io/component: backup
    app.kubernetes.io/managed-by: quorate
    app.kubernetes.io/name: etcd
    app.kubernetes.io/part-of: quorate
    etcd.quorate.dev/schedule: nightly
  name: nightly-archive
  namespace: prod
  ownerReferences:
  - apiVersion: etcd.quorate.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: EtcdBackupSchedule
    name: nightly
    uid: 0a1b2c3d-0000-4000-8000-000000000010
spec:
  backoffLimit: 2147483647
  completionMode: Indexed
  completions: 1
  template:
    metadata:
      annotations:
        kubectl.kubernetes.io/default-container: archive
      labels:
        app.kubernetes.io/component: backup
        app.kubernetes.io/managed-by: quorate
        app.kubernetes.io/name: etcd
        app.kubernetes.io/part-of: quorate
        etcd.quorate.dev/archives: demo
        etcd.quorate.dev/connects-to: demo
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
        - '{"version":"v0.0.0-dev","store":{"url":"file:///store/etcd"},"paths":{"result":"/dev/termination-log","signing":"/etc/quorate/signing","control":"/etc/quorate/control"},"cluster":{"namespace":"prod","name":"demo","uid":"","id":""},"timeline":{"id":"c1","lineage":"c1","firstRevision":0,"request":{"kind":"","name":"","uid":""}},"archive":{"id":"1afb2dc95540fb76185910f2a93cd313","scheduleUID":"0a1b2c3d-0000-4000-8000-000000000010","members":["demo-0.demo-peers.prod.svc","demo-1.demo-peers.prod.svc","demo-2.demo-peers.prod.svc"],"interval":5000000000}}'
        env:
        - name: QUORATE_POD_NAMESPACE
          valueFrom:
            fieldRef:
              fieldPath: metadata.namespace
        - name: QUORATE_JOB_NAMESPACE
          value: prod
        image: backup:v1
        imagePullPolicy: IfNotPresent
        name: archive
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
        - mountPath: /etc/quorate/signing
          name: signing
          readOnly: true
        - mountPath: /etc/quorate/control
          name: control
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
      terminationGracePeriodSeconds: 20
      tolerations:
      - effect: NoExecute
        key: node.kubernetes.io/unreachable
        operator: Exists
        tolerationSeconds: 30
      - effect: NoExecute
        key: node.kubernetes.io/not-ready
        operator: Exists
        tolerationSeconds: 30
      volumes:
      - name: store
        persistentVolumeClaim:
          claimName: backups
      - name: signing
        secret:
          defaultMode: 288
          items:
          - key: private-key
            path: private-key
          - key: public-keys
            path: public-keys
          optional: true
          secretName: keys
      - name: control
        secret:
          defaultMode: 288
          items:
          - key: archive.crt
            path: archive.crt
          - key: archive.key
            path: archive.key
          - key: control-ca.crt
            path: control-ca.crt
          secretName: demo-operator-tls
  ttlSecondsAfterFinished: 86400
status: {}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  annotations:
    etcd.quorate.dev/applied-hash: 7ef9215ca3277494b958fbcec8a02adb
  labels:
    app.kubernetes.io/component: member
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: quorate
    app.kubernetes.io/name: etcd
    app.kubernetes.io/part-of: quorate
    etcd.quorate.dev/cluster: demo
  name: demo
  namespace: prod
  ownerReferences:
  - apiVersion: etcd.quorate.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: EtcdCluster
    name: demo
    uid: 0a1b2c3d-0000-4000-8000-000000000001
spec:
  ingress:
  - from:
    - podSelector:
        matchLabels:
          app.kubernetes.io/component: member
          etcd.quorate.dev/cluster: demo
    ports:
    - port: 2380
      protocol: TCP
  - ports:
    - port: 2379
      protocol: TCP
  - ports:
    - port: 2381
      protocol: TCP
  - from:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: quorate-system
      podSelector:
        matchLabels:
          app.kubernetes.io/component: operator
          app.kubernetes.io/name: quorate
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: quorate-system
      podSelector:
        matchLabels:
          app.kubernetes.io/component: explorer
          app.kubernetes.io/name: quorate
    - podSelector:
        matchLabels:
          etcd.quorate.dev/archives: demo
    ports:
    - port: 2382
      protocol: TCP
  podSelector:
    matchLabels:
      app.kubernetes.io/component: member
      etcd.quorate.dev/cluster: demo
  policyTypes:
  - Ingress
