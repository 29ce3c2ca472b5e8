# The kinds of Quorate. The namespaced installation applies this folder by
# itself, once per Kubernetes cluster.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
- bases/etcd.quorate.dev_etcdclusters.yaml
- bases/etcd.quorate.dev_etcdbackups.yaml
- bases/etcd.quorate.dev_etcdbackupschedules.yaml
- bases/etcd.quorate.dev_etcdbackupstores.yaml
- bases/etcd.quorate.dev_etcdrestores.yaml
- bases/etcd.quorate.dev_etcdusers.yaml
- policy
labels:
- pairs:
    app.kubernetes.io/name: quorate
    app.kubernetes.io/part-of: quorate
    app.kubernetes.io/component: api
    app.kubernetes.io/managed-by: kustomize
# An operator of an older release refuses to act on them.
commonAnnotations:
  etcd.quorate.dev/release: v0.1.0
