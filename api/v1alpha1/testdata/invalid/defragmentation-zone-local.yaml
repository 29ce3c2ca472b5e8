# want: spec.maintenance.defragmentation.timeZone must be an IANA name
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: defragmentation-zone-local
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  maintenance:
    defragmentation: {schedule: 30 2 * * *, timeZone: Local}
