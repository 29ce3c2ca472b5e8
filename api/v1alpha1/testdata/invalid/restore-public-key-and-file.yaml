# want: publicKey applies only to Quorate backups
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: restore-public-key-and-file
spec:
  replicas: 1
  version: "3.7.3"
  storage: {size: 1Gi}
  bootstrap:
    restore:
      store: {url: s3://bucket}
      file: snapshot.db
      publicKey: |
        -----BEGIN PUBLIC KEY-----
        MCowBQYDK2VwAyEAOXQY6yk9FiHXnT+2ZlA6h/f8nrYNWMym405o1iktUzE=
        -----END PUBLIC KEY-----
