apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: quorate-operator
  namespace: quorate-system
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: quorate
      app.kubernetes.io/component: operator
  endpoints:
  - port: metrics
    honorLabels: true # namespace is the cluster's, not the operator's
    scheme: https
    path: /metrics
    authorization:
      credentials: {name: quorate-metrics-scraper, key: token}
    tlsConfig:
      # The operator makes its own serving certificate at each start.
      insecureSkipVerify: true
