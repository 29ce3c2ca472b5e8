# Admits Mayastor to the cluster from etcd-for-mayastor.yaml. Apply it in their namespace.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: mayastor-db-clients
spec:
  podSelector:
    matchLabels: {etcd.quorate.dev/cluster: mayastor-db, app.kubernetes.io/component: member}
  ingress:
  - from:
    - podSelector: {matchLabels: {app: agent-core}}
    # io-engine uses the network of its node. Replace this with the addresses from which your storage nodes reach pods.
    - ipBlock: {cidr: 192.0.2.0/24}
    ports: [{port: 2379}]
  - from: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}}]
    ports: [{port: 2381}]
