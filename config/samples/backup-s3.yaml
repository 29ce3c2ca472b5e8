# A backup of the cluster demo into an S3 bucket, encrypted and signed. The data stays when
# these objects are deleted.
#
#   kubectl create secret generic s3-credentials \
#     --from-literal=access-key-id=... --from-literal=secret-access-key=... \
#     --from-literal=endpoint=https://minio.example:9000 --from-file=ca.crt # leave both out for Amazon
#   kubectl quorate backup-keys backup-keys
#
# Keep a copy of the Secret backup-keys outside Kubernetes: without it, nobody can read the backup.
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupStore
metadata:
  name: s3
spec:
  url: s3://my-bucket/etcd
  secretName: s3-credentials
  encryption: {secretName: backup-keys} # A bucket needs this, or else unencrypted: true.
  signing: {secretName: backup-keys}
---
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackup
metadata:
  name: demo-s3
spec:
  clusterName: demo
  storeName: s3
