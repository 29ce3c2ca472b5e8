# want: spec.maintenance.defragmentation.policy | WhenFull
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: defragmentation-policy
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  maintenance:
    defragmentation:
      policy: Never
