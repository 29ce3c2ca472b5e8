# No pod mounts the PVC before the last wave, and no annotation protects it.
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: backups}
spec:
  accessModes: [ReadWriteOnce]
  resources: {requests: {storage: 1Gi}}
---
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupStore
metadata: {name: local}
spec: {url: "volume://backups/etcd"}
---
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata: {name: demo}
spec: {replicas: 1, version: "3.7", storage: {size: 1Gi}}
---
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackupSchedule
metadata:
  name: yearly
  annotations: {argocd.argoproj.io/sync-wave: "1"}
spec: {clusterName: demo, storeName: local, schedule: "0 0 1 1 *", immediate: true, archive: {}}
