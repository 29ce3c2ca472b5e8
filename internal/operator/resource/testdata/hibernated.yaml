---
apiVersion: v1
kind: Service
metadata:
  annotations:
    etcd.quorate.dev/applied-hash: a23020fe6e211f5c8c3cdaf8538861b3
  labels:
    app.kubernetes.io/component: member
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: quorate
    app.kubernetes.io/name: etcd
    app.kubernetes.io/part-of: quorate
    etcd.quorate.dev/cluster: demo
  name: demo-peers
  namespace: prod
  ownerReferences:
  - apiVersion: etcd.quorate.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: EtcdCluster
    name: demo
    uid: 0a1b2c3d-0000-4000-8000-000000000001
spec:
  clusterIP: None
  ipFamilyPolicy: PreferDualStack
  ports:
  - name: peer
    port: 2380
    protocol: TCP
    targetPort: 2380
  - name: client
    port: 2379
    protocol: TCP
    targetPort: 2379
  - name: metrics
    port: 2381
    protocol: TCP
    targetPort: 2381
  - name: control
    port: 2382
    protocol: TCP
    targetPort: 2382
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/component: member
    etcd.quorate.dev/cluster: demo
  type: ClusterIP
status:
  loadBalancer: {}
---
apiVersion: v1
kind: Service
metadata:
  annotations:
    etcd.quorate.dev/applied-hash: da7f683d929905fbc77d54d28292288b
  labels:
    app.kubernetes.io/component: member
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: quorate
    app.kubernetes.io/name: etcd
    app.kubernetes.io/part-of: quorate
    etcd.quorate.dev/cluster: demo
  name: demo-client
  namespace: prod
  ownerReferences:
  - apiVersion: etcd.quorate.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: EtcdCluster
    name: demo
    uid: 0a1b2c3d-0000-4000-8000-000000000001
spec:
  ipFamilyPolicy: PreferDualStack
  ports:
  - name: client
    port: 2379
    protocol: TCP
    targetPort: 2379
  selector:
    app.kubernetes.io/component: member
    etcd.quorate.dev/cluster: demo
    etcd.quorate.dev/serving: "true"
  type: ClusterIP
status:
  loadBalancer: {}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  annotations:
    etcd.quorate.dev/applied-hash: 789f32829c67e12dda103d52a0b185d4
  labels:
    app.kubernetes.io/component: member
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: quorate
    app.kubernetes.io/name: etcd
    app.kubernetes.io/part-of: quorate
    etcd.quorate.dev/cluster: demo
  name: demo
  namespace: prod
  ownerReferences:
  - apiVersion: etcd.quorate.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: EtcdCluster
    name: demo
    uid: 0a1b2c3d-0000-4000-8000-000000000001
spec:
  ingress:
  - from:
    - podSelector:
        matchLabels:
          app.kubernetes.io/component: member
          etcd.quorate.dev/cluster: demo
    ports:
    - port: 2380
      protocol: TCP
  - ports:
    - port: 2379
      protocol: TCP
  - ports:
    - port: 2381
      protocol: TCP
  - from:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: quorate-system
      podSelector:
        matchLabels:
          app.kubernetes.io/component: operator
          app.kubernetes.io/name: quorate
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: quorate-system
      podSelector:
        matchLabels:
          app.kubernetes.io/component: explorer
          app.kubernetes.io/name: quorate
    ports:
    - port: 2382
      protocol: TCP
  podSelector:
    matchLabels:
      app.kubernetes.io/component: member
      etcd.quorate.dev/cluster: demo
  policyTypes:
  - Ingress
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  annotations:
    etcd.quorate.dev/applied-hash: 3f2538ffef69a05c016bff7e14dbbb7b
  labels:
    app.kubernetes.io/component: member
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: quorate
    app.kubernetes.io/name: etcd
    app.kubernetes.io/part-of: quorate
    etcd.quorate.dev/cluster: demo
  name: demo
  namespace: prod
  ownerReferences:
  - apiVersion: etcd.quorate.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: EtcdCluster
    name: demo
    uid: 0a1b2c3d-0000-4000-8000-000000000001
spec:
  minAvailable: 2
  selector:
    matchLabels:
      app.kubernetes.io/component: member
      etcd.quorate.dev/cluster: demo
  unhealthyPodEvictionPolicy: IfHealthyBudget
