# Five members, spread evenly over the nodes and, as far as possible, over zones,
# with a fast StorageClass, reserved resources, and room for a large database.
# With fewer than five nodes, members share nodes.
apiVersion: etcd.quorate.dev/v1alpha1
kind: EtcdCluster
metadata:
  name: production
spec:
  replicas: 5
  version: "3.7.3"
  storage:
    size: 20Gi
    storageClassName: fast # replace with a StorageClass of your Kubernetes
  etcd:
    quotaBackend: 8Gi
    autoCompaction:
      mode: periodic
      retention: 1h
  podTemplate:
    metadata:
      labels:
        team: platform
    nodeSelector:
      kubernetes.io/os: linux
    tolerations:
    - key: dedicated
      operator: Equal
      value: etcd
      effect: NoSchedule
    topologySpreadConstraints:
    - topologyKey: kubernetes.io/hostname
      maxSkew: 1
      whenUnsatisfiable: DoNotSchedule
      nodeTaintsPolicy: Honor
    - topologyKey: topology.kubernetes.io/zone
      maxSkew: 1
      whenUnsatisfiable: ScheduleAnyway
    resources:
      requests:
        cpu: "1"
        memory: 4Gi
      limits:
        memory: 8Gi
