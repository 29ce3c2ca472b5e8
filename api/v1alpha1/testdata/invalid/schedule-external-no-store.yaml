# want: spec.storeName is required with spec.external
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata:
  name: schedule-external-no-store
spec:
  external: {endpoints: ["https://10.0.0.1:2379"], secretName: kube}
  schedule: "@daily"
