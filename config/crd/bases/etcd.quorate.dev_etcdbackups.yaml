---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: etcdbackups.etcd.quorate.dev
spec:
  group: etcd.quorate.dev
  names:
    categories:
    - quorate
    kind: EtcdBackup
    listKind: EtcdBackupList
    plural: etcdbackups
    singular: etcdbackup
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - description: The EtcdCluster that is backed up.
      jsonPath: .spec.clusterName
      name: Cluster
      type: string
    - description: The Secret of the external etcd that is backed up.
      jsonPath: .spec.external.secretName
      name: External
      priority: 1
      type: string
    - description: Complete, the current step, or why it failed.
      jsonPath: .status.conditions[?(@.type=="Complete")].reason
      name: Status
      type: string
    - description: How much of the database is copied, while the backup runs.
      jsonPath: .status.progress.percent
      name: Percent
      type: integer
    - description: Every write up to this revision is in the backup.
      jsonPath: .status.revision
      name: Revision
      type: integer
    - description: Size of the database.
      jsonPath: .status.displaySize
      name: Size
      type: string
    - description: How the backup was verified.
      jsonPath: .status.verified
      name: Verified
      type: string
    - description: The EtcdBackupStore with the data.
      jsonPath: .status.storeName
      name: Store
      priority: 1
      type: string
    - description: The timeline of the data.
      jsonPath: .status.clusterID
      name: Timeline
      priority: 1
      type: string
    - description: Age of the data.
      jsonPath: .status.startTime
      name: Started
      priority: 1
      type: date
    - description: When retention deletes this expired backup, in UTC.
      jsonPath: .status.deletionTime
      name: Deletion
      priority: 1
      type: string
    - description: Time since the object was created.
      jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          EtcdBackup is one backup of one cluster. It is complete once it is verified: read back
          from the store, or restored. Deleting the cluster does not delete the EtcdBackup.
          Deleting the EtcdBackup does not delete its data in the store. To delete both the object
          and its data, annotate it with etcd.quorate.dev/delete-data=true.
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
            description: What to back up, and where to store it.
            properties:
              clusterName:
                description: Name of the EtcdCluster to back up, in the same namespace.
                  Set either this or `external`.
                maxLength: 52
                minLength: 1
                pattern: ^[^.]*$
                type: string
              compression:
                default: Zstd
                description: 'How the backup is compressed: Zstd or None. Default:
                  Zstd.'
                enum:
                - Zstd
                - None
                type: string
              external:
                description: An etcd to back up that Quorate does not run. Set either
                  this or `clusterName`.
                properties:
                  endpoints:
                    description: |-
                      Client URLs of the members of one etcd cluster, such as https://10.0.0.10:2379. List
                      each member, not a load balancer. Pods must be able to reach them. No default.
                    items:
                      maxLength: 270
                      type: string
                      x-kubernetes-validations:
                      - message: each entry must be one URL with a scheme and a port,
                          and without a path or a final slash, such as https://10.0.0.10:2379
                        rule: self.matches(r'^https?://([A-Za-z0-9][-A-Za-z0-9.]*|\[[0-9A-Fa-f:.]+\]):[0-9]{1,5}$')
                    maxItems: 9
                    minItems: 1
                    type: array
                    x-kubernetes-list-type: set
                  secretName:
                    description: |-
                      Secret in the same namespace. Its key `endpoints` lists the URLs for which it may be
                      used, and its key `stores` the EtcdBackupStores that may receive its data, separated by
                      commas or white space. Other keys, as far as etcd needs them: ca.crt,
                      tls.crt and tls.key, username and password. In stores and metrics, this etcd has the
                      name external.SECRETNAME. No default.
                    maxLength: 43
                    pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                    type: string
                  verifyWith:
                    description: |-
                      Minor release of the etcd that verifies a backup, such as "3.6": the release that this
                      etcd runs, or the next one. Required with verification Restore, otherwise unused.
                    enum:
                    - "3.5"
                    - "3.6"
                    - "3.7"
                    maxLength: 8
                    type: string
                required:
                - endpoints
                - secretName
                type: object
              job:
                description: Metadata, scheduling, resources and user of the pods
                  of the backup's Jobs.
                properties:
                  affinity:
                    description: |-
                      Affinity of the pods; `{}` allows every node. Default: the node affinity of the members,
                      unless `nodeSelector` is set.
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
                        description: 'Annotations to add, at most 64. Default: none.
                          The prefix etcd.quorate.dev/ is reserved.'
                        maxProperties: 64
                        type: object
                        x-kubernetes-validations:
                        - message: spec.job.metadata.annotations must not set this
                            name, which Quorate or Kubernetes sets; choose another
                            key
                          messageExpression: '''spec.job.metadata.annotations must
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
                        - message: spec.job.metadata.annotations must not set this
                            name, because such a key can grant an identity; set it
                            in spec.jobs.metadata of the EtcdCluster
                          messageExpression: '''spec.job.metadata.annotations must
                            not set %s, because such a key can grant an identity;
                            set it in spec.jobs.metadata of the EtcdCluster''.format([self.filter(k,
                            (k.contains(''/'') || k == ''aadpodidbinding'') && k !=
                            ''app.kubernetes.io/version'' && !(k == ''linkerd.io/inject''
                            && self[k] == ''disabled'') && !(k == ''sidecar.istio.io/inject''
                            && self[k] == ''false''))[0]])'
                          rule: '!self.exists(k, (k.contains(''/'') || k == ''aadpodidbinding'')
                            && k != ''app.kubernetes.io/version'' && !(k == ''linkerd.io/inject''
                            && self[k] == ''disabled'') && !(k == ''sidecar.istio.io/inject''
                            && self[k] == ''false''))'
                        - message: spec.job.metadata.annotations must not set this
                            name, which is no valid key; use a name such as team or
                            example.com/team
                          messageExpression: '''spec.job.metadata.annotations must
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
                        - message: spec.job.metadata.labels must not set this name,
                            which Quorate or Kubernetes sets; choose another key
                          messageExpression: '''spec.job.metadata.labels must not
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
                        - message: spec.job.metadata.labels must not set this name,
                            because such a key can grant an identity; set it in spec.jobs.metadata
                            of the EtcdCluster
                          messageExpression: '''spec.job.metadata.labels must not
                            set %s, because such a key can grant an identity; set
                            it in spec.jobs.metadata of the EtcdCluster''.format([self.filter(k,
                            (k.contains(''/'') || k == ''aadpodidbinding'') && k !=
                            ''app.kubernetes.io/version'' && !(k == ''linkerd.io/inject''
                            && self[k] == ''disabled'') && !(k == ''sidecar.istio.io/inject''
                            && self[k] == ''false''))[0]])'
                          rule: '!self.exists(k, (k.contains(''/'') || k == ''aadpodidbinding'')
                            && k != ''app.kubernetes.io/version'' && !(k == ''linkerd.io/inject''
                            && self[k] == ''disabled'') && !(k == ''sidecar.istio.io/inject''
                            && self[k] == ''false''))'
                        - message: spec.job.metadata.labels must not set this name,
                            which is no valid key; use a name such as team or example.com/team
                          messageExpression: '''spec.job.metadata.labels must not
                            set %s, which is no valid key; use a name such as team
                            or example.com/team''.format([self.filter(k, !k.matches(''^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$''))[0]])'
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
                    - message: job.priorityClassName must not be a system class, with
                        which a Job could preempt the members and almost any other
                        pod; choose another class, or remove it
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
                  schedulerName:
                    description: 'Name of the scheduler that places the pods. Default:
                      that of the members.'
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
                        runAsGroup and fsGroup must be above 0, and runAsNonRoot must
                        not be false; correct or remove them'
                      rule: (!has(self.runAsNonRoot) || self.runAsNonRoot) && (!has(self.runAsUser)
                        || self.runAsUser > 0) && (!has(self.runAsGroup) || self.runAsGroup
                        > 0) && (!has(self.fsGroup) || self.fsGroup > 0)
                    - fieldPath: .seccompProfile
                      message: job.securityContext.seccompProfile.type must be RuntimeDefault,
                        because only the EtcdCluster can choose another profile; remove
                        it
                      rule: '!has(self.seccompProfile) || self.seccompProfile.type
                        == ''RuntimeDefault'''
                  tolerations:
                    description: 'Tolerations to add to those of the members. Default:
                      none.'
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
              maxBytesPerSecond:
                anyOf:
                - type: integer
                - type: string
                description: |-
                  Maximum rate at which the database is read, in bytes per second, such as 64Mi; between
                  1Mi and 1Ti. The same limit applies to reading the backup back. While the cluster is
                  busy, a backup slows down by itself, to 16Mi. Default: no limit.
                maxLength: 20
                maximum: 9007199254740991
                minimum: 0
                pattern: ^[1-9][0-9]{0,14}(k|M|G|T|Ki|Mi|Gi|Ti)?$
                x-kubernetes-int-or-string: true
                x-kubernetes-validations:
                - message: maxBytesPerSecond must be a whole number of bytes, with
                    or without a suffix, such as 64Mi
                  rule: string(self).matches('^[1-9][0-9]{0,14}(k|M|G|T|Ki|Mi|Gi|Ti)?$')
                - message: maxBytesPerSecond must be between 1Mi and 1Ti, because
                    etcd cannot reuse free pages while the database is read, so reading
                    must not take too long
                  rule: string(self).matches('[eE]') || !isQuantity(string(self))
                    || [quantity(string(self))].all(q, q.compareTo(quantity('1Mi'))
                    >= 0 && q.compareTo(quantity('1Ti')) <= 0)
              storeName:
                description: |-
                  Name of the EtcdBackupStore to write to, in the same namespace. The backup is encrypted and
                  signed as that store says. Default: `spec.storeName` of the EtcdCluster.
                maxLength: 52
                pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                type: string
              timeout:
                description: |-
                  Time limit for the backup, including all attempts, such as 2h; between 1m and 240h.
                  Default: 6h.
                maxLength: 22
                pattern: ^([0-9]{1,4}d)?([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$
                type: string
                x-kubernetes-validations:
                - message: timeout must be between 1m and 240h, in days, hours, minutes
                    and seconds such as 2h
                  rule: '(self != '''' && self.matches(''^([0-9]{1,4}d)?([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$''))
                    && (duration(self.replace(''d'', ''h'')).getSeconds() + (self.contains(''d'')
                    ? int(self.split(''d'')[0]) * 23 * 3600 : 0)) >= duration(''1m'').getSeconds()
                    && (duration(self.replace(''d'', ''h'')).getSeconds() + (self.contains(''d'')
                    ? int(self.split(''d'')[0]) * 23 * 3600 : 0)) <= duration(''240h'').getSeconds()'
              verification:
                default: Hash
                description: |-
                  How the backup is verified. Hash: Quorate reads it back from the store and compares it.
                  Restore: Quorate restores it from the store, starts etcd on it, and compares the hash of
                  its keys with the cluster's. Restore needs space on the node for twice the size of the
                  database. Default: Hash.
                enum:
                - Hash
                - Restore
                type: string
              whenExpired:
                default: Retain
                description: |-
                  What happens to the data when retention deletes this backup. Delete: the data is deleted
                  first. Retain: the data stays in the store. If you or another tool delete the object,
                  the data stays. Default: Retain.
                enum:
                - Retain
                - Delete
                type: string
              withoutQuorum:
                description: |-
                  Whether to back up without a quorum, from the member with the most data. The backup then
                  lacks writes that only other members have. You can set this later, on a backup that is
                  waiting. Default: false; the backup waits for a quorum.
                type: boolean
            type: object
            x-kubernetes-validations:
            - message: spec.clusterName and spec.storeName are immutable, because
                a backup cannot be moved; create another EtcdBackup
              rule: '(has(self.clusterName) ? self.clusterName : "") == (has(oldSelf.clusterName)
                ? oldSelf.clusterName : "") && (has(self.storeName) ? self.storeName
                : "") == (has(oldSelf.storeName) ? oldSelf.storeName : "")'
            - message: spec.compression and spec.verification are immutable, because
                the backup was written with them; create another EtcdBackup
              rule: '(has(self.compression) ? self.compression : ''Zstd'') == (has(oldSelf.compression)
                ? oldSelf.compression : ''Zstd'') && (has(self.verification) ? self.verification
                : ''Hash'') == (has(oldSelf.verification) ? oldSelf.verification :
                ''Hash'')'
            - message: set exactly one of spec.clusterName and spec.external
              rule: has(self.clusterName) != has(self.external)
            - fieldPath: .external
              message: spec.external is immutable, because it says where the data
                comes from; create another EtcdBackup
              rule: '!has(self.external) || !has(oldSelf.external) || self.external
                == oldSelf.external'
            - fieldPath: .external
              message: verification Restore needs spec.external.verifyWith; set it
                to the minor release of that etcd, such as 3.6
              rule: '!has(self.external) || has(self.external.verifyWith) || !has(self.verification)
                || self.verification != ''Restore'''
            - fieldPath: .storeName
              message: spec.storeName is required with spec.external, because there
                is no EtcdCluster to name the store; set it to an EtcdBackupStore
              rule: '!has(self.external) || has(self.storeName)'
          status:
            default: {}
            description: Progress and result of the backup.
            properties:
              clusterID:
                description: ID of the cluster, in hexadecimal digits.
                type: string
              completionTime:
                description: When the backup completed.
                maxLength: 35
                pattern: ^([0-9]{4}-(0[13578]|1[02])-(0[1-9]|[12][0-9]|3[01])|[0-9]{4}-(0[469]|11)-(0[1-9]|[12][0-9]|30)|[0-9]{4}-02-(0[1-9]|1[0-9]|2[0-8])|([0-9]{2}(0[48]|[2468][048]|[13579][26])|([02468][048]|[13579][26])00)-02-29)T([01][0-9]|2[0-3]):[0-5][0-9]:[0-5][0-9](\.[0-9]{1,9})?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                type: string
              conditions:
                description: Whether the backup is complete and verified.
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
                maxItems: 16
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              confirmedBy:
                description: |-
                  A second member that had the same data as the member that was backed up. Empty if there
                  is none, as in a single-member cluster.
                type: string
              deletionTime:
                description: |-
                  When the retention of that schedule deletes this backup: a day after no rule kept it any more.
                  Not set while a rule keeps it.
                maxLength: 35
                pattern: ^([0-9]{4}-(0[13578]|1[02])-(0[1-9]|[12][0-9]|3[01])|[0-9]{4}-(0[469]|11)-(0[1-9]|[12][0-9]|30)|[0-9]{4}-02-(0[1-9]|1[0-9]|2[0-8])|([0-9]{2}(0[48]|[2468][048]|[13579][26])|([02468][048]|[13579][26])00)-02-29)T([01][0-9]|2[0-3]):[0-5][0-9]:[0-5][0-9](\.[0-9]{1,9})?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                type: string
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
              displaySize:
                description: |-
                  `sizeBytes` for people, such as 1.5GiB, because a column of `kubectl get` cannot format a
                  number. The format can change.
                maxLength: 32
                type: string
              duration:
                description: Time taken to read the database, write it to the store
                  and verify it, such as 1m30s.
                maxLength: 32
                pattern: ^(([0-9]{1,5}h)?([1-5]?[0-9]m)?[1-5]?[0-9]([.][0-9]{1,3})?s|[0-9]{1,3}ms)$
                type: string
              etcdVersion:
                description: Version of etcd that wrote the data.
                type: string
              hashKV:
                description: |-
                  etcd's hash of all keys, computed before the database was read. A restored cluster has
                  the same hash until it compacts its history.
                properties:
                  compactRevision:
                    description: |-
                      The revision up to which the history was compacted. Hashes are comparable only if this
                      revision is the same.
                    format: int64
                    maximum: 9007199254740991
                    minimum: -9007199254740991
                    type: integer
                    x-kubernetes-validations:
                    - message: must be an integer
                      rule: type(self) == int
                  hash:
                    description: The 32-bit hash, as `etcdctl endpoint hashkv` prints
                      it.
                    format: int64
                    maximum: 9007199254740991
                    minimum: -9007199254740991
                    type: integer
                    x-kubernetes-validations:
                    - message: must be an integer
                      rule: type(self) == int
                  revision:
                    description: The revision up to which the keys were hashed.
                    format: int64
                    maximum: 9007199254740991
                    minimum: -9007199254740991
                    type: integer
                    x-kubernetes-validations:
                    - message: must be an integer
                      rule: type(self) == int
                required:
                - compactRevision
                - hash
                - revision
                type: object
              location:
                description: URL of the data in the store.
                type: string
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
                description: The operator that manages this backup, as namespace/name.
                maxLength: 317
                type: string
              progress:
                description: The copy of the database from the member to the store.
                  Not set before and after it, nor for an external etcd.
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
              readBackDuration:
                description: |-
                  The part of `duration` spent reading the backup back from the store and comparing it.
                  The remaining time goes to hashing the cluster's keys and, with verification Restore, to
                  the restore.
                maxLength: 32
                pattern: ^(([0-9]{1,5}h)?([1-5]?[0-9]m)?[1-5]?[0-9]([.][0-9]{1,3})?s|[0-9]{1,3}ms)$
                type: string
              record:
                description: 'The operator''s private bookkeeping. It can change in
                  any release: do not read or edit it.'
                properties:
                  exempt:
                    type: boolean
                  jobDefaults:
                    properties:
                      affinity:
                        properties:
                          nodeAffinity:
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
                        items:
                          properties:
                            name:
                              type: string
                            value:
                              type: string
                            valueFrom:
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
                                fileKeyRef:
                                  properties:
                                    key:
                                      type: string
                                    optional:
                                      default: false
                                      type: boolean
                                    path:
                                      type: string
                                    volumeName:
                                      type: string
                                  required:
                                  - key
                                  - path
                                  - volumeName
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
                      imagePullPolicy:
                        enum:
                        - Always
                        - IfNotPresent
                        - Never
                        type: string
                      imagePullSecrets:
                        items:
                          properties:
                            name:
                              default: ""
                              type: string
                          type: object
                          x-kubernetes-map-type: atomic
                        maxItems: 16
                        type: array
                        x-kubernetes-list-map-keys:
                        - name
                        x-kubernetes-list-type: map
                      metadata:
                        properties:
                          annotations:
                            additionalProperties:
                              type: string
                            type: object
                          labels:
                            additionalProperties:
                              type: string
                            type: object
                        type: object
                      nodeSelector:
                        additionalProperties:
                          type: string
                        maxProperties: 32
                        type: object
                      priorityClassName:
                        maxLength: 253
                        pattern: ^([a-z0-9]([-a-z0-9.]*[a-z0-9])?)?$
                        type: string
                      resources:
                        properties:
                          claims:
                            items:
                              properties:
                                name:
                                  type: string
                                request:
                                  type: string
                              required:
                              - name
                              type: object
                            type: array
                            x-kubernetes-list-map-keys:
                            - name
                            x-kubernetes-list-type: map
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
                      runtimeClassName:
                        maxLength: 253
                        minLength: 1
                        pattern: ^([a-z0-9]([-a-z0-9.]*[a-z0-9])?)?$
                        type: string
                      schedulerName:
                        maxLength: 253
                        pattern: ^([a-z0-9]([-a-z0-9.]*[a-z0-9])?)?$
                        type: string
                      securityContext:
                        properties:
                          appArmorProfile:
                            properties:
                              localhostProfile:
                                type: string
                              type:
                                type: string
                            required:
                            - type
                            type: object
                          fsGroup:
                            format: int64
                            maximum: 9007199254740991
                            minimum: -9007199254740991
                            type: integer
                            x-kubernetes-validations:
                            - message: must be an integer
                              rule: type(self) == int
                          fsGroupChangePolicy:
                            type: string
                          runAsGroup:
                            format: int64
                            maximum: 9007199254740991
                            minimum: -9007199254740991
                            type: integer
                            x-kubernetes-validations:
                            - message: must be an integer
                              rule: type(self) == int
                          runAsNonRoot:
                            type: boolean
                          runAsUser:
                            format: int64
                            maximum: 9007199254740991
                            minimum: -9007199254740991
                            type: integer
                            x-kubernetes-validations:
                            - message: must be an integer
                              rule: type(self) == int
                          seLinuxChangePolicy:
                            type: string
                          seLinuxOptions:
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
                            properties:
                              localhostProfile:
                                type: string
                              type:
                                type: string
                            required:
                            - type
                            type: object
                          supplementalGroups:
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
                            type: string
                          sysctls:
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
                            not be false, which the restricted Pod Security level
                            forbids; remove it
                          rule: '!has(self.runAsNonRoot) || self.runAsNonRoot'
                        - fieldPath: .runAsUser
                          message: spec.podTemplate.securityContext.runAsUser must
                            not be 0, which the restricted Pod Security level forbids;
                            use another user or remove it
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
                          message: spec.podTemplate.securityContext.sysctls is not
                            supported by this release of Quorate; remove it
                          rule: '!has(self.sysctls) || size(self.sysctls) == 0'
                        - fieldPath: .windowsOptions
                          message: spec.podTemplate.securityContext.windowsOptions
                            must not be set, because members run on Linux; remove
                            it
                          rule: '!has(self.windowsOptions)'
                        - fieldPath: .seLinuxOptions
                          message: spec.podTemplate.securityContext.seLinuxOptions
                            must not set a user, a role, or a type other than container_t,
                            container_init_t, container_kvm_t or container_engine_t,
                            which the restricted Pod Security level forbids; remove
                            them
                          rule: '!has(self.seLinuxOptions) || ((!has(self.seLinuxOptions.user)
                            || self.seLinuxOptions.user == '''') && (!has(self.seLinuxOptions.role)
                            || self.seLinuxOptions.role == '''') && (!has(self.seLinuxOptions.type)
                            || self.seLinuxOptions.type in ['''', ''container_t'',
                            ''container_init_t'', ''container_kvm_t'', ''container_engine_t'']))'
                      serviceAccountName:
                        maxLength: 253
                        pattern: ^([a-z0-9]([-a-z0-9.]*[a-z0-9])?)?$
                        type: string
                      terminationGracePeriodSeconds:
                        format: int64
                        maximum: 600
                        minimum: 10
                        type: integer
                        x-kubernetes-validations:
                        - message: must be an integer
                          rule: type(self) == int
                      tolerations:
                        items:
                          properties:
                            effect:
                              type: string
                            key:
                              type: string
                            operator:
                              type: string
                            tolerationSeconds:
                              format: int64
                              maximum: 9007199254740991
                              minimum: -9007199254740991
                              type: integer
                              x-kubernetes-validations:
                              - message: must be an integer
                                rule: type(self) == int
                            value:
                              type: string
                          type: object
                        maxItems: 64
                        type: array
                        x-kubernetes-list-type: atomic
                      topologySpreadConstraints:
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
                            maxSkew:
                              format: int32
                              maximum: 2147483647
                              minimum: -2147483647
                              type: integer
                              x-kubernetes-validations:
                              - message: must be an integer
                                rule: type(self) == int
                            minDomains:
                              format: int32
                              maximum: 2147483647
                              minimum: -2147483647
                              type: integer
                              x-kubernetes-validations:
                              - message: must be an integer
                                rule: type(self) == int
                            nodeAffinityPolicy:
                              type: string
                            nodeTaintsPolicy:
                              type: string
                            topologyKey:
                              type: string
                            whenUnsatisfiable:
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
                  jobUID:
                    maxLength: 64
                    type: string
                  maybePartlyDeleted:
                    type: boolean
                type: object
              revision:
                description: Every write up to this revision is in the backup.
                format: int64
                maximum: 9007199254740991
                minimum: -9007199254740991
                type: integer
                x-kubernetes-validations:
                - message: must be an integer
                  rule: type(self) == int
              saveDuration:
                description: |-
                  The part of `duration` spent copying the database from the member to the store, such as
                  45s.
                maxLength: 32
                pattern: ^(([0-9]{1,5}h)?([1-5]?[0-9]m)?[1-5]?[0-9]([.][0-9]{1,3})?s|[0-9]{1,3}ms)$
                type: string
              scheduleName:
                description: |-
                  Name of the EtcdBackupSchedule that made this backup. Unlike a label, the author of an
                  EtcdBackup cannot set it.
                maxLength: 253
                type: string
              sha256:
                description: SHA-256 of the database, in hexadecimal digits.
                type: string
              sizeBytes:
                description: Size of the database, in bytes.
                format: int64
                maximum: 9007199254740991
                minimum: -9007199254740991
                type: integer
                x-kubernetes-validations:
                - message: must be an integer
                  rule: type(self) == int
              startTime:
                description: When the backup started.
                maxLength: 35
                pattern: ^([0-9]{4}-(0[13578]|1[02])-(0[1-9]|[12][0-9]|3[01])|[0-9]{4}-(0[469]|11)-(0[1-9]|[12][0-9]|30)|[0-9]{4}-02-(0[1-9]|1[0-9]|2[0-8])|([0-9]{2}(0[48]|[2468][048]|[13579][26])|([02468][048]|[13579][26])00)-02-29)T([01][0-9]|2[0-3]):[0-5][0-9]:[0-5][0-9](\.[0-9]{1,9})?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                type: string
              storeName:
                description: Name of the EtcdBackupStore with which the backup started.
                maxLength: 253
                type: string
              storeURL:
                description: URL of that store. The data is read and deleted only
                  through a store with this URL.
                maxLength: 512
                type: string
              storedSizeBytes:
                description: Size of the data in the store, after compression and
                  encryption, in bytes.
                format: int64
                maximum: 9007199254740991
                minimum: -9007199254740991
                type: integer
                x-kubernetes-validations:
                - message: must be an integer
                  rule: type(self) == int
              timeline:
                description: The timeline of the data, as the manifest in the store
                  records it.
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
              verified:
                description: 'How the backup was verified: Hash or Restore.'
                enum:
                - Hash
                - Restore
                type: string
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - fieldPath: .metadata
          message: metadata.name must be at most 52 characters, because Jobs are named
            after it; choose a shorter name
          reason: FieldValueInvalid
          rule: size(self.metadata.name) <= 52
        - fieldPath: .metadata
          message: metadata.name must not contain dots, because pods are named after
            it; use dashes
          reason: FieldValueInvalid
          rule: '!self.metadata.name.contains(''.'')'
    selectableFields:
    - jsonPath: .spec.clusterName
    - jsonPath: .spec.external.secretName
    served: true
    storage: true
    subresources:
      status: {}
