# want: spec.region and spec.addressingStyle apply only to s3://
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupStore
metadata:
  name: store-region-gs
spec:
  url: gs://b
  region: eu
