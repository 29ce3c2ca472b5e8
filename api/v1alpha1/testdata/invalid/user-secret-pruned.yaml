# want: must not set argocd.argoproj.io/tracking-id | Argo CD
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdUser
metadata:
  name: user-secret-pruned
spec:
  clusterName: demo
  admin: true
  secretMetadata: {annotations: {argocd.argoproj.io/tracking-id: other}}
