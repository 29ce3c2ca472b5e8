# A minimal client that writes one key over mutual TLS and exits.
# Its namespace may enforce the restricted Pod Security level.
apiVersion: v1
kind: Pod
metadata:
  name: client
spec:
  restartPolicy: Never
  automountServiceAccountToken: false
  securityContext:
    runAsNonRoot: true
    runAsUser: 65532
    seccompProfile:
      type: RuntimeDefault
  containers:
  - name: client
    image: ghcr.io/quorate/load:v0.1.0 # test/load of this repository
    imagePullPolicy: IfNotPresent
    # A pod in the cluster's namespace needs only the Service's name.
    args: ["--endpoints=https://demo-client:2379", "--tls=/tls", "put", "greeting", "hello"]
    securityContext:
      allowPrivilegeEscalation: false
      readOnlyRootFilesystem: true
      capabilities:
        drop: [ALL]
    volumeMounts:
    - name: tls
      mountPath: /tls
      readOnly: true
  volumes:
  - name: tls
    secret:
      secretName: demo-client-tls # ca.crt, tls.crt, tls.key
