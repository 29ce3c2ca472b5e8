# The settings of an Argo CD that watches only $DESTINATION.
apiVersion: v1
kind: ConfigMap
metadata:
  name: argocd-cm
  labels: {app.kubernetes.io/part-of: argocd}
data: {application.resourceTrackingMethod: $TRACKING}
---
apiVersion: v1
kind: Secret
metadata:
  name: argocd-secret
  labels: {app.kubernetes.io/part-of: argocd}
stringData: {server.secretkey: test}
---
apiVersion: v1
kind: Secret
metadata:
  name: cluster
  labels: {argocd.argoproj.io/secret-type: cluster}
stringData: {name: in-cluster, server: "https://kubernetes.default.svc", namespaces: $DESTINATION, config: "{}"}
---
apiVersion: argoproj.io/v1alpha1
kind: AppProject
metadata: {name: default}
spec:
  sourceRepos: ["*"]
  destinations: [{server: "*", namespace: $DESTINATION}]
