# What the API server enforces beside the kinds' own rules. It comes and goes with the kinds.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- protect_cas.yaml
- protect_moves.yaml
- protect_volumes.yaml
- retain_volumes.yaml
- warn_unencrypted.yaml
- warn_wildcards.yaml
labels:
- pairs:
    app.kubernetes.io/name: quorate
    app.kubernetes.io/part-of: quorate
    app.kubernetes.io/component: api
    app.kubernetes.io/managed-by: kustomize
