# An etcd with one member and without TLS, which also runs on the embedded Kubernetes. The test creates its users.
apiVersion: v1
kind: Secret
metadata: {name: old-root}
stringData: {password: "root's password"}
---
apiVersion: v1
kind: Service
metadata: {name: old}
spec:
  clusterIP: None
  selector: {app: old}
  ports: [{name: client, port: 2379}]
---
apiVersion: v1
kind: Service
metadata: {name: old-client}
spec:
  selector: {app: old}
  ports: [{name: client, port: 2379}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: old}
spec:
  serviceName: old
  selector: {matchLabels: {app: old}}
  template:
    metadata: {labels: {app: old}}
    spec:
      securityContext: {fsGroup: 1000, runAsUser: 1000, runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
      terminationGracePeriodSeconds: 5
      enableServiceLinks: false
      containers:
        - name: etcd
          image: quorate.dev/e2e-etcd:e2e
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          env: [{name: POD_IP, valueFrom: {fieldRef: {fieldPath: status.podIP}}}]
          args:
            - --name=old-0
            - --data-dir=/data/etcd
            - --listen-client-urls=http://0.0.0.0:2379
            - --listen-peer-urls=http://$(POD_IP):2380
            - --advertise-client-urls=http://old-0.old:2379
            - --log-level=error
          ports: [{name: client, containerPort: 2379}]
          readinessProbe: {httpGet: {path: /version, port: client}, periodSeconds: 1}
          resources: {requests: {cpu: 50m, memory: 64Mi}}
          volumeMounts: [{name: data, mountPath: /data}]
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
