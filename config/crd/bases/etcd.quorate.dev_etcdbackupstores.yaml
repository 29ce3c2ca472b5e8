---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: etcdbackupstores.etcd.quorate.dev
spec:
  group: etcd.quorate.dev
  names:
    categories:
    - quorate
    kind: EtcdBackupStore
    listKind: EtcdBackupStoreList
    plural: etcdbackupstores
    singular: etcdbackupstore
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - description: Where the backups are.
      jsonPath: .spec.url
      name: URL
      type: string
    - description: Whether the last check succeeded.
      jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: Ready
      type: string
    - description: Writable, Readable, or what is wrong.
      jsonPath: .status.conditions[0].reason
      name: Reason
      type: string
    - description: The Secret with the encryption keys.
      jsonPath: .spec.encryption.secretName
      name: Encryption
      type: string
    - description: The Secret with the signing key.
      jsonPath: .spec.signing.secretName
      name: Signing
      type: string
    - description: Time since the last check.
      jsonPath: .status.lastCheckTime
      name: Checked
      priority: 1
      type: date
    - description: Time since the object was created.
      jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          EtcdBackupStore says where backups are stored, and which keys protect them. Clusters,
          schedules, backups and restores in its namespace refer to it by name. Deleting it deletes
          no data.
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
            description: Location, credentials and keys.
            properties:
              addressingStyle:
                description: |-
                  Where S3 URLs have the bucket. Path: in the path, as most stores other than Amazon S3 need.
                  VirtualHosted: in the host name. Default: Path if the Secret has an endpoint, otherwise
                  VirtualHosted.
                enum:
                - Path
                - VirtualHosted
                type: string
              encryption:
                description: |-
                  Keys that encrypt every new backup. An unencrypted backup is then restored only by name,
                  with `allowUnprotected`. A bucket needs either this or `unencrypted`. Default: no keys.
                properties:
                  offlineIdentities:
                    description: |-
                      Whether the private keys are kept outside Kubernetes on purpose. The Secret then needs
                      `identities` only for a restore, a drill or verification Restore, and Quorate cannot tell
                      whether your keys fit. Default: false.
                    type: boolean
                  secretName:
                    description: |-
                      Secret in the same namespace with two keys. `recipients` holds age public keys
                      (age1...), one per line; the private key of any of them can decrypt the backup.
                      `identities` holds at least one of those private keys (AGE-SECRET-KEY-1...), which
                      Quorate uses to verify and restore the backup. After a rotation, keep the former identities.
                    maxLength: 253
                    minLength: 1
                    pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                    type: string
                required:
                - secretName
                type: object
              job:
                description: |-
                  Settings of the pods that access this store. The `job` of a backup, schedule or restore takes
                  precedence. Default: the settings inherited from the EtcdCluster.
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
              readOnly:
                description: |-
                  Whether Quorate only lists and reads backups here, and never writes or deletes. Use it for
                  the store of another environment. Default: false.
                type: boolean
              region:
                description: 'Region of an S3 bucket, such as eu-central-1. Default:
                  AWS_REGION in the Secret, or us-east-1.'
                maxLength: 64
                pattern: ^[A-Za-z0-9-]+$
                type: string
              secretName:
                description: |-
                  Secret in the same namespace with the credentials. Keys for s3://: access-key-id,
                  secret-access-key and, if needed, session-token, or AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY
                  and AWS_SESSION_TOKEN. For gs://: service-account.json. For
                  azblob://: account-name, and account-key or sas-token. For any store, the optional key
                  endpoint sets a custom API URL, such as https://minio.example:9000. The credentials are
                  sent only to that endpoint. The key ca.crt holds the CAs that signed its certificate. Other optional keys: https-proxy,
                  http-proxy, no-proxy, and for s3:// server-side-encryption and kms-key-id. Default: the cloud identity of the Jobs' ServiceAccount.
                maxLength: 253
                pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                type: string
              signing:
                description: |-
                  Key that signs every new backup, so that a restore rejects backups that someone else added
                  to the store. An unsigned backup is then restored only by name, with `allowUnprotected`.
                  Default: backups are not signed.
                properties:
                  secretName:
                    description: |-
                      Secret in the same namespace with the key `private-key`: an Ed25519 key in PEM format,
                      as written by `openssl genpkey -algorithm ed25519`. It is never sent to the store. The
                      optional key `public-keys` holds the public halves of former keys, which stay trusted.
                    maxLength: 253
                    minLength: 1
                    pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                    type: string
                required:
                - secretName
                type: object
              trustedPublicKeys:
                description: |-
                  Ed25519 public keys in PEM format whose signatures a restore accepts, in addition to the keys
                  of `signing`. A read-only store needs only these. Default: none.
                items:
                  maxLength: 256
                  type: string
                  x-kubernetes-validations:
                  - message: each entry of spec.trustedPublicKeys must be an Ed25519
                      public key in PEM format, as in status.publicKey of the store
                      that signs
                    rule: self.matches('^-----BEGIN PUBLIC KEY-----\nMCowBQYDK2VwAyEA[A-Za-z0-9+/]{43}=\n-----END
                      PUBLIC KEY-----\n?$')
                maxItems: 16
                type: array
                x-kubernetes-list-type: atomic
              unencrypted:
                description: |-
                  Whether backups and the archive may be written to a bucket without `encryption`, so that
                  whoever can read the bucket can read every value. With neither field, Quorate writes to a
                  bucket only if the newest backup there is already unencrypted. It has no effect beside
                  `encryption`, on volume://, or on reading. Default: false.
                type: boolean
              url:
                description: |-
                  Where backups are stored: s3://BUCKET/PREFIX, gs://BUCKET/PREFIX,
                  azblob://CONTAINER/PREFIX, or volume://CLAIM/PREFIX for a PersistentVolumeClaim in the
                  same namespace. The prefix is optional. Each backup is stored under
                  NAMESPACE/CLUSTER/NAME.UID, with the UID of its EtcdBackup. Give each environment its
                  own prefix. Put credentials in a Secret, not in the URL. Immutable. No default.
                maxLength: 512
                type: string
                x-kubernetes-validations:
                - message: 'spec.url must be s3://BUCKET/PREFIX, gs://BUCKET/PREFIX,
                    azblob://CONTAINER/PREFIX or volume://CLAIM/PREFIX, such as s3://backups/env=prod;
                    the prefix must not have control characters, backslashes, double
                    quotes, #, %, ?, the parts . and .., or a final space'
                  rule: self.matches(r'^(s3|gs|azblob|volume)://[a-z0-9][a-z0-9._-]*(/[^/\pC\\"#%?]+)*/?$')
                    && !self.endsWith(' ') && !self.contains('/../') && !self.endsWith('/..')
                    && !self.contains('/./')
            required:
            - url
            type: object
            x-kubernetes-validations:
            - fieldPath: .url
              message: spec.url is immutable, because existing backups are there;
                create another EtcdBackupStore, and name it in spec.storeName of the
                EtcdCluster
              rule: self.url == oldSelf.url
            - message: spec.region and spec.addressingStyle apply only to s3://; remove
                them
              rule: self.url.startsWith('s3://') || (!has(self.region) && !has(self.addressingStyle))
            - message: spec.secretName has no effect on volume://, which needs no
                credentials; remove it
              rule: '!self.url.startsWith(''volume://'') || !has(self.secretName)'
            - fieldPath: .trustedPublicKeys
              message: spec.trustedPublicKeys would reject the unsigned backups that
                are written to this store; add spec.signing, or set spec.readOnly
              rule: '!has(self.trustedPublicKeys) || size(self.trustedPublicKeys)
                == 0 || has(self.signing) || (has(self.readOnly) && self.readOnly)'
          status:
            default: {}
            description: Result of the last check.
            properties:
              conditions:
                description: Whether the store accepts the credentials, and whether
                  the keys work.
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
              lastCheckTime:
                description: When the last check started. It is empty while no check
                  covers the current spec and Secrets.
                maxLength: 35
                pattern: ^([0-9]{4}-(0[13578]|1[02])-(0[1-9]|[12][0-9]|3[01])|[0-9]{4}-(0[469]|11)-(0[1-9]|[12][0-9]|30)|[0-9]{4}-02-(0[1-9]|1[0-9]|2[0-8])|([0-9]{2}(0[48]|[2468][048]|[13579][26])|([02468][048]|[13579][26])00)-02-29)T([01][0-9]|2[0-3]):[0-5][0-9]:[0-5][0-9](\.[0-9]{1,9})?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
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
                description: The operator that checks this store, as namespace/name.
                maxLength: 317
                type: string
              publicKey:
                description: Public half of the signing key in PEM format, for `trustedPublicKeys`
                  of a store that reads these backups.
                maxLength: 256
                type: string
              record:
                description: 'The operator''s private bookkeeping. It can change in
                  any release: do not read or edit it.'
                properties:
                  jobs:
                    properties:
                      image:
                        maxLength: 1024
                        type: string
                      proxy:
                        additionalProperties:
                          type: string
                        maxProperties: 3
                        type: object
                    type: object
                  lastCheckInputs:
                    properties:
                      secrets:
                        maxLength: 32
                        type: string
                      settings:
                        maxLength: 32
                        type: string
                      store:
                        maxLength: 32
                        type: string
                      timeline:
                        maxLength: 32
                        type: string
                    type: object
                type: object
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
    served: true
    storage: true
    subresources:
      status: {}
