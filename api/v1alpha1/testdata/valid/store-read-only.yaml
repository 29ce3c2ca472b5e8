apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupStore
metadata:
  name: store-read-only
spec:
  url: s3://bucket/prefix
  readOnly: true
  trustedPublicKeys:
  - |
    -----BEGIN PUBLIC KEY-----
    MCowBQYDK2VwAyEAOXQY6yk9FiHXnT+2ZlA6h/f8nrYNWMym405o1iktUzE=
    -----END PUBLIC KEY-----
