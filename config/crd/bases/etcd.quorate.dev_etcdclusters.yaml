---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: etcdclusters.etcd.quorate.dev
spec:
  group: etcd.quorate.dev
  names:
    categories:
    - quorate
    kind: EtcdCluster
    listKind: EtcdClusterList
    plural: etcdclusters
    shortNames:
    - etcd
    singular: etcdcluster
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - description: Whether a healthy quorum serves this generation.
      jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: Ready
      type: string
    - description: Healthy voters out of all voters.
      jsonPath: .status.quorum
      name: Quorum
      type: string
    - description: The leader's pod.
      jsonPath: .status.leader
      name: Leader
      type: string
    - description: The etcd version that every member has reached.
      jsonPath: .status.version
      name: Version
      type: string
    - description: Whether the last backup is verified and recent.
      jsonPath: .status.conditions[?(@.type=="BackupHealthy")].status
      name: Backup
      type: string
    - description: Why the cluster is ready or not.
      jsonPath: .status.conditions[?(@.type=="Ready")].reason
      name: Reason
      type: string
    - description: Time since the object was created.
      jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          EtcdCluster is one etcd cluster. Quorate runs it as a StatefulSet of pods
          that embed the etcd server, and forms, secures, repairs and upgrades it.
        properties:
          apiVersion:
            description: |-
              APIVersion defines the versioned schema of this representation of an object.
              Servers should convert recognized schemas to the latest internal value, and
              may reject unrecognized values.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#resources
            type: string
          kind:
            description: |-
              Kind is a string value representing the REST resource this object represents.
              Servers may infer this from the endpoint the client submits requests to.
              Cannot be updated.
              In CamelCase.
              More info: https://git.k8s.io/community/contributors/devel/sig-architecture/api-conventions.md#types-kinds
            type: string
          metadata:
            type: object
          spec:
            description: |-
              Desired state of the cluster. `replicas`, `version` and `storage` are enough for a
              secure cluster.
            properties:
              auth:
                description: |-
                  etcd's own authentication, which EtcdUsers need. Default: Quorate leaves authentication
                  and all users as they are.
                properties:
                  mode:
                    description: |-
                      Enabled turns authentication on, which EtcdUsers need. gRPC clients with the Secret NAME-client-tls
                      keep working. JSON clients, such as Patroni and APISIX, fail until you restart them with the
                      password of an EtcdUser. Disabled turns it off when no EtcdUser is left. Unmanaged leaves
                      authentication and users as they are, but still revokes deleted EtcdUsers if the cluster has
                      had another mode. Changing it restarts nothing. Default: Unmanaged.
                    enum:
                    - Enabled
                    - Disabled
                    - Unmanaged
                    type: string
                  sharedClient:
                    description: |-
                      Whether the certificate in the Secret NAME-client-tls keeps full access while authentication
                      is on. Set it to Denied when every application has an EtcdUser. Default: Allowed, but Denied if
                      etcd already had authentication and users of its own, as after an import.
                    enum:
                    - Allowed
                    - Denied
                    type: string
                  userSecrets:
                    description: 'What EtcdUsers may add to their Secrets. Default:
                      labels and annotations without a prefix.'
                    properties:
                      allowedMetadataKeys:
                        description: |-
                          The keys with a prefix, such as example.com/copy-to, that `spec.secretMetadata` of an EtcdUser
                          may set. Such a key can make another controller copy or overwrite the Secret. A key that you
                          remove here is removed from the Secrets. At most 32, without wildcards. Default: none.
                        items:
                          maxLength: 317
                          pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?/[A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?$
                          type: string
                        maxItems: 32
                        type: array
                        x-kubernetes-list-type: set
                    type: object
                type: object
                x-kubernetes-validations:
                - message: spec.auth.sharedClient has no effect while spec.auth.mode
                    is Unmanaged, which is the default; set mode to Enabled, or remove
                    sharedClient
                  rule: '!has(self.sharedClient) || (has(self.mode) && self.mode !=
                    ''Unmanaged'')'
              bootstrap:
                description: |-
                  Source of the initial data. You can add, change and remove it at any time. It has no effect
                  on a cluster that has formed. Default: the cluster starts empty.
                properties:
                  copy:
                    description: |-
                      Whether this cluster is a copy, such as staging: whenever it is created again, it starts from
                      `restore`, and not from its own newest backup. BackupHealthy then does not cover the bootstrap.
                      A copy never writes to the backups that it starts from. Default: false.
                    type: boolean
                  from:
                    description: |-
                      Take over the data of a running etcd, with its revisions and leases. `kubectl quorate import`
                      sets and removes this field. The operator only reads that etcd, and the members wait until
                      the command has stopped its writes. Default: none.
                    properties:
                      replaces:
                        description: |-
                          If Quorate runs the source: the ID of its timeline, and of those that it superseded. A
                          recovery from a store that both clusters use then prefers this cluster. Default: none.
                        items:
                          maxLength: 16
                          pattern: ^[0-9a-f]+$
                          type: string
                        maxItems: 32
                        type: array
                        x-kubernetes-list-type: atomic
                      secretName:
                        description: |-
                          Secret with the key `endpoints`, which lists the client URL of each member, and as needed
                          `ca.crt`, `tls.crt`, `tls.key`, `serverName`, `username` and `password`. The user needs the role root.
                        maxLength: 253
                        minLength: 1
                        pattern: ^[a-z0-9]([-.a-z0-9]*[a-z0-9])?$
                        type: string
                    required:
                    - secretName
                    type: object
                  ifNoBackup:
                    description: |-
                      What to do if the store answers that it has no backup of the cluster. With Fail, the cluster asks, and
                      the annotation etcd.quorate.dev/start-empty starts it empty. StartEmpty asks only if the store has backups with this
                      name whose cluster does not exist, and StartEmptyWithoutAsking never asks: both take a mistyped prefix for the first day.
                      A store that is down, refuses access or does not exist never counts as empty. Default: Fail.
                    enum:
                    - Fail
                    - StartEmpty
                    - StartEmptyWithoutAsking
                    type: string
                  job:
                    description: |-
                      Settings of the pod that delivers the data of `restore` or `from`. Default: for a backup,
                      `spec.job` of its EtcdBackup, then that of its store; otherwise the settings of the members.
                    properties:
                      affinity:
                        description: |-
                          Affinity of the pods; `{}` allows every node. Default: the node affinity of the members,
                          unless `nodeSelector` is set.
                        properties:
                          nodeAffinity:
                            description: Describes node affinity scheduling rules
                              for the pod.
                            properties:
                              preferredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    preference:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchFields:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    weight:
                                      format: int32
                                      maximum: 2147483647
                                      minimum: -2147483647
                                      type: integer
                                      x-kubernetes-validations:
                                      - message: must be an integer
                                        rule: type(self) == int
                                  required:
                                  - preference
                                  - weight
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                              requiredDuringSchedulingIgnoredDuringExecution:
                                properties:
                                  nodeSelectorTerms:
                                    items:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchFields:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    type: array
                                    x-kubernetes-list-type: atomic
                                required:
                                - nodeSelectorTerms
                                type: object
                                x-kubernetes-map-type: atomic
                            type: object
                          podAffinity:
                            description: Describes pod affinity scheduling rules (e.g.
                              co-locate this pod in the same node, zone, etc. as some
                              other pod(s)).
                            properties:
                              preferredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    podAffinityTerm:
                                      properties:
                                        labelSelector:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    type: array
                                                    x-kubernetes-list-type: atomic
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              type: array
                                              x-kubernetes-list-type: atomic
                                            matchLabels:
                                              additionalProperties:
                                                type: string
                                              type: object
                                          type: object
                                          x-kubernetes-map-type: atomic
                                        matchLabelKeys:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        mismatchLabelKeys:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        namespaceSelector:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    type: array
                                                    x-kubernetes-list-type: atomic
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              type: array
                                              x-kubernetes-list-type: atomic
                                            matchLabels:
                                              additionalProperties:
                                                type: string
                                              type: object
                                          type: object
                                          x-kubernetes-map-type: atomic
                                        namespaces:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        topologyKey:
                                          type: string
                                      required:
                                      - topologyKey
                                      type: object
                                    weight:
                                      format: int32
                                      maximum: 2147483647
                                      minimum: -2147483647
                                      type: integer
                                      x-kubernetes-validations:
                                      - message: must be an integer
                                        rule: type(self) == int
                                  required:
                                  - podAffinityTerm
                                  - weight
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                              requiredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    labelSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    matchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    mismatchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    namespaceSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    namespaces:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    topologyKey:
                                      type: string
                                  required:
                                  - topologyKey
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                            type: object
                          podAntiAffinity:
                            description: Describes pod anti-affinity scheduling rules
                              (e.g. avoid putting this pod in the same node, zone,
                              etc. as some other pod(s)).
                            properties:
                              preferredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    podAffinityTerm:
                                      properties:
                                        labelSelector:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    type: array
                                                    x-kubernetes-list-type: atomic
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              type: array
                                              x-kubernetes-list-type: atomic
                                            matchLabels:
                                              additionalProperties:
                                                type: string
                                              type: object
                                          type: object
                                          x-kubernetes-map-type: atomic
                                        matchLabelKeys:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        mismatchLabelKeys:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        namespaceSelector:
                                          properties:
                                            matchExpressions:
                                              items:
                                                properties:
                                                  key:
                                                    type: string
                                                  operator:
                                                    type: string
                                                  values:
                                                    items:
                                                      type: string
                                                    type: array
                                                    x-kubernetes-list-type: atomic
                                                required:
                                                - key
                                                - operator
                                                type: object
                                              type: array
                                              x-kubernetes-list-type: atomic
                                            matchLabels:
                                              additionalProperties:
                                                type: string
                                              type: object
                                          type: object
                                          x-kubernetes-map-type: atomic
                                        namespaces:
                                          items:
                                            type: string
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        topologyKey:
                                          type: string
                                      required:
                                      - topologyKey
                                      type: object
                                    weight:
                                      format: int32
                                      maximum: 2147483647
                                      minimum: -2147483647
                                      type: integer
                                      x-kubernetes-validations:
                                      - message: must be an integer
                                        rule: type(self) == int
                                  required:
                                  - podAffinityTerm
                                  - weight
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                              requiredDuringSchedulingIgnoredDuringExecution:
                                items:
                                  properties:
                                    labelSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    matchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    mismatchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    namespaceSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    namespaces:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    topologyKey:
                                      type: string
                                  required:
                                  - topologyKey
                                  type: object
                                type: array
                                x-kubernetes-list-type: atomic
                            type: object
                        type: object
                      imagePullSecrets:
                        description: |-
                          Secrets in the same namespace with credentials for pulling the images. Default: those of
                          the members.
                        items:
                          description: |-
                            LocalObjectReference contains enough information to let you locate the
                            referenced object inside the same namespace.
                          properties:
                            name:
                              default: ""
                              description: |-
                                Name of the referent.
                                This field is effectively required, but due to backwards compatibility is
                                allowed to be empty. Instances of this type with an empty value here are
                                almost certainly wrong.
                                More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
                              type: string
                          type: object
                          x-kubernetes-map-type: atomic
                        maxItems: 16
                        type: array
                        x-kubernetes-list-map-keys:
                        - name
                        x-kubernetes-list-type: map
                      metadata:
                        description: |-
                          Labels and annotations to add to the Jobs and their pods. Keys with a prefix, such as
                          example.com/team, can grant an identity and belong in `spec.jobs.metadata` of the
                          EtcdCluster. The exceptions are app.kubernetes.io/version, and the keys that turn off the
                          sidecars of Istio and Linkerd. Default: those inherited from the EtcdCluster.
                        properties:
                          annotations:
                            additionalProperties:
                              type: string
                            description: 'Annotations to add, at most 64. Default:
                              none. The prefix etcd.quorate.dev/ is reserved.'
                            maxProperties: 64
                            type: object
                            x-kubernetes-validations:
                            - message: spec.bootstrap.job.metadata.annotations must
                                not set this name, which Quorate or Kubernetes sets;
                                choose another key
                              messageExpression: '''spec.bootstrap.job.metadata.annotations
                                must not set %s, which Quorate or Kubernetes sets;
                                choose another key''.format([self.filter(k, k in [''app.kubernetes.io/name'',
                                ''app.kubernetes.io/component'', ''app.kubernetes.io/part-of'',
                                ''app.kubernetes.io/managed-by'', ''app.kubernetes.io/created-by'',
                                ''kubectl.kubernetes.io/default-container'', ''controller-revision-hash'',
                                ''controller-uid'', ''job-name''] || k.startsWith(''etcd.quorate.dev/'')
                                || k.startsWith(''apps.kubernetes.io/'') || k.startsWith(''statefulset.kubernetes.io/'')
                                || k.startsWith(''batch.kubernetes.io/''))[0]])'
                              rule: '!self.exists(k, k in [''app.kubernetes.io/name'',
                                ''app.kubernetes.io/component'', ''app.kubernetes.io/part-of'',
                                ''app.kubernetes.io/managed-by'', ''app.kubernetes.io/created-by'',
                                ''kubectl.kubernetes.io/default-container'', ''controller-revision-hash'',
                                ''controller-uid'', ''job-name''] || k.startsWith(''etcd.quorate.dev/'')
                                || k.startsWith(''apps.kubernetes.io/'') || k.startsWith(''statefulset.kubernetes.io/'')
                                || k.startsWith(''batch.kubernetes.io/''))'
                            - message: spec.bootstrap.job.metadata.annotations must
                                not set this name, because such a key can grant an
                                identity; set it in spec.jobs.metadata of the EtcdCluster
                              messageExpression: '''spec.bootstrap.job.metadata.annotations
                                must not set %s, because such a key can grant an identity;
                                set it in spec.jobs.metadata of the EtcdCluster''.format([self.filter(k,
                                (k.contains(''/'') || k == ''aadpodidbinding'') &&
                                k != ''app.kubernetes.io/version'' && !(k == ''linkerd.io/inject''
                                && self[k] == ''disabled'') && !(k == ''sidecar.istio.io/inject''
                                && self[k] == ''false''))[0]])'
                              rule: '!self.exists(k, (k.contains(''/'') || k == ''aadpodidbinding'')
                                && k != ''app.kubernetes.io/version'' && !(k == ''linkerd.io/inject''
                                && self[k] == ''disabled'') && !(k == ''sidecar.istio.io/inject''
                                && self[k] == ''false''))'
                            - message: spec.bootstrap.job.metadata.annotations must
                                not set this name, which is no valid key; use a name
                                such as team or example.com/team
                              messageExpression: '''spec.bootstrap.job.metadata.annotations
                                must not set %s, which is no valid key; use a name
                                such as team or example.com/team''.format([self.filter(k,
                                !k.matches(''^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$''))[0]])'
                              rule: '!self.exists(k, !k.matches(''^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$''))'
                          labels:
                            additionalProperties:
                              maxLength: 63
                              pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                              type: string
                            description: |-
                              Labels to add, at most 64. Default: none. The prefix etcd.quorate.dev/ is reserved, and so
                              are app.kubernetes.io/name, component, part-of and managed-by.
                            maxProperties: 64
                            type: object
                            x-kubernetes-validations:
                            - message: spec.bootstrap.job.metadata.labels must not
                                set this name, which Quorate or Kubernetes sets; choose
                                another key
                              messageExpression: '''spec.bootstrap.job.metadata.labels
                                must not set %s, which Quorate or Kubernetes sets;
                                choose another key''.format([self.filter(k, k in [''app.kubernetes.io/name'',
                                ''app.kubernetes.io/component'', ''app.kubernetes.io/part-of'',
                                ''app.kubernetes.io/managed-by'', ''app.kubernetes.io/created-by'',
                                ''kubectl.kubernetes.io/default-container'', ''controller-revision-hash'',
                                ''controller-uid'', ''job-name''] || k.startsWith(''etcd.quorate.dev/'')
                                || k.startsWith(''apps.kubernetes.io/'') || k.startsWith(''statefulset.kubernetes.io/'')
                                || k.startsWith(''batch.kubernetes.io/''))[0]])'
                              rule: '!self.exists(k, k in [''app.kubernetes.io/name'',
                                ''app.kubernetes.io/component'', ''app.kubernetes.io/part-of'',
                                ''app.kubernetes.io/managed-by'', ''app.kubernetes.io/created-by'',
                                ''kubectl.kubernetes.io/default-container'', ''controller-revision-hash'',
                                ''controller-uid'', ''job-name''] || k.startsWith(''etcd.quorate.dev/'')
                                || k.startsWith(''apps.kubernetes.io/'') || k.startsWith(''statefulset.kubernetes.io/'')
                                || k.startsWith(''batch.kubernetes.io/''))'
                            - message: spec.bootstrap.job.metadata.labels must not
                                set this name, because such a key can grant an identity;
                                set it in spec.jobs.metadata of the EtcdCluster
                              messageExpression: '''spec.bootstrap.job.metadata.labels
                                must not set %s, because such a key can grant an identity;
                                set it in spec.jobs.metadata of the EtcdCluster''.format([self.filter(k,
                                (k.contains(''/'') || k == ''aadpodidbinding'') &&
                                k != ''app.kubernetes.io/version'' && !(k == ''linkerd.io/inject''
                                && self[k] == ''disabled'') && !(k == ''sidecar.istio.io/inject''
                                && self[k] == ''false''))[0]])'
                              rule: '!self.exists(k, (k.contains(''/'') || k == ''aadpodidbinding'')
                                && k != ''app.kubernetes.io/version'' && !(k == ''linkerd.io/inject''
                                && self[k] == ''disabled'') && !(k == ''sidecar.istio.io/inject''
                                && self[k] == ''false''))'
                            - message: spec.bootstrap.job.metadata.labels must not
                                set this name, which is no valid key; use a name such
                                as team or example.com/team
                              messageExpression: '''spec.bootstrap.job.metadata.labels
                                must not set %s, which is no valid key; use a name
                                such as team or example.com/team''.format([self.filter(k,
                                !k.matches(''^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$''))[0]])'
                              rule: '!self.exists(k, !k.matches(''^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$''))'
                        type: object
                      nodeSelector:
                        additionalProperties:
                          maxLength: 63
                          pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                          type: string
                        description: |-
                          Labels that a node must have for the pods to run on it. Default: those of the members,
                          unless `affinity` is set.
                        maxProperties: 32
                        type: object
                      priorityClassName:
                        description: |-
                          Name of the PriorityClass of the pods. Default: that of the Kubernetes cluster, not that
                          of the members. Names that start with system- are not allowed.
                        maxLength: 253
                        pattern: ^([a-z0-9]([-a-z0-9.]*[a-z0-9])?)?$
                        type: string
                        x-kubernetes-validations:
                        - message: job.priorityClassName must not be a system class,
                            with which a Job could preempt the members and almost
                            any other pod; choose another class, or remove it
                          rule: '!self.startsWith(''system-'')'
                      resources:
                        description: |-
                          CPU and memory of each container. Default: requests of 100m CPU and 128Mi
                          memory, and no limits.
                        properties:
                          limits:
                            additionalProperties:
                              anyOf:
                              - type: integer
                              - type: string
                              maxLength: 32
                              maximum: 9007199254740991
                              minimum: 0
                              pattern: ^[0-9]{1,19}(\.[0-9]{1,9})?(n|u|m|k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei)?$
                              x-kubernetes-int-or-string: true
                            description: |-
                              Limits describes the maximum amount of compute resources allowed.
                              More info: https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/
                            type: object
                            x-kubernetes-validations:
                            - message: 'memory must be at least 16Mi, in Mi or Gi
                                such as 512Mi: 512 means bytes, and 512m thousandths
                                of a byte'
                              rule: '!(''memory'' in self) || string(self[''memory'']).matches(''Ei?$'')
                                || !string(self[''memory'']).matches(''[eE]'') &&
                                isQuantity(string(self[''memory''])) && [quantity(string(self[''memory'']))].all(q,
                                q.compareTo(quantity(''0'')) == 0 || q.compareTo(quantity(''16Mi''))
                                >= 0)'
                            - message: 'ephemeral-storage must be at least 1Mi, in
                                Mi or Gi such as 512Mi: 512 means bytes, and 512m
                                thousandths of a byte'
                              rule: '!(''ephemeral-storage'' in self) || string(self[''ephemeral-storage'']).matches(''Ei?$'')
                                || !string(self[''ephemeral-storage'']).matches(''[eE]'')
                                && isQuantity(string(self[''ephemeral-storage'']))
                                && [quantity(string(self[''ephemeral-storage'']))].all(q,
                                q.compareTo(quantity(''0'')) == 0 || q.compareTo(quantity(''1Mi''))
                                >= 0)'
                          requests:
                            additionalProperties:
                              anyOf:
                              - type: integer
                              - type: string
                              maxLength: 32
                              maximum: 9007199254740991
                              minimum: 0
                              pattern: ^[0-9]{1,19}(\.[0-9]{1,9})?(n|u|m|k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei)?$
                              x-kubernetes-int-or-string: true
                            description: |-
                              Requests describes the minimum amount of compute resources required.
                              If Requests is omitted for a container, it defaults to Limits if that is explicitly specified,
                              otherwise to an implementation-defined value. Requests cannot exceed Limits.
                              More info: https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/
                            type: object
                            x-kubernetes-validations:
                            - message: 'memory must be at least 1Mi, in Mi or Gi such
                                as 512Mi: 512 means bytes, and 512m thousandths of
                                a byte'
                              rule: '!(''memory'' in self) || string(self[''memory'']).matches(''Ei?$'')
                                || !string(self[''memory'']).matches(''[eE]'') &&
                                isQuantity(string(self[''memory''])) && [quantity(string(self[''memory'']))].all(q,
                                q.compareTo(quantity(''0'')) == 0 || q.compareTo(quantity(''1Mi''))
                                >= 0)'
                            - message: 'ephemeral-storage must be at least 1Mi, in
                                Mi or Gi such as 512Mi: 512 means bytes, and 512m
                                thousandths of a byte'
                              rule: '!(''ephemeral-storage'' in self) || string(self[''ephemeral-storage'']).matches(''Ei?$'')
                                || !string(self[''ephemeral-storage'']).matches(''[eE]'')
                                && isQuantity(string(self[''ephemeral-storage'']))
                                && [quantity(string(self[''ephemeral-storage'']))].all(q,
                                q.compareTo(quantity(''0'')) == 0 || q.compareTo(quantity(''1Mi''))
                                >= 0)'
                        type: object
                      schedulerName:
                        description: 'Name of the scheduler that places the pods.
                          Default: that of the members.'
                        maxLength: 253
                        pattern: ^([a-z0-9]([-a-z0-9.]*[a-z0-9])?)?$
                        type: string
                      securityContext:
                        description: |-
                          User, group and fsGroup of the pods. Without `runAsUser`, the platform chooses them.
                          Profiles, SELinux options and supplemental groups always come from the members.
                          Default: the security context of the members.
                        properties:
                          fsGroup:
                            description: |-
                              A special supplemental group that applies to all containers in a pod.
                              Some volume types allow the Kubelet to change the ownership of that volume
                              to be owned by the pod:

                              1. The owning GID will be the FSGroup
                              2. The setgid bit is set (new files created in the volume will be owned by FSGroup)
                              3. The permission bits are OR'd with rw-rw----

                              If unset, the Kubelet will not modify the ownership and permissions of any volume.
                              Note that this field cannot be set when spec.os.name is windows.
                            format: int64
                            maximum: 9007199254740991
                            minimum: -9007199254740991
                            type: integer
                            x-kubernetes-validations:
                            - message: must be an integer
                              rule: type(self) == int
                          fsGroupChangePolicy:
                            description: |-
                              fsGroupChangePolicy defines behavior of changing ownership and permission of the volume
                              before being exposed inside Pod. This field will only apply to
                              volume types which support fsGroup based ownership(and permissions).
                              It will have no effect on ephemeral volume types such as: secret, configmaps
                              and emptydir.
                              Valid values are "OnRootMismatch" and "Always". If not specified, "Always" is used.
                              Note that this field cannot be set when spec.os.name is windows.
                            type: string
                          runAsGroup:
                            description: |-
                              The GID to run the entrypoint of the container process.
                              Uses runtime default if unset.
                              May also be set in SecurityContext.  If set in both SecurityContext and
                              PodSecurityContext, the value specified in SecurityContext takes precedence
                              for that container.
                              Note that this field cannot be set when spec.os.name is windows.
                            format: int64
                            maximum: 9007199254740991
                            minimum: -9007199254740991
                            type: integer
                            x-kubernetes-validations:
                            - message: must be an integer
                              rule: type(self) == int
                          runAsNonRoot:
                            description: |-
                              Indicates that the container must run as a non-root user.
                              If true, the Kubelet will validate the image at runtime to ensure that it
                              does not run as UID 0 (root) and fail to start the container if it does.
                              If unset or false, no such validation will be performed.
                              May also be set in SecurityContext.  If set in both SecurityContext and
                              PodSecurityContext, the value specified in SecurityContext takes precedence.
                            type: boolean
                          runAsUser:
                            description: |-
                              The UID to run the entrypoint of the container process.
                              Defaults to user specified in image metadata if unspecified.
                              May also be set in SecurityContext.  If set in both SecurityContext and
                              PodSecurityContext, the value specified in SecurityContext takes precedence
                              for that container.
                              Note that this field cannot be set when spec.os.name is windows.
                            format: int64
                            maximum: 9007199254740991
                            minimum: -9007199254740991
                            type: integer
                            x-kubernetes-validations:
                            - message: must be an integer
                              rule: type(self) == int
                          seccompProfile:
                            description: |-
                              The seccomp options to use by the containers in this pod.
                              Note that this field cannot be set when spec.os.name is windows.
                            properties:
                              localhostProfile:
                                type: string
                              type:
                                type: string
                            required:
                            - type
                            type: object
                        type: object
                        x-kubernetes-validations:
                        - message: 'job.securityContext must not ask for root: runAsUser,
                            runAsGroup and fsGroup must be above 0, and runAsNonRoot
                            must not be false; correct or remove them'
                          rule: (!has(self.runAsNonRoot) || self.runAsNonRoot) &&
                            (!has(self.runAsUser) || self.runAsUser > 0) && (!has(self.runAsGroup)
                            || self.runAsGroup > 0) && (!has(self.fsGroup) || self.fsGroup
                            > 0)
                        - fieldPath: .seccompProfile
                          message: job.securityContext.seccompProfile.type must be
                            RuntimeDefault, because only the EtcdCluster can choose
                            another profile; remove it
                          rule: '!has(self.seccompProfile) || self.seccompProfile.type
                            == ''RuntimeDefault'''
                      tolerations:
                        description: 'Tolerations to add to those of the members.
                          Default: none.'
                        items:
                          description: |-
                            The pod this Toleration is attached to tolerates any taint that matches
                            the triple <key,value,effect> using the matching operator <operator>.
                          properties:
                            effect:
                              description: |-
                                Effect indicates the taint effect to match. Empty means match all taint effects.
                                When specified, allowed values are NoSchedule, PreferNoSchedule and NoExecute.
                              type: string
                            key:
                              description: |-
                                Key is the taint key that the toleration applies to. Empty means match all taint keys.
                                If the key is empty, operator must be Exists; this combination means to match all values and all keys.
                              type: string
                            operator:
                              description: |-
                                Operator represents a key's relationship to the value.
                                Valid operators are Exists, Equal, Lt, and Gt. Defaults to Equal.
                                Exists is equivalent to wildcard for value, so that a pod can
                                tolerate all taints of a particular category.
                                Lt and Gt perform numeric comparisons (requires feature gate TaintTolerationComparisonOperators).
                              type: string
                            tolerationSeconds:
                              description: |-
                                TolerationSeconds represents the period of time the toleration (which must be
                                of effect NoExecute, otherwise this field is ignored) tolerates the taint. By default,
                                it is not set, which means tolerate the taint forever (do not evict). Zero and
                                negative values will be treated as 0 (evict immediately) by the system.
                              format: int64
                              maximum: 9007199254740991
                              minimum: -9007199254740991
                              type: integer
                              x-kubernetes-validations:
                              - message: must be an integer
                                rule: type(self) == int
                            value:
                              description: |-
                                Value is the taint value the toleration matches to.
                                If the operator is Exists, the value should be empty, otherwise just a regular string.
                              type: string
                          type: object
                        maxItems: 64
                        type: array
                        x-kubernetes-list-type: atomic
                    type: object
                  restore:
                    description: |-
                      Start the cluster from a backup; `{}` is its newest one in `spec.storeName`.
                      A Job delivers the data to the members before any of
                      them starts. No member starts if the backup is corrupt, cannot be decrypted, or was
                      written by a newer etcd. If the PVCs of an earlier cluster with this name still exist, their
                      data is used. No client is served until you choose, if this field then names a backup or a moment that they were
                      not restored from, or if the store has a later timeline than the selected one. Default: start empty.
                    properties:
                      allowUnprotected:
                        description: |-
                          Whether to restore the named backup even if it lacks the encryption or the signature that
                          its store requires, as one from before they were turned on does. Default: false.
                        type: boolean
                      at:
                        description: |-
                          A time such as 2026-01-31T12:00:00Z or 2026-01-31T13:00:00.25+01:00. Restores all writes until then from the archive.
                          Without an archive, selects the newest backup that started at or before this time. Default: the newest state.
                        maxLength: 35
                        type: string
                        x-kubernetes-validations:
                        - message: at must be a time in the years 2000 to 2999, such
                            as 2026-01-31T12:00:00Z
                          rule: self.startsWith('2')
                        - message: must be a date that exists, a T, a time with seconds,
                            and a zone, such as 2026-01-31T12:00:00Z or 2026-01-31T13:00:00+01:00
                          rule: self.matches(r'^([0-9]{4}-(0[13578]|1[02])-(0[1-9]|[12][0-9]|3[01])|[0-9]{4}-(0[469]|11)-(0[1-9]|[12][0-9]|30)|[0-9]{4}-02-(0[1-9]|1[0-9]|2[0-8])|([0-9]{2}(0[48]|[2468][048]|[13579][26])|([02468][048]|[13579][26])00)-02-29)T([01][0-9]|2[0-3]):[0-5][0-9]:[0-5][0-9](\.[0-9]{1,9})?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$')
                      backupName:
                        description: Name of an EtcdBackup in the same namespace.
                          No default.
                        maxLength: 253
                        type: string
                      claimName:
                        description: |-
                          Name of a PersistentVolumeClaim that contains `file`, such as the volume of a member.
                          Default: the file is in the store.
                        maxLength: 253
                        pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                        type: string
                      clusterName:
                        description: |-
                          Name of the cluster whose backups in the store are used, or external.SECRETNAME for an etcd
                          that Quorate does not run. Default: the name of this cluster.
                        maxLength: 63
                        pattern: ^(external[.])?[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                        type: string
                      clusterNamespace:
                        description: 'Namespace of the cluster that was backed up.
                          Default: this namespace.'
                        maxLength: 63
                        pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                        type: string
                      exclude:
                        description: |-
                          Backups in the store that are never selected. Each entry is the ID of a timeline, the name of a backup as NAME.UID,
                          or the name of a segment, before which the archive then ends.
                          If timelines compete or the newest backup is unusable, nothing is restored, and a message shows what to list here.
                          The list can stay: a restored cluster has a new timeline, so its backups are not affected. Default: none.
                        items:
                          maxLength: 215
                          pattern: ^[A-Za-z0-9._-]+$
                          type: string
                        maxItems: 64
                        minItems: 1
                        type: array
                        x-kubernetes-list-type: atomic
                      file:
                        description: |-
                          Name of a file in the store or on `claimName`: a snapshot from `etcdctl snapshot save` (plain, gzip, zstd or a zip of one file), or
                          data/member/snap/db on a copy of a member's volume. Default: none; the newest backup is
                          used, or the one that `at` selects.
                        maxLength: 255
                        type: string
                        x-kubernetes-validations:
                        - message: file must be a relative path such as snapshots/etcd.db,
                            without an empty part or a control character
                          rule: self.matches(r'^[^/\pC]+(/[^/\pC]+)*$')
                      revision:
                        description: 'Restores exactly this revision from the archive.
                          Default: the newest state.'
                        format: int64
                        maximum: 9007199254740991
                        minimum: 1
                        type: integer
                        x-kubernetes-validations:
                        - message: must be an integer
                          rule: type(self) == int
                      storeName:
                        description: |-
                          Name of the EtcdBackupStore to read, in the same namespace. Default: `spec.storeName` of
                          the EtcdCluster.
                        maxLength: 52
                        pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                        type: string
                      storedName:
                        description: |-
                          Name of a backup in the store, as NAME.UID. It needs no EtcdBackup. `kubectl quorate
                          backups -o wide` lists these names. Default: the newest backup.
                        maxLength: 215
                        pattern: ^[A-Za-z0-9][A-Za-z0-9._-]*$
                        type: string
                    type: object
                    x-kubernetes-validations:
                    - message: 'the fields backupName, storedName, file, at and revision
                        are mutually exclusive: each selects a backup; keep one of
                        them'
                      rule: '[has(self.backupName), has(self.storedName), has(self.file),
                        has(self.at), has(self.revision)].filter(isSet, isSet).size()
                        <= 1'
                    - message: the fields storeName, clusterName, clusterNamespace
                        and exclude select a backup in a store; remove them when you
                        use backupName
                      rule: '!has(self.backupName) || (!has(self.storeName) && !has(self.clusterName)
                        && !has(self.clusterNamespace) && !has(self.exclude))'
                    - message: claimName is the PVC that contains file; add file and
                        remove storeName, or name an EtcdBackupStore in storeName
                        instead
                      rule: '!has(self.claimName) || (has(self.file) && !has(self.storeName))'
                    - message: allowUnprotected applies only to a backup that you
                        name, because anyone who can write to the store can add a
                        newer one; add backupName, storedName or file
                      rule: '!has(self.allowUnprotected) || !self.allowUnprotected
                        || has(self.backupName) || has(self.storedName) || has(self.file)'
                type: object
                x-kubernetes-validations:
                - message: spec.bootstrap must have either restore or from; to start
                    empty, remove spec.bootstrap
                  rule: has(self.restore) != has(self.from)
                - message: 'ifNoBackup: StartEmpty cannot be combined with backupName,
                    storedName or file, because a backup that is named must exist;
                    remove ifNoBackup'
                  rule: '!has(self.ifNoBackup) || self.ifNoBackup == ''Fail'' || !has(self.restore)
                    || !(has(self.restore.backupName) || has(self.restore.storedName)
                    || has(self.restore.file))'
              commonMetadata:
                description: |-
                  Labels and annotations to add to every object that Quorate creates for this cluster,
                  including pods, PVCs, Secrets and Jobs. Changing them restarts nothing. Do not select
                  members by these labels: the pods of Jobs and drills have them too. Default: none.
                properties:
                  annotations:
                    additionalProperties:
                      type: string
                    description: 'Annotations to add, at most 64. Default: none. The
                      prefix etcd.quorate.dev/ is reserved.'
                    maxProperties: 64
                    type: object
                    x-kubernetes-validations:
                    - message: spec.commonMetadata.annotations must not set this name,
                        which Quorate or Kubernetes sets; choose another key
                      messageExpression: '''spec.commonMetadata.annotations must not
                        set %s, which Quorate or Kubernetes sets; choose another key''.format([self.filter(k,
                        k in [''app.kubernetes.io/name'', ''app.kubernetes.io/component'',
                        ''app.kubernetes.io/part-of'', ''app.kubernetes.io/managed-by'',
                        ''app.kubernetes.io/created-by'', ''kubectl.kubernetes.io/default-container'',
                        ''controller-revision-hash'', ''controller-uid'', ''job-name'']
                        || k.startsWith(''etcd.quorate.dev/'') || k.startsWith(''apps.kubernetes.io/'')
                        || k.startsWith(''statefulset.kubernetes.io/'') || k.startsWith(''batch.kubernetes.io/''))[0]])'
                      rule: '!self.exists(k, k in [''app.kubernetes.io/name'', ''app.kubernetes.io/component'',
                        ''app.kubernetes.io/part-of'', ''app.kubernetes.io/managed-by'',
                        ''app.kubernetes.io/created-by'', ''kubectl.kubernetes.io/default-container'',
                        ''controller-revision-hash'', ''controller-uid'', ''job-name'']
                        || k.startsWith(''etcd.quorate.dev/'') || k.startsWith(''apps.kubernetes.io/'')
                        || k.startsWith(''statefulset.kubernetes.io/'') || k.startsWith(''batch.kubernetes.io/''))'
                    - message: spec.commonMetadata.annotations must not set this name,
                        by which tools such as Argo CD claim and prune objects; remove
                        it
                      messageExpression: '''spec.commonMetadata.annotations must not
                        set %s, by which tools such as Argo CD claim and prune objects;
                        remove it''.format([self.filter(k, k in [''app.kubernetes.io/instance'',
                        ''argocd.argoproj.io/instance'', ''argocd.argoproj.io/tracking-id'']
                        || k.startsWith(''applyset.kubernetes.io/''))[0]])'
                      rule: '!self.exists(k, k in [''app.kubernetes.io/instance'',
                        ''argocd.argoproj.io/instance'', ''argocd.argoproj.io/tracking-id'']
                        || k.startsWith(''applyset.kubernetes.io/''))'
                    - message: spec.commonMetadata.annotations must not set this name,
                        which Kubernetes sets on volumes or endpoints; remove it
                      messageExpression: '''spec.commonMetadata.annotations must not
                        set %s, which Kubernetes sets on volumes or endpoints; remove
                        it''.format([self.filter(k, k in [''service.kubernetes.io/headless'']
                        || k.startsWith(''pv.kubernetes.io/'') || k.startsWith(''volume.kubernetes.io/'')
                        || k.startsWith(''volume.beta.kubernetes.io/''))[0]])'
                      rule: '!self.exists(k, k in [''service.kubernetes.io/headless'']
                        || k.startsWith(''pv.kubernetes.io/'') || k.startsWith(''volume.kubernetes.io/'')
                        || k.startsWith(''volume.beta.kubernetes.io/''))'
                    - message: spec.commonMetadata.annotations must not set this name,
                        which is no valid key; use a name such as team or example.com/team
                      messageExpression: '''spec.commonMetadata.annotations must not
                        set %s, which is no valid key; use a name such as team or
                        example.com/team''.format([self.filter(k, !k.matches(''^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$''))[0]])'
                      rule: '!self.exists(k, !k.matches(''^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$''))'
                  labels:
                    additionalProperties:
                      maxLength: 63
                      pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                      type: string
                    description: |-
                      Labels to add, at most 64. Default: none. The prefix etcd.quorate.dev/ is reserved, and so
                      are app.kubernetes.io/name, component, part-of and managed-by.
                    maxProperties: 64
                    type: object
                    x-kubernetes-validations:
                    - message: spec.commonMetadata.labels must not set this name,
                        which Quorate or Kubernetes sets; choose another key
                      messageExpression: '''spec.commonMetadata.labels must not set
                        %s, which Quorate or Kubernetes sets; choose another key''.format([self.filter(k,
                        k in [''app.kubernetes.io/name'', ''app.kubernetes.io/component'',
                        ''app.kubernetes.io/part-of'', ''app.kubernetes.io/managed-by'',
                        ''app.kubernetes.io/created-by'', ''kubectl.kubernetes.io/default-container'',
                        ''controller-revision-hash'', ''controller-uid'', ''job-name'']
                        || k.startsWith(''etcd.quorate.dev/'') || k.startsWith(''apps.kubernetes.io/'')
                        || k.startsWith(''statefulset.kubernetes.io/'') || k.startsWith(''batch.kubernetes.io/''))[0]])'
                      rule: '!self.exists(k, k in [''app.kubernetes.io/name'', ''app.kubernetes.io/component'',
                        ''app.kubernetes.io/part-of'', ''app.kubernetes.io/managed-by'',
                        ''app.kubernetes.io/created-by'', ''kubectl.kubernetes.io/default-container'',
                        ''controller-revision-hash'', ''controller-uid'', ''job-name'']
                        || k.startsWith(''etcd.quorate.dev/'') || k.startsWith(''apps.kubernetes.io/'')
                        || k.startsWith(''statefulset.kubernetes.io/'') || k.startsWith(''batch.kubernetes.io/''))'
                    - message: spec.commonMetadata.labels must not set this name,
                        by which tools such as Argo CD claim and prune objects; remove
                        it
                      messageExpression: '''spec.commonMetadata.labels must not set
                        %s, by which tools such as Argo CD claim and prune objects;
                        remove it''.format([self.filter(k, k in [''app.kubernetes.io/instance'',
                        ''argocd.argoproj.io/instance'', ''argocd.argoproj.io/tracking-id'']
                        || k.startsWith(''applyset.kubernetes.io/''))[0]])'
                      rule: '!self.exists(k, k in [''app.kubernetes.io/instance'',
                        ''argocd.argoproj.io/instance'', ''argocd.argoproj.io/tracking-id'']
                        || k.startsWith(''applyset.kubernetes.io/''))'
                    - message: spec.commonMetadata.labels must not set this name,
                        which Kubernetes sets on volumes or endpoints; remove it
                      messageExpression: '''spec.commonMetadata.labels must not set
                        %s, which Kubernetes sets on volumes or endpoints; remove
                        it''.format([self.filter(k, k in [''service.kubernetes.io/headless'']
                        || k.startsWith(''pv.kubernetes.io/'') || k.startsWith(''volume.kubernetes.io/'')
                        || k.startsWith(''volume.beta.kubernetes.io/''))[0]])'
                      rule: '!self.exists(k, k in [''service.kubernetes.io/headless'']
                        || k.startsWith(''pv.kubernetes.io/'') || k.startsWith(''volume.kubernetes.io/'')
                        || k.startsWith(''volume.beta.kubernetes.io/''))'
                    - message: spec.commonMetadata.labels must not set this name,
                        which is no valid key; use a name such as team or example.com/team
                      messageExpression: '''spec.commonMetadata.labels must not set
                        %s, which is no valid key; use a name such as team or example.com/team''.format([self.filter(k,
                        !k.matches(''^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$''))[0]])'
                      rule: '!self.exists(k, !k.matches(''^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$''))'
                type: object
              etcd:
                description: |-
                  Settings of the etcd server. Default: etcd's own defaults, unless a field states
                  otherwise.
                properties:
                  autoCompaction:
                    description: |-
                      When etcd itself compacts old revisions of keys, by age or number. Default: never; see
                      `maintenance.compaction`. A kube-apiserver compacts its own etcd and does not need this.
                    properties:
                      mode:
                        default: Periodic
                        description: |-
                          Periodic keeps the revisions of a period of time; Revision keeps a number of revisions.
                          Default: Periodic.
                        enum:
                        - Periodic
                        - Revision
                        type: string
                      retention:
                        description: |-
                          How much to keep. With mode Periodic a duration in days, hours, minutes and
                          seconds such as 1d or 30m; with mode Revision a number of revisions such as
                          "10000". No default.
                        maxLength: 16
                        minLength: 1
                        type: string
                    required:
                    - retention
                    type: object
                    x-kubernetes-validations:
                    - fieldPath: .retention
                      message: spec.etcd.autoCompaction.retention must be a duration
                        of at least 1s, in days, hours, minutes and seconds such as
                        1h, when mode is Periodic
                      rule: '(has(self.mode) && self.mode != ''Periodic'') || ((self.retention
                        != '''' && self.retention.matches(''^([0-9]{1,4}d)?([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$''))
                        && (duration(self.retention.replace(''d'', ''h'')).getSeconds()
                        + (self.retention.contains(''d'') ? int(self.retention.split(''d'')[0])
                        * 23 * 3600 : 0)) >= 1)'
                    - fieldPath: .retention
                      message: spec.etcd.autoCompaction.retention must be a number
                        of revisions such as 10000 when mode is Revision
                      rule: '!has(self.mode) || self.mode != ''Revision'' || self.retention.matches(''^[1-9][0-9]{0,9}$'')'
                  electionTimeout:
                    description: |-
                      Time without a heartbeat after which a member starts an election, in milliseconds or
                      seconds such as 1000ms; at least five times `heartbeatInterval` and at most 50s.
                      Default: 1000ms. A longer timeout tolerates slower networks. A shorter one replaces a
                      failed leader sooner.
                    maxLength: 8
                    pattern: ^([0-9]{1,5}ms|[0-9]{1,2}([.][0-9]{1,3})?s)$
                    type: string
                    x-kubernetes-validations:
                    - message: spec.etcd.electionTimeout must be between 50ms and
                        50s, in milliseconds or seconds such as 1000ms
                      rule: self.matches('^([0-9]{1,5}ms|[0-9]{1,2}([.][0-9]{1,3})?s)$')
                        && duration(self) >= duration('50ms') && duration(self) <=
                        duration('50s')
                  extraConfig:
                    additionalProperties:
                      maxLength: 256
                      pattern: ^[^\r\n]*$
                      type: string
                    description: |-
                      Additional etcd options, named like its command-line flags without the leading dashes,
                      such as `max-txn-ops: "256"`. Default: none. Options that Quorate sets itself, or that
                      have their own field, are rejected. So are options that `version` does not have, and values
                      with which etcd cannot work.
                    maxProperties: 32
                    type: object
                    x-kubernetes-validations:
                    - message: auto-compaction-mode has its own field; use spec.etcd.autoCompaction
                        instead
                      rule: '!(''auto-compaction-mode'' in self)'
                    - message: auto-compaction-retention has its own field; use spec.etcd.autoCompaction
                        instead
                      rule: '!(''auto-compaction-retention'' in self)'
                    - message: cipher-suites has its own field; use spec.tls.cipherSuites
                        instead
                      rule: '!(''cipher-suites'' in self)'
                    - message: client-cert-auth has its own field; use spec.tls.clientCertificates
                        instead
                      rule: '!(''client-cert-auth'' in self)'
                    - message: election-timeout has its own field; use spec.etcd.electionTimeout
                        instead
                      rule: '!(''election-timeout'' in self)'
                    - message: heartbeat-interval has its own field; use spec.etcd.heartbeatInterval
                        instead
                      rule: '!(''heartbeat-interval'' in self)'
                    - message: max-request-bytes has its own field; use spec.etcd.maxRequestBytes
                        instead
                      rule: '!(''max-request-bytes'' in self)'
                    - message: quota-backend-bytes has its own field; use spec.etcd.quotaBackend
                        instead
                      rule: '!(''quota-backend-bytes'' in self)'
                    - message: snapshot-count has its own field; use spec.etcd.snapshotCount
                        instead
                      rule: '!(''snapshot-count'' in self)'
                    - message: tls-min-version has its own field; use spec.tls.minVersion
                        instead
                      rule: '!(''tls-min-version'' in self)'
                    - message: auth-token-ttl must be a whole number between 0 and
                        2147483647
                      rule: '[''auth-token-ttl''].all(k, !(k in self) || self[k].matches(''^(0|[1-9][0-9]{0,9})$'')
                        && (int(self[k]) >= 0 && int(self[k]) <= 2147483647))'
                    - message: 'backend-batch-interval must be a duration of at least
                        1ms, or 0 (units: ms, s, m, h)'
                      rule: '[''backend-batch-interval''].all(k, !(k in self) || self[k].matches(''^(0|([0-9]{1,5}([.][0-9]{1,3})?(ms|s|m|h)){1,3})$'')
                        && (duration(self[k]) >= duration(''1ms'') || duration(self[k])
                        == duration(''0s'')))'
                    - message: backend-batch-limit must be a whole number between
                        0 and 2147483647
                      rule: '[''backend-batch-limit''].all(k, !(k in self) || self[k].matches(''^(0|[1-9][0-9]{0,9})$'')
                        && (int(self[k]) >= 0 && int(self[k]) <= 2147483647))'
                    - message: backend-bbolt-freelist-type must be one of array, map
                      rule: '[''backend-bbolt-freelist-type''].all(k, !(k in self)
                        || self[k] in [''array'', ''map''])'
                    - message: bcrypt-cost must be a whole number between 4 and 16
                      rule: '[''bcrypt-cost''].all(k, !(k in self) || self[k].matches(''^(0|[1-9][0-9]{0,9})$'')
                        && (int(self[k]) >= 4 && int(self[k]) <= 16))'
                    - message: bootstrap-defrag-threshold-megabytes must be a whole
                        number between 0 and 2147483647
                      rule: '[''experimental-bootstrap-defrag-threshold-megabytes'',
                        ''bootstrap-defrag-threshold-megabytes''].all(k, !(k in self)
                        || self[k].matches(''^(0|[1-9][0-9]{0,9})$'') && (int(self[k])
                        >= 0 && int(self[k]) <= 2147483647))'
                    - message: compact-hash-check-enabled must be one of false, true
                      rule: '[''experimental-compact-hash-check-enabled''].all(k,
                        !(k in self) || self[k] in [''false'', ''true''])'
                    - message: 'compact-hash-check-time must be a duration of at least
                        1s (units: ms, s, m, h)'
                      rule: '[''experimental-compact-hash-check-time'', ''compact-hash-check-time''].all(k,
                        !(k in self) || self[k].matches(''^(0|([0-9]{1,5}([.][0-9]{1,3})?(ms|s|m|h)){1,3})$'')
                        && (duration(self[k]) >= duration(''1s'')))'
                    - message: compaction-batch-limit must be a whole number between
                        0 and 2147483647
                      rule: '[''experimental-compaction-batch-limit'', ''compaction-batch-limit''].all(k,
                        !(k in self) || self[k].matches(''^(0|[1-9][0-9]{0,9})$'')
                        && (int(self[k]) >= 0 && int(self[k]) <= 2147483647))'
                    - message: 'compaction-sleep-interval must be a duration between
                        0s and 1m0s (units: ms, s, m, h)'
                      rule: '[''experimental-compaction-sleep-interval'', ''compaction-sleep-interval''].all(k,
                        !(k in self) || self[k].matches(''^(0|([0-9]{1,5}([.][0-9]{1,3})?(ms|s|m|h)){1,3})$'')
                        && (duration(self[k]) >= duration(''0s'') && duration(self[k])
                        <= duration(''1m0s'')))'
                    - message: 'corrupt-check-time must be a duration of at least
                        1s, or 0 (units: ms, s, m, h)'
                      rule: '[''experimental-corrupt-check-time'', ''corrupt-check-time''].all(k,
                        !(k in self) || self[k].matches(''^(0|([0-9]{1,5}([.][0-9]{1,3})?(ms|s|m|h)){1,3})$'')
                        && (duration(self[k]) >= duration(''1s'') || duration(self[k])
                        == duration(''0s'')))'
                    - message: distributed-tracing-sampling-rate must be a whole number
                        between 0 and 1000000
                      rule: '[''experimental-distributed-tracing-sampling-rate'',
                        ''distributed-tracing-sampling-rate''].all(k, !(k in self)
                        || self[k].matches(''^(0|[1-9][0-9]{0,9})$'') && (int(self[k])
                        >= 0 && int(self[k]) <= 1000000))'
                    - message: 'downgrade-check-time must be a duration between 1s
                        and 1m0s (units: ms, s, m, h)'
                      rule: '[''experimental-downgrade-check-time'', ''downgrade-check-time''].all(k,
                        !(k in self) || self[k].matches(''^(0|([0-9]{1,5}([.][0-9]{1,3})?(ms|s|m|h)){1,3})$'')
                        && (duration(self[k]) >= duration(''1s'') && duration(self[k])
                        <= duration(''1m0s'')))'
                    - message: enable-distributed-tracing must be one of false, true
                      rule: '[''experimental-enable-distributed-tracing'', ''enable-distributed-tracing''].all(k,
                        !(k in self) || self[k] in [''false'', ''true''])'
                    - message: enable-lease-checkpoint must be one of false, true
                      rule: '[''experimental-enable-lease-checkpoint''].all(k, !(k
                        in self) || self[k] in [''false'', ''true''])'
                    - message: enable-lease-checkpoint-persist must be one of false,
                        true
                      rule: '[''experimental-enable-lease-checkpoint-persist''].all(k,
                        !(k in self) || self[k] in [''false'', ''true''])'
                    - message: enable-pprof must be one of false, true
                      rule: '[''enable-pprof''].all(k, !(k in self) || self[k] in
                        [''false'', ''true''])'
                    - message: 'grpc-keepalive-interval must be a duration of at least
                        1s, or 0 (units: ms, s, m, h)'
                      rule: '[''grpc-keepalive-interval''].all(k, !(k in self) ||
                        self[k].matches(''^(0|([0-9]{1,5}([.][0-9]{1,3})?(ms|s|m|h)){1,3})$'')
                        && (duration(self[k]) >= duration(''1s'') || duration(self[k])
                        == duration(''0s'')))'
                    - message: 'grpc-keepalive-min-time must be a duration of at least
                        0s (units: ms, s, m, h)'
                      rule: '[''grpc-keepalive-min-time''].all(k, !(k in self) ||
                        self[k].matches(''^(0|([0-9]{1,5}([.][0-9]{1,3})?(ms|s|m|h)){1,3})$'')
                        && (duration(self[k]) >= duration(''0s'')))'
                    - message: 'grpc-keepalive-timeout must be a duration of at least
                        1s, or 0 (units: ms, s, m, h)'
                      rule: '[''grpc-keepalive-timeout''].all(k, !(k in self) || self[k].matches(''^(0|([0-9]{1,5}([.][0-9]{1,3})?(ms|s|m|h)){1,3})$'')
                        && (duration(self[k]) >= duration(''1s'') || duration(self[k])
                        == duration(''0s'')))'
                    - message: initial-corrupt-check must be one of false, true
                      rule: '[''experimental-initial-corrupt-check''].all(k, !(k in
                        self) || self[k] in [''false'', ''true''])'
                    - message: log-level must be one of debug, info, warn, error,
                        panic, fatal
                      rule: '[''log-level''].all(k, !(k in self) || self[k] in [''debug'',
                        ''info'', ''warn'', ''error'', ''panic'', ''fatal''])'
                    - message: max-concurrent-streams must be a whole number between
                        16 and 4294967295, or 0
                      rule: '[''max-concurrent-streams''].all(k, !(k in self) || self[k].matches(''^(0|[1-9][0-9]{0,9})$'')
                        && (int(self[k]) >= 16 && int(self[k]) <= 4294967295 || int(self[k])
                        == 0))'
                    - message: max-snapshots must be a whole number between 1 and
                        2147483647
                      rule: '[''max-snapshots''].all(k, !(k in self) || self[k].matches(''^(0|[1-9][0-9]{0,9})$'')
                        && (int(self[k]) >= 1 && int(self[k]) <= 2147483647))'
                    - message: max-txn-ops must be a whole number between 1 and 2147483647
                      rule: '[''max-txn-ops''].all(k, !(k in self) || self[k].matches(''^(0|[1-9][0-9]{0,9})$'')
                        && (int(self[k]) >= 1 && int(self[k]) <= 2147483647))'
                    - message: max-wals must be a whole number between 2 and 2147483647
                      rule: '[''max-wals''].all(k, !(k in self) || self[k].matches(''^(0|[1-9][0-9]{0,9})$'')
                        && (int(self[k]) >= 2 && int(self[k]) <= 2147483647))'
                    - message: metrics must be one of basic, extensive
                      rule: '[''metrics''].all(k, !(k in self) || self[k] in [''basic'',
                        ''extensive''])'
                    - message: 'raft-read-timeout must be a duration between 5s and
                        1m0s (units: ms, s, m, h)'
                      rule: '[''raft-read-timeout''].all(k, !(k in self) || self[k].matches(''^(0|([0-9]{1,5}([.][0-9]{1,3})?(ms|s|m|h)){1,3})$'')
                        && (duration(self[k]) >= duration(''5s'') && duration(self[k])
                        <= duration(''1m0s'')))'
                    - message: 'raft-write-timeout must be a duration between 5s and
                        1m0s (units: ms, s, m, h)'
                      rule: '[''raft-write-timeout''].all(k, !(k in self) || self[k].matches(''^(0|([0-9]{1,5}([.][0-9]{1,3})?(ms|s|m|h)){1,3})$'')
                        && (duration(self[k]) >= duration(''5s'') && duration(self[k])
                        <= duration(''1m0s'')))'
                    - message: snapshot-catchup-entries must be a whole number between
                        0 and 1000000
                      rule: '[''experimental-snapshot-catchup-entries'', ''snapshot-catchup-entries''].all(k,
                        !(k in self) || self[k].matches(''^(0|[1-9][0-9]{0,9})$'')
                        && (int(self[k]) >= 0 && int(self[k]) <= 1000000))'
                    - message: socket-reuse-address must be one of false, true
                      rule: '[''socket-reuse-address''].all(k, !(k in self) || self[k]
                        in [''false'', ''true''])'
                    - message: stop-grpc-service-on-defrag must be one of false, true
                      rule: '[''experimental-stop-grpc-service-on-defrag''].all(k,
                        !(k in self) || self[k] in [''false'', ''true''])'
                    - message: txn-mode-write-with-shared-buffer must be one of false,
                        true
                      rule: '[''experimental-txn-mode-write-with-shared-buffer''].all(k,
                        !(k in self) || self[k] in [''false'', ''true''])'
                    - message: 'warning-apply-duration must be a duration of at least
                        0s (units: ms, s, m, h)'
                      rule: '[''experimental-warning-apply-duration'', ''warning-apply-duration''].all(k,
                        !(k in self) || self[k].matches(''^(0|([0-9]{1,5}([.][0-9]{1,3})?(ms|s|m|h)){1,3})$'')
                        && (duration(self[k]) >= duration(''0s'')))'
                    - message: 'warning-unary-request-duration must be a duration
                        of at least 0s (units: ms, s, m, h)'
                      rule: '[''warning-unary-request-duration''].all(k, !(k in self)
                        || self[k].matches(''^(0|([0-9]{1,5}([.][0-9]{1,3})?(ms|s|m|h)){1,3})$'')
                        && (duration(self[k]) >= duration(''0s'')))'
                    - message: 'watch-progress-notify-interval must be a duration
                        of at least 100ms, or 0 (units: ms, s, m, h)'
                      rule: '[''experimental-watch-progress-notify-interval'', ''watch-progress-notify-interval''].all(k,
                        !(k in self) || self[k].matches(''^(0|([0-9]{1,5}([.][0-9]{1,3})?(ms|s|m|h)){1,3})$'')
                        && (duration(self[k]) >= duration(''100ms'') || duration(self[k])
                        == duration(''0s'')))'
                    - message: must have only etcd settings that Quorate allows
                      messageExpression: 'self.map(k, !(k in [''auto-compaction-mode'',
                        ''auto-compaction-retention'', ''cipher-suites'', ''client-cert-auth'',
                        ''election-timeout'', ''heartbeat-interval'', ''max-request-bytes'',
                        ''quota-backend-bytes'', ''snapshot-count'', ''tls-min-version'',
                        ''auth-token-ttl'', ''backend-batch-interval'', ''backend-batch-limit'',
                        ''backend-bbolt-freelist-type'', ''bcrypt-cost'', ''experimental-bootstrap-defrag-threshold-megabytes'',
                        ''bootstrap-defrag-threshold-megabytes'', ''experimental-compact-hash-check-enabled'',
                        ''experimental-compact-hash-check-time'', ''compact-hash-check-time'',
                        ''experimental-compaction-batch-limit'', ''compaction-batch-limit'',
                        ''experimental-compaction-sleep-interval'', ''compaction-sleep-interval'',
                        ''experimental-corrupt-check-time'', ''corrupt-check-time'',
                        ''cors'', ''experimental-distributed-tracing-address'', ''distributed-tracing-address'',
                        ''experimental-distributed-tracing-instance-id'', ''distributed-tracing-instance-id'',
                        ''experimental-distributed-tracing-sampling-rate'', ''distributed-tracing-sampling-rate'',
                        ''experimental-distributed-tracing-service-name'', ''distributed-tracing-service-name'',
                        ''experimental-downgrade-check-time'', ''downgrade-check-time'',
                        ''experimental-enable-distributed-tracing'', ''enable-distributed-tracing'',
                        ''experimental-enable-lease-checkpoint'', ''experimental-enable-lease-checkpoint-persist'',
                        ''enable-pprof'', ''feature-gates'', ''grpc-keepalive-interval'',
                        ''grpc-keepalive-min-time'', ''grpc-keepalive-timeout'', ''host-whitelist'',
                        ''experimental-initial-corrupt-check'', ''log-level'', ''max-concurrent-streams'',
                        ''max-snapshots'', ''max-txn-ops'', ''max-wals'', ''metrics'',
                        ''raft-read-timeout'', ''raft-write-timeout'', ''experimental-snapshot-catchup-entries'',
                        ''snapshot-catchup-entries'', ''socket-reuse-address'', ''experimental-stop-grpc-service-on-defrag'',
                        ''experimental-txn-mode-write-with-shared-buffer'', ''experimental-warning-apply-duration'',
                        ''warning-apply-duration'', ''warning-unary-request-duration'',
                        ''experimental-watch-progress-notify-interval'', ''watch-progress-notify-interval'']),
                        [''name'', ''data-dir'', ''wal-dir'', ''config-file'', ''listen-'',
                        ''advertise-'', ''socket-reuse-port'', ''enable-grpc-gateway'',
                        ''proxy'', ''initial-advertise-'', ''initial-cluster'', ''initial-election-'',
                        ''discovery'', ''force-'', ''unsafe-'', ''strict-reconfig-check'',
                        ''pre-vote'', ''max-learners'', ''auto-tls'', ''cert-'', ''cipher-suites'',
                        ''client-'', ''key-'', ''peer-'', ''self-signed-'', ''tls-'',
                        ''trusted-'', ''auth-token'', ''experimental-peer-'', ''logger'',
                        ''log-format'', ''log-outputs'', ''log-rotation-'', ''enable-log-rotation'',
                        ''memory-mlock'', ''experimental-memory-mlock'', ''v2-'',
                        ''enable-v2'', ''experimental-enable-v2''].exists(p, k.startsWith(p))
                        ? ''%s is set by Quorate and cannot be changed; remove it''.format([k])
                        : ''etcd has no setting %s; use the name of a flag, without
                        the leading dashes''.format([k]))[0]'
                      rule: self.all(k, k in ['auto-compaction-mode', 'auto-compaction-retention',
                        'cipher-suites', 'client-cert-auth', 'election-timeout', 'heartbeat-interval',
                        'max-request-bytes', 'quota-backend-bytes', 'snapshot-count',
                        'tls-min-version', 'auth-token-ttl', 'backend-batch-interval',
                        'backend-batch-limit', 'backend-bbolt-freelist-type', 'bcrypt-cost',
                        'experimental-bootstrap-defrag-threshold-megabytes', 'bootstrap-defrag-threshold-megabytes',
                        'experimental-compact-hash-check-enabled', 'experimental-compact-hash-check-time',
                        'compact-hash-check-time', 'experimental-compaction-batch-limit',
                        'compaction-batch-limit', 'experimental-compaction-sleep-interval',
                        'compaction-sleep-interval', 'experimental-corrupt-check-time',
                        'corrupt-check-time', 'cors', 'experimental-distributed-tracing-address',
                        'distributed-tracing-address', 'experimental-distributed-tracing-instance-id',
                        'distributed-tracing-instance-id', 'experimental-distributed-tracing-sampling-rate',
                        'distributed-tracing-sampling-rate', 'experimental-distributed-tracing-service-name',
                        'distributed-tracing-service-name', 'experimental-downgrade-check-time',
                        'downgrade-check-time', 'experimental-enable-distributed-tracing',
                        'enable-distributed-tracing', 'experimental-enable-lease-checkpoint',
                        'experimental-enable-lease-checkpoint-persist', 'enable-pprof',
                        'feature-gates', 'grpc-keepalive-interval', 'grpc-keepalive-min-time',
                        'grpc-keepalive-timeout', 'host-whitelist', 'experimental-initial-corrupt-check',
                        'log-level', 'max-concurrent-streams', 'max-snapshots', 'max-txn-ops',
                        'max-wals', 'metrics', 'raft-read-timeout', 'raft-write-timeout',
                        'experimental-snapshot-catchup-entries', 'snapshot-catchup-entries',
                        'socket-reuse-address', 'experimental-stop-grpc-service-on-defrag',
                        'experimental-txn-mode-write-with-shared-buffer', 'experimental-warning-apply-duration',
                        'warning-apply-duration', 'warning-unary-request-duration',
                        'experimental-watch-progress-notify-interval', 'watch-progress-notify-interval'])
                  heartbeatInterval:
                    description: |-
                      Time between the leader's heartbeats, in milliseconds or seconds such as 100ms; between
                      10ms and 10s. Default: 100ms. Set it to about the round-trip time between the members.
                    maxLength: 8
                    pattern: ^([0-9]{1,5}ms|[0-9]{1,2}([.][0-9]{1,3})?s)$
                    type: string
                    x-kubernetes-validations:
                    - message: spec.etcd.heartbeatInterval must be between 10ms and
                        10s, in milliseconds or seconds such as 100ms
                      rule: self.matches('^([0-9]{1,5}ms|[0-9]{1,2}([.][0-9]{1,3})?s)$')
                        && duration(self) >= duration('10ms') && duration(self) <=
                        duration('10s')
                  maxRequestBytes:
                    anyOf:
                    - type: integer
                    - type: string
                    description: |-
                      Largest request that etcd accepts, such as 1536Ki, or in bytes; between 64Ki and 64Mi.
                      Default: 1536Ki. Large requests delay all other requests. etcd advises at most 10Mi;
                      above that, the condition Ready has a warning.
                    maxLength: 20
                    maximum: 9007199254740991
                    minimum: 0
                    pattern: ^[1-9][0-9]{0,14}(k|M|G|T|Ki|Mi|Gi|Ti)?$
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: spec.etcd.maxRequestBytes must be a whole number of
                        bytes, with or without a suffix, such as 1536Ki
                      rule: string(self).matches('^[1-9][0-9]{0,14}(k|M|G|T|Ki|Mi|Gi|Ti)?$')
                    - message: spec.etcd.maxRequestBytes must be between 64Ki and
                        64Mi, because larger requests delay all others
                      rule: string(self).matches('[eE]') || !isQuantity(string(self))
                        || [quantity(string(self))].all(q, q.compareTo(quantity('64Ki'))
                        >= 0 && q.compareTo(quantity('64Mi')) <= 0)
                  quotaBackend:
                    anyOf:
                    - type: integer
                    - type: string
                    description: |-
                      Maximum size of etcd's database, such as 4Gi, or in bytes; between 16Mi and 128Gi, and at
                      least 512Mi below `storage.size`. Default: (`storage.size` - 512Mi) / 2, at most 8Gi.
                      When the database reaches it, etcd rejects writes until the database is compacted and
                      defragmented. etcd advises at most 8Gi; above that, the condition Ready has a warning.
                    maxLength: 20
                    maximum: 9007199254740991
                    minimum: 0
                    pattern: ^[1-9][0-9]{0,14}(k|M|G|T|Ki|Mi|Gi|Ti)?$
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: spec.etcd.quotaBackend must be a whole number of bytes,
                        with or without a suffix, such as 4Gi
                      rule: string(self).matches('^[1-9][0-9]{0,14}(k|M|G|T|Ki|Mi|Gi|Ti)?$')
                    - message: spec.etcd.quotaBackend must be between 16Mi and 128Gi,
                        because larger databases take too long to copy and to open;
                        store less data in one cluster
                      rule: string(self).matches('[eE]') || !isQuantity(string(self))
                        || [quantity(string(self))].all(q, q.compareTo(quantity('16Mi'))
                        >= 0 && q.compareTo(quantity('128Gi')) <= 0)
                  snapshotCount:
                    description: |-
                      Number of committed entries after which etcd writes a snapshot of its state to disk;
                      between 10 and 1000000. Default: that of the etcd version (10000 since 3.6). A lower
                      value uses less memory and speeds up starts, but causes more disk writes.
                    format: int64
                    maximum: 1000000
                    minimum: 10
                    type: integer
                    x-kubernetes-validations:
                    - message: must be an integer
                      rule: type(self) == int
                  upstreamReads:
                    description: |-
                      Leaves paged lists and watches that are behind to etcd's own code, which takes quadratic
                      time for both. Default: false. Set it only if you suspect the members' answers.
                    type: boolean
                type: object
                x-kubernetes-validations:
                - message: spec.etcd.electionTimeout (1000ms when not set) must be
                    at least five times spec.etcd.heartbeatInterval (100ms when not
                    set), or a late heartbeat can trigger an election; raise electionTimeout
                  rule: '![(has(self.heartbeatInterval) ? self.heartbeatInterval :
                    ''100ms''), (has(self.electionTimeout) ? self.electionTimeout
                    : ''1000ms'')].all(d, d.matches(''^([0-9]{1,5}ms|[0-9]{1,2}([.][0-9]{1,3})?s)$''))
                    || duration((has(self.electionTimeout) ? self.electionTimeout
                    : ''1000ms'')).getMilliseconds() >= 5 * duration((has(self.heartbeatInterval)
                    ? self.heartbeatInterval : ''100ms'')).getMilliseconds()'
              hibernated:
                description: |-
                  Whether to stop all pods and keep the volumes and certificates. Default: false. When you
                  set it back to false, the same cluster starts again with its data. A hibernated cluster
                  is never reported as Ready.
                type: boolean
              jobs:
                description: |-
                  Identity, environment and metadata of the Jobs that back up and restore this cluster.
                  Changes apply to new Jobs. Default: none.
                properties:
                  env:
                    description: |-
                      Environment variables of the Jobs' containers. Default: the operator's own HTTPS_PROXY,
                      HTTP_PROXY and NO_PROXY, each unless you set it here. JOB_UID, POD_NAME, POD_NAMESPACE and
                      names that start with ETCD_ or QUORATE_ are reserved.
                    items:
                      description: EnvVar represents an environment variable present
                        in a Container.
                      properties:
                        name:
                          description: |-
                            Name of the environment variable.
                            May consist of any printable ASCII characters except '='.
                          maxLength: 128
                          pattern: ^[-._a-zA-Z][-._a-zA-Z0-9]*$
                          type: string
                        value:
                          description: |-
                            Variable references $(VAR_NAME) are expanded
                            using the previously defined environment variables in the container and
                            any service environment variables. If a variable cannot be resolved,
                            the reference in the input string will be unchanged. Double $$ are reduced
                            to a single $, which allows for escaping the $(VAR_NAME) syntax: i.e.
                            "$$(VAR_NAME)" will produce the string literal "$(VAR_NAME)".
                            Escaped references will never be expanded, regardless of whether the variable
                            exists or not.
                            Defaults to "".
                          maxLength: 32768
                          type: string
                        valueFrom:
                          description: Source for the environment variable's value.
                            Cannot be used if value is not empty.
                          properties:
                            configMapKeyRef:
                              properties:
                                key:
                                  type: string
                                name:
                                  default: ""
                                  type: string
                                optional:
                                  type: boolean
                              required:
                              - key
                              type: object
                              x-kubernetes-map-type: atomic
                            fieldRef:
                              properties:
                                apiVersion:
                                  type: string
                                fieldPath:
                                  type: string
                              required:
                              - fieldPath
                              type: object
                              x-kubernetes-map-type: atomic
                            resourceFieldRef:
                              properties:
                                containerName:
                                  type: string
                                divisor:
                                  anyOf:
                                  - type: integer
                                  - type: string
                                  maxLength: 32
                                  maximum: 9007199254740991
                                  minimum: 0
                                  pattern: ^[0-9]{1,19}(\.[0-9]{1,9})?(n|u|m|k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei)?$
                                  x-kubernetes-int-or-string: true
                                resource:
                                  type: string
                              required:
                              - resource
                              type: object
                              x-kubernetes-map-type: atomic
                            secretKeyRef:
                              properties:
                                key:
                                  type: string
                                name:
                                  default: ""
                                  type: string
                                optional:
                                  type: boolean
                              required:
                              - key
                              type: object
                              x-kubernetes-map-type: atomic
                          type: object
                      required:
                      - name
                      type: object
                    maxItems: 64
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                    x-kubernetes-validations:
                    - message: spec.jobs.env must not set this name, which Quorate
                        reserves; remove it
                      messageExpression: '''spec.jobs.env must not set %s, which Quorate
                        reserves; remove it''.format([self.filter(k, k.name in [''POD_NAME'',
                        ''POD_NAMESPACE'', ''JOB_UID''] || k.name.startsWith(''ETCD_'')
                        || k.name.startsWith(''QUORATE_''))[0].name])'
                      rule: '!self.exists(k, k.name in [''POD_NAME'', ''POD_NAMESPACE'',
                        ''JOB_UID''] || k.name.startsWith(''ETCD_'') || k.name.startsWith(''QUORATE_''))'
                  metadata:
                    description: |-
                      Labels and annotations of the Jobs and their pods, such as
                      azure.workload.identity/use. Default: none.
                    properties:
                      annotations:
                        additionalProperties:
                          type: string
                        description: 'Annotations to add, at most 64. Default: none.
                          The prefix etcd.quorate.dev/ is reserved.'
                        maxProperties: 64
                        type: object
                        x-kubernetes-validations:
                        - message: spec.jobs.metadata.annotations must not set this
                            name, which Quorate or Kubernetes sets; choose another
                            key
                          messageExpression: '''spec.jobs.metadata.annotations must
                            not set %s, which Quorate or Kubernetes sets; choose another
                            key''.format([self.filter(k, k in [''app.kubernetes.io/name'',
                            ''app.kubernetes.io/component'', ''app.kubernetes.io/part-of'',
                            ''app.kubernetes.io/managed-by'', ''app.kubernetes.io/created-by'',
                            ''kubectl.kubernetes.io/default-container'', ''controller-revision-hash'',
                            ''controller-uid'', ''job-name''] || k.startsWith(''etcd.quorate.dev/'')
                            || k.startsWith(''apps.kubernetes.io/'') || k.startsWith(''statefulset.kubernetes.io/'')
                            || k.startsWith(''batch.kubernetes.io/''))[0]])'
                          rule: '!self.exists(k, k in [''app.kubernetes.io/name'',
                            ''app.kubernetes.io/component'', ''app.kubernetes.io/part-of'',
                            ''app.kubernetes.io/managed-by'', ''app.kubernetes.io/created-by'',
                            ''kubectl.kubernetes.io/default-container'', ''controller-revision-hash'',
                            ''controller-uid'', ''job-name''] || k.startsWith(''etcd.quorate.dev/'')
                            || k.startsWith(''apps.kubernetes.io/'') || k.startsWith(''statefulset.kubernetes.io/'')
                            || k.startsWith(''batch.kubernetes.io/''))'
                        - message: spec.jobs.metadata.annotations must not set this
                            name, by which tools such as Argo CD claim and prune objects;
                            remove it
                          messageExpression: '''spec.jobs.metadata.annotations must
                            not set %s, by which tools such as Argo CD claim and prune
                            objects; remove it''.format([self.filter(k, k in [''app.kubernetes.io/instance'',
                            ''argocd.argoproj.io/instance'', ''argocd.argoproj.io/tracking-id'']
                            || k.startsWith(''applyset.kubernetes.io/''))[0]])'
                          rule: '!self.exists(k, k in [''app.kubernetes.io/instance'',
                            ''argocd.argoproj.io/instance'', ''argocd.argoproj.io/tracking-id'']
                            || k.startsWith(''applyset.kubernetes.io/''))'
                        - message: spec.jobs.metadata.annotations must not set this
                            name, which is no valid key; use a name such as team or
                            example.com/team
                          messageExpression: '''spec.jobs.metadata.annotations must
                            not set %s, which is no valid key; use a name such as
                            team or example.com/team''.format([self.filter(k, !k.matches(''^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$''))[0]])'
                          rule: '!self.exists(k, !k.matches(''^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$''))'
                      labels:
                        additionalProperties:
                          maxLength: 63
                          pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                          type: string
                        description: |-
                          Labels to add, at most 64. Default: none. The prefix etcd.quorate.dev/ is reserved, and so
                          are app.kubernetes.io/name, component, part-of and managed-by.
                        maxProperties: 64
                        type: object
                        x-kubernetes-validations:
                        - message: spec.jobs.metadata.labels must not set this name,
                            which Quorate or Kubernetes sets; choose another key
                          messageExpression: '''spec.jobs.metadata.labels must not
                            set %s, which Quorate or Kubernetes sets; choose another
                            key''.format([self.filter(k, k in [''app.kubernetes.io/name'',
                            ''app.kubernetes.io/component'', ''app.kubernetes.io/part-of'',
                            ''app.kubernetes.io/managed-by'', ''app.kubernetes.io/created-by'',
                            ''kubectl.kubernetes.io/default-container'', ''controller-revision-hash'',
                            ''controller-uid'', ''job-name''] || k.startsWith(''etcd.quorate.dev/'')
                            || k.startsWith(''apps.kubernetes.io/'') || k.startsWith(''statefulset.kubernetes.io/'')
                            || k.startsWith(''batch.kubernetes.io/''))[0]])'
                          rule: '!self.exists(k, k in [''app.kubernetes.io/name'',
                            ''app.kubernetes.io/component'', ''app.kubernetes.io/part-of'',
                            ''app.kubernetes.io/managed-by'', ''app.kubernetes.io/created-by'',
                            ''kubectl.kubernetes.io/default-container'', ''controller-revision-hash'',
                            ''controller-uid'', ''job-name''] || k.startsWith(''etcd.quorate.dev/'')
                            || k.startsWith(''apps.kubernetes.io/'') || k.startsWith(''statefulset.kubernetes.io/'')
                            || k.startsWith(''batch.kubernetes.io/''))'
                        - message: spec.jobs.metadata.labels must not set this name,
                            by which tools such as Argo CD claim and prune objects;
                            remove it
                          messageExpression: '''spec.jobs.metadata.labels must not
                            set %s, by which tools such as Argo CD claim and prune
                            objects; remove it''.format([self.filter(k, k in [''app.kubernetes.io/instance'',
                            ''argocd.argoproj.io/instance'', ''argocd.argoproj.io/tracking-id'']
                            || k.startsWith(''applyset.kubernetes.io/''))[0]])'
                          rule: '!self.exists(k, k in [''app.kubernetes.io/instance'',
                            ''argocd.argoproj.io/instance'', ''argocd.argoproj.io/tracking-id'']
                            || k.startsWith(''applyset.kubernetes.io/''))'
                        - message: spec.jobs.metadata.labels must not set this name,
                            which is no valid key; use a name such as team or example.com/team
                          messageExpression: '''spec.jobs.metadata.labels must not
                            set %s, which is no valid key; use a name such as team
                            or example.com/team''.format([self.filter(k, !k.matches(''^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$''))[0]])'
                          rule: '!self.exists(k, !k.matches(''^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$''))'
                    type: object
                  serviceAccountName:
                    description: |-
                      Name of the ServiceAccount of the pods, for example one with a cloud identity. It must
                      have the annotation etcd.quorate.dev/backups=true. Default: `default`, which also needs
                      the annotation if a cloud store has no credentials in a Secret. The token is mounted
                      only if this field is set and a cloud store has no Secret.
                    maxLength: 253
                    pattern: ^([a-z0-9]([-a-z0-9.]*[a-z0-9])?)?$
                    type: string
                type: object
              maintenance:
                description: |-
                  Maintenance of etcd's database: defragmentation, and what to do when it is full.
                  Changing it restarts nothing.
                properties:
                  compaction:
                    description: 'When Quorate deletes old revisions of keys. Default:
                      before they fill the database.'
                    properties:
                      policy:
                        description: |-
                          WhenNeeded compacts the older half of the history when the history is larger than the
                          rest of the quota that is still free. Clients that then watch or read an older revision
                          get etcd's error that it is compacted. With Never, etcd rejects writes at the quota,
                          unless clients or `etcd.autoCompaction` compact. Default: WhenNeeded.
                        enum:
                        - WhenNeeded
                        - Never
                        type: string
                    type: object
                  defragmentation:
                    description: |-
                      When to reclaim the space that deleted and compacted keys leave in the database. A
                      member serves no requests during defragmentation, so it leaves the client Service first.
                      Members are defragmented one at a time, the leader last. Default: whenever the
                      thresholds are reached.
                    properties:
                      freePercent:
                        description: |-
                          Minimum share of the database that must be free for defragmentation to start, in
                          percent; between 10 and 90. Default: 45.
                        format: int32
                        maximum: 90
                        minimum: 10
                        type: integer
                        x-kubernetes-validations:
                        - message: must be an integer
                          rule: type(self) == int
                      maxPause:
                        description: |-
                          How long defragmenting one member may take, in seconds or minutes such as 30s; between
                          1s and 30m. If a member takes longer, no other member is defragmented until you raise
                          this value. Default: 30s, plus 30s for each GiB of the defragmented database.
                        maxLength: 10
                        pattern: ^([0-9]{1,4}m)?([0-9]{1,4}s)?$
                        type: string
                        x-kubernetes-validations:
                        - message: spec.maintenance.defragmentation.maxPause must
                            be between 1s and 30m, in minutes and seconds such as
                            30s
                          rule: self.matches('^([0-9]{1,4}m)?([0-9]{1,4}s)?$') &&
                            size(self) > 0 && duration(self) >= duration('1s') &&
                            duration(self) <= duration('30m')
                      minFree:
                        anyOf:
                        - type: integer
                        - type: string
                        description: |-
                          Minimum free space in the database for defragmentation to start, such as 100Mi, or in
                          bytes; between 1Mi and 8Gi. Default: 100Mi.
                        maxLength: 20
                        maximum: 9007199254740991
                        minimum: 0
                        pattern: ^[1-9][0-9]{0,14}(k|M|G|T|Ki|Mi|Gi|Ti)?$
                        x-kubernetes-int-or-string: true
                        x-kubernetes-validations:
                        - message: spec.maintenance.defragmentation.minFree must be
                            a whole number of bytes, with or without a suffix, such
                            as 100Mi
                          rule: string(self).matches('^[1-9][0-9]{0,14}(k|M|G|T|Ki|Mi|Gi|Ti)?$')
                        - message: spec.maintenance.defragmentation.minFree must be
                            between 1Mi and 8Gi
                          rule: string(self).matches('[eE]') || !isQuantity(string(self))
                            || [quantity(string(self))].all(q, q.compareTo(quantity('1Mi'))
                            >= 0 && q.compareTo(quantity('8Gi')) <= 0)
                      policy:
                        description: |-
                          WhenNeeded defragments a member that has reached `freePercent` and `minFree`, when `schedule`
                          allows it. WhenFull defragments only when etcd rejects writes because the database is full.
                          `kubectl quorate defrag` works with both. Default: WhenNeeded.
                        enum:
                        - WhenNeeded
                        - WhenFull
                        type: string
                      schedule:
                        description: |-
                          When defragmentation may start: within one hour after each scheduled time. The syntax is that
                          of an EtcdBackupSchedule, such as `30 2 * * *` or @weekly. Default: at any time.
                        maxLength: 128
                        type: string
                        x-kubernetes-validations:
                        - message: spec.maintenance.defragmentation.schedule must
                            have five cron fields (minute, hour, day of month, month,
                            day of week), such as `30 2 * * *`, or be one of @hourly,
                            @daily, @weekly, @monthly and @yearly; correct it
                          rule: self.matches('^(@(hourly|daily|midnight|weekly|monthly|yearly|annually)|[0-9A-Za-z*?,/-]+(
                            +[0-9A-Za-z*?,/-]+){4})$')
                      timeZone:
                        description: 'IANA name of the time zone of `schedule`, such
                          as Europe/Berlin. Default: UTC.'
                        maxLength: 64
                        type: string
                        x-kubernetes-validations:
                        - message: spec.maintenance.defragmentation.timeZone must
                            be an IANA name such as Europe/Berlin; correct it, or
                            omit it for UTC
                          rule: self.matches('^[A-Za-z0-9+_/-]*$') && self != 'Local'
                    type: object
                  nodeDrain:
                    description: |-
                      What happens to an evicted member whose local volume is on a cordoned node. Default: it
                      is replaced on another node after 5 minutes, if that is safe.
                    properties:
                      gracePeriod:
                        description: |-
                          How long the member waits for its node, such as 10m; between 10s and 24h. Choose more than
                          a reboot takes, and less than the drain timeout of your platform. Default: 5m.
                        maxLength: 13
                        pattern: ^([0-9]{1,2}h)?([0-9]{1,4}m)?([0-9]{1,4}s)?$
                        type: string
                        x-kubernetes-validations:
                        - message: spec.maintenance.nodeDrain.gracePeriod must be
                            between 10s and 24h, in hours, minutes and seconds such
                            as 10m
                          rule: self.matches('^([0-9]{1,2}h)?([0-9]{1,4}m)?([0-9]{1,4}s)?$')
                            && size(self) > 0 && duration(self) >= duration('10s')
                            && duration(self) <= duration('24h')
                      policy:
                        description: |-
                          Replace deletes the member's PVC after `gracePeriod`, and starts a new member on another
                          node. That needs a quorum, and a node for the pod and a new volume. A voter also needs at
                          least two other voters, all healthy and with the same data. Wait keeps the member until its
                          node is uncordoned or deleted. Default: Replace.
                        enum:
                        - Replace
                        - Wait
                        type: string
                    type: object
                type: object
              networkPolicy:
                description: |-
                  Which connections the cluster's NetworkPolicies allow, if the network enforces them.
                  Changing it restarts nothing. Default: any client can connect, and egress is left as it is.
                properties:
                  egress:
                    description: |-
                      Set this to Restricted in a namespace that denies egress by default. The members and the
                      cluster's Jobs can then connect to the members and to DNS. Any other destination, such as a
                      backup store or a mesh, then needs a NetworkPolicy of your own. Default: Unmanaged, which
                      selects no pod for Egress.
                    enum:
                    - Unmanaged
                    - Restricted
                    type: string
                  ingress:
                    description: |-
                      Who can connect to the client and metrics ports. Open: anyone, even in a namespace that
                      denies by default. Restricted: only Quorate's own pods; allow your clients and Prometheus
                      with your own NetworkPolicy. Default: Open.
                    enum:
                    - Open
                    - Restricted
                    type: string
                type: object
              paused:
                description: |-
                  Whether Quorate stops changing this cluster. Default: false. While true, etcd
                  keeps running and its status is reported, but nothing is repaired, scaled or
                  rolled out.
                type: boolean
              podTemplate:
                description: |-
                  What to add to each member's pod: labels, annotations, scheduling,
                  resources, environment. Default: nothing.
                properties:
                  affinity:
                    description: |-
                      Node affinity, pod affinity and pod anti-affinity of the members. Default: none; members
                      are spread by `topologySpreadConstraints`.
                    properties:
                      nodeAffinity:
                        description: Describes node affinity scheduling rules for
                          the pod.
                        properties:
                          preferredDuringSchedulingIgnoredDuringExecution:
                            items:
                              properties:
                                preference:
                                  properties:
                                    matchExpressions:
                                      items:
                                        properties:
                                          key:
                                            type: string
                                          operator:
                                            type: string
                                          values:
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    matchFields:
                                      items:
                                        properties:
                                          key:
                                            type: string
                                          operator:
                                            type: string
                                          values:
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                  type: object
                                  x-kubernetes-map-type: atomic
                                weight:
                                  format: int32
                                  maximum: 2147483647
                                  minimum: -2147483647
                                  type: integer
                                  x-kubernetes-validations:
                                  - message: must be an integer
                                    rule: type(self) == int
                              required:
                              - preference
                              - weight
                              type: object
                            type: array
                            x-kubernetes-list-type: atomic
                          requiredDuringSchedulingIgnoredDuringExecution:
                            properties:
                              nodeSelectorTerms:
                                items:
                                  properties:
                                    matchExpressions:
                                      items:
                                        properties:
                                          key:
                                            type: string
                                          operator:
                                            type: string
                                          values:
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    matchFields:
                                      items:
                                        properties:
                                          key:
                                            type: string
                                          operator:
                                            type: string
                                          values:
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                  type: object
                                  x-kubernetes-map-type: atomic
                                type: array
                                x-kubernetes-list-type: atomic
                            required:
                            - nodeSelectorTerms
                            type: object
                            x-kubernetes-map-type: atomic
                        type: object
                      podAffinity:
                        description: Describes pod affinity scheduling rules (e.g.
                          co-locate this pod in the same node, zone, etc. as some
                          other pod(s)).
                        properties:
                          preferredDuringSchedulingIgnoredDuringExecution:
                            items:
                              properties:
                                podAffinityTerm:
                                  properties:
                                    labelSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    matchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    mismatchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    namespaceSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    namespaces:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    topologyKey:
                                      type: string
                                  required:
                                  - topologyKey
                                  type: object
                                weight:
                                  format: int32
                                  maximum: 2147483647
                                  minimum: -2147483647
                                  type: integer
                                  x-kubernetes-validations:
                                  - message: must be an integer
                                    rule: type(self) == int
                              required:
                              - podAffinityTerm
                              - weight
                              type: object
                            type: array
                            x-kubernetes-list-type: atomic
                          requiredDuringSchedulingIgnoredDuringExecution:
                            items:
                              properties:
                                labelSelector:
                                  properties:
                                    matchExpressions:
                                      items:
                                        properties:
                                          key:
                                            type: string
                                          operator:
                                            type: string
                                          values:
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    matchLabels:
                                      additionalProperties:
                                        type: string
                                      type: object
                                  type: object
                                  x-kubernetes-map-type: atomic
                                matchLabelKeys:
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                mismatchLabelKeys:
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                namespaceSelector:
                                  properties:
                                    matchExpressions:
                                      items:
                                        properties:
                                          key:
                                            type: string
                                          operator:
                                            type: string
                                          values:
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    matchLabels:
                                      additionalProperties:
                                        type: string
                                      type: object
                                  type: object
                                  x-kubernetes-map-type: atomic
                                namespaces:
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                topologyKey:
                                  type: string
                              required:
                              - topologyKey
                              type: object
                            type: array
                            x-kubernetes-list-type: atomic
                        type: object
                      podAntiAffinity:
                        description: Describes pod anti-affinity scheduling rules
                          (e.g. avoid putting this pod in the same node, zone, etc.
                          as some other pod(s)).
                        properties:
                          preferredDuringSchedulingIgnoredDuringExecution:
                            items:
                              properties:
                                podAffinityTerm:
                                  properties:
                                    labelSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    matchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    mismatchLabelKeys:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    namespaceSelector:
                                      properties:
                                        matchExpressions:
                                          items:
                                            properties:
                                              key:
                                                type: string
                                              operator:
                                                type: string
                                              values:
                                                items:
                                                  type: string
                                                type: array
                                                x-kubernetes-list-type: atomic
                                            required:
                                            - key
                                            - operator
                                            type: object
                                          type: array
                                          x-kubernetes-list-type: atomic
                                        matchLabels:
                                          additionalProperties:
                                            type: string
                                          type: object
                                      type: object
                                      x-kubernetes-map-type: atomic
                                    namespaces:
                                      items:
                                        type: string
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    topologyKey:
                                      type: string
                                  required:
                                  - topologyKey
                                  type: object
                                weight:
                                  format: int32
                                  maximum: 2147483647
                                  minimum: -2147483647
                                  type: integer
                                  x-kubernetes-validations:
                                  - message: must be an integer
                                    rule: type(self) == int
                              required:
                              - podAffinityTerm
                              - weight
                              type: object
                            type: array
                            x-kubernetes-list-type: atomic
                          requiredDuringSchedulingIgnoredDuringExecution:
                            items:
                              properties:
                                labelSelector:
                                  properties:
                                    matchExpressions:
                                      items:
                                        properties:
                                          key:
                                            type: string
                                          operator:
                                            type: string
                                          values:
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    matchLabels:
                                      additionalProperties:
                                        type: string
                                      type: object
                                  type: object
                                  x-kubernetes-map-type: atomic
                                matchLabelKeys:
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                mismatchLabelKeys:
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                namespaceSelector:
                                  properties:
                                    matchExpressions:
                                      items:
                                        properties:
                                          key:
                                            type: string
                                          operator:
                                            type: string
                                          values:
                                            items:
                                              type: string
                                            type: array
                                            x-kubernetes-list-type: atomic
                                        required:
                                        - key
                                        - operator
                                        type: object
                                      type: array
                                      x-kubernetes-list-type: atomic
                                    matchLabels:
                                      additionalProperties:
                                        type: string
                                      type: object
                                  type: object
                                  x-kubernetes-map-type: atomic
                                namespaces:
                                  items:
                                    type: string
                                  type: array
                                  x-kubernetes-list-type: atomic
                                topologyKey:
                                  type: string
                              required:
                              - topologyKey
                              type: object
                            type: array
                            x-kubernetes-list-type: atomic
                        type: object
                    type: object
                  env:
                    description: |-
                      Environment variables to add to the member's container. Default: none. POD_NAME,
                      POD_NAMESPACE and names that start with ETCD_ or QUORATE_ are reserved.
                    items:
                      description: EnvVar represents an environment variable present
                        in a Container.
                      properties:
                        name:
                          description: |-
                            Name of the environment variable.
                            May consist of any printable ASCII characters except '='.
                          maxLength: 128
                          pattern: ^[-._a-zA-Z][-._a-zA-Z0-9]*$
                          type: string
                        value:
                          description: |-
                            Variable references $(VAR_NAME) are expanded
                            using the previously defined environment variables in the container and
                            any service environment variables. If a variable cannot be resolved,
                            the reference in the input string will be unchanged. Double $$ are reduced
                            to a single $, which allows for escaping the $(VAR_NAME) syntax: i.e.
                            "$$(VAR_NAME)" will produce the string literal "$(VAR_NAME)".
                            Escaped references will never be expanded, regardless of whether the variable
                            exists or not.
                            Defaults to "".
                          maxLength: 32768
                          type: string
                        valueFrom:
                          description: Source for the environment variable's value.
                            Cannot be used if value is not empty.
                          properties:
                            configMapKeyRef:
                              properties:
                                key:
                                  type: string
                                name:
                                  default: ""
                                  type: string
                                optional:
                                  type: boolean
                              required:
                              - key
                              type: object
                              x-kubernetes-map-type: atomic
                            fieldRef:
                              properties:
                                apiVersion:
                                  type: string
                                fieldPath:
                                  type: string
                              required:
                              - fieldPath
                              type: object
                              x-kubernetes-map-type: atomic
                            resourceFieldRef:
                              properties:
                                containerName:
                                  type: string
                                divisor:
                                  anyOf:
                                  - type: integer
                                  - type: string
                                  maxLength: 32
                                  maximum: 9007199254740991
                                  minimum: 0
                                  pattern: ^[0-9]{1,19}(\.[0-9]{1,9})?(n|u|m|k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei)?$
                                  x-kubernetes-int-or-string: true
                                resource:
                                  type: string
                              required:
                              - resource
                              type: object
                              x-kubernetes-map-type: atomic
                            secretKeyRef:
                              properties:
                                key:
                                  type: string
                                name:
                                  default: ""
                                  type: string
                                optional:
                                  type: boolean
                              required:
                              - key
                              type: object
                              x-kubernetes-map-type: atomic
                          type: object
                      required:
                      - name
                      type: object
                    maxItems: 64
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                    x-kubernetes-validations:
                    - message: spec.podTemplate.env must not set this name, which
                        Quorate reserves; use spec.etcd to configure etcd
                      messageExpression: '''spec.podTemplate.env must not set %s,
                        which Quorate reserves; use spec.etcd to configure etcd''.format([self.filter(k,
                        k.name in [''POD_NAME'', ''POD_NAMESPACE''] || k.name.startsWith(''ETCD_'')
                        || k.name.startsWith(''QUORATE_''))[0].name])'
                      rule: '!self.exists(k, k.name in [''POD_NAME'', ''POD_NAMESPACE'']
                        || k.name.startsWith(''ETCD_'') || k.name.startsWith(''QUORATE_''))'
                  imagePullPolicy:
                    description: |-
                      When to pull the member's image: Always, IfNotPresent or Never. Default:
                      IfNotPresent.
                    enum:
                    - Always
                    - IfNotPresent
                    - Never
                    type: string
                  imagePullSecrets:
                    description: |-
                      Secrets in the same namespace with credentials for pulling the member's image.
                      Default: none.
                    items:
                      description: |-
                        LocalObjectReference contains enough information to let you locate the
                        referenced object inside the same namespace.
                      properties:
                        name:
                          default: ""
                          description: |-
                            Name of the referent.
                            This field is effectively required, but due to backwards compatibility is
                            allowed to be empty. Instances of this type with an empty value here are
                            almost certainly wrong.
                            More info: https://kubernetes.io/docs/concepts/overview/working-with-objects/names/#names
                          type: string
                      type: object
                      x-kubernetes-map-type: atomic
                    maxItems: 16
                    type: array
                    x-kubernetes-list-map-keys:
                    - name
                    x-kubernetes-list-type: map
                  metadata:
                    description: |-
                      Labels and annotations to add to each pod. They take precedence over
                      `spec.commonMetadata`. Changing them restarts nothing. Default: none.
                    properties:
                      annotations:
                        additionalProperties:
                          type: string
                        description: 'Annotations to add, at most 64. Default: none.
                          The prefix etcd.quorate.dev/ is reserved.'
                        maxProperties: 64
                        type: object
                        x-kubernetes-validations:
                        - message: spec.podTemplate.metadata.annotations must not
                            set this name, which Quorate or Kubernetes sets; choose
                            another key
                          messageExpression: '''spec.podTemplate.metadata.annotations
                            must not set %s, which Quorate or Kubernetes sets; choose
                            another key''.format([self.filter(k, k in [''app.kubernetes.io/name'',
                            ''app.kubernetes.io/component'', ''app.kubernetes.io/part-of'',
                            ''app.kubernetes.io/managed-by'', ''app.kubernetes.io/created-by'',
                            ''kubectl.kubernetes.io/default-container'', ''controller-revision-hash'',
                            ''controller-uid'', ''job-name''] || k.startsWith(''etcd.quorate.dev/'')
                            || k.startsWith(''apps.kubernetes.io/'') || k.startsWith(''statefulset.kubernetes.io/'')
                            || k.startsWith(''batch.kubernetes.io/''))[0]])'
                          rule: '!self.exists(k, k in [''app.kubernetes.io/name'',
                            ''app.kubernetes.io/component'', ''app.kubernetes.io/part-of'',
                            ''app.kubernetes.io/managed-by'', ''app.kubernetes.io/created-by'',
                            ''kubectl.kubernetes.io/default-container'', ''controller-revision-hash'',
                            ''controller-uid'', ''job-name''] || k.startsWith(''etcd.quorate.dev/'')
                            || k.startsWith(''apps.kubernetes.io/'') || k.startsWith(''statefulset.kubernetes.io/'')
                            || k.startsWith(''batch.kubernetes.io/''))'
                        - message: spec.podTemplate.metadata.annotations must not
                            set this name, which is no valid key; use a name such
                            as team or example.com/team
                          messageExpression: '''spec.podTemplate.metadata.annotations
                            must not set %s, which is no valid key; use a name such
                            as team or example.com/team''.format([self.filter(k, !k.matches(''^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$''))[0]])'
                          rule: '!self.exists(k, !k.matches(''^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$''))'
                      labels:
                        additionalProperties:
                          maxLength: 63
                          pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                          type: string
                        description: |-
                          Labels to add, at most 64. Default: none. The prefix etcd.quorate.dev/ is reserved, and so
                          are app.kubernetes.io/name, component, part-of and managed-by.
                        maxProperties: 64
                        type: object
                        x-kubernetes-validations:
                        - message: spec.podTemplate.metadata.labels must not set this
                            name, which Quorate or Kubernetes sets; choose another
                            key
                          messageExpression: '''spec.podTemplate.metadata.labels must
                            not set %s, which Quorate or Kubernetes sets; choose another
                            key''.format([self.filter(k, k in [''app.kubernetes.io/name'',
                            ''app.kubernetes.io/component'', ''app.kubernetes.io/part-of'',
                            ''app.kubernetes.io/managed-by'', ''app.kubernetes.io/created-by'',
                            ''kubectl.kubernetes.io/default-container'', ''controller-revision-hash'',
                            ''controller-uid'', ''job-name''] || k.startsWith(''etcd.quorate.dev/'')
                            || k.startsWith(''apps.kubernetes.io/'') || k.startsWith(''statefulset.kubernetes.io/'')
                            || k.startsWith(''batch.kubernetes.io/''))[0]])'
                          rule: '!self.exists(k, k in [''app.kubernetes.io/name'',
                            ''app.kubernetes.io/component'', ''app.kubernetes.io/part-of'',
                            ''app.kubernetes.io/managed-by'', ''app.kubernetes.io/created-by'',
                            ''kubectl.kubernetes.io/default-container'', ''controller-revision-hash'',
                            ''controller-uid'', ''job-name''] || k.startsWith(''etcd.quorate.dev/'')
                            || k.startsWith(''apps.kubernetes.io/'') || k.startsWith(''statefulset.kubernetes.io/'')
                            || k.startsWith(''batch.kubernetes.io/''))'
                        - message: spec.podTemplate.metadata.labels must not set this
                            name, which is no valid key; use a name such as team or
                            example.com/team
                          messageExpression: '''spec.podTemplate.metadata.labels must
                            not set %s, which is no valid key; use a name such as
                            team or example.com/team''.format([self.filter(k, !k.matches(''^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$''))[0]])'
                          rule: '!self.exists(k, !k.matches(''^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$''))'
                    type: object
                  nodeSelector:
                    additionalProperties:
                      maxLength: 63
                      pattern: ^(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])?$
                      type: string
                    description: 'Labels that a node must have for a member to run
                      on it. Default: none.'
                    maxProperties: 32
                    type: object
                  priorityClassName:
                    description: |-
                      Name of the PriorityClass of the pods. Default: that of the Kubernetes
                      cluster.
                    maxLength: 253
                    pattern: ^([a-z0-9]([-a-z0-9.]*[a-z0-9])?)?$
                    type: string
                  resources:
                    description: |-
                      CPU and memory of the member's container. Default: requests of 100m CPU and
                      256Mi memory, and no limits.
                    properties:
                      limits:
                        additionalProperties:
                          anyOf:
                          - type: integer
                          - type: string
                          maxLength: 32
                          maximum: 9007199254740991
                          minimum: 0
                          pattern: ^[0-9]{1,19}(\.[0-9]{1,9})?(n|u|m|k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei)?$
                          x-kubernetes-int-or-string: true
                        description: |-
                          Limits describes the maximum amount of compute resources allowed.
                          More info: https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/
                        type: object
                        x-kubernetes-validations:
                        - message: 'memory must be at least 16Mi, in Mi or Gi such
                            as 512Mi: 512 means bytes, and 512m thousandths of a byte'
                          rule: '!(''memory'' in self) || string(self[''memory'']).matches(''Ei?$'')
                            || !string(self[''memory'']).matches(''[eE]'') && isQuantity(string(self[''memory'']))
                            && [quantity(string(self[''memory'']))].all(q, q.compareTo(quantity(''0''))
                            == 0 || q.compareTo(quantity(''16Mi'')) >= 0)'
                        - message: 'ephemeral-storage must be at least 1Mi, in Mi
                            or Gi such as 512Mi: 512 means bytes, and 512m thousandths
                            of a byte'
                          rule: '!(''ephemeral-storage'' in self) || string(self[''ephemeral-storage'']).matches(''Ei?$'')
                            || !string(self[''ephemeral-storage'']).matches(''[eE]'')
                            && isQuantity(string(self[''ephemeral-storage''])) &&
                            [quantity(string(self[''ephemeral-storage'']))].all(q,
                            q.compareTo(quantity(''0'')) == 0 || q.compareTo(quantity(''1Mi''))
                            >= 0)'
                      requests:
                        additionalProperties:
                          anyOf:
                          - type: integer
                          - type: string
                          maxLength: 32
                          maximum: 9007199254740991
                          minimum: 0
                          pattern: ^[0-9]{1,19}(\.[0-9]{1,9})?(n|u|m|k|M|G|T|P|E|Ki|Mi|Gi|Ti|Pi|Ei)?$
                          x-kubernetes-int-or-string: true
                        description: |-
                          Requests describes the minimum amount of compute resources required.
                          If Requests is omitted for a container, it defaults to Limits if that is explicitly specified,
                          otherwise to an implementation-defined value. Requests cannot exceed Limits.
                          More info: https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/
                        type: object
                        x-kubernetes-validations:
                        - message: 'memory must be at least 1Mi, in Mi or Gi such
                            as 512Mi: 512 means bytes, and 512m thousandths of a byte'
                          rule: '!(''memory'' in self) || string(self[''memory'']).matches(''Ei?$'')
                            || !string(self[''memory'']).matches(''[eE]'') && isQuantity(string(self[''memory'']))
                            && [quantity(string(self[''memory'']))].all(q, q.compareTo(quantity(''0''))
                            == 0 || q.compareTo(quantity(''1Mi'')) >= 0)'
                        - message: 'ephemeral-storage must be at least 1Mi, in Mi
                            or Gi such as 512Mi: 512 means bytes, and 512m thousandths
                            of a byte'
                          rule: '!(''ephemeral-storage'' in self) || string(self[''ephemeral-storage'']).matches(''Ei?$'')
                            || !string(self[''ephemeral-storage'']).matches(''[eE]'')
                            && isQuantity(string(self[''ephemeral-storage''])) &&
                            [quantity(string(self[''ephemeral-storage'']))].all(q,
                            q.compareTo(quantity(''0'')) == 0 || q.compareTo(quantity(''1Mi''))
                            >= 0)'
                    type: object
                  runtimeClassName:
                    description: 'Name of the RuntimeClass of the pods. Default: that
                      of the nodes.'
                    maxLength: 253
                    minLength: 1
                    pattern: ^([a-z0-9]([-a-z0-9.]*[a-z0-9])?)?$
                    type: string
                  schedulerName:
                    description: |-
                      Name of the scheduler that places the pods. Default: that of the Kubernetes
                      cluster.
                    maxLength: 253
                    pattern: ^([a-z0-9]([-a-z0-9.]*[a-z0-9])?)?$
                    type: string
                  securityContext:
                    description: |-
                      Security context of the pods. Default: non-root, user and group 65532, the volume owned
                      by that group, and the runtime's default seccomp profile. If you set this field without
                      `runAsUser`, even to `{}`, the platform chooses user, group and fsGroup, as OpenShift does.
                      Settings that the restricted Pod Security level forbids are rejected.
                    properties:
                      appArmorProfile:
                        description: |-
                          appArmorProfile is the AppArmor options to use by the containers in this pod.
                          Note that this field cannot be set when spec.os.name is windows.
                        properties:
                          localhostProfile:
                            type: string
                          type:
                            type: string
                        required:
                        - type
                        type: object
                      fsGroup:
                        description: |-
                          A special supplemental group that applies to all containers in a pod.
                          Some volume types allow the Kubelet to change the ownership of that volume
                          to be owned by the pod:

                          1. The owning GID will be the FSGroup
                          2. The setgid bit is set (new files created in the volume will be owned by FSGroup)
                          3. The permission bits are OR'd with rw-rw----

                          If unset, the Kubelet will not modify the ownership and permissions of any volume.
                          Note that this field cannot be set when spec.os.name is windows.
                        format: int64
                        maximum: 9007199254740991
                        minimum: -9007199254740991
                        type: integer
                        x-kubernetes-validations:
                        - message: must be an integer
                          rule: type(self) == int
                      fsGroupChangePolicy:
                        description: |-
                          fsGroupChangePolicy defines behavior of changing ownership and permission of the volume
                          before being exposed inside Pod. This field will only apply to
                          volume types which support fsGroup based ownership(and permissions).
                          It will have no effect on ephemeral volume types such as: secret, configmaps
                          and emptydir.
                          Valid values are "OnRootMismatch" and "Always". If not specified, "Always" is used.
                          Note that this field cannot be set when spec.os.name is windows.
                        type: string
                      runAsGroup:
                        description: |-
                          The GID to run the entrypoint of the container process.
                          Uses runtime default if unset.
                          May also be set in SecurityContext.  If set in both SecurityContext and
                          PodSecurityContext, the value specified in SecurityContext takes precedence
                          for that container.
                          Note that this field cannot be set when spec.os.name is windows.
                        format: int64
                        maximum: 9007199254740991
                        minimum: -9007199254740991
                        type: integer
                        x-kubernetes-validations:
                        - message: must be an integer
                          rule: type(self) == int
                      runAsNonRoot:
                        description: |-
                          Indicates that the container must run as a non-root user.
                          If true, the Kubelet will validate the image at runtime to ensure that it
                          does not run as UID 0 (root) and fail to start the container if it does.
                          If unset or false, no such validation will be performed.
                          May also be set in SecurityContext.  If set in both SecurityContext and
                          PodSecurityContext, the value specified in SecurityContext takes precedence.
                        type: boolean
                      runAsUser:
                        description: |-
                          The UID to run the entrypoint of the container process.
                          Defaults to user specified in image metadata if unspecified.
                          May also be set in SecurityContext.  If set in both SecurityContext and
                          PodSecurityContext, the value specified in SecurityContext takes precedence
                          for that container.
                          Note that this field cannot be set when spec.os.name is windows.
                        format: int64
                        maximum: 9007199254740991
                        minimum: -9007199254740991
                        type: integer
                        x-kubernetes-validations:
                        - message: must be an integer
                          rule: type(self) == int
                      seLinuxChangePolicy:
                        description: |-
                          seLinuxChangePolicy defines how the container's SELinux label is applied to all volumes used by the Pod.
                          It has no effect on nodes that do not support SELinux or to volumes does not support SELinux.
                          Valid values are "MountOption" and "Recursive".

                          "Recursive" means relabeling of all files on all Pod volumes by the container runtime.
                          This may be slow for large volumes, but allows mixing privileged and unprivileged Pods sharing the same volume on the same node.

                          "MountOption" mounts all eligible Pod volumes with `-o context` mount option.
                          This requires all Pods that share the same volume to use the same SELinux label.
                          It is not possible to share the same volume among privileged and unprivileged Pods.
                          Eligible volumes are in-tree FibreChannel and iSCSI volumes, and all CSI volumes
                          whose CSI driver announces SELinux support by setting spec.seLinuxMount: true in their
                          CSIDriver instance. Other volumes are always re-labelled recursively.

                          If not specified, "MountOption" is used.

                          This field affects only Pods that have SELinux label set, either in PodSecurityContext or in SecurityContext of all containers.

                          All Pods that use the same volume should use the same seLinuxChangePolicy, otherwise some pods can get stuck in ContainerCreating state.
                          Note that this field cannot be set when spec.os.name is windows.
                        type: string
                      seLinuxOptions:
                        description: |-
                          The SELinux context to be applied to all containers.
                          If unspecified, the container runtime will allocate a random SELinux context for each
                          container.  May also be set in SecurityContext.  If set in
                          both SecurityContext and PodSecurityContext, the value specified in SecurityContext
                          takes precedence for that container.
                          Note that this field cannot be set when spec.os.name is windows.
                        properties:
                          level:
                            type: string
                          role:
                            type: string
                          type:
                            type: string
                          user:
                            type: string
                        type: object
                      seccompProfile:
                        description: |-
                          The seccomp options to use by the containers in this pod.
                          Note that this field cannot be set when spec.os.name is windows.
                        properties:
                          localhostProfile:
                            type: string
                          type:
                            type: string
                        required:
                        - type
                        type: object
                      supplementalGroups:
                        description: |-
                          A list of groups applied to the first process run in each container, in
                          addition to the container's primary GID and fsGroup (if specified).  If
                          the SupplementalGroupsPolicy feature is enabled, the
                          supplementalGroupsPolicy field determines whether these are in addition
                          to or instead of any group memberships defined in the container image.
                          If unspecified, no additional groups are added, though group memberships
                          defined in the container image may still be used, depending on the
                          supplementalGroupsPolicy field.
                          Note that this field cannot be set when spec.os.name is windows.
                        items:
                          format: int64
                          maximum: 9007199254740991
                          minimum: -9007199254740991
                          type: integer
                          x-kubernetes-validations:
                          - message: must be an integer
                            rule: type(self) == int
                        type: array
                        x-kubernetes-list-type: atomic
                      supplementalGroupsPolicy:
                        description: |-
                          Defines how supplemental groups of the first container processes are calculated.
                          Valid values are "Merge" and "Strict". If not specified, "Merge" is used.
                          (Alpha) Using the field requires the SupplementalGroupsPolicy feature gate to be enabled
                          and the container runtime must implement support for this feature.
                          Note that this field cannot be set when spec.os.name is windows.
                        type: string
                      sysctls:
                        description: |-
                          Sysctls hold a list of namespaced sysctls used for the pod. Pods with unsupported
                          sysctls (by the container runtime) might fail to launch.
                          Note that this field cannot be set when spec.os.name is windows.
                        items:
                          properties:
                            name:
                              type: string
                            value:
                              type: string
                          required:
                          - name
                          - value
                          type: object
                        type: array
                        x-kubernetes-list-type: atomic
                      windowsOptions:
                        description: |-
                          The Windows specific settings applied to all containers.
                          If unspecified, the options within a container's SecurityContext will be used.
                          If set in both SecurityContext and PodSecurityContext, the value specified in SecurityContext takes precedence.
                          Note that this field cannot be set when spec.os.name is linux.
                        properties:
                          gmsaCredentialSpec:
                            type: string
                          gmsaCredentialSpecName:
                            type: string
                          hostProcess:
                            type: boolean
                          runAsUserName:
                            type: string
                        type: object
                    type: object
                    x-kubernetes-validations:
                    - fieldPath: .runAsNonRoot
                      message: spec.podTemplate.securityContext.runAsNonRoot must
                        not be false, which the restricted Pod Security level forbids;
                        remove it
                      rule: '!has(self.runAsNonRoot) || self.runAsNonRoot'
                    - fieldPath: .runAsUser
                      message: spec.podTemplate.securityContext.runAsUser must not
                        be 0, which the restricted Pod Security level forbids; use
                        another user or remove it
                      rule: '!has(self.runAsUser) || self.runAsUser > 0'
                    - fieldPath: .seccompProfile
                      message: spec.podTemplate.securityContext.seccompProfile.type
                        must not be Unconfined, which the restricted Pod Security
                        level forbids; use RuntimeDefault or remove it
                      rule: '!has(self.seccompProfile) || self.seccompProfile.type
                        != ''Unconfined'''
                    - fieldPath: .appArmorProfile
                      message: spec.podTemplate.securityContext.appArmorProfile.type
                        must not be Unconfined, which the restricted Pod Security
                        level forbids; use RuntimeDefault or remove it
                      rule: '!has(self.appArmorProfile) || self.appArmorProfile.type
                        != ''Unconfined'''
                    - fieldPath: .sysctls
                      message: spec.podTemplate.securityContext.sysctls is not supported
                        by this release of Quorate; remove it
                      rule: '!has(self.sysctls) || size(self.sysctls) == 0'
                    - fieldPath: .windowsOptions
                      message: spec.podTemplate.securityContext.windowsOptions must
                        not be set, because members run on Linux; remove it
                      rule: '!has(self.windowsOptions)'
                    - fieldPath: .seLinuxOptions
                      message: spec.podTemplate.securityContext.seLinuxOptions must
                        not set a user, a role, or a type other than container_t,
                        container_init_t, container_kvm_t or container_engine_t, which
                        the restricted Pod Security level forbids; remove them
                      rule: '!has(self.seLinuxOptions) || ((!has(self.seLinuxOptions.user)
                        || self.seLinuxOptions.user == '''') && (!has(self.seLinuxOptions.role)
                        || self.seLinuxOptions.role == '''') && (!has(self.seLinuxOptions.type)
                        || self.seLinuxOptions.type in ['''', ''container_t'', ''container_init_t'',
                        ''container_kvm_t'', ''container_engine_t'']))'
                  serviceAccountName:
                    description: |-
                      Name of the ServiceAccount of the pods. Default: the namespace's default ServiceAccount.
                      Members never call the Kubernetes API, so no token is mounted.
                    maxLength: 253
                    pattern: ^([a-z0-9]([-a-z0-9.]*[a-z0-9])?)?$
                    type: string
                  terminationGracePeriodSeconds:
                    description: |-
                      Time in seconds that a stopping member has to transfer leadership and close its files;
                      between 10 and 600. Default: 30.
                    format: int64
                    maximum: 600
                    minimum: 10
                    type: integer
                    x-kubernetes-validations:
                    - message: must be an integer
                      rule: type(self) == int
                  tolerations:
                    description: 'Tolerations of the member pods. Default: none.'
                    items:
                      description: |-
                        The pod this Toleration is attached to tolerates any taint that matches
                        the triple <key,value,effect> using the matching operator <operator>.
                      properties:
                        effect:
                          description: |-
                            Effect indicates the taint effect to match. Empty means match all taint effects.
                            When specified, allowed values are NoSchedule, PreferNoSchedule and NoExecute.
                          type: string
                        key:
                          description: |-
                            Key is the taint key that the toleration applies to. Empty means match all taint keys.
                            If the key is empty, operator must be Exists; this combination means to match all values and all keys.
                          type: string
                        operator:
                          description: |-
                            Operator represents a key's relationship to the value.
                            Valid operators are Exists, Equal, Lt, and Gt. Defaults to Equal.
                            Exists is equivalent to wildcard for value, so that a pod can
                            tolerate all taints of a particular category.
                            Lt and Gt perform numeric comparisons (requires feature gate TaintTolerationComparisonOperators).
                          type: string
                        tolerationSeconds:
                          description: |-
                            TolerationSeconds represents the period of time the toleration (which must be
                            of effect NoExecute, otherwise this field is ignored) tolerates the taint. By default,
                            it is not set, which means tolerate the taint forever (do not evict). Zero and
                            negative values will be treated as 0 (evict immediately) by the system.
                          format: int64
                          maximum: 9007199254740991
                          minimum: -9007199254740991
                          type: integer
                          x-kubernetes-validations:
                          - message: must be an integer
                            rule: type(self) == int
                        value:
                          description: |-
                            Value is the taint value the toleration matches to.
                            If the operator is Exists, the value should be empty, otherwise just a regular string.
                          type: string
                      type: object
                    maxItems: 64
                    type: array
                    x-kubernetes-list-type: atomic
                  topologySpreadConstraints:
                    description: |-
                      How to spread the members over nodes and zones. Default: losing one node never loses
                      quorum, even if members must wait for a node, and zones are used as evenly as possible.
                      If the Kubernetes cluster has never had enough nodes, members share the available ones.
                      Your constraints are added to these defaults. One on the zone replaces the default for
                      zones, and one on kubernetes.io/hostname replaces all defaults. A constraint without
                      `labelSelector` counts the members of this cluster. One that selects no member is ignored.
                    items:
                      description: TopologySpreadConstraint specifies how to spread
                        matching pods among the given topology.
                      properties:
                        labelSelector:
                          description: |-
                            LabelSelector is used to find matching pods.
                            Pods that match this label selector are counted to determine the number of pods
                            in their corresponding topology domain.
                          properties:
                            matchExpressions:
                              items:
                                properties:
                                  key:
                                    type: string
                                  operator:
                                    type: string
                                  values:
                                    items:
                                      type: string
                                    type: array
                                    x-kubernetes-list-type: atomic
                                required:
                                - key
                                - operator
                                type: object
                              type: array
                              x-kubernetes-list-type: atomic
                            matchLabels:
                              additionalProperties:
                                type: string
                              type: object
                          type: object
                          x-kubernetes-map-type: atomic
                        matchLabelKeys:
                          description: |-
                            MatchLabelKeys is a set of pod label keys to select the pods over which
                            spreading will be calculated. The keys are used to lookup values from the
                            incoming pod labels, those key-value labels are ANDed with labelSelector
                            to select the group of existing pods over which spreading will be calculated
                            for the incoming pod. The same key is forbidden to exist in both MatchLabelKeys and LabelSelector.
                            MatchLabelKeys cannot be set when LabelSelector isn't set.
                            Keys that don't exist in the incoming pod labels will
                            be ignored. A null or empty list means only match against labelSelector.

                            This is a beta field and requires the MatchLabelKeysInPodTopologySpread feature gate to be enabled (enabled by default).
                          items:
                            type: string
                          type: array
                          x-kubernetes-list-type: atomic
                        maxSkew:
                          description: |-
                            MaxSkew describes the degree to which pods may be unevenly distributed.
                            When `whenUnsatisfiable=DoNotSchedule`, it is the maximum permitted difference
                            between the number of matching pods in the target topology and the global minimum.
                            The global minimum is the minimum number of matching pods in an eligible domain
                            or zero if the number of eligible domains is less than MinDomains.
                            For example, in a 3-zone cluster, MaxSkew is set to 1, and pods with the same
                            labelSelector spread as 2/2/1:
                            In this case, the global minimum is 1.
                            | zone1 | zone2 | zone3 |
                            |  P P  |  P P  |   P   |
                            - if MaxSkew is 1, incoming pod can only be scheduled to zone3 to become 2/2/2;
                            scheduling it onto zone1(zone2) would make the ActualSkew(3-1) on zone1(zone2)
                            violate MaxSkew(1).
                            - if MaxSkew is 2, incoming pod can be scheduled onto any zone.
                            When `whenUnsatisfiable=ScheduleAnyway`, it is used to give higher precedence
                            to topologies that satisfy it.
                            It's a required field. Default value is 1 and 0 is not allowed.
                          format: int32
                          maximum: 2147483647
                          minimum: -2147483647
                          type: integer
                          x-kubernetes-validations:
                          - message: must be an integer
                            rule: type(self) == int
                        minDomains:
                          description: |-
                            MinDomains indicates a minimum number of eligible domains.
                            When the number of eligible domains with matching topology keys is less than minDomains,
                            Pod Topology Spread treats "global minimum" as 0, and then the calculation of Skew is performed.
                            And when the number of eligible domains with matching topology keys equals or greater than minDomains,
                            this value has no effect on scheduling.
                            As a result, when the number of eligible domains is less than minDomains,
                            scheduler won't schedule more than maxSkew Pods to those domains.
                            If value is nil, the constraint behaves as if MinDomains is equal to 1.
                            Valid values are integers greater than 0.
                            When value is not nil, WhenUnsatisfiable must be DoNotSchedule.

                            For example, in a 3-zone cluster, MaxSkew is set to 2, MinDomains is set to 5 and pods with the same
                            labelSelector spread as 2/2/2:
                            | zone1 | zone2 | zone3 |
                            |  P P  |  P P  |  P P  |
                            The number of domains is less than 5(MinDomains), so "global minimum" is treated as 0.
                            In this situation, new pod with the same labelSelector cannot be scheduled,
                            because computed skew will be 3(3 - 0) if new Pod is scheduled to any of the three zones,
                            it will violate MaxSkew.
                          format: int32
                          maximum: 2147483647
                          minimum: -2147483647
                          type: integer
                          x-kubernetes-validations:
                          - message: must be an integer
                            rule: type(self) == int
                        nodeAffinityPolicy:
                          description: |-
                            NodeAffinityPolicy indicates how we will treat Pod's nodeAffinity/nodeSelector
                            when calculating pod topology spread skew. Options are:
                            - Honor: only nodes matching nodeAffinity/nodeSelector are included in the calculations.
                            - Ignore: nodeAffinity/nodeSelector are ignored. All nodes are included in the calculations.

                            If this value is nil, the behavior is equivalent to the Honor policy.
                          type: string
                        nodeTaintsPolicy:
                          description: |-
                            NodeTaintsPolicy indicates how we will treat node taints when calculating
                            pod topology spread skew. Options are:
                            - Honor: nodes without taints, along with tainted nodes for which the incoming pod
                            has a toleration, are included.
                            - Ignore: node taints are ignored. All nodes are included.

                            If this value is nil, the behavior is equivalent to the Ignore policy.
                          type: string
                        topologyKey:
                          description: |-
                            TopologyKey is the key of node labels. Nodes that have a label with this key
                            and identical values are considered to be in the same topology.
                            We consider each <key, value> as a "bucket", and try to put balanced number
                            of pods into each bucket.
                            We define a domain as a particular instance of a topology.
                            Also, we define an eligible domain as a domain whose nodes meet the requirements of
                            nodeAffinityPolicy and nodeTaintsPolicy.
                            e.g. If TopologyKey is "kubernetes.io/hostname", each Node is a domain of that topology.
                            And, if TopologyKey is "topology.kubernetes.io/zone", each zone is a domain of that topology.
                            It's a required field.
                          type: string
                        whenUnsatisfiable:
                          description: |-
                            WhenUnsatisfiable indicates how to deal with a pod if it doesn't satisfy
                            the spread constraint.
                            - DoNotSchedule (default) tells the scheduler not to schedule it.
                            - ScheduleAnyway tells the scheduler to schedule the pod in any location,
                              but giving higher precedence to topologies that would help reduce the
                              skew.
                            A constraint is considered "Unsatisfiable" for an incoming pod
                            if and only if every possible node assignment for that pod would violate
                            "MaxSkew" on some topology.
                            For example, in a 3-zone cluster, MaxSkew is set to 1, and pods with the same
                            labelSelector spread as 3/1/1:
                            | zone1 | zone2 | zone3 |
                            | P P P |   P   |   P   |
                            If WhenUnsatisfiable is set to DoNotSchedule, incoming pod can only be scheduled
                            to zone2(zone3) to become 3/2/1(3/1/2) as ActualSkew(2-1) on zone2(zone3) satisfies
                            MaxSkew(1). In other words, the cluster can still be imbalanced, but scheduler
                            won't make it *more* imbalanced.
                            It's a required field.
                          type: string
                      required:
                      - maxSkew
                      - topologyKey
                      - whenUnsatisfiable
                      type: object
                    maxItems: 16
                    type: array
                    x-kubernetes-list-map-keys:
                    - topologyKey
                    - whenUnsatisfiable
                    x-kubernetes-list-type: map
                type: object
              quorumLoss:
                description: 'What Quorate does when quorum is lost. Default: it waits
                  for you.'
                properties:
                  after:
                    description: |-
                      How long quorum has to be lost before `policy` takes effect, such as 10m; between 10s and
                      240h. Default: 5m.
                    maxLength: 22
                    pattern: ^([0-9]{1,4}d)?([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$
                    type: string
                    x-kubernetes-validations:
                    - message: spec.quorumLoss.after must be between 10s and 240h,
                        in days, hours, minutes and seconds such as 10m
                      rule: '(self != '''' && self.matches(''^([0-9]{1,4}d)?([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$''))
                        && (duration(self.replace(''d'', ''h'')).getSeconds() + (self.contains(''d'')
                        ? int(self.split(''d'')[0]) * 23 * 3600 : 0)) >= duration(''10s'').getSeconds()
                        && (duration(self.replace(''d'', ''h'')).getSeconds() + (self.contains(''d'')
                        ? int(self.split(''d'')[0]) * 23 * 3600 : 0)) <= duration(''240h'').getSeconds()'
                  policy:
                    description: |-
                      Manual: Quorate waits until you bring members back or apply an EtcdRestore. Survivor: it
                      creates an EtcdRestore with source Survivor, but only if every member without data is
                      proven lost. Writes that only the lost members have are then lost. Default: Manual.
                    enum:
                    - Manual
                    - Survivor
                    type: string
                type: object
              replicas:
                default: 3
                description: |-
                  Number of voting members: 1, 3, 5, 7 or 9. Default: 3. A cluster works while more than
                  half of its members do: 3 members tolerate 1 failure, and 5 tolerate 2. Even numbers are
                  rejected, because the extra member adds no fault tolerance. You can change it at any
                  time, also with `kubectl scale`. Members join as learners and leave one at a time.
                  To stop all members, set `hibernated`.
                format: int32
                maximum: 2147483647
                minimum: -2147483647
                type: integer
                x-kubernetes-validations:
                - message: spec.replicas must be at least 1, because the members hold
                    the data; to stop all pods and keep the data, set spec.hibernated
                    to true or run kubectl quorate hibernate; to remove the cluster,
                    delete the EtcdCluster, which keeps its volumes by default
                  rule: self >= 1
                - message: spec.replicas must be at most 9, because every write waits
                    for a majority of the members; use 3, 5, 7 or 9
                  rule: self <= 9
                - message: spec.replicas must be odd, because 2 members tolerate no
                    failure, the same as 1; use 1 or 3
                  rule: self != 2
                - message: spec.replicas must be odd, because 4 members tolerate only
                    1 failure, the same as 3; use 3 or 5
                  rule: self != 4
                - message: spec.replicas must be odd, because 6 members tolerate only
                    2 failures, the same as 5; use 5 or 7
                  rule: self != 6
                - message: spec.replicas must be odd, because 8 members tolerate only
                    3 failures, the same as 7; use 7 or 9
                  rule: self != 8
                - message: must be an integer
                  rule: type(self) == int
              storage:
                description: Where each member stores its data.
                properties:
                  size:
                    anyOf:
                    - type: integer
                    - type: string
                    description: |-
                      Size of each member's volume, such as 8Gi; between 1Gi and 64Ti. No default.
                      If you increase it, the volumes are expanded while the members run, if their StorageClass
                      allows it. You can set it back, but volumes never shrink, and a size below that of the
                      smallest volume does not apply to new members either. etcd's database uses only part of
                      the volume: see `etcd.quotaBackend`.
                    maxLength: 20
                    maximum: 9007199254740991
                    minimum: 0
                    pattern: ^[1-9][0-9]{0,14}(k|M|G|T|Ki|Mi|Gi|Ti)?$
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: spec.storage.size must be a whole number of bytes with
                        a suffix, such as 8Gi
                      rule: string(self).matches('^[1-9][0-9]{0,14}(k|M|G|T|Ki|Mi|Gi|Ti)?$')
                    - message: spec.storage.size must be at least 1Gi, because etcd
                        needs room for its write-ahead log and snapshots in addition
                        to the database, and at most 64Ti
                      rule: string(self).matches('[eE]') || !isQuantity(string(self))
                        || [quantity(string(self))].all(q, q.compareTo(quantity('1Gi'))
                        >= 0 && q.compareTo(quantity('64Ti')) <= 0)
                  storageClassName:
                    description: |-
                      Name of the StorageClass of the volumes. Default: the default StorageClass of the
                      Kubernetes cluster. You can set or change it later. Members then move to volumes of the
                      new class one at a time. During the move, the cluster has one member more than
                      `replicas`. You can remove it only until the cluster has formed.
                      The empty string selects existing PersistentVolumes without a class.
                    maxLength: 253
                    pattern: ^([a-z0-9]([-a-z0-9.]*[a-z0-9])?)?$
                    type: string
                  whenDeleted:
                    default: Retain
                    description: |-
                      What happens to the volumes when the EtcdCluster is deleted. Retain keeps them: if you
                      apply the same manifest again, the cluster starts with its data. Delete deletes them and
                      all data, including volumes kept from before a restore. Default: Retain.
                    enum:
                    - Retain
                    - Delete
                    type: string
                required:
                - size
                type: object
              storeName:
                description: |-
                  Name of the EtcdBackupStore of this cluster, in the same namespace. Backups, schedules, restores
                  and `bootstrap` use it unless they name another. Changing it restarts nothing. Default: none.
                maxLength: 52
                pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                type: string
              tls:
                description: |-
                  How clients and members authenticate. Default: mutual TLS on the client and peer ports,
                  with CAs that Quorate creates for this cluster only. `tls: {}` is the same as omitting
                  the field.
                properties:
                  caGracePeriod:
                    description: |-
                      How long clients have to load new CAs when Quorate's CAs are rotated or `issuerRef`
                      changes, such as 72h; between 1s and 8760h. The same period then passes again before the
                      old CAs are removed. Default: 24h.
                    maxLength: 22
                    pattern: ^([0-9]{1,4}d)?([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$
                    type: string
                    x-kubernetes-validations:
                    - message: spec.tls.caGracePeriod must be between 1s and 8760h,
                        in days, hours, minutes and seconds such as 72h
                      rule: '(self != '''' && self.matches(''^([0-9]{1,4}d)?([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$''))
                        && (duration(self.replace(''d'', ''h'')).getSeconds() + (self.contains(''d'')
                        ? int(self.split(''d'')[0]) * 23 * 3600 : 0)) >= duration(''1s'').getSeconds()
                        && (duration(self.replace(''d'', ''h'')).getSeconds() + (self.contains(''d'')
                        ? int(self.split(''d'')[0]) * 23 * 3600 : 0)) <= duration(''8760h'').getSeconds()'
                  cipherSuites:
                    description: |-
                      Cipher suites for TLS 1.2 on the client and peer ports. Default: the six AEAD suites
                      (GCM and CHACHA20). gRPC and HTTP/2 need one of those. TLS 1.3 is always offered, and its
                      suites are fixed. Changing the list restarts the members one at a time.
                    items:
                      description: CipherSuite is the IANA name of a cipher suite
                        for TLS 1.2.
                      enum:
                      - TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256
                      - TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384
                      - TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256
                      - TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA
                      - TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA
                      - TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256
                      - TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384
                      - TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256
                      - TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA
                      - TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA
                      maxLength: 64
                      type: string
                    maxItems: 10
                    minItems: 1
                    type: array
                    x-kubernetes-list-type: set
                  clientCertificates:
                    description: |-
                      Required, or Optional: a client may then log in with a password alone. While etcd's
                      authentication is off, members still refuse clients without a certificate. A certificate
                      that a client presents is always verified. Default: Required. Changing it restarts the
                      members one at a time.
                    enum:
                    - Required
                    - Optional
                    type: string
                  issuerRef:
                    description: |-
                      A cert-manager issuer that signs the members' server certificate, instead of Quorate's
                      own CA. Clients and peers still need certificates from this cluster's own CAs.
                      Default: none. When it changes, clients have `caGracePeriod` to load the new CA.
                    properties:
                      group:
                        default: cert-manager.io
                        description: 'API group of the issuer, such as awspca.cert-manager.io.
                          Default: cert-manager.io.'
                        maxLength: 253
                        type: string
                      kind:
                        default: Issuer
                        description: |-
                          Issuer, in the same namespace, ClusterIssuer, or the kind of an external issuer, such as
                          AWSPCAClusterIssuer, which also needs `group`. Default: Issuer.
                        maxLength: 63
                        pattern: ^[A-Za-z]([-A-Za-z0-9]*[A-Za-z0-9])?$
                        type: string
                      name:
                        description: Name of the issuer.
                        maxLength: 253
                        minLength: 1
                        type: string
                    required:
                    - name
                    type: object
                  minVersion:
                    description: |-
                      Lowest TLS version on the client and peer ports: TLS1.2 or TLS1.3. Default: TLS1.2.
                      Changing it restarts the members one at a time.
                    enum:
                    - TLS1.2
                    - TLS1.3
                    type: string
                  plaintext:
                    description: |-
                      Whether port 2379 also serves clients without TLS. WithPassword: only clients that log in,
                      and none while etcd's authentication is off. Anonymous: the same, but while authentication
                      is off, anyone has full access. Passwords and data cross the network unencrypted. Peers
                      always use TLS. Default: Never. Changing it restarts the members one at a time.
                    enum:
                    - Never
                    - WithPassword
                    - Anonymous
                    type: string
                  renewBefore:
                    description: |-
                      How long before expiry a certificate is renewed, such as 720h; at least 10m and less
                      than `validity`. Default: a third of `validity`. Renewal restarts nothing.
                    maxLength: 22
                    pattern: ^([0-9]{1,4}d)?([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$
                    type: string
                    x-kubernetes-validations:
                    - message: spec.tls.renewBefore must be between 10m and 87600h,
                        in days, hours, minutes and seconds such as 720h
                      rule: '(self != '''' && self.matches(''^([0-9]{1,4}d)?([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$''))
                        && (duration(self.replace(''d'', ''h'')).getSeconds() + (self.contains(''d'')
                        ? int(self.split(''d'')[0]) * 23 * 3600 : 0)) >= duration(''10m'').getSeconds()
                        && (duration(self.replace(''d'', ''h'')).getSeconds() + (self.contains(''d'')
                        ? int(self.split(''d'')[0]) * 23 * 3600 : 0)) <= duration(''87600h'').getSeconds()'
                  secretRefs:
                    description: |-
                      Your own certificates for clients and peers, in Secrets in the same namespace, instead
                      of Quorate's. Default: none. Cannot be added, changed or removed after the cluster is
                      created. You can renew the certificates in the Secrets at any time, with the same CA.
                    properties:
                      client:
                        description: |-
                          Secret with the client certificate that Quorate uses. If etcd authentication is enabled,
                          its common name must be root.
                        maxLength: 253
                        pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                        type: string
                      peer:
                        description: |-
                          Secret with the peer certificate, which members present to each other. It must be valid
                          for *.NAME-peers.NAMESPACE.svc, and for both server and client authentication.
                        maxLength: 253
                        pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                        type: string
                      server:
                        description: |-
                          Secret with the server certificate, which members present to clients. It must be valid
                          for *.NAME-peers.NAMESPACE.svc and NAME-client.NAMESPACE.svc.
                        maxLength: 253
                        pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                        type: string
                    required:
                    - client
                    - peer
                    - server
                    type: object
                  serverNames:
                    description: |-
                      Additional DNS names and IP addresses that clients use to reach the members, such as
                      those of a load balancer: etcd.example.com, *.etcd.example.com or 203.0.113.7. They are
                      added to the server certificate without a restart. At most 16. Default: none.
                    items:
                      maxLength: 253
                      minLength: 1
                      type: string
                    maxItems: 16
                    minItems: 1
                    type: array
                    x-kubernetes-list-type: set
                    x-kubernetes-validations:
                    - message: spec.tls.serverNames must be DNS names with a dot,
                        in lower case, such as etcd.example.com, or IP addresses
                      rule: self.all(n, isIP(n) || n.matches('^([*][.])?([a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?[.])+[a-z]([-a-z0-9]{0,61}[a-z0-9])?$'))
                    - message: 'spec.tls.serverNames must not name Services: this
                        cluster''s Services are already included, and other Services
                        are not allowed; remove names with .svc or .local'
                      rule: '!self.exists(n, n.endsWith(''.svc'') || n.contains(''.svc.'')
                        || n.endsWith(''.local''))'
                  validity:
                    description: |-
                      How long member and client certificates are valid, including those requested from
                      `issuerRef`, such as 365d or 8760h; between 1h and 87600h.
                      Default: 2160h (90 days).
                    maxLength: 22
                    pattern: ^([0-9]{1,4}d)?([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$
                    type: string
                    x-kubernetes-validations:
                    - message: spec.tls.validity must be between 1h and 87600h, in
                        days, hours, minutes and seconds such as 8760h
                      rule: '(self != '''' && self.matches(''^([0-9]{1,4}d)?([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$''))
                        && (duration(self.replace(''d'', ''h'')).getSeconds() + (self.contains(''d'')
                        ? int(self.split(''d'')[0]) * 23 * 3600 : 0)) >= duration(''1h'').getSeconds()
                        && (duration(self.replace(''d'', ''h'')).getSeconds() + (self.contains(''d'')
                        ? int(self.split(''d'')[0]) * 23 * 3600 : 0)) <= duration(''87600h'').getSeconds()'
                type: object
                x-kubernetes-validations:
                - message: spec.tls.issuerRef and spec.tls.secretRefs are mutually
                    exclusive; remove one of them
                  rule: '!has(self.issuerRef) || !has(self.secretRefs)'
                - message: spec.tls.validity and spec.tls.renewBefore have no effect
                    with spec.tls.secretRefs, because you renew those certificates
                    yourself; remove them
                  rule: '!has(self.secretRefs) || (!has(self.validity) && !has(self.renewBefore))'
                - fieldPath: .renewBefore
                  message: spec.tls.renewBefore must be less than spec.tls.validity
                    (2160h when that is not set); lower it
                  rule: '!has(self.renewBefore) || !(self.renewBefore != '''' && self.renewBefore.matches(''^([0-9]{1,4}d)?([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$''))
                    || (has(self.validity) ? !(self.validity != '''' && self.validity.matches(''^([0-9]{1,4}d)?([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$''))
                    || (duration(self.renewBefore.replace(''d'', ''h'')).getSeconds()
                    + (self.renewBefore.contains(''d'') ? int(self.renewBefore.split(''d'')[0])
                    * 23 * 3600 : 0)) < (duration(self.validity.replace(''d'', ''h'')).getSeconds()
                    + (self.validity.contains(''d'') ? int(self.validity.split(''d'')[0])
                    * 23 * 3600 : 0)) : (duration(self.renewBefore.replace(''d'',
                    ''h'')).getSeconds() + (self.renewBefore.contains(''d'') ? int(self.renewBefore.split(''d'')[0])
                    * 23 * 3600 : 0)) < duration(''2160h'').getSeconds())'
                - message: spec.tls.serverNames has no effect with spec.tls.secretRefs,
                    where you issue the certificates; remove it
                  rule: '!has(self.serverNames) || !has(self.secretRefs)'
                - fieldPath: .cipherSuites
                  message: spec.tls.cipherSuites has no effect with minVersion TLS1.3,
                    whose cipher suites are fixed; remove it
                  rule: '!has(self.cipherSuites) || !has(self.minVersion) || self.minVersion
                    != ''TLS1.3'''
                - fieldPath: .cipherSuites
                  message: spec.tls.cipherSuites must have an ECDSA suite, because
                    the members' certificates have ECDSA keys; add TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256
                  rule: '!has(self.cipherSuites) || has(self.secretRefs) || self.cipherSuites.exists(s,
                    s.startsWith(''TLS_ECDHE_ECDSA_''))'
              update:
                description: |-
                  How changes to the version, configuration or pod template are rolled out. Default: one
                  member at a time, without approval.
                properties:
                  mode:
                    default: Automatic
                    description: |-
                      Automatic restarts one member at a time, as long as quorum is safe. Supervised pauses
                      before each serving member and names it in `status.pendingApproval`. To continue, run
                      `kubectl quorate approve`, or set the annotation etcd.quorate.dev/approve to the value there.
                      Default: Automatic.
                    enum:
                    - Automatic
                    - Supervised
                    type: string
                  restartAfter:
                    description: |-
                      Set this to the current time, such as 2027-01-31T09:00:00Z, to restart all members in a
                      rollout. Each new value restarts each pod once, and at once: a time in the future schedules
                      nothing. Removing the field has no effect. Default: no restart.
                    maxLength: 35
                    type: string
                    x-kubernetes-validations:
                    - message: restartAfter must be in the years 2000 to 2999; use
                        the current time
                      rule: string(self).startsWith('2')
                    - message: must be a date that exists, a T, a time with seconds,
                        and a zone, such as 2026-01-31T12:00:00Z or 2026-01-31T13:00:00+01:00
                      rule: self.matches(r'^([0-9]{4}-(0[13578]|1[02])-(0[1-9]|[12][0-9]|3[01])|[0-9]{4}-(0[469]|11)-(0[1-9]|[12][0-9]|30)|[0-9]{4}-02-(0[1-9]|1[0-9]|2[0-8])|([0-9]{2}(0[48]|[2468][048]|[13579][26])|([02468][048]|[13579][26])00)-02-29)T([01][0-9]|2[0-3]):[0-5][0-9]:[0-5][0-9](\.[0-9]{1,9})?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$')
                type: object
              version:
                description: |-
                  Version of etcd to run: a line such as "3.7", in quotes, or a patch such as "3.7.4". No default.
                  With a line, a new cluster gets the newest patch that Quorate publishes, and a running one takes
                  it with its next requested restart. If etcd cannot change to the version directly, the members
                  go through those in status.versionPath.
                maxLength: 16
                type: string
                x-kubernetes-validations:
                - message: spec.version must be major.minor or major.minor.patch,
                    without a leading v
                  rule: self.matches('^(0|[1-9][0-9]{0,2})[.](0|[1-9][0-9]{0,2})([.](0|[1-9][0-9]{0,3}))?$')
            required:
            - storage
            - version
            type: object
            x-kubernetes-validations:
            - fieldPath: .tls
              message: 'spec.tls.secretRefs is immutable, because running members
                trust the CA that they started with: it cannot be added, changed or
                removed; set it back and renew the certificates in the Secrets, or
                create a new cluster and copy the data'
              rule: (has(self.tls) && has(self.tls.secretRefs)) == (has(oldSelf.tls)
                && has(oldSelf.tls.secretRefs)) && (!has(self.tls) || !has(self.tls.secretRefs)
                || self.tls.secretRefs == oldSelf.tls.secretRefs)
            - fieldPath: .etcd
              message: spec.etcd.quotaBackend must be at least 512Mi below spec.storage.size,
                which also holds the write-ahead log and snapshots; lower the quota
                or raise the size
              rule: '!has(self.etcd) || !has(self.etcd.quotaBackend) || ![string(self.etcd.quotaBackend),
                string(self.storage.size)].all(q, q.matches(''^[1-9][0-9]{0,14}(k|M|G|T|Ki|Mi|Gi|Ti)?$''))
                || quantity(string(self.etcd.quotaBackend)).add(quantity(''512Mi'')).compareTo(quantity(string(self.storage.size)))
                <= 0'
            - fieldPath: .storeName
              message: spec.bootstrap.restore needs a store to read; set spec.storeName
                to an EtcdBackupStore
              rule: has(self.storeName) || !has(self.bootstrap) || !has(self.bootstrap.restore)
                || has(self.bootstrap.restore.storeName) || has(self.bootstrap.restore.backupName)
                || has(self.bootstrap.restore.claimName)
            - fieldPath: .etcd.extraConfig
              message: must have only settings that spec.version has
              messageExpression: '''etcd 3.5 has no setting %s; use its name in 3.5,
                which starts with experimental-, or remove it''.format([self.etcd.extraConfig.filter(k,
                k in [''bootstrap-defrag-threshold-megabytes'', ''compact-hash-check-time'',
                ''compaction-batch-limit'', ''compaction-sleep-interval'', ''corrupt-check-time'',
                ''distributed-tracing-address'', ''distributed-tracing-instance-id'',
                ''distributed-tracing-sampling-rate'', ''distributed-tracing-service-name'',
                ''downgrade-check-time'', ''enable-distributed-tracing'', ''feature-gates'',
                ''snapshot-catchup-entries'', ''warning-apply-duration'', ''warning-unary-request-duration'',
                ''watch-progress-notify-interval''])[0]])'
              rule: '!((self.version + ''.'').startsWith(''3.5.'') && has(self.etcd)
                && has(self.etcd.extraConfig) && self.etcd.extraConfig.exists(k, k
                in [''bootstrap-defrag-threshold-megabytes'', ''compact-hash-check-time'',
                ''compaction-batch-limit'', ''compaction-sleep-interval'', ''corrupt-check-time'',
                ''distributed-tracing-address'', ''distributed-tracing-instance-id'',
                ''distributed-tracing-sampling-rate'', ''distributed-tracing-service-name'',
                ''downgrade-check-time'', ''enable-distributed-tracing'', ''feature-gates'',
                ''snapshot-catchup-entries'', ''warning-apply-duration'', ''warning-unary-request-duration'',
                ''watch-progress-notify-interval'']))'
            - fieldPath: .etcd.extraConfig
              message: must have only settings that spec.version has
              messageExpression: '''only etcd 3.5 has the setting %s; use the name
                without the prefix experimental-, or feature-gates, or remove it''.format([self.etcd.extraConfig.filter(k,
                k.startsWith(''experimental-''))[0]])'
              rule: '!(!(self.version + ''.'').startsWith(''3.5.'') && has(self.etcd)
                && has(self.etcd.extraConfig) && self.etcd.extraConfig.exists(k, k.startsWith(''experimental-'')))'
          status:
            default: {}
            description: |-
              Observed state of the cluster, and what Quorate is doing. It does not change while the
              cluster is in a steady state.
            properties:
              auth:
                description: The state of etcd's authentication. Not set while `spec.auth.mode`
                  is Unmanaged.
                properties:
                  enabled:
                    description: Whether authentication is on.
                    type: boolean
                  revision:
                    description: etcd's auth revision, which increases with each change
                      of a user or role.
                    format: int64
                    maximum: 9007199254740991
                    minimum: -9007199254740991
                    type: integer
                    x-kubernetes-validations:
                    - message: must be an integer
                      rule: type(self) == int
                  sharedClient:
                    description: |-
                      Denied if the Secret NAME-client-tls gives no access to keys, because of `spec.auth.sharedClient`
                      or its default. Otherwise empty.
                    enum:
                    - Allowed
                    - Denied
                    type: string
                  unmanagedRootUserCount:
                    description: The number of unmanaged users with the role root,
                      including those that are not listed.
                    format: int32
                    maximum: 2147483647
                    minimum: -2147483647
                    type: integer
                    x-kubernetes-validations:
                    - message: must be an integer
                      rule: type(self) == int
                  unmanagedRootUsers:
                    description: |-
                      The first ten users that have the role root, other than root, NAME-client and those of
                      EtcdUsers. Long names are shortened. Empty while authentication is off.
                    items:
                      maxLength: 64
                      type: string
                    maxItems: 10
                    type: array
                    x-kubernetes-list-type: atomic
                type: object
              availableVersion:
                description: |-
                  A newer patch of etcd that this release of Quorate publishes. If spec.version
                  is a line, the next requested restart takes it. Empty if there is none.
                maxLength: 32
                type: string
              clusterID:
                description: |-
                  The cluster's ID as etcd prints it, in hexadecimal. Set once the cluster is formed. Only
                  a restore changes it.
                maxLength: 32
                type: string
              completedCARotation:
                description: |-
                  The value of the annotation etcd.quorate.dev/rotate-ca for which the CAs were last
                  rotated. If the CAs are lost later, set a different value to replace them.
                maxLength: 253
                type: string
              conditions:
                description: |-
                  The cluster's conditions: Ready, QuorumAvailable, Progressing, Stalled, BackupHealthy,
                  CertificatesValid, Secured, MembersUpToDate, AuthReady if `spec.auth.mode` is Enabled or Disabled,
                  and ClientCertificateExpiring, OldNamesBroken and SettingIneffective while they are true.
                items:
                  description: Condition contains details for one aspect of the current
                    state of this API Resource.
                  properties:
                    lastTransitionTime:
                      description: |-
                        lastTransitionTime is the last time the condition transitioned from one status to another.
                        This should be when the underlying condition changed.  If that is not known, then using the time when the API field changed is acceptable.
                      maxLength: 35
                      pattern: ^([0-9]{4}-(0[13578]|1[02])-(0[1-9]|[12][0-9]|3[01])|[0-9]{4}-(0[469]|11)-(0[1-9]|[12][0-9]|30)|[0-9]{4}-02-(0[1-9]|1[0-9]|2[0-8])|([0-9]{2}(0[48]|[2468][048]|[13579][26])|([02468][048]|[13579][26])00)-02-29)T([01][0-9]|2[0-3]):[0-5][0-9]:[0-5][0-9](\.[0-9]{1,9})?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                      type: string
                    message:
                      description: |-
                        message is a human readable message indicating details about the transition.
                        This may be an empty string.
                      maxLength: 32768
                      type: string
                    observedGeneration:
                      description: |-
                        observedGeneration represents the .metadata.generation that the condition was set based upon.
                        For instance, if .metadata.generation is currently 12, but the .status.conditions[x].observedGeneration is 9, the condition is out of date
                        with respect to the current state of the instance.
                      format: int64
                      maximum: 9007199254740991
                      minimum: 0
                      type: integer
                      x-kubernetes-validations:
                      - message: must be an integer
                        rule: type(self) == int
                    reason:
                      description: |-
                        reason contains a programmatic identifier indicating the reason for the condition's last transition.
                        Producers of specific condition types may define expected values and meanings for this field,
                        and whether the values are considered a guaranteed API.
                        The value should be a CamelCase string.
                        This field may not be empty.
                      maxLength: 1024
                      minLength: 1
                      pattern: ^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$
                      type: string
                    status:
                      description: status of the condition, one of True, False, Unknown.
                      enum:
                      - "True"
                      - "False"
                      - Unknown
                      type: string
                    type:
                      description: type of condition in CamelCase or in foo.example.com/CamelCase.
                      maxLength: 316
                      pattern: ^([a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?(([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9])$
                      type: string
                  required:
                  - lastTransitionTime
                  - message
                  - reason
                  - status
                  - type
                  type: object
                maxItems: 32
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              diagnoses:
                description: Cause and advice of each condition that has advice. Conditions
                  with the same message share one entry.
                items:
                  description: Diagnosis is the message of a condition in parts.
                  properties:
                    advice:
                      description: What you can do, the best alternative first.
                      items:
                        description: Advice is one thing that you can do about a condition.
                        properties:
                          command:
                            description: Shell command that does it. Replace its words
                              in upper case with your values.
                            maxLength: 1536
                            type: string
                          deletesData:
                            description: Whether following the advice deletes data.
                              The text says which.
                            type: boolean
                          link:
                            description: URL of a guide.
                            maxLength: 256
                            type: string
                          name:
                            description: Name of the advice in the documentation of
                              conditions.
                            maxLength: 64
                            minLength: 1
                            type: string
                          text:
                            description: What to check, and what to do.
                            maxLength: 1024
                            type: string
                        required:
                        - name
                        type: object
                      maxItems: 8
                      type: array
                      x-kubernetes-list-type: atomic
                    cause:
                      description: What is happening, and why.
                      maxLength: 8200
                      type: string
                    condition:
                      description: Type of the condition.
                      maxLength: 64
                      minLength: 1
                      type: string
                  required:
                  - condition
                  type: object
                maxItems: 16
                type: array
                x-kubernetes-list-map-keys:
                - condition
                x-kubernetes-list-type: map
              healthyVoters:
                description: Number of voters that are healthy. It is 0 without a
                  quorum.
                format: int32
                maximum: 2147483647
                minimum: -2147483647
                type: integer
                x-kubernetes-validations:
                - message: must be an integer
                  rule: type(self) == int
              hibernation:
                description: The last revision of the current or most recent hibernation,
                  and whether the archive has it.
                properties:
                  archive:
                    description: |-
                      Whether the archive ends at the last write. Complete: the store has every write. Incomplete: it
                      is not known to have them all, and `message` says why. Not set without an archive, and once
                      `spec.hibernated` is false.
                    enum:
                    - Complete
                    - Incomplete
                    type: string
                  archivedRevision:
                    description: The revision up to which the archiver has confirmed
                      that the store has the writes.
                    format: int64
                    maximum: 9007199254740991
                    minimum: -9007199254740991
                    type: integer
                    x-kubernetes-validations:
                    - message: must be an integer
                      rule: type(self) == int
                  clusterID:
                    description: The ID of the cluster at that time.
                    maxLength: 32
                    type: string
                  ended:
                    description: Whether this hibernation has ended.
                    type: boolean
                  id:
                    description: |-
                      Identifies this hibernation. To declare that the volumes were copied after it, set the annotation
                      etcd.quorate.dev/volumes-migrated to this value.
                    maxLength: 64
                    type: string
                  message:
                    description: Where the archive ends, and what it may lack. It
                      is set together with `archive`.
                    maxLength: 4096
                    type: string
                  revision:
                    description: 'The last revision: the highest one that a member
                      has reported before it stopped.'
                    format: int64
                    maximum: 9007199254740991
                    minimum: -9007199254740991
                    type: integer
                    x-kubernetes-validations:
                    - message: must be an integer
                      rule: type(self) == int
                  served:
                    description: |-
                      Whether the cluster has served clients since then. Until it has, copies of its volumes that have
                      the last revision start no new timeline by themselves.
                    type: boolean
                  uncheckedVolumes:
                    description: |-
                      The volumes with which the cluster has woken, until each is known to be an original or to lack the
                      last revision. Only these can be declared as migrated.
                    items:
                      description: MemberVolume names the PersistentVolume of a member.
                      properties:
                        member:
                          description: The member's name.
                          maxLength: 63
                          type: string
                        volume:
                          description: The name of the PersistentVolume. Not set while
                            the member has none.
                          maxLength: 253
                          type: string
                      required:
                      - member
                      type: object
                    maxItems: 32
                    type: array
                    x-kubernetes-list-type: atomic
                required:
                - clusterID
                - revision
                type: object
              leader:
                description: Name of the leader's pod. Empty while there is no leader.
                maxLength: 253
                type: string
              members:
                description: The members, by name.
                items:
                  description: MemberStatus is the observed state of one member.
                  properties:
                    agentVersion:
                      description: The release of Quorate that the member's agent
                        belongs to. Empty while the agent does not answer.
                      maxLength: 64
                      type: string
                    evictionTime:
                      description: |-
                        When Quorate found the member evicted from the cordoned node that has its local volume.
                        spec.maintenance.nodeDrain.gracePeriod counts from this time.
                      maxLength: 35
                      pattern: ^([0-9]{4}-(0[13578]|1[02])-(0[1-9]|[12][0-9]|3[01])|[0-9]{4}-(0[469]|11)-(0[1-9]|[12][0-9]|30)|[0-9]{4}-02-(0[1-9]|1[0-9]|2[0-8])|([0-9]{2}(0[48]|[2468][048]|[13579][26])|([02468][048]|[13579][26])00)-02-29)T([01][0-9]|2[0-3]):[0-5][0-9]:[0-5][0-9](\.[0-9]{1,9})?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                      type: string
                    id:
                      description: The member's ID as etcd prints it, in hexadecimal.
                      maxLength: 32
                      type: string
                    lastCrash:
                      description: The member's last crash, for one hour, even if
                        its pod has been replaced. The condition Ready has the advice.
                      properties:
                        exitCode:
                          description: The exit code of the container.
                          format: int32
                          maximum: 2147483647
                          minimum: -2147483647
                          type: integer
                          x-kubernetes-validations:
                          - message: must be an integer
                            rule: type(self) == int
                        memoryLimitBytes:
                          description: The memory limit that the container had, in
                            bytes. Not set if it had none.
                          format: int64
                          maximum: 9007199254740991
                          minimum: -9007199254740991
                          type: integer
                          x-kubernetes-validations:
                          - message: must be an integer
                            rule: type(self) == int
                        outOfMemory:
                          description: Whether the container ran out of memory.
                          type: boolean
                        time:
                          description: When the container ended.
                          maxLength: 35
                          pattern: ^([0-9]{4}-(0[13578]|1[02])-(0[1-9]|[12][0-9]|3[01])|[0-9]{4}-(0[469]|11)-(0[1-9]|[12][0-9]|30)|[0-9]{4}-02-(0[1-9]|1[0-9]|2[0-8])|([0-9]{2}(0[48]|[2468][048]|[13579][26])|([02468][048]|[13579][26])00)-02-29)T([01][0-9]|2[0-3]):[0-5][0-9]:[0-5][0-9](\.[0-9]{1,9})?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                          type: string
                      required:
                      - time
                      type: object
                    message:
                      description: Why the member is not ready. The condition Ready
                        has the advice.
                      maxLength: 1024
                      type: string
                    name:
                      description: Name of the member and of its pod.
                      maxLength: 253
                      type: string
                    ready:
                      description: Whether the member is healthy and serves clients.
                      type: boolean
                    replaceable:
                      description: |-
                        Whether Quorate waits for this unavailable member, and could replace it without losing quorum.
                        If its data is permanently lost, run kubectl quorate replace.
                      type: boolean
                    role:
                      description: Leader, Voter, Learner or Joining.
                      enum:
                      - Leader
                      - Voter
                      - Learner
                      - Joining
                      type: string
                    version:
                      description: The etcd version that the member runs.
                      maxLength: 32
                      type: string
                  required:
                  - name
                  type: object
                maxItems: 32
                type: array
                x-kubernetes-list-map-keys:
                - name
                x-kubernetes-list-type: map
              move:
                description: The move from another etcd to this cluster. Not set once
                  that has ended and `spec.bootstrap.from` is removed.
                properties:
                  phase:
                    description: The step that the move has reached.
                    enum:
                    - Preparing
                    - Copying
                    - Rehearsed
                    - Starting
                    - Fenced
                    - Open
                    type: string
                  revision:
                    description: The last revision of the source, at which this cluster
                      begins. Not set before the phase Fenced.
                    format: int64
                    maximum: 9007199254740991
                    minimum: -9007199254740991
                    type: integer
                    x-kubernetes-validations:
                    - message: must be an integer
                      rule: type(self) == int
                  sizeBytes:
                    description: Size of the copy, in bytes. Not set until a copy
                      has begun.
                    format: int64
                    maximum: 9007199254740991
                    minimum: -9007199254740991
                    type: integer
                    x-kubernetes-validations:
                    - message: must be an integer
                      rule: type(self) == int
                required:
                - phase
                type: object
              observedGeneration:
                default: -1
                description: |-
                  The generation that the operator last observed. It is -1 until the operator first sees
                  the object, so that tools that wait for it do not report it as finished.
                format: int64
                maximum: 9007199254740991
                minimum: -9007199254740991
                type: integer
                x-kubernetes-validations:
                - message: must be an integer
                  rule: type(self) == int
              operator:
                description: |-
                  The operator that manages this cluster, as namespace/name. Other operators do not change
                  the cluster.
                maxLength: 317
                type: string
              pendingApproval:
                description: The restart that waits for approval while spec.update.mode
                  is Supervised. Not set if none waits.
                properties:
                  change:
                    description: An opaque ID of the update, or of the stage of a
                      CA rotation. It is the same for all members that restart for
                      it.
                    maxLength: 128
                    type: string
                  member:
                    description: Name of the member that restarts next.
                    maxLength: 253
                    type: string
                  value:
                    description: To approve the restart, set the annotation etcd.quorate.dev/approve
                      to this value.
                    maxLength: 382
                    type: string
                required:
                - change
                - member
                - value
                type: object
              plaintextClients:
                description: The first 16 users that are connected without TLS, or
                  were during the last three minutes.
                items:
                  description: PlaintextClient is a user that connects without TLS.
                  properties:
                    addresses:
                      description: The first eight IP addresses from which it connects.
                      items:
                        maxLength: 64
                        type: string
                      maxItems: 8
                      minItems: 1
                      type: array
                      x-kubernetes-list-type: atomic
                    user:
                      description: The user's name in etcd. Empty while authentication
                        is off.
                      maxLength: 64
                      type: string
                  required:
                  - addresses
                  type: object
                maxItems: 16
                type: array
                x-kubernetes-list-type: atomic
              progress:
                description: The copy of the database that a new member receives,
                  or the slowest member during a restore or a move. Not set at other
                  times.
                properties:
                  activity:
                    description: What the Job reads from the store and how much of
                      it, and why the store delays it. Text for people.
                    maxLength: 2048
                    type: string
                  copiedBytes:
                    description: How many bytes are copied.
                    format: int64
                    maximum: 9007199254740991
                    minimum: -9007199254740991
                    type: integer
                    x-kubernetes-validations:
                    - message: must be an integer
                      rule: type(self) == int
                  percent:
                    description: How much is done, from 0 to 100.
                    format: int32
                    maximum: 2147483647
                    minimum: -2147483647
                    type: integer
                    x-kubernetes-validations:
                    - message: must be an integer
                      rule: type(self) == int
                  remainingSeconds:
                    description: Estimated time until the copy ends, at its mean rate
                      so far. Not set if that is unknown.
                    format: int32
                    maximum: 2147483647
                    minimum: -2147483647
                    type: integer
                    x-kubernetes-validations:
                    - message: must be an integer
                      rule: type(self) == int
                  totalBytes:
                    description: Size of the database, in bytes.
                    format: int64
                    maximum: 9007199254740991
                    minimum: -9007199254740991
                    type: integer
                    x-kubernetes-validations:
                    - message: must be an integer
                      rule: type(self) == int
                type: object
              quorum:
                description: '`healthyVoters` out of `voters`, such as "3/3", for
                  display.'
                maxLength: 16
                type: string
              readyReplicas:
                description: Number of member pods that are ready.
                format: int32
                maximum: 2147483647
                minimum: -2147483647
                type: integer
                x-kubernetes-validations:
                - message: must be an integer
                  rule: type(self) == int
              record:
                description: |-
                  Private to Quorate: the operator's memory of this cluster. Its fields can change in any
                  release, so do not read or edit them.
                properties:
                  admitted:
                    items:
                      properties:
                        applyTime:
                          maxLength: 35
                          pattern: ^([0-9]{4}-(0[13578]|1[02])-(0[1-9]|[12][0-9]|3[01])|[0-9]{4}-(0[469]|11)-(0[1-9]|[12][0-9]|30)|[0-9]{4}-02-(0[1-9]|1[0-9]|2[0-8])|([0-9]{2}(0[48]|[2468][048]|[13579][26])|([02468][048]|[13579][26])00)-02-29)T([01][0-9]|2[0-3]):[0-5][0-9]:[0-5][0-9](\.[0-9]{1,9})?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                          type: string
                        hash:
                          maxLength: 64
                          type: string
                        object:
                          maxLength: 317
                          type: string
                      required:
                      - applyTime
                      - hash
                      - object
                      type: object
                    maxItems: 16
                    type: array
                    x-kubernetes-list-type: atomic
                  auth:
                    properties:
                      caHash:
                        maxLength: 64
                        type: string
                      clusterID:
                        maxLength: 32
                        type: string
                    type: object
                  awaitsDataChoice:
                    type: boolean
                  bootstrap:
                    properties:
                      discarding:
                        type: boolean
                      members:
                        items:
                          properties:
                            name:
                              maxLength: 253
                              type: string
                            volumeID:
                              maxLength: 128
                              type: string
                          required:
                          - name
                          - volumeID
                          type: object
                        maxItems: 16
                        type: array
                        x-kubernetes-list-map-keys:
                        - name
                        x-kubernetes-list-type: map
                      origin:
                        properties:
                          minRevision:
                            format: int64
                            maximum: 9007199254740991
                            minimum: -9007199254740991
                            type: integer
                            x-kubernetes-validations:
                            - message: must be an integer
                              rule: type(self) == int
                          parent:
                            properties:
                              ancestors:
                                items:
                                  maxLength: 32
                                  type: string
                                maxItems: 32
                                type: array
                                x-kubernetes-list-type: atomic
                              firstRevision:
                                format: int64
                                maximum: 9007199254740991
                                minimum: -9007199254740991
                                type: integer
                                x-kubernetes-validations:
                                - message: must be an integer
                                  rule: type(self) == int
                              forkRevision:
                                format: int64
                                maximum: 9007199254740991
                                minimum: -9007199254740991
                                type: integer
                                x-kubernetes-validations:
                                - message: must be an integer
                                  rule: type(self) == int
                              id:
                                maxLength: 32
                                type: string
                              lineage:
                                maxLength: 32
                                type: string
                              recoveries:
                                format: int32
                                maximum: 2147483647
                                minimum: -2147483647
                                type: integer
                                x-kubernetes-validations:
                                - message: must be an integer
                                  rule: type(self) == int
                              replaced:
                                items:
                                  maxLength: 32
                                  type: string
                                maxItems: 32
                                type: array
                                x-kubernetes-list-type: atomic
                              request:
                                properties:
                                  kind:
                                    maxLength: 253
                                    type: string
                                  name:
                                    maxLength: 253
                                    type: string
                                  uid:
                                    maxLength: 253
                                    type: string
                                required:
                                - kind
                                - name
                                - uid
                                type: object
                            required:
                            - id
                            - lineage
                            type: object
                          replaces:
                            items:
                              maxLength: 32
                              type: string
                            maxItems: 32
                            type: array
                            x-kubernetes-list-type: atomic
                          request:
                            properties:
                              kind:
                                maxLength: 253
                                type: string
                              name:
                                maxLength: 253
                                type: string
                              uid:
                                maxLength: 253
                                type: string
                            required:
                            - kind
                            - name
                            - uid
                            type: object
                        type: object
                      restore:
                        properties:
                          originUnchecked:
                            type: boolean
                          reached:
                            properties:
                              fromArchive:
                                type: boolean
                              lastSegment:
                                maxLength: 215
                                type: string
                              otherHistory:
                                maxLength: 215
                                type: string
                              revision:
                                format: int64
                                maximum: 9007199254740991
                                minimum: -9007199254740991
                                type: integer
                                x-kubernetes-validations:
                                - message: must be an integer
                                  rule: type(self) == int
                              time:
                                maxLength: 35
                                pattern: ^([0-9]{4}-(0[13578]|1[02])-(0[1-9]|[12][0-9]|3[01])|[0-9]{4}-(0[469]|11)-(0[1-9]|[12][0-9]|30)|[0-9]{4}-02-(0[1-9]|1[0-9]|2[0-8])|([0-9]{2}(0[48]|[2468][048]|[13579][26])|([02468][048]|[13579][26])00)-02-29)T([01][0-9]|2[0-3]):[0-5][0-9]:[0-5][0-9](\.[0-9]{1,9})?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                                type: string
                                x-kubernetes-validations:
                                - message: time must be in UTC with six decimal places,
                                    such as 2026-01-31T12:00:00.250000Z
                                  rule: self.matches('[.][0-9]{6}Z$')
                            required:
                            - revision
                            type: object
                          sha256:
                            maxLength: 64
                            type: string
                          verifiedSegments:
                            format: int64
                            maximum: 9007199254740991
                            minimum: -9007199254740991
                            type: integer
                            x-kubernetes-validations:
                            - message: must be an integer
                              rule: type(self) == int
                        required:
                        - sha256
                        type: object
                      token:
                        maxLength: 128
                        type: string
                    required:
                    - token
                    type: object
                  dataCheck:
                    enum:
                    - Pending
                    - StoreSilent
                    - Failed
                    type: string
                  epoch:
                    format: int32
                    maximum: 2147483647
                    minimum: 0
                    type: integer
                    x-kubernetes-validations:
                    - message: must be an integer
                      rule: type(self) == int
                  fence:
                    maxLength: 16
                    type: string
                  intent:
                    properties:
                      action:
                        maxLength: 64
                        type: string
                      number:
                        format: int64
                        maximum: 9007199254740991
                        minimum: -9007199254740991
                        type: integer
                        x-kubernetes-validations:
                        - message: must be an integer
                          rule: type(self) == int
                      target:
                        maxLength: 317
                        type: string
                    required:
                    - action
                    - number
                    type: object
                  joining:
                    properties:
                      id:
                        maxLength: 32
                        type: string
                      name:
                        maxLength: 253
                        type: string
                      volumeID:
                        maxLength: 128
                        type: string
                    required:
                    - id
                    - name
                    - volumeID
                    type: object
                  memberImage:
                    properties:
                      container:
                        maxLength: 4096
                        type: string
                      name:
                        maxLength: 1024
                        minLength: 1
                        type: string
                      version:
                        maxLength: 32
                        minLength: 1
                        type: string
                      volumeFormat:
                        format: int32
                        maximum: 2147483647
                        minimum: -2147483647
                        type: integer
                        x-kubernetes-validations:
                        - message: must be an integer
                          rule: type(self) == int
                    required:
                    - name
                    - version
                    type: object
                  migratedVolumes:
                    items:
                      properties:
                        handle:
                          maxLength: 4096
                          type: string
                        member:
                          maxLength: 63
                          type: string
                        memberID:
                          maxLength: 32
                          type: string
                        node:
                          maxLength: 253
                          type: string
                        volume:
                          maxLength: 253
                          type: string
                      required:
                      - member
                      - memberID
                      type: object
                    maxItems: 32
                    type: array
                    x-kubernetes-list-type: atomic
                  move:
                    properties:
                      copyMillis:
                        format: int64
                        maximum: 9007199254740991
                        minimum: -9007199254740991
                        type: integer
                        x-kubernetes-validations:
                        - message: must be an integer
                          rule: type(self) == int
                      fence:
                        maxLength: 16
                        type: string
                    type: object
                  outvotedMembers:
                    items:
                      maxLength: 32
                      type: string
                    maxItems: 32
                    type: array
                    x-kubernetes-list-type: atomic
                  restart:
                    properties:
                      number:
                        format: int64
                        maximum: 9007199254740991
                        minimum: -9007199254740991
                        type: integer
                        x-kubernetes-validations:
                        - message: must be an integer
                          rule: type(self) == int
                      requests:
                        items:
                          properties:
                            source:
                              maxLength: 128
                              type: string
                            value:
                              maxLength: 128
                              type: string
                          required:
                          - source
                          - value
                          type: object
                        maxItems: 32
                        type: array
                        x-kubernetes-list-type: atomic
                    type: object
                  restore:
                    properties:
                      backup:
                        maxLength: 512
                        type: string
                      completionTime:
                        maxLength: 35
                        pattern: ^([0-9]{4}-(0[13578]|1[02])-(0[1-9]|[12][0-9]|3[01])|[0-9]{4}-(0[469]|11)-(0[1-9]|[12][0-9]|30)|[0-9]{4}-02-(0[1-9]|1[0-9]|2[0-8])|([0-9]{2}(0[48]|[2468][048]|[13579][26])|([02468][048]|[13579][26])00)-02-29)T([01][0-9]|2[0-3]):[0-5][0-9]:[0-5][0-9](\.[0-9]{1,9})?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                        type: string
                      epoch:
                        format: int32
                        maximum: 2147483647
                        minimum: -2147483647
                        type: integer
                        x-kubernetes-validations:
                        - message: must be an integer
                          rule: type(self) == int
                      formerClusterID:
                        maxLength: 32
                        type: string
                      formerEpoch:
                        format: int32
                        maximum: 2147483647
                        minimum: -2147483647
                        type: integer
                        x-kubernetes-validations:
                        - message: must be an integer
                          rule: type(self) == int
                      lastRevision:
                        format: int64
                        maximum: 9007199254740991
                        minimum: -9007199254740991
                        type: integer
                        x-kubernetes-validations:
                        - message: must be an integer
                          rule: type(self) == int
                      name:
                        maxLength: 63
                        type: string
                      originUnchecked:
                        type: boolean
                      reached:
                        properties:
                          fromArchive:
                            type: boolean
                          lastSegment:
                            maxLength: 215
                            type: string
                          otherHistory:
                            maxLength: 215
                            type: string
                          revision:
                            format: int64
                            maximum: 9007199254740991
                            minimum: -9007199254740991
                            type: integer
                            x-kubernetes-validations:
                            - message: must be an integer
                              rule: type(self) == int
                          time:
                            maxLength: 35
                            pattern: ^([0-9]{4}-(0[13578]|1[02])-(0[1-9]|[12][0-9]|3[01])|[0-9]{4}-(0[469]|11)-(0[1-9]|[12][0-9]|30)|[0-9]{4}-02-(0[1-9]|1[0-9]|2[0-8])|([0-9]{2}(0[48]|[2468][048]|[13579][26])|([02468][048]|[13579][26])00)-02-29)T([01][0-9]|2[0-3]):[0-5][0-9]:[0-5][0-9](\.[0-9]{1,9})?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                            type: string
                            x-kubernetes-validations:
                            - message: time must be in UTC with six decimal places,
                                such as 2026-01-31T12:00:00.250000Z
                              rule: self.matches('[.][0-9]{6}Z$')
                        required:
                        - revision
                        type: object
                      sha256:
                        maxLength: 64
                        type: string
                      source:
                        enum:
                        - Backup
                        - Survivor
                        type: string
                      startTime:
                        maxLength: 35
                        pattern: ^([0-9]{4}-(0[13578]|1[02])-(0[1-9]|[12][0-9]|3[01])|[0-9]{4}-(0[469]|11)-(0[1-9]|[12][0-9]|30)|[0-9]{4}-02-(0[1-9]|1[0-9]|2[0-8])|([0-9]{2}(0[48]|[2468][048]|[13579][26])|([02468][048]|[13579][26])00)-02-29)T([01][0-9]|2[0-3]):[0-5][0-9]:[0-5][0-9](\.[0-9]{1,9})?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                        type: string
                      survivor:
                        maxLength: 16
                        type: string
                      uid:
                        maxLength: 64
                        type: string
                    required:
                    - name
                    - source
                    - uid
                    type: object
                  rewind:
                    properties:
                      clusterID:
                        maxLength: 32
                        type: string
                      holders:
                        items:
                          maxLength: 32
                          type: string
                        maxItems: 32
                        type: array
                        x-kubernetes-list-type: atomic
                      revision:
                        format: int64
                        maximum: 9007199254740991
                        minimum: -9007199254740991
                        type: integer
                        x-kubernetes-validations:
                        - message: must be an integer
                          rule: type(self) == int
                    required:
                    - clusterID
                    - revision
                    type: object
                  rolledBack:
                    items:
                      maxLength: 64
                      type: string
                    maxItems: 8
                    type: array
                    x-kubernetes-list-type: atomic
                  usersManaged:
                    type: boolean
                  version:
                    maxLength: 32
                    type: string
                  volumesOwned:
                    type: boolean
                type: object
              recoveryPoint:
                description: 'The newest backup, the archive and the last successful
                  drill: what a disaster would leave.'
                properties:
                  archive:
                    description: |-
                      What the archive adds to the backups. Current: new writes are archived, and can be restored.
                      Interrupted: the archiver does not work, and the writes up to the end of the archive can be
                      restored. None: no archive is known to continue a backup.
                    enum:
                    - Current
                    - Interrupted
                    - None
                    type: string
                  archiveInterval:
                    description: How often new writes are archived. Set only while
                      `archive` is Current.
                    maxLength: 22
                    pattern: ^([0-9]{1,4}d)?([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$
                    type: string
                    x-kubernetes-validations:
                    - message: must be a duration, such as 5s
                      rule: (self != '' && self.matches('^([0-9]{1,4}d)?([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$'))
                  backup:
                    description: Name of the newest verified EtcdBackup. Not set before
                      the first one.
                    maxLength: 253
                    type: string
                  backupTime:
                    description: When that backup began to read the data.
                    maxLength: 35
                    pattern: ^([0-9]{4}-(0[13578]|1[02])-(0[1-9]|[12][0-9]|3[01])|[0-9]{4}-(0[469]|11)-(0[1-9]|[12][0-9]|30)|[0-9]{4}-02-(0[1-9]|1[0-9]|2[0-8])|([0-9]{2}(0[48]|[2468][048]|[13579][26])|([02468][048]|[13579][26])00)-02-29)T([01][0-9]|2[0-3]):[0-5][0-9]:[0-5][0-9](\.[0-9]{1,9})?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                  check:
                    description: |-
                      Set if `backup` and `archive` do not tell what a disaster would leave. Pending: the store, its
                      keys or `spec.bootstrap` is not checked as it is now. Failed: a recovery would not reach the
                      newest state.
                    enum:
                    - Pending
                    - Failed
                    type: string
                  lastSuccessfulDrillTime:
                    description: When a drill last restored the data that was backed
                      up, with the present store, keys and `spec.bootstrap`.
                    maxLength: 35
                    pattern: ^([0-9]{4}-(0[13578]|1[02])-(0[1-9]|[12][0-9]|3[01])|[0-9]{4}-(0[469]|11)-(0[1-9]|[12][0-9]|30)|[0-9]{4}-02-(0[1-9]|1[0-9]|2[0-8])|([0-9]{2}(0[48]|[2468][048]|[13579][26])|([02468][048]|[13579][26])00)-02-29)T([01][0-9]|2[0-3]):[0-5][0-9]:[0-5][0-9](\.[0-9]{1,9})?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                  scheduled:
                    description: Whether an EtcdBackupSchedule names this cluster,
                      even a suspended one.
                    type: boolean
                required:
                - archive
                type: object
              replicas:
                description: Number of member pods.
                format: int32
                maximum: 2147483647
                minimum: -2147483647
                type: integer
                x-kubernetes-validations:
                - message: must be an integer
                  rule: type(self) == int
              request:
                description: The current or most recent request of `kubectl quorate
                  defrag` or `move-leader`.
                properties:
                  defragmentations:
                    description: For Defragment, the members and the sizes of their
                      databases.
                    items:
                      description: MemberDefragmentation is the requested defragmentation
                        of one member.
                      properties:
                        member:
                          description: Name of the member.
                          maxLength: 253
                          type: string
                        number:
                          description: Sequence number of this defragmentation since
                            the member started.
                          format: int64
                          maximum: 9007199254740991
                          minimum: -9007199254740991
                          type: integer
                          x-kubernetes-validations:
                          - message: must be an integer
                            rule: type(self) == int
                        sizeAfterBytes:
                          description: Size of the database afterwards. Not set until
                            the member is defragmented.
                          format: int64
                          maximum: 9007199254740991
                          minimum: -9007199254740991
                          type: integer
                          x-kubernetes-validations:
                          - message: must be an integer
                            rule: type(self) == int
                        sizeBeforeBytes:
                          description: Size of the database when the request was accepted.
                          format: int64
                          maximum: 9007199254740991
                          minimum: -9007199254740991
                          type: integer
                          x-kubernetes-validations:
                          - message: must be an integer
                            rule: type(self) == int
                      required:
                      - member
                      - number
                      type: object
                    maxItems: 32
                    type: array
                    x-kubernetes-list-type: atomic
                  lastUpdateTime:
                    description: When the request last advanced or ended.
                    maxLength: 35
                    pattern: ^([0-9]{4}-(0[13578]|1[02])-(0[1-9]|[12][0-9]|3[01])|[0-9]{4}-(0[469]|11)-(0[1-9]|[12][0-9]|30)|[0-9]{4}-02-(0[1-9]|1[0-9]|2[0-8])|([0-9]{2}(0[48]|[2468][048]|[13579][26])|([02468][048]|[13579][26])00)-02-29)T([01][0-9]|2[0-3]):[0-5][0-9]:[0-5][0-9](\.[0-9]{1,9})?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                  leader:
                    description: For MoveLeader, the member to which leadership moves.
                    maxLength: 253
                    type: string
                  message:
                    description: The last step, or why the request failed and what
                      to do.
                    maxLength: 2048
                    type: string
                  phase:
                    description: Running, Completed or Failed. A failed request is
                      not retried.
                    enum:
                    - Running
                    - Completed
                    - Failed
                    type: string
                  value:
                    description: The value of the annotation etcd.quorate.dev/request.
                    maxLength: 253
                    type: string
                required:
                - lastUpdateTime
                - phase
                - value
                type: object
              selector:
                description: Label selector of the member pods, for `kubectl scale`
                  and autoscalers.
                maxLength: 512
                type: string
              serviceName:
                description: Name of the Service that clients use, on port 2379.
                maxLength: 63
                type: string
              timeline:
                description: |-
                  The history of the data, as the volumes record it. Its ID is `clusterID`. During an in-place
                  restore, it is the timeline that is being replaced.
                properties:
                  ancestors:
                    description: IDs of the timeline that the data came from, of its
                      parent, and so on.
                    items:
                      maxLength: 32
                      type: string
                    maxItems: 32
                    type: array
                    x-kubernetes-list-type: atomic
                  firstRevision:
                    description: Revision at which the timeline began to serve.
                    format: int64
                    maximum: 9007199254740991
                    minimum: -9007199254740991
                    type: integer
                    x-kubernetes-validations:
                    - message: must be an integer
                      rule: type(self) == int
                  forkRevision:
                    description: Last revision of the data with which the timeline
                      began. Not set if it began empty.
                    format: int64
                    maximum: 9007199254740991
                    minimum: -9007199254740991
                    type: integer
                    x-kubernetes-validations:
                    - message: must be an integer
                      rule: type(self) == int
                  id:
                    description: ID of the timeline. It is the etcd cluster ID, in
                      hexadecimal.
                    maxLength: 32
                    type: string
                  lineage:
                    description: ID of the first timeline from which this one descends.
                    maxLength: 32
                    type: string
                  recoveries:
                    description: How many of the first `ancestors` ended with a recovery
                      from a survivor.
                    format: int32
                    maximum: 2147483647
                    minimum: -2147483647
                    type: integer
                    x-kubernetes-validations:
                    - message: must be an integer
                      rule: type(self) == int
                  replaced:
                    description: IDs of the timelines that in-place restores have
                      ended, newest first.
                    items:
                      maxLength: 32
                      type: string
                    maxItems: 32
                    type: array
                    x-kubernetes-list-type: atomic
                  request:
                    description: The object that asked for the timeline.
                    properties:
                      kind:
                        description: EtcdCluster or EtcdRestore.
                        maxLength: 253
                        type: string
                      name:
                        description: Name of the object.
                        maxLength: 253
                        type: string
                      uid:
                        description: UID of the object.
                        maxLength: 253
                        type: string
                    required:
                    - kind
                    - name
                    - uid
                    type: object
                required:
                - id
                - lineage
                type: object
              version:
                description: The etcd version that every member has reached.
                maxLength: 32
                type: string
              versionPath:
                description: |-
                  The etcd versions that the members have yet to reach, in order, such as
                  ["3.6.18", "3.7.5"]. The last is for spec.version. Empty unless the version is
                  changing.
                items:
                  maxLength: 32
                  type: string
                maxItems: 16
                type: array
                x-kubernetes-list-type: atomic
              voters:
                description: Number of voting members. Without a quorum, it is an
                  estimate.
                format: int32
                maximum: 2147483647
                minimum: -2147483647
                type: integer
                x-kubernetes-validations:
                - message: must be an integer
                  rule: type(self) == int
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - fieldPath: .metadata
          message: metadata.name must be at most 52 characters, because pod names
            add a suffix to it and a DNS label is limited to 63; choose a shorter
            name
          reason: FieldValueInvalid
          rule: size(self.metadata.name) <= 52
        - fieldPath: .metadata
          message: metadata.name must not contain dots, because it becomes one label
            of each pod's DNS name; use dashes
          reason: FieldValueInvalid
          rule: '!self.metadata.name.contains(''.'')'
        - fieldPath: .metadata
          message: metadata.name must start with a letter, because a Service is named
            after it; put a letter first
          reason: FieldValueInvalid
          rule: '!self.metadata.name.matches(''^[0-9]'')'
        - fieldPath: .spec.storage
          message: spec.storage.storageClassName cannot be removed, because the members'
            volumes use that class; set it back, or specify the class to move them
            to
          rule: '!has(oldSelf.status) || !has(oldSelf.status.clusterID) || !has(oldSelf.spec.storage.storageClassName)
            || has(self.spec.storage.storageClassName)'
    selectableFields:
    - jsonPath: .status.clusterID
    served: true
    storage: true
    subresources:
      scale:
        labelSelectorPath: .status.selector
        specReplicasPath: .spec.replicas
        statusReplicasPath: .status.replicas
      status: {}
