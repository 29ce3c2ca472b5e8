apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata:
  name: schedule-external-endpoints-change
spec:
  external: {endpoints: ["https://10.0.0.1:2379"], secretName: kube}
  schedule: 30 2 * * *
  storeName: main
---
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata:
  name: schedule-external-endpoints-change
spec:
  external: {endpoints: ["https://[fd00::1]:2379"], secretName: kube}
  schedule: 30 2 * * *
  storeName: main
