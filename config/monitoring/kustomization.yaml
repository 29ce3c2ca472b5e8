# For clusters with the Prometheus operator: kubectl apply -k config/monitoring
# If Prometheus selects by labels, add them: kubectl label -k config/monitoring release=prometheus
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- metrics_token.yaml
- service_monitor.yaml
- pod_monitor.yaml
- rules.yaml
configMapGenerator:
- name: quorate-dashboard
  namespace: quorate-system
  files: [dashboard/quorate.json]
  options:
    disableNameSuffixHash: true
    labels:
      grafana_dashboard: "1" # the sidecar of Grafana's chart looks for it
labels:
- pairs:
    app.kubernetes.io/name: quorate
    app.kubernetes.io/part-of: quorate
    app.kubernetes.io/component: monitoring
    app.kubernetes.io/managed-by: kustomize
