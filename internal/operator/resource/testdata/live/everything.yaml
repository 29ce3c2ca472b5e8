---
metadata:
  annotations:
    etcd.quorate.dev/applied-hash: a23020fe6e211f5c8c3cdaf8538861b3
  creationTimestamp: "2027-01-02T19:45:46Z"
  labels:
    app.kubernetes.io/component: member
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: quorate
    app.kubernetes.io/name: etcd
    app.kubernetes.io/part-of: quorate
    etcd.quorate.dev/cluster: demo
  name: demo-peers
  namespace: live-everything
  ownerReferences:
  - apiVersion: etcd.quorate.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: EtcdCluster
    name: demo
    uid: 0a1b2c3d-0000-4000-8000-000000000001
  resourceVersion: "223"
  uid: 80ad87dd-d988-4032-8efa-1cbd25b35f1e
spec:
  clusterIP: None
  clusterIPs:
  - None
  internalTrafficPolicy: Cluster
  ipFamilies:
  - IPv4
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
  sessionAffinity: None
  type: ClusterIP
status:
  loadBalancer: {}
---
metadata:
  annotations:
    etcd.quorate.dev/applied-hash: da7f683d929905fbc77d54d28292288b
  creationTimestamp: "2027-01-02T19:45:46Z"
  labels:
    app.kubernetes.io/component: member
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: quorate
    app.kubernetes.io/name: etcd
    app.kubernetes.io/part-of: quorate
    etcd.quorate.dev/cluster: demo
  name: demo-client
  namespace: live-everything
  ownerReferences:
  - apiVersion: etcd.quorate.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: EtcdCluster
    name: demo
    uid: 0a1b2c3d-0000-4000-8000-000000000001
  resourceVersion: "225"
  uid: e2deaeb2-b4cc-494b-8606-ceb44b534bea
spec:
  clusterIP: 10.0.0.157
  clusterIPs:
  - 10.0.0.157
  internalTrafficPolicy: Cluster
  ipFamilies:
  - IPv4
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
  sessionAffinity: None
  type: ClusterIP
status:
  loadBalancer: {}
---
metadata:
  annotations:
    etcd.quorate.dev/applied-hash: b448f67db895d84ab9c173a9973e73cd
  creationTimestamp: "2027-01-02T19:45:46Z"
  generation: 1
  labels:
    app.kubernetes.io/component: member
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: quorate
    app.kubernetes.io/name: etcd
    app.kubernetes.io/part-of: quorate
    etcd.quorate.dev/cluster: demo
  name: demo
  namespace: live-everything
  ownerReferences:
  - apiVersion: etcd.quorate.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: EtcdCluster
    name: demo
    uid: 0a1b2c3d-0000-4000-8000-000000000001
  resourceVersion: "226"
  uid: eb642462-e582-429a-8a0d-7f8d35e3815b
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
  - from:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: quorate-system
      podSelector:
        matchLabels:
          app.kubernetes.io/component: operator
          app.kubernetes.io/name: quorate
    - podSelector:
        matchLabels:
          app.kubernetes.io/managed-by: quorate
    ports:
    - port: 2379
      protocol: TCP
  - from:
    - namespaceSelector:
        matchLabels:
          kubernetes.io/metadata.name: quorate-system
      podSelector:
        matchLabels:
          app.kubernetes.io/component: operator
          app.kubernetes.io/name: quorate
    - podSelector:
        matchLabels:
          app.kubernetes.io/managed-by: quorate
    ports:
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
metadata:
  annotations:
    etcd.quorate.dev/applied-hash: 585590a9d823699ea447af5bae25127d
  creationTimestamp: "2027-01-02T19:45:46Z"
  generation: 1
  labels:
    app.kubernetes.io/component: member
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: quorate
    app.kubernetes.io/name: etcd
    app.kubernetes.io/part-of: quorate
    etcd.quorate.dev/cluster: demo
  name: demo
  namespace: live-everything
  ownerReferences:
  - apiVersion: etcd.quorate.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: EtcdCluster
    name: demo
    uid: 0a1b2c3d-0000-4000-8000-000000000001
  resourceVersion: "227"
  uid: 3b43795e-561f-40a5-a1c3-d81e928c8e44
spec:
  minAvailable: 3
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
metadata:
  annotations:
    etcd.quorate.dev/applied-hash: 3c2694f68c91b530157a017ad56e3109
  creationTimestamp: "2027-01-02T19:45:46Z"
  generation: 1
  labels:
    app.kubernetes.io/component: member
    app.kubernetes.io/instance: demo
    app.kubernetes.io/managed-by: quorate
    app.kubernetes.io/name: etcd
    app.kubernetes.io/part-of: quorate
    etcd.quorate.dev/cluster: demo
  name: demo
  namespace: live-everything
  ownerReferences:
  - apiVersion: etcd.quorate.dev/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: EtcdCluster
    name: demo
    uid: 0a1b2c3d-0000-4000-8000-000000000001
  resourceVersion: "228"
  uid: 4f24e584-306a-48e1-bb34-ecf27a8e5fd3
