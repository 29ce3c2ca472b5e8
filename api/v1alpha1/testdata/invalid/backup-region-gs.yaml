# want: store.region and store.pathStyle apply only to s3://
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackup
metadata:
  name: backup-region-gs
spec:
  clusterName: demo
  store: {url: gs://b, region: eu}
