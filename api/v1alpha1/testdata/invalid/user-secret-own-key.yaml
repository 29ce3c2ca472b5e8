# want: must not set etcd.quorate.dev/user | Quorate
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdUser
metadata:
  name: user-secret-own-key
spec:
  clusterName: demo
  admin: true
  secretMetadata: {annotations: {etcd.quorate.dev/user: other}}
