apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupStore
metadata:
  name: store-all-but-url-changes
spec:
  url: s3://bucket/prefix
---
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupStore
metadata:
  name: store-all-but-url-changes
spec:
  url: s3://bucket/prefix
  secretName: s3
  region: eu-central-1
  addressingStyle: Path
  encryption: {secretName: keys, offlineIdentities: true}
  signing: {secretName: keys}
  job: {nodeSelector: {role: backup}}
  trustedPublicKeys:
  - |
    -----BEGIN PUBLIC KEY-----
    MCowBQYDK2VwAyEAOXQY6yk9FiHXnT+2ZlA6h/f8nrYNWMym405o1iktUzE=
    -----END PUBLIC KEY-----
