# want: spec.archive cannot be used with spec.external
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata:
  name: schedule-archive-external
spec:
  external: {endpoints: ["https://10.0.0.1:2379"], secretName: kube}
  storeName: main
  schedule: 30 2 * * *
  archive: {}
