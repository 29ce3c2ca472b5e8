---
apiVersion: batch/v1
kind: Job
metadata:
  annotations:
    etcd.quorate.dev/containers: save,prove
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
    spec:
      automountServiceAccountToken: true
      containers:
      - args:
        - '{"version":"v0.0.0-dev","timeout":21600000000000,"store":{"url":"gs://bucket","needsEncryptionChoice":true},"paths":{"result":"/dev/termination-log","source":"/etc/quorate/source","scratch":"/scratch"},"cluster":{"namespace":"prod","name":"demo","uid":"0a1b2c3d-0000-4000-8000-000000000001","id":"c1d"},"source":{"endpoints":["https://demo-0.demo-peers.prod.svc:2379","https://demo-1.demo-peers.prod.svc:2379","https://demo-2.demo-peers.prod.svc:2379"]},"selection":{"name":"prod/demo/nightly.0a1b2c3d-0000-4000-8000-000000000009"},"save":{"maxBytesPerSecond":104857600,"awaitApproval":true}}'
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
        - mountPath: /etc/quorate/source
          name: source
          readOnly: true
        - mountPath: /scratch
          name: scratch
      - args:
        - prove
        - --snapshot=/scratch/snapshot.db
        - --draft=/scratch/manifest.json
        - --dir=/scratch
        - --result=/dev/termination-log
        image: member:3.7.3
        imagePullPolicy: IfNotPresent
        name: prove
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
      serviceAccountName: backups
      terminationGracePeriodSeconds: 10
      volumes:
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
      - emptyDir: {}
        name: scratch
  ttlSecondsAfterFinished: 86400
status: {}
