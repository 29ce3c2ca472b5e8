---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: etcdrestores.etcd.quorate.dev
spec:
  group: etcd.quorate.dev
  names:
    categories:
    - quorate
    kind: EtcdRestore
    listKind: EtcdRestoreList
    plural: etcdrestores
    singular: etcdrestore
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - description: The EtcdCluster whose data is replaced.
      jsonPath: .spec.clusterName
      name: Cluster
      type: string
    - description: Where the data comes from.
      jsonPath: .spec.source
      name: Source
      type: string
    - description: Complete, the current step, or what it is waiting for.
      jsonPath: .status.conditions[?(@.type=="Complete")].reason
      name: Status
      type: string
    - description: Time until which the volumes with the old data are kept.
      jsonPath: .status.keptUntil
      name: Old-Volumes-Until
      type: string
    - description: Time since the object was created.
      jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          EtcdRestore replaces the data of an existing EtcdCluster, once. The data comes from a
          backup or, if quorum is permanently lost, from one surviving member. The cluster keeps
          its name, its Services and its certificates. Until the cluster has formed again,
          deleting the EtcdRestore rolls the restore back.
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
            description: Which cluster to restore, and from what.
            properties:
              backup:
                description: The backup to restore, for source Backup; `{}` is the
                  newest one in the cluster's store. No default.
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
                    - message: at must be a time in the years 2000 to 2999, such as
                        2026-01-31T12:00:00Z
                      rule: self.startsWith('2')
                    - message: must be a date that exists, a T, a time with seconds,
                        and a zone, such as 2026-01-31T12:00:00Z or 2026-01-31T13:00:00+01:00
                      rule: self.matches(r'^([0-9]{4}-(0[13578]|1[02])-(0[1-9]|[12][0-9]|3[01])|[0-9]{4}-(0[469]|11)-(0[1-9]|[12][0-9]|30)|[0-9]{4}-02-(0[1-9]|1[0-9]|2[0-8])|([0-9]{2}(0[48]|[2468][048]|[13579][26])|([02468][048]|[13579][26])00)-02-29)T([01][0-9]|2[0-3]):[0-5][0-9]:[0-5][0-9](\.[0-9]{1,9})?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$')
                  backupName:
                    description: Name of an EtcdBackup in the same namespace. No default.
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
                    description: 'Namespace of the cluster that was backed up. Default:
                      this namespace.'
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
                    are mutually exclusive: each selects a backup; keep one of them'
                  rule: '[has(self.backupName), has(self.storedName), has(self.file),
                    has(self.at), has(self.revision)].filter(isSet, isSet).size()
                    <= 1'
                - message: the fields storeName, clusterName, clusterNamespace and
                    exclude select a backup in a store; remove them when you use backupName
                  rule: '!has(self.backupName) || (!has(self.storeName) && !has(self.clusterName)
                    && !has(self.clusterNamespace) && !has(self.exclude))'
                - message: claimName is the PVC that contains file; add file and remove
                    storeName, or name an EtcdBackupStore in storeName instead
                  rule: '!has(self.claimName) || (has(self.file) && !has(self.storeName))'
                - message: allowUnprotected applies only to a backup that you name,
                    because anyone who can write to the store can add a newer one;
                    add backupName, storedName or file
                  rule: '!has(self.allowUnprotected) || !self.allowUnprotected ||
                    has(self.backupName) || has(self.storedName) || has(self.file)'
              clusterName:
                description: |-
                  Name of the EtcdCluster whose data is replaced, in the same namespace. No
                  default.
                maxLength: 52
                minLength: 1
                type: string
              dryRun:
                description: 'Only report what the restore would do, and what may
                  be lost. Default: false.'
                type: boolean
              job:
                description: |-
                  Settings of the pods that read the backup, for source Backup. After a change, delete the
                  existing Job, and Quorate recreates it. Default: `spec.job` of the EtcdBackup, then that of
                  the store, then the settings of the members.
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
              keepOldFor:
                description: |-
                  How long the volumes with the old data are kept after the cluster is Ready again, such
                  as 3d; at most 8760h. No effect with source Survivor: that member keeps its volume, and
                  the PVCs of lost members are deleted. Default: 168h.
                maxLength: 22
                pattern: ^([0-9]{1,4}d)?([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$
                type: string
                x-kubernetes-validations:
                - message: keepOldFor must be at most 8760h, in days, hours, minutes
                    and seconds such as 72h
                  rule: '(self != '''' && self.matches(''^([0-9]{1,4}d)?([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$''))
                    && (duration(self.replace(''d'', ''h'')).getSeconds() + (self.contains(''d'')
                    ? int(self.split(''d'')[0]) * 23 * 3600 : 0)) <= duration(''8760h'').getSeconds()'
              lostMembers:
                description: |-
                  IDs of permanently lost members, as etcd prints them, for source Survivor. Only needed
                  for members that Quorate cannot prove to be lost. They must never run again.
                  Default: none.
                items:
                  maxLength: 16
                  pattern: ^[0-9a-f]{1,16}$
                  type: string
                maxItems: 16
                type: array
                x-kubernetes-list-type: set
              replacesClusterID:
                description: |-
                  `status.clusterID` of the EtcdCluster whose data is replaced. Every restore gives the
                  cluster a new ID, so an outdated EtcdRestore cannot replace newer data: it fails
                  permanently. Without this field nothing is changed, and the condition Complete shows the
                  line to add. A dry run does not need it. No default.
                maxLength: 16
                pattern: ^[1-9a-f][0-9a-f]{0,15}$
                type: string
              source:
                description: |-
                  Where the data comes from. Backup: the backup specified in `backup`; all pods are
                  stopped, and the cluster is formed again on new volumes. Survivor: the remaining member
                  with the most complete log; fails permanently if the cluster has a quorum. No default.
                enum:
                - Backup
                - Survivor
                type: string
            required:
            - clusterName
            - source
            type: object
            x-kubernetes-validations:
            - fieldPath: .backup
              message: spec.backup is required with source Backup and not allowed
                otherwise; specify it, or remove it for source Survivor
              rule: 'self.source == ''Backup'' ? has(self.backup) : !has(self.backup)'
            - fieldPath: .lostMembers
              message: spec.lostMembers is only allowed with source Survivor; remove
                it
              rule: self.source == 'Survivor' || !has(self.lostMembers)
            - fieldPath: .job
              message: spec.job is only allowed with source Backup, because no Job
                runs otherwise; remove it
              rule: self.source == 'Backup' || !has(self.job)
            - message: spec.clusterName and spec.source are immutable; create another
                EtcdRestore
              rule: self.clusterName == oldSelf.clusterName && self.source == oldSelf.source
            - fieldPath: .backup
              message: spec.backup is immutable, because the restore may have already
                started; create another EtcdRestore
              rule: 'has(self.backup) == has(oldSelf.backup) && (!has(self.backup)
                || (has(self.backup.backupName) ? has(oldSelf.backup.backupName) &&
                self.backup.backupName == oldSelf.backup.backupName : !has(oldSelf.backup.backupName))
                && (has(self.backup.storeName) ? has(oldSelf.backup.storeName) &&
                self.backup.storeName == oldSelf.backup.storeName : !has(oldSelf.backup.storeName))
                && (has(self.backup.clusterName) ? has(oldSelf.backup.clusterName)
                && self.backup.clusterName == oldSelf.backup.clusterName : !has(oldSelf.backup.clusterName))
                && (has(self.backup.clusterNamespace) ? has(oldSelf.backup.clusterNamespace)
                && self.backup.clusterNamespace == oldSelf.backup.clusterNamespace
                : !has(oldSelf.backup.clusterNamespace)) && (has(self.backup.exclude)
                ? has(oldSelf.backup.exclude) && self.backup.exclude == oldSelf.backup.exclude
                : !has(oldSelf.backup.exclude)) && (has(self.backup.storedName) ?
                has(oldSelf.backup.storedName) && self.backup.storedName == oldSelf.backup.storedName
                : !has(oldSelf.backup.storedName)) && (has(self.backup.claimName)
                ? has(oldSelf.backup.claimName) && self.backup.claimName == oldSelf.backup.claimName
                : !has(oldSelf.backup.claimName)) && (has(self.backup.file) ? has(oldSelf.backup.file)
                && self.backup.file == oldSelf.backup.file : !has(oldSelf.backup.file))
                && (has(self.backup.at) ? has(oldSelf.backup.at) && self.backup.at
                == oldSelf.backup.at : !has(oldSelf.backup.at)) && (has(self.backup.revision)
                ? has(oldSelf.backup.revision) && self.backup.revision == oldSelf.backup.revision
                : !has(oldSelf.backup.revision)) && (has(self.backup.allowUnprotected)
                && self.backup.allowUnprotected) == (has(oldSelf.backup.allowUnprotected)
                && oldSelf.backup.allowUnprotected))'
            - fieldPath: .dryRun
              message: spec.dryRun cannot be set later, because the restore may have
                already started; to cancel it, delete the EtcdRestore
              rule: '!(has(self.dryRun) && self.dryRun) || (has(oldSelf.dryRun) &&
                oldSelf.dryRun)'
            - fieldPath: .replacesClusterID
              message: spec.replacesClusterID is immutable once it is set; create
                another EtcdRestore
              rule: '!has(oldSelf.replacesClusterID) || has(self.replacesClusterID)
                && self.replacesClusterID == oldSelf.replacesClusterID'
          status:
            default: {}
            description: Progress and result of the restore.
            properties:
              clusterID:
                description: The cluster's ID after the restore.
                maxLength: 32
                type: string
              completionTime:
                description: When the cluster was Ready again.
                maxLength: 35
                pattern: ^([0-9]{4}-(0[13578]|1[02])-(0[1-9]|[12][0-9]|3[01])|[0-9]{4}-(0[469]|11)-(0[1-9]|[12][0-9]|30)|[0-9]{4}-02-(0[1-9]|1[0-9]|2[0-8])|([0-9]{2}(0[48]|[2468][048]|[13579][26])|([02468][048]|[13579][26])00)-02-29)T([01][0-9]|2[0-3]):[0-5][0-9]:[0-5][0-9](\.[0-9]{1,9})?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                type: string
              conditions:
                description: Whether the restore is complete, and its progress.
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
              expiryTime:
                description: |-
                  When the restore fails permanently, unless it can begin before. It is ten minutes after
                  the restore became blocked while the cluster served. Absent while the backup is verified,
                  a running backup is awaited or the cluster is down, and once the restore has begun.
                maxLength: 35
                pattern: ^([0-9]{4}-(0[13578]|1[02])-(0[1-9]|[12][0-9]|3[01])|[0-9]{4}-(0[469]|11)-(0[1-9]|[12][0-9]|30)|[0-9]{4}-02-(0[1-9]|1[0-9]|2[0-8])|([0-9]{2}(0[48]|[2468][048]|[13579][26])|([02468][048]|[13579][26])00)-02-29)T([01][0-9]|2[0-3]):[0-5][0-9]:[0-5][0-9](\.[0-9]{1,9})?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                type: string
              formerClusterID:
                description: |-
                  The cluster's ID before the restore, as etcd prints it. For a dry run, the value
                  for `spec.replacesClusterID`.
                maxLength: 32
                type: string
              keptUntil:
                description: |-
                  Time until which the volumes with the old data are kept. To change it, edit the
                  annotation etcd.quorate.dev/kept-until on their PVCs.
                maxLength: 35
                pattern: ^([0-9]{4}-(0[13578]|1[02])-(0[1-9]|[12][0-9]|3[01])|[0-9]{4}-(0[469]|11)-(0[1-9]|[12][0-9]|30)|[0-9]{4}-02-(0[1-9]|1[0-9]|2[0-8])|([0-9]{2}(0[48]|[2468][048]|[13579][26])|([02468][048]|[13579][26])00)-02-29)T([01][0-9]|2[0-3]):[0-5][0-9]:[0-5][0-9](\.[0-9]{1,9})?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                type: string
              lastRevision:
                description: The highest known revision before the restore. 0 means
                  unknown.
                format: int64
                maximum: 9007199254740991
                minimum: -9007199254740991
                type: integer
                x-kubernetes-validations:
                - message: must be an integer
                  rule: type(self) == int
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
              progress:
                description: The current step. Absent unless the restore is running
                  or is the next to run.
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
                  step:
                    description: Checking, Stopping, Restoring or Starting, in this
                      order.
                    enum:
                    - Checking
                    - Stopping
                    - Restoring
                    - Starting
                    type: string
                  totalBytes:
                    description: Size of the database, in bytes.
                    format: int64
                    maximum: 9007199254740991
                    minimum: -9007199254740991
                    type: integer
                    x-kubernetes-validations:
                    - message: must be an integer
                      rule: type(self) == int
                required:
                - step
                type: object
              reached:
                description: |-
                  The time and revision of the restored data, or of the data that a dry run has selected.
                  Absent if a backup or file was named.
                properties:
                  fromArchive:
                    description: Whether the archive was used. Otherwise only a backup
                      is restored, which can be older than `at`.
                    type: boolean
                  lastSegment:
                    description: Name of the last segment of the archive that was
                      merged into the backup.
                    maxLength: 215
                    type: string
                  otherHistory:
                    description: Name of a backup that was not used because it has
                      another history than the archive, as after a volume was reverted.
                    maxLength: 215
                    type: string
                  revision:
                    description: The last revision that is restored. Without the archive,
                      a lower bound.
                    format: int64
                    maximum: 9007199254740991
                    minimum: -9007199254740991
                    type: integer
                    x-kubernetes-validations:
                    - message: must be an integer
                      rule: type(self) == int
                  time:
                    description: When the cluster had this state, in UTC. Without
                      the archive, when the backup started.
                    maxLength: 35
                    pattern: ^([0-9]{4}-(0[13578]|1[02])-(0[1-9]|[12][0-9]|3[01])|[0-9]{4}-(0[469]|11)-(0[1-9]|[12][0-9]|30)|[0-9]{4}-02-(0[1-9]|1[0-9]|2[0-8])|([0-9]{2}(0[48]|[2468][048]|[13579][26])|([02468][048]|[13579][26])00)-02-29)T([01][0-9]|2[0-3]):[0-5][0-9]:[0-5][0-9](\.[0-9]{1,9})?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                    x-kubernetes-validations:
                    - message: time must be in UTC with six decimal places, such as
                        2026-01-31T12:00:00.250000Z
                      rule: self.matches('[.][0-9]{6}Z$')
                required:
                - revision
                type: object
              startTime:
                description: When the cluster was stopped for the restore.
                maxLength: 35
                pattern: ^([0-9]{4}-(0[13578]|1[02])-(0[1-9]|[12][0-9]|3[01])|[0-9]{4}-(0[469]|11)-(0[1-9]|[12][0-9]|30)|[0-9]{4}-02-(0[1-9]|1[0-9]|2[0-8])|([0-9]{2}(0[48]|[2468][048]|[13579][26])|([02468][048]|[13579][26])00)-02-29)T([01][0-9]|2[0-3]):[0-5][0-9]:[0-5][0-9](\.[0-9]{1,9})?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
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
    - jsonPath: .status.completionTime
    served: true
    storage: true
    subresources:
      status: {}
