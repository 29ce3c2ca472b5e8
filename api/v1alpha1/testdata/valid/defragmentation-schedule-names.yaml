apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: defragmentation-schedule-names
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  maintenance:
    defragmentation: {schedule: '@daily'}
---
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: defragmentation-schedule-names
spec:
  version: 3.7.3
  storage:
    size: 8Gi
  maintenance:
    defragmentation: {schedule: 30 2 * * SUN, timeZone: Europe/Berlin}
