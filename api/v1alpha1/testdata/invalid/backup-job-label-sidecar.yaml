# want: must not set sidecar.istio.io/inject
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackup
metadata:
  name: backup-job-label-sidecar
spec:
  clusterName: demo
  storeName: main
  job: {metadata: {labels: {sidecar.istio.io/inject: "true"}}}
