# Prints a key of a ConfigMap, and then fails its liveness probe.
apiVersion: v1
kind: Pod
metadata:
  name: unhealthy
spec:
  containers:
  - name: shell
    image: shell:test
    args: [-c, 'cat "$0"; exec sleep 600', /settings/greeting]
    livenessProbe: {tcpSocket: {port: 1}, initialDelaySeconds: 1, failureThreshold: 1}
    volumeMounts:
    - {name: settings, mountPath: /settings}
  volumes:
  - name: settings
    configMap: {name: settings}
