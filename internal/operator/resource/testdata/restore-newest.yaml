---
apiVersion: batch/v1
kind: Job
metadata:
  annotations:
    etcd.quorate.dev/cluster-generation: "0"
    etcd.quorate.dev/containers: send
    etcd.quorate.dev/secrets-version: ""
    etcd.quorate.dev/store-hash: 12aeaf1e4d3382b5bde939295e39565e
  labels:
    app.kubernetes.io/component: restore
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: quorate
    app.kubernetes.io/name: etcd
    app.kubernetes.io/part-of: quorate
    etcd.quorate.dev/cluster: demo
  name: demo-restore
  namespace: prod
  ownerReferences:
  - apiVersion: etcd.quorate.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: EtcdCluster
    name: demo
    uid: 0a1b2c3d-0000-4000-8000-000000000001
spec:
  activeDeadlineSeconds: 86400
  backoffLimit: 3
  completionMode: Indexed
  completions: 1
  podFailurePolicy:
    rules:
    - action: FailJob
      onExitCodes:
        containerName: send
        operator: In
        values:
        - 3
  template:
    metadata:
      annotations:
        kubectl.kubernetes.io/default-container: send
      labels:
        app.kubernetes.io/component: restore
        app.kubernetes.io/instance: demo
        app.kubernetes.io/managed-by: quorate
        app.kubernetes.io/name: etcd
        app.kubernetes.io/part-of: quorate
        etcd.quorate.dev/cluster: demo
        etcd.quorate.dev/connects-to: demo
    spec:
      automountServiceAccountToken: false
      containers:
      - args:
        - '{"version":"v0.0.0-dev","timeout":86400000000000,"store":{"url":"s3://bucket/prefix","trustedPublicKeys":["-----BEGIN
          PUBLIC KEY-----\nMCow\n-----END PUBLIC KEY-----\n"]},"paths":{"result":"/dev/termination-log","credentials":"/etc/quorate/store-credentials","age":"/etc/quorate/age","control":"/etc/quorate/control","scratch":"/scratch"},"cluster":{"namespace":"prod","name":"demo","uid":"","id":""},"selection":{"namespace":"prod","cluster":"old","at":"2026-01-31T12:00:00Z","exclude":["c01","nightly.u1"],"newCluster":"prod/demo"},"send":{"volumes":{"demo-0.demo-peers.prod.svc":"v0","demo-1.demo-peers.prod.svc":"v1","demo-2.demo-peers.prod.svc":"v2"},"allowEmpty":true,"findLookAlikes":true}}'
        image: backup:v1
        imagePullPolicy: IfNotPresent
        name: send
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
        - mountPath: /etc/quorate/age
          name: age
          readOnly: true
        - mountPath: /etc/quorate/control
          name: control
          readOnly: true
        - mountPath: /scratch
          name: scratch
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
      - name: age
        secret:
          defaultMode: 288
          items:
          - key: recipients
            path: recipients
          - key: identities
            path: identities
          optional: true
          secretName: age
      - name: control
        secret:
          defaultMode: 288
          items:
          - key: restore.crt
            path: restore.crt
          - key: restore.key
            path: restore.key
          - key: control-ca.crt
            path: control-ca.crt
          secretName: demo-operator-tls
      - emptyDir: {}
        name: scratch
  ttlSecondsAfterFinished: 86400
status: {}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  annotations:
    etcd.quorate.dev/applied-hash: 7a07d555c7c49c2b3c0fe19662bc99d0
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
          app.kubernetes.io/component: restore
          etcd.quorate.dev/cluster: demo
    ports:
    - port: 2382
      protocol: TCP
  podSelector:
    matchLabels:
      app.kubernetes.io/component: member
      etcd.quorate.dev/cluster: demo
  policyTypes:
  - Ingress
