# want: spec.external is immutable
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackup
metadata:
  name: backup-external-changes
spec:
  external: {endpoints: ["https://10.0.0.1:2379"], secretName: kube}
  storeName: main
---
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackup
metadata:
  name: backup-external-changes
spec:
  external: {endpoints: ["https://10.0.0.2:2379"], secretName: kube}
  storeName: main
