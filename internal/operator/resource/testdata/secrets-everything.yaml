---
apiVersion: v1
data:
  key: dmFsdWU=
kind: Secret
metadata:
  annotations:
    etcd.quorate.dev/applied-hash: ed5ebe96e4ed0308795cccdba1706d0e
  labels:
    app.kubernetes.io/component: member
    app.kubernetes.io/managed-by: quorate
    app.kubernetes.io/name: etcd
    app.kubernetes.io/part-of: quorate
    etcd.quorate.dev/ca: "true"
    etcd.quorate.dev/cluster: demo
  name: demo-peer-ca
  namespace: prod
  ownerReferences:
  - apiVersion: etcd.quorate.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: EtcdCluster
    name: demo
    uid: 0a1b2c3d-0000-4000-8000-000000000001
type: kubernetes.io/tls
---
apiVersion: v1
data:
  key: dmFsdWU=
kind: Secret
metadata:
  annotations:
    etcd.quorate.dev/applied-hash: ed5ebe96e4ed0308795cccdba1706d0e
  labels:
    app.kubernetes.io/component: member
    app.kubernetes.io/managed-by: quorate
    app.kubernetes.io/name: etcd
    app.kubernetes.io/part-of: quorate
    etcd.quorate.dev/ca: "true"
    etcd.quorate.dev/cluster: demo
  name: demo-client-ca
  namespace: prod
  ownerReferences:
  - apiVersion: etcd.quorate.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: EtcdCluster
    name: demo
    uid: 0a1b2c3d-0000-4000-8000-000000000001
type: kubernetes.io/tls
---
apiVersion: v1
data:
  key: dmFsdWU=
kind: Secret
metadata:
  annotations:
    etcd.quorate.dev/applied-hash: ed5ebe96e4ed0308795cccdba1706d0e
  labels:
    app.kubernetes.io/component: member
    app.kubernetes.io/managed-by: quorate
    app.kubernetes.io/name: etcd
    app.kubernetes.io/part-of: quorate
    etcd.quorate.dev/ca: "true"
    etcd.quorate.dev/cluster: demo
  name: demo-control-ca
  namespace: prod
  ownerReferences:
  - apiVersion: etcd.quorate.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: EtcdCluster
    name: demo
    uid: 0a1b2c3d-0000-4000-8000-000000000001
type: kubernetes.io/tls
---
apiVersion: v1
data:
  key: dmFsdWU=
kind: Secret
metadata:
  annotations:
    etcd.quorate.dev/applied-hash: dcc890e5be45dec4ae6428f32ad4689b
  labels:
    app.kubernetes.io/component: member
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: quorate
    app.kubernetes.io/name: etcd
    app.kubernetes.io/part-of: quorate
    etcd.quorate.dev/cluster: demo
  name: demo-member-tls
  namespace: prod
  ownerReferences:
  - apiVersion: etcd.quorate.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: EtcdCluster
    name: demo
    uid: 0a1b2c3d-0000-4000-8000-000000000001
type: Opaque
---
apiVersion: v1
data:
  key: dmFsdWU=
kind: Secret
metadata:
  annotations:
    etcd.quorate.dev/applied-hash: dcc890e5be45dec4ae6428f32ad4689b
  labels:
    app.kubernetes.io/component: member
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: quorate
    app.kubernetes.io/name: etcd
    app.kubernetes.io/part-of: quorate
    etcd.quorate.dev/cluster: demo
  name: demo-operator-tls
  namespace: prod
  ownerReferences:
  - apiVersion: etcd.quorate.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: EtcdCluster
    name: demo
    uid: 0a1b2c3d-0000-4000-8000-000000000001
type: Opaque
---
apiVersion: v1
data:
  key: dmFsdWU=
kind: Secret
metadata:
  annotations:
    etcd.quorate.dev/applied-hash: 559693485c434adf046929c30453d6b5
  labels:
    app.kubernetes.io/component: member
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: quorate
    app.kubernetes.io/name: etcd
    app.kubernetes.io/part-of: quorate
    etcd.quorate.dev/cluster: demo
  name: demo-client-tls
  namespace: prod
  ownerReferences:
  - apiVersion: etcd.quorate.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: EtcdCluster
    name: demo
    uid: 0a1b2c3d-0000-4000-8000-000000000001
type: kubernetes.io/tls
