apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackup
metadata:
  name: backup-all
spec:
  clusterName: demo
  storeName: main
  compression: None
  verification: Restore
  whenExpired: Delete
  timeout: 2h30m
  maxBytesPerSecond: 64Mi
  job:
    nodeSelector: {kubernetes.io/arch: amd64}
    tolerations: [{operator: Exists}]
    resources: {requests: {cpu: 50m, memory: 64Mi}, limits: {memory: 256Mi}}
    metadata:
      labels: {team: a, app.kubernetes.io/version: "1", sidecar.istio.io/inject: "false"}
      annotations: {linkerd.io/inject: disabled}
    affinity: {}
    priorityClassName: high
    securityContext: {runAsUser: 1000700000, runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
    imagePullSecrets: [{name: registry}]
