# The identity with which Prometheus reads the operator's metrics. It may do nothing else.
# OpenShift's monitoring of user workloads and Grafana Alloy refuse a ServiceMonitor that names a token in a file.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: quorate-metrics-scraper
  namespace: quorate-system
automountServiceAccountToken: false
---
apiVersion: v1
kind: Secret
metadata:
  name: quorate-metrics-scraper
  namespace: quorate-system
  annotations:
    kubernetes.io/service-account.name: quorate-metrics-scraper
type: kubernetes.io/service-account-token
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: quorate-metrics-scraper
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: quorate-metrics-reader
subjects:
- kind: ServiceAccount
  name: quorate-metrics-scraper
  namespace: quorate-system
