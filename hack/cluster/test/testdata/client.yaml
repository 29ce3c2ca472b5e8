apiVersion: v1
kind: Pod
metadata: {name: POD}
spec:
  nodeSelector: {kubernetes.io/hostname: NODE}
  restartPolicy: OnFailure
  securityContext:
    runAsNonRoot: true
    seccompProfile: {type: RuntimeDefault}
  containers:
  - name: ask
    image: quorate.test/etcd:1
    command: [/etcdctl, "--endpoints=http://etcd.default.svc.lab.test:2379", endpoint, health]
    securityContext:
      allowPrivilegeEscalation: false
      capabilities: {drop: [ALL]}
