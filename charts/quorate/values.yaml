# Where the images come from. Copy them to a registry of your own with the names in images.txt.
image:
  registry: ghcr.io/quorate
  # The release of Quorate; that of this chart if empty.
  tag: ""
  pullPolicy: IfNotPresent
  # Pull by digest in place of tag, as sha256:...; member has one for each release of etcd that you use:
  #   member: {"3.7.5": "sha256:..."}
  digests:
    operator: ""
    backup: ""
    member: {}
# Secrets for the registry, in this namespace: [{name: registry}]. Members are pulled with those that
# spec.podTemplate.imagePullSecrets of their EtcdCluster names, and so are their Jobs.
imagePullSecrets: []

# One acts, the others are ready to take over.
replicas: 1

# The namespaces to act in; all if empty. The operator has rights to Secrets only there.
watchNamespaces: []

# How many backups, and how many rollouts of healthy clusters, run at once. 0 means no limit.
maxConcurrentBackups: 0
maxConcurrentRollouts: 0

# Create a FlowSchema that keeps a busy API server from queueing the operator's Lease behind its other requests.
leaseFlowSchema: false

crds:
  # Install and upgrade the CustomResourceDefinitions. They stay when the chart is uninstalled, and so do all
  # clusters. Definitions of a newer release are never replaced.
  install: true

# With the Prometheus operator: monitors for operator and members, alerts, and a dashboard for Grafana.
monitoring:
  enabled: false
  # Labels by which your Prometheus selects monitors and rules. For kube-prometheus-stack: {release: NAME-OF-ITS-RELEASE}.
  labels: {}

# The proxy through which Jobs reach backup stores. User and password are not passed on: put such a URL into the store's Secret.
# The API server, Services and link-local addresses are always added to noProxy.
proxy:
  httpsProxy: ""
  httpProxy: ""
  noProxy: ""

# Labels for all objects and pods of this chart.
commonLabels: {}

# The values below are also those of the Job that installs the CRDs, and of `helm test`.
# These take the place of what config/operator/deployment.yaml says, where they are set. Requests and limits do so one by one.
resources: {}
nodeSelector: {}
affinity: {}
topologySpreadConstraints: []
priorityClassName: ""

# These are added to it.
tolerations: []
podLabels: {}
podAnnotations: {}
# Without runAsUser, pods run as the image's user 65532, or as the one that the platform assigns.
podSecurityContext: {}

# Above this number of EtcdClusters, steady ones are polled once a minute. 0 means always, and null the default of 50.
idlePollingAbove: null

# More flags of the operator, such as --compare-interval=12h or --zap-log-level=debug; `operator --help` lists them.
extraArgs: []
