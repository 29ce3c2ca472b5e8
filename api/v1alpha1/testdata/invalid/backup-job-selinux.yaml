# want: spec.job.securityContext.seLinuxOptions
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdBackup
metadata:
  name: backup-job-selinux
spec:
  clusterName: demo
  storeName: main
  job: {securityContext: {seLinuxOptions: {type: spc_t}}}
