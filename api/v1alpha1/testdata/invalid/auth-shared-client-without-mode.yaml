# want: spec.auth.sharedClient has no effect | set mode to Enabled
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: auth-shared-client-without-mode
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  auth: {sharedClient: Denied}
