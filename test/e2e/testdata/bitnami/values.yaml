replicaCount: 3
image: quorate.dev/e2e-etcd:3.6
auth:
  rbac:
    create: true
    rootPassword: "5yX1Xx:LW/5q"
persistence:
  enabled: true
# Charts before version 11, such as the one in Milvus, have no such hook.
preUpgradeJob:
  enabled: true
readinessProbe:
  initialDelaySeconds: 60
  periodSeconds: 10
