# The members' metrics: etcd's own, and the load of each user.
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: quorate-members
  namespace: quorate-system
spec:
  namespaceSelector:
    any: true
  selector:
    matchLabels:
      app.kubernetes.io/managed-by: quorate
      app.kubernetes.io/component: member
  podMetricsEndpoints:
  - port: metrics
    path: /metrics
    relabelings: # name is the cluster's and member the pod's, as in the operator's metrics
    - sourceLabels: [__meta_kubernetes_pod_label_etcd_quorate_dev_cluster]
      targetLabel: name
    - sourceLabels: [__meta_kubernetes_pod_name]
      targetLabel: member