status:
  currentHealthy: 0
  desiredHealthy: 0
  disruptionsAllowed: 0
  expectedPods: 0
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  annotations:
    etcd.quorate.dev/applied-hash: fff0aca5b5271d46d86cfccabbf1bef2
  labels:
    app.kubernetes.io/component: member
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: quorate
    app.kubernetes.io/name: etcd
    app.kubernetes.io/part-of: quorate
    etcd.quorate.dev/cluster: demo
  name: demo
  namespace: prod
  ownerReferences:
  - apiVersion: etcd.quorate.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: EtcdCluster
    name: demo
    uid: 0a1b2c3d-0000-4000-8000-000000000001
spec:
  ordinals:
    start: 0
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  podManagementPolicy: Parallel
  replicas: 0
  revisionHistoryLimit: 3
  selector:
    matchLabels:
      app.kubernetes.io/component: member
      etcd.quorate.dev/cluster: demo
  serviceName: demo-peers
  template:
    metadata:
      annotations:
        etcd.quorate.dev/config-hash: d6237237055fc973d0b2bd31597a569e
        etcd.quorate.dev/image: ghcr.io/quorate/member:v0.1.0-etcd3.7.3
        etcd.quorate.dev/in-place: '{"resources":{"requests":{"cpu":"100m","memory":"256Mi"}}}'
        etcd.quorate.dev/inputs: '{"version":"3.7.3","quotaBytes":4026531840}'
        kubectl.kubernetes.io/default-container: member
      labels:
        app.kubernetes.io/component: member
        app.kubernetes.io/managed-by: quorate
        app.kubernetes.io/name: etcd
        app.kubernetes.io/part-of: quorate
        etcd.quorate.dev/cluster: demo
        etcd.quorate.dev/serving: "true"
    spec:
      automountServiceAccountToken: false
      containers:
      - args:
        - run
        - --name=$(POD_NAME)
        - --namespace=$(POD_NAMESPACE)
        - --data=/var/lib/etcd
        - --tls=/etc/quorate/tls
        - --cluster=demo
        - --peers-service=demo-peers
        - --client-service=demo-client
        - --etcd=quota-backend-bytes=4026531840
        env:
        - name: POD_NAME
          valueFrom:
            fieldRef:
              fieldPath: metadata.name
        - name: POD_NAMESPACE
          valueFrom:
            fieldRef:
              fieldPath: metadata.namespace
        image: ghcr.io/quorate/member:v0.1.0-etcd3.7.3
        imagePullPolicy: IfNotPresent
        livenessProbe:
          failureThreshold: 6
          httpGet:
            path: /livez
            port: 2381
            scheme: HTTP
          periodSeconds: 10
          timeoutSeconds: 5
        name: member
        ports:
        - containerPort: 2379
          name: client
          protocol: TCP
        - containerPort: 2380
          name: peer
          protocol: TCP
        - containerPort: 2381
          name: metrics
          protocol: TCP
        - containerPort: 2382
          name: control
          protocol: TCP
        readinessProbe:
          failureThreshold: 3
          httpGet:
            path: /readyz?wait
            port: 2381
            scheme: HTTP
          periodSeconds: 1
          timeoutSeconds: 1
        resources:
          requests:
            cpu: 100m
            memory: 256Mi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        volumeMounts:
        - mountPath: /var/lib/etcd
          name: data
        - mountPath: /etc/quorate/tls
          name: tls
          readOnly: true
      enableServiceLinks: false
      securityContext:
        fsGroup: 65532
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 65532
        runAsNonRoot: true
        runAsUser: 65532
        seccompProfile:
          type: RuntimeDefault
      terminationGracePeriodSeconds: 30
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            app.kubernetes.io/component: member
            etcd.quorate.dev/cluster: demo
        maxSkew: 1
        nodeTaintsPolicy: Honor
        topologyKey: kubernetes.io/hostname
        whenUnsatisfiable: DoNotSchedule
      - labelSelector:
          matchLabels:
            app.kubernetes.io/component: member
            etcd.quorate.dev/cluster: demo
        maxSkew: 1
        topologyKey: topology.kubernetes.io/zone
        whenUnsatisfiable: ScheduleAnyway
      volumes:
      - name: tls
        secret:
          defaultMode: 288
          secretName: demo-member-tls
  updateStrategy:
    type: OnDelete
  volumeClaimTemplates:
  - metadata:
      labels:
        app.kubernetes.io/component: member
        app.kubernetes.io/managed-by: quorate
        etcd.quorate.dev/cluster: demo
      name: data
    spec:
      accessModes:
      - ReadWriteOnce
      resources:
        requests:
          storage: 8Gi
      volumeMode: Filesystem
    status: {}
status:
  availableReplicas: 0
  replicas: 0
