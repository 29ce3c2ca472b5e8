# A stand-in for what Bitnami's chart for etcd 12.0.20 installs under the release name my-release, with three members. It has
# the same names, labels, ports, Secret, password file, PVCs and data directory, and authentication with JWT.
#
# It does not use Bitnami's image, which is not available to the tests, or its scripts. The test creates the users instead,
# and /health replaces their health check. JWTs are signed with HS256 and not with an RSA key.
apiVersion: v1
kind: Secret
metadata:
  name: my-release-etcd
  labels: {app.kubernetes.io/name: etcd, app.kubernetes.io/instance: my-release, app.kubernetes.io/component: etcd, app.kubernetes.io/managed-by: Helm}
stringData: {etcd-root-password: "5yX1Xx:LW/5q"}
---
apiVersion: v1
kind: Service
metadata:
  name: my-release-etcd
  labels: {app.kubernetes.io/name: etcd, app.kubernetes.io/instance: my-release, app.kubernetes.io/component: etcd, app.kubernetes.io/managed-by: Helm}
spec:
  selector: {app.kubernetes.io/name: etcd, app.kubernetes.io/instance: my-release, app.kubernetes.io/component: etcd}
  ports: [{name: client, port: 2379, targetPort: client}, {name: peer, port: 2380, targetPort: peer}]
---
apiVersion: v1
kind: Service
metadata:
  name: my-release-etcd-headless
  labels: {app.kubernetes.io/name: etcd, app.kubernetes.io/instance: my-release, app.kubernetes.io/component: etcd, app.kubernetes.io/managed-by: Helm}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: etcd, app.kubernetes.io/instance: my-release, app.kubernetes.io/component: etcd}
  ports: [{name: client, port: 2379, targetPort: client}, {name: peer, port: 2380, targetPort: peer}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: my-release-etcd
  labels: &labels {app.kubernetes.io/name: etcd, app.kubernetes.io/instance: my-release, app.kubernetes.io/component: etcd, app.kubernetes.io/managed-by: Helm}
spec:
  replicas: 3
  serviceName: my-release-etcd-headless
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app.kubernetes.io/name: etcd, app.kubernetes.io/instance: my-release, app.kubernetes.io/component: etcd}
  template:
    metadata: {labels: *labels}
    spec:
      securityContext: {fsGroup: 1001, seccompProfile: {type: RuntimeDefault}}
      terminationGracePeriodSeconds: 5
      containers:
        - name: etcd
          image: quorate.dev/e2e-etcd:e2e
          securityContext:
            runAsUser: 1001
            runAsGroup: 1001
            runAsNonRoot: true
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          env:
            - {name: MY_POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: ETCD_NAME, value: $(MY_POD_NAME)}
            - {name: ETCD_DATA_DIR, value: /bitnami/etcd/data}
            - {name: ETCD_LISTEN_CLIENT_URLS, value: "http://0.0.0.0:2379"}
            - {name: ETCD_LISTEN_PEER_URLS, value: "http://0.0.0.0:2380"}
            - {name: ETCD_ADVERTISE_CLIENT_URLS, value: "http://$(MY_POD_NAME).my-release-etcd-headless:2379,http://my-release-etcd:2379"}
            - {name: ETCD_INITIAL_ADVERTISE_PEER_URLS, value: "http://$(MY_POD_NAME).my-release-etcd-headless:2380"}
            - name: ETCD_INITIAL_CLUSTER
              value: >-
                my-release-etcd-0=http://my-release-etcd-0.my-release-etcd-headless:2380,my-release-etcd-1=http://my-release-etcd-1.my-release-etcd-headless:2380,my-release-etcd-2=http://my-release-etcd-2.my-release-etcd-headless:2380
            - {name: ETCD_INITIAL_CLUSTER_TOKEN, value: etcd-cluster-k8s}
            - {name: ETCD_AUTH_TOKEN, value: "jwt,priv-key=/opt/bitnami/etcd/secrets/etcd-root-password,sign-method=HS256,ttl=10m"}
            - {name: ETCD_LOG_LEVEL, value: warn}
          ports: [{name: client, containerPort: 2379}, {name: peer, containerPort: 2380}]
          livenessProbe: {httpGet: {port: client, path: /livez}, initialDelaySeconds: 60, periodSeconds: 30, timeoutSeconds: 5, failureThreshold: 5}
          readinessProbe: {httpGet: {port: client, path: /health}, periodSeconds: 2, timeoutSeconds: 5, failureThreshold: 5}
          resources: {requests: {cpu: 20m, memory: 64Mi}}
          volumeMounts:
            - {name: data, mountPath: /bitnami/etcd}
            - {name: etcd-secrets, mountPath: /opt/bitnami/etcd/secrets}
      volumes:
        - {name: etcd-secrets, projected: {sources: [{secret: {name: my-release-etcd}}]}}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
