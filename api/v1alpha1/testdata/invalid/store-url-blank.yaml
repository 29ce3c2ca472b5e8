# want: spec.url must be s3://BUCKET/PREFIX
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupStore
metadata:
  name: store-url-blank
spec:
  url: "s3://bucket/a "