spec:
  ordinals:
    start: 0
  persistentVolumeClaimRetentionPolicy:
    whenDeleted: Retain
    whenScaled: Retain
  podManagementPolicy: Parallel
  replicas: 4
  revisionHistoryLimit: 3
  selector:
    matchLabels:
      app.kubernetes.io/component: member
      etcd.quorate.dev/cluster: demo
  serviceName: demo-peers
  template:
    metadata:
      annotations:
        etcd.quorate.dev/config-hash: 1dba2984fb332c193e68b7b69f6a5de6
        etcd.quorate.dev/image: ghcr.io/quorate/member:v0.1.0-etcd3.7.3
        etcd.quorate.dev/in-place: '{"labels":{"etcd.quorate.dev/cluster":"mine","team":"storage"},"annotations":{"prometheus.io/scrape":"true"},"resources":{"limits":{"memory":"2Gi"},"requests":{"cpu":"500m","memory":"1Gi"}}}'
        etcd.quorate.dev/inputs: '{"version":"3.7.3","etcd":{"autoCompaction":{"mode":"Revision","retention":"10000"},"snapshotCount":50000,"heartbeatInterval":"250ms","electionTimeout":"2.5s","maxRequestBytes":"3Mi","extraConfig":{"log-outputs":"$(POD_NAME)","max-txn-ops":"256"}},"quotaBytes":2147483648,"podTemplate":{"nodeSelector":{"disk":"nvme"},"tolerations":[{"key":"etcd","operator":"Exists","effect":"NoSchedule"}],"affinity":{"podAntiAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":[{"labelSelector":{"matchLabels":{"team":"storage"}},"topologyKey":"kubernetes.io/hostname"}]}},"topologySpreadConstraints":[{"maxSkew":1,"topologyKey":"rack","whenUnsatisfiable":"DoNotSchedule"}],"priorityClassName":"system-cluster-critical","schedulerName":"own","serviceAccountName":"etcd","imagePullSecrets":[{"name":"registry"}],"imagePullPolicy":"Always","env":[{"name":"GODEBUG","value":"madvdontneed=1"},{"name":"POD_NAME","value":"not-mine-to-set"},{"name":"ZONE","valueFrom":{"fieldRef":{"fieldPath":"metadata.labels[''zone'']"}}}],"securityContext":{"runAsUser":1000,"supplementalGroups":[7]},"terminationGracePeriodSeconds":60,"runtimeClassName":"gvisor"},"tls":{"plaintext":"WithPassword"}}'
        kubectl.kubernetes.io/default-container: member
        prometheus.io/scrape: "true"
      labels:
        app.kubernetes.io/component: member
        app.kubernetes.io/managed-by: quorate
        app.kubernetes.io/name: etcd
        app.kubernetes.io/part-of: quorate
        etcd.quorate.dev/cluster: demo
        etcd.quorate.dev/serving: "true"
        team: storage
    spec:
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - labelSelector:
              matchLabels:
                team: storage
            topologyKey: kubernetes.io/hostname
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
        - --plaintext=WithPassword
        - --etcd=auto-compaction-mode=revision
        - --etcd=auto-compaction-retention=10000
        - --etcd=election-timeout=2500
        - --etcd=heartbeat-interval=250
        - --etcd=log-outputs=$$(POD_NAME)
        - --etcd=max-request-bytes=3145728
        - --etcd=max-txn-ops=256
        - --etcd=quota-backend-bytes=2147483648
        - --etcd=snapshot-count=50000
        env:
        - name: POD_NAME
          valueFrom:
            fieldRef:
              apiVersion: v1
              fieldPath: metadata.name
        - name: POD_NAMESPACE
          valueFrom:
            fieldRef:
              apiVersion: v1
              fieldPath: metadata.namespace
        - name: GODEBUG
          value: madvdontneed=1
        - name: ZONE
          valueFrom:
            fieldRef:
              apiVersion: v1
              fieldPath: metadata.labels['zone']
        image: ghcr.io/quorate/member:v0.1.0-etcd3.7.3
        imagePullPolicy: Always
        livenessProbe:
          failureThreshold: 6
          httpGet:
            path: /livez
            port: 2381
            scheme: HTTP
          periodSeconds: 10
          successThreshold: 1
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
          successThreshold: 1
          timeoutSeconds: 1
        resources:
          limits:
            memory: 2Gi
          requests:
            cpu: 500m
            memory: 1Gi
        securityContext:
          allowPrivilegeEscalation: false
          capabilities:
            drop:
            - ALL
          readOnlyRootFilesystem: true
        terminationMessagePath: /dev/termination-log
        terminationMessagePolicy: File
        volumeMounts:
        - mountPath: /var/lib/etcd
          name: data
        - mountPath: /etc/quorate/tls
          name: tls
          readOnly: true
      dnsPolicy: ClusterFirst
      enableServiceLinks: false
      imagePullSecrets:
      - name: registry
      nodeSelector:
        disk: nvme
      priorityClassName: system-cluster-critical
      restartPolicy: Always
      runtimeClassName: gvisor
      schedulerName: own
      securityContext:
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        runAsGroup: 1000
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
        supplementalGroups:
        - 7
      serviceAccount: etcd
      serviceAccountName: etcd
      terminationGracePeriodSeconds: 60
      tolerations:
      - effect: NoSchedule
        key: etcd
        operator: Exists
      topologySpreadConstraints:
      - labelSelector:
          matchLabels:
            app.kubernetes.io/component: member
            etcd.quorate.dev/cluster: demo
        maxSkew: 1
        topologyKey: rack
        whenUnsatisfiable: DoNotSchedule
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
      annotations:
        etcd.quorate.dev/requested-class: fast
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
      storageClassName: fast
      volumeMode: Filesystem
    status:
      phase: Pending
status:
  availableReplicas: 0
  replicas: 0
