# want: would reject the unsigned backups
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupStore
metadata:
  name: store-public-key-without-signing
spec:
  url: s3://bucket/prefix
  trustedPublicKeys:
  - |
    -----BEGIN PUBLIC KEY-----
    MCowBQYDK2VwAyEAOXQY6yk9FiHXnT+2ZlA6h/f8nrYNWMym405o1iktUzE=
    -----END PUBLIC KEY-----
