{{- $name := include "etcd.name" . }}
{{- $domain := include "etcd.domain" . }}
{{- $peers := list }}
{{- range until (int .Values.replicaCount) }}
{{- $peers = append $peers (printf "%s-%d=http://%s-%d.%s:2380" $name . $name . $domain) }}
{{- end }}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{ include "etcd.selector" . }}
spec:
  replicas: {{ .Values.replicaCount }}
  serviceName: {{ $name }}-headless
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{ include "etcd.selector" . }}
  template:
    metadata:
      labels: {{ include "etcd.selector" . }}
    spec:
      securityContext: {fsGroup: 1001}
      containers:
        - name: etcd
          image: {{ .Values.image }}
          securityContext: {{- include "etcd.securityContext" . | nindent 12 }}
          env:
            - {name: MY_POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: ETCD_NAME, value: $(MY_POD_NAME)}
            - {name: ETCD_DATA_DIR, value: /bitnami/etcd/data}
            - {name: ETCD_LISTEN_CLIENT_URLS, value: "http://0.0.0.0:2379"}
            - {name: ETCD_LISTEN_PEER_URLS, value: "http://0.0.0.0:2380"}
            - {name: ETCD_ADVERTISE_CLIENT_URLS, value: "http://$(MY_POD_NAME).{{ $domain }}:2379,http://{{ $name }}:2379"}
            - {name: ETCD_INITIAL_ADVERTISE_PEER_URLS, value: "http://$(MY_POD_NAME).{{ $domain }}:2380"}
            - {name: ETCD_INITIAL_CLUSTER, value: {{ join "," $peers | quote }}}
            - {name: ETCD_INITIAL_CLUSTER_TOKEN, value: etcd-cluster-k8s}
            - {name: ETCD_LOG_LEVEL, value: warn}
            {{- if .Values.auth.rbac.create }}
            - {name: ETCD_AUTH_TOKEN, value: "jwt,priv-key=/opt/bitnami/etcd/secrets/etcd-root-password,sign-method=HS256,ttl=10m"}
            - {name: ETCDCTL_USER, value: root}
            - {name: ETCDCTL_PASSWORD, valueFrom: {secretKeyRef: {name: {{ $name }}, key: etcd-root-password}}}
            {{- end }}
          ports: [{name: client, containerPort: 2379}, {name: peer, containerPort: 2380}]
          livenessProbe: {httpGet: {port: client, path: /livez}, initialDelaySeconds: 60, periodSeconds: 30, timeoutSeconds: 5, failureThreshold: 5}
          readinessProbe: # It fails while etcd has an alarm.
            exec: {command: [/usr/local/bin/etcdctl, endpoint, health]}
            initialDelaySeconds: {{ .Values.readinessProbe.initialDelaySeconds }}
            periodSeconds: {{ .Values.readinessProbe.periodSeconds }}
            timeoutSeconds: 5
            failureThreshold: 5
          resources: {requests: {cpu: 20m, memory: 64Mi}}
          volumeMounts:
            - {name: data, mountPath: /bitnami/etcd}
            {{- if .Values.auth.rbac.create }}
            - {name: etcd-secrets, mountPath: /opt/bitnami/etcd/secrets}
            {{- end }}
      volumes:
        {{- if .Values.auth.rbac.create }}
        - {name: etcd-secrets, projected: {sources: [{secret: {name: {{ $name }}}}]}}
        {{- end }}
  {{- if not .Values.persistence.enabled }}
        - {name: data, emptyDir: {}}
  {{- else }}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
  {{- end }}
