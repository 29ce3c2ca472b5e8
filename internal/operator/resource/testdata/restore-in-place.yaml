---
apiVersion: batch/v1
kind: Job
metadata:
  annotations:
    etcd.quorate.dev/containers: read,send
  labels:
    app.kubernetes.io/component: restore
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: quorate
    app.kubernetes.io/name: etcd
    app.kubernetes.io/part-of: quorate
    etcd.quorate.dev/cluster: demo
  name: back-proof
  namespace: prod
  ownerReferences:
  - apiVersion: etcd.quorate.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: EtcdRestore
    name: back
    uid: 77777777-0000-4000-8000-000000000001
spec:
  activeDeadlineSeconds: 86400
  backoffLimit: 3
  completionMode: Indexed
  completions: 1
  podFailurePolicy:
    rules:
    - action: FailJob
      onExitCodes:
        containerName: read
        operator: In
        values:
        - 3
    - action: FailJob
      onExitCodes:
        containerName: send
        operator: In
        values:
        - 3
  template:
    metadata:
      annotations:
        kubectl.kubernetes.io/default-container: read
      labels:
        app.kubernetes.io/component: restore
        app.kubernetes.io/instance: demo
        app.kubernetes.io/managed-by: quorate
        app.kubernetes.io/name: etcd
        app.kubernetes.io/part-of: quorate
        etcd.quorate.dev/cluster: demo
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
        - '{"version":"v0.0.0-dev","timeout":86400000000000,"store":{"url":"file:///store"},"paths":{"result":"/dev/termination-log","age":"/etc/quorate/age","scratch":"/scratch"},"cluster":{"namespace":"prod","name":"demo","uid":"","id":""},"selection":{"name":"prod/other/nightly.0a1b2c3d-0000-4000-8000-000000000009","sha256":"5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e"},"read":{"keepFor":600000000000}}'
        image: backup:v1
        imagePullPolicy: IfNotPresent
        name: read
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
        - mountPath: /etc/quorate/age
          name: age
          readOnly: true
        - mountPath: /scratch
          name: scratch
      - args:
        - '{"version":"v0.0.0-dev","timeout":86400000000000,"paths":{"result":"/dev/termination-log","control":"/etc/quorate/control","scratch":"/scratch","order":"/etc/quorate/order/order.json"},"cluster":{"namespace":"prod","name":"demo","uid":"","id":""},"send":{"volumes":null,"keptFor":600000000000}}'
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
        - mountPath: /scratch
          name: scratch
        - mountPath: /etc/quorate/control
          name: control
          readOnly: true
        - mountPath: /etc/quorate/order
          name: order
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
      - emptyDir: {}
        name: scratch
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
          optional: true
          secretName: demo-operator-tls
      - downwardAPI:
          items:
          - fieldRef:
              fieldPath: metadata.annotations['etcd.quorate.dev/send-order']
            path: order.json
        name: order
status: {}
---
apiVersion: batch/v1
kind: Job
metadata:
  annotations:
    etcd.quorate.dev/containers: send
  labels:
    app.kubernetes.io/component: restore
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: quorate
    app.kubernetes.io/name: etcd
    app.kubernetes.io/part-of: quorate
    etcd.quorate.dev/cluster: demo
  name: back-send
  namespace: prod
  ownerReferences:
  - apiVersion: etcd.quorate.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: EtcdRestore
    name: back
    uid: 77777777-0000-4000-8000-000000000001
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
        - '{"version":"v0.0.0-dev","timeout":86400000000000,"store":{"url":"file:///store"},"paths":{"result":"/dev/termination-log","age":"/etc/quorate/age","control":"/etc/quorate/control"},"cluster":{"namespace":"prod","name":"demo","uid":"","id":""},"selection":{"name":"prod/other/nightly.0a1b2c3d-0000-4000-8000-000000000009","sha256":"5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e5e"},"send":{"volumes":{"demo-0.demo-peers.prod.svc":"v0","demo-1.demo-peers.prod.svc":"v1","demo-2.demo-peers.prod.svc":"v2"}}}'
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
        - mountPath: /store
          name: store
        - mountPath: /etc/quorate/age
          name: age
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
      terminationGracePeriodSeconds: 10
      volumes:
      - name: store
        persistentVolumeClaim:
          claimName: backups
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
  ttlSecondsAfterFinished: 86400
status: {}
