apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  annotations:
    etcd.quorate.dev/applied-hash: e66468b6694ceba29bf2c8dc1466cd4b
  labels:
    app.kubernetes.io/component: member
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: quorate
    app.kubernetes.io/name: etcd
    app.kubernetes.io/part-of: quorate
    etcd.quorate.dev/cluster: demo
  name: demo-server-cert
  namespace: prod
  ownerReferences:
  - apiVersion: etcd.quorate.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: EtcdCluster
    name: demo
    uid: 0a1b2c3d-0000-4000-8000-000000000001
spec:
  commonName: demo-server
  dnsNames:
  - '*.demo-peers.prod.svc'
  - '*.demo-peers.prod.svc.cluster.local'
  - demo-client.prod.svc
  - demo-client.prod.svc.cluster.local
  - demo-client
  - demo-client.prod
  - localhost
  duration: 2160h0m0s
  ipAddresses:
  - 127.0.0.1
  - ::1
  issuerRef:
    group: cert-manager.io
    kind: Issuer
    name: ours
  privateKey:
    algorithm: ECDSA
    encoding: PKCS8
    rotationPolicy: Always
    size: 256
  renewBefore: 240h0m0s
  secretName: demo-server-cert
  secretTemplate:
    labels:
      etcd.quorate.dev/cluster: demo
  usages:
  - digital signature
  - server auth
