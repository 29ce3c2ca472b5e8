# The data of the cluster demo is replaced by what the EtcdBackup demo-first has,
# under the same name, Service and certificates. Its present volumes are kept for
# three days more.
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdRestore
metadata:
  name: demo-back
spec:
  clusterName: demo
  # Nothing happens until you confirm with the ID of the cluster whose data you give up:
  #   kubectl get etcdcluster demo -o jsonpath='{.status.clusterID}'
  # replacesClusterID: "cdf818194e3a8c32"
  source: Backup
  backup:
    backupName: demo-first
  keepOldFor: 72h
