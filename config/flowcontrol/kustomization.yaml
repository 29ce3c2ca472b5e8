# Optional, for busy API servers: kubectl apply -k config/flowcontrol
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- flow_schema.yaml
