---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: etcdbackupschedules.etcd.quorate.dev
spec:
  group: etcd.quorate.dev
  names:
    categories:
    - quorate
    kind: EtcdBackupSchedule
    listKind: EtcdBackupScheduleList
    plural: etcdbackupschedules
    singular: etcdbackupschedule
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - description: The EtcdCluster that is backed up.
      jsonPath: .spec.clusterName
      name: Cluster
      type: string
    - description: The schedule, in cron format.
      jsonPath: .spec.schedule
      name: Schedule
      type: string
    - description: Whether the schedule is suspended.
      jsonPath: .spec.suspend
      name: Suspend
      type: boolean
    - description: Time since a backup of this schedule last completed and was verified.
      jsonPath: .status.lastSuccessfulTime
      name: Last Success
      type: date
    - description: When the next backup starts, in UTC.
      jsonPath: .status.nextScheduleTime
      name: Next
      type: string
    - description: Scheduled, or why no backup is created.
      jsonPath: .status.conditions[?(@.type=="Scheduled")].reason
      name: Reason
      type: string
    - description: 'Result of the last drill: Equal, or what is wrong.'
      jsonPath: .status.lastDrill.result
      name: Drill
      type: string
    - description: Time since the object was created.
      jsonPath: .metadata.creationTimestamp
      name: Age
      type: date
    name: v1alpha1
    schema:
      openAPIV3Schema:
        description: |-
          EtcdBackupSchedule creates EtcdBackups of one cluster on a schedule, and deletes those
          that its retention rules do not keep. Deleting the schedule does not delete its backups.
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
            description: What to back up, when, where to store it, and how long to
              keep it.
            properties:
              clusterName:
                description: Name of the EtcdCluster to back up, in the same namespace.
                  No default.
                maxLength: 52
                minLength: 1
                type: string
              drill:
                description: |-
                  Regular drills: the newest backup is restored into a temporary cluster and
                  compared. Default: none.
                properties:
                  interval:
                    description: |-
                      Time between drills, in whole minutes, such as 24h; between 1m and 8760h. The first
                      drill runs as soon as there is a verified backup. Default: 168h, unless `schedule` is
                      set.
                    maxLength: 16
                    pattern: ^([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$
                    type: string
                    x-kubernetes-validations:
                    - message: spec.drill.interval must be whole minutes between 1m
                        and 8760h, in hours and minutes such as 24h
                      rule: self.matches('^([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$')
                        && size(self) > 0 && duration(self) >= duration('1m') && duration(self)
                        <= duration('8760h') && duration(self).getSeconds() % 60 ==
                        0
                  replicas:
                    default: 1
                    description: 'Number of members of the temporary cluster: 1, 3,
                      5, 7 or 9. Default: 1.'
                    format: int32
                    maximum: 2147483647
                    minimum: -2147483647
                    type: integer
                    x-kubernetes-validations:
                    - message: spec.drill.replicas must be 1, 3, 5, 7 or 9
                      rule: self in [1, 3, 5, 7, 9]
                    - message: must be an integer
                      rule: type(self) == int
                  schedule:
                    description: |-
                      When drills run, in five-field cron format, such as `0 4 * * 0`. Uses the same syntax
                      and time zone as `spec.schedule`. Default: `interval` applies.
                    maxLength: 128
                    type: string
                    x-kubernetes-validations:
                    - message: spec.drill.schedule must have five cron fields (minute,
                        hour, day of month, month, day of week), such as `0 4 * *
                        0`, or be one of @hourly, @daily, @weekly, @monthly and @yearly;
                        correct it
                      rule: self.matches('^(@(hourly|daily|midnight|weekly|monthly|yearly|annually)|[0-9A-Za-z*?,/-]+(
                        +[0-9A-Za-z*?,/-]+){4})$')
                  storage:
                    description: 'Storage of the temporary cluster''s members. Default:
                      the same as in the source cluster.'
                    properties:
                      size:
                        anyOf:
                        - type: integer
                        - type: string
                        description: |-
                          Size of each member's volume, such as 8Gi; between 1Gi and 64Ti. It must fit the
                          database and the write-ahead log. Default: the same as in the source cluster.
                        maxLength: 20
                        maximum: 9007199254740991
                        minimum: 0
                        pattern: ^[1-9][0-9]{0,14}(k|M|G|T|Ki|Mi|Gi|Ti)?$
                        x-kubernetes-int-or-string: true
                        x-kubernetes-validations:
                        - message: spec.drill.storage.size must be a whole number
                            of bytes with a suffix, such as 8Gi
                          rule: string(self).matches('^[1-9][0-9]{0,14}(k|M|G|T|Ki|Mi|Gi|Ti)?$')
                        - message: spec.drill.storage.size must be at least 1Gi, because
                            etcd needs room for its write-ahead log and snapshots
                            in addition to the database, and at most 64Ti
                          rule: '!string(self).matches(''^[1-9][0-9]{0,14}(k|M|G|T|Ki|Mi|Gi|Ti)?$'')
                            || (quantity(string(self)).compareTo(quantity(''1Gi''))
                            >= 0 && quantity(string(self)).compareTo(quantity(''64Ti''))
                            <= 0)'
                      storageClassName:
                        description: 'Name of the StorageClass of the volumes. Default:
                          the same as in the source cluster.'
                        maxLength: 253
                        minLength: 1
                        pattern: ^([a-z0-9]([-a-z0-9.]*[a-z0-9])?)?$
                        type: string
                    type: object
                  timeout:
                    description: |-
                      Time limit for the temporary cluster to start serving and be compared, such as 30m;
                      between 1m and 240h. A drill that takes longer fails. Default: 1h.
                    maxLength: 16
                    pattern: ^([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$
                    type: string
                    x-kubernetes-validations:
                    - message: spec.drill.timeout must be between 1m and 240h, in
                        hours, minutes and seconds such as 30m
                      rule: self.matches('^([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$')
                        && size(self) > 0 && duration(self) >= duration('1m') && duration(self)
                        <= duration('240h')
                type: object
                x-kubernetes-validations:
                - message: spec.drill.interval and spec.drill.schedule are mutually
                    exclusive; specify only one
                  rule: '!has(self.interval) || !has(self.schedule)'
              immediate:
                description: 'Whether to create the first backup as soon as the cluster
                  is formed. Default: false.'
                type: boolean
              jitter:
                description: |-
                  Maximum delay of each run, such as 10m; between 1s and 24h. It spreads out schedules
                  that have the same times. Each schedule always uses the same delay within this limit.
                  Default: no delay.
                maxLength: 16
                pattern: ^([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$
                type: string
                x-kubernetes-validations:
                - message: spec.jitter must be between 1s and 24h, in hours, minutes
                    and seconds such as 10m
                  rule: self.matches('^([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$')
                    && size(self) > 0 && duration(self) >= duration('1s') && duration(self)
                    <= duration('24h')
              retention:
                description: 'Which backups are kept. Default: all.'
                properties:
                  daily:
                    description: |-
                      Keep the last backup of each day, for this many days that have a backup. Default: not
                      set.
                    format: int32
                    maximum: 10000
                    minimum: 1
                    type: integer
                    x-kubernetes-validations:
                    - message: must be an integer
                      rule: type(self) == int
                  hourly:
                    description: |-
                      Keep the last backup of each hour, for this many hours that have a backup. Default: not
                      set.
                    format: int32
                    maximum: 10000
                    minimum: 1
                    type: integer
                    x-kubernetes-validations:
                    - message: must be an integer
                      rule: type(self) == int
                  keepFailed:
                    default: 3
                    description: |-
                      Keep this many of the newest failed backups. Failed backups do not count toward the
                      rules for successful backups. Default: 3.
                    format: int32
                    maximum: 10000
                    minimum: 1
                    type: integer
                    x-kubernetes-validations:
                    - message: must be an integer
                      rule: type(self) == int
                  keepFailedWithin:
                    description: |-
                      Also keep failed backups that are at most this old, such as 168h; between 1m and 87600h.
                      Default: not set.
                    maxLength: 16
                    pattern: ^([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$
                    type: string
                    x-kubernetes-validations:
                    - message: spec.retention.keepFailedWithin must be between 1m
                        and 87600h, in hours, minutes and seconds such as 168h
                      rule: self.matches('^([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$')
                        && size(self) > 0 && duration(self) >= duration('1m') && duration(self)
                        <= duration('87600h')
                  keepLast:
                    description: 'Keep this many of the newest backups. Default: not
                      set.'
                    format: int32
                    maximum: 10000
                    minimum: 1
                    type: integer
                    x-kubernetes-validations:
                    - message: must be an integer
                      rule: type(self) == int
                  keepWithin:
                    description: |-
                      Keep backups that are at most this much older than the newest verified backup, such as
                      72h; between 1m and 87600h (ten years). Default: not set.
                    maxLength: 16
                    pattern: ^([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$
                    type: string
                    x-kubernetes-validations:
                    - message: spec.retention.keepWithin must be between 1m and 87600h,
                        in hours, minutes and seconds such as 72h
                      rule: self.matches('^([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$')
                        && size(self) > 0 && duration(self) >= duration('1m') && duration(self)
                        <= duration('87600h')
                  monthly:
                    description: |-
                      Keep the last backup of each month, for this many months that have a backup.
                      Default: not set.
                    format: int32
                    maximum: 10000
                    minimum: 1
                    type: integer
                    x-kubernetes-validations:
                    - message: must be an integer
                      rule: type(self) == int
                  weekly:
                    description: |-
                      Keep the last backup of each ISO week, for this many weeks that have a backup.
                      Default: not set.
                    format: int32
                    maximum: 10000
                    minimum: 1
                    type: integer
                    x-kubernetes-validations:
                    - message: must be an integer
                      rule: type(self) == int
                  yearly:
                    description: |-
                      Keep the last backup of each year, for this many years that have a backup. Default: not
                      set.
                    format: int32
                    maximum: 10000
                    minimum: 1
                    type: integer
                    x-kubernetes-validations:
                    - message: must be an integer
                      rule: type(self) == int
                type: object
              schedule:
                description: |-
                  When backups run, in five-field cron format (minute, hour, day of month, month, day of
                  week), such as `30 2 * * *`, or one of @hourly, @daily, @weekly, @monthly and @yearly. A
                  change applies only to future runs. No default.
                maxLength: 128
                type: string
                x-kubernetes-validations:
                - message: spec.schedule must have five cron fields (minute, hour,
                    day of month, month, day of week), such as `30 2 * * *`, or be
                    one of @hourly, @daily, @weekly, @monthly and @yearly; correct
                    it
                  rule: self.matches('^(@(hourly|daily|midnight|weekly|monthly|yearly|annually)|[0-9A-Za-z*?,/-]+(
                    +[0-9A-Za-z*?,/-]+){4})$')
              startingDeadline:
                description: |-
                  How late a backup may start, such as 2h; between 1m and 8760h. A run that is later than
                  this is skipped. Default: no deadline; missed runs result in one backup.
                maxLength: 16
                pattern: ^([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$
                type: string
                x-kubernetes-validations:
                - message: spec.startingDeadline must be between 1m and 8760h, in
                    hours, minutes and seconds such as 2h
                  rule: self.matches('^([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$')
                    && size(self) > 0 && duration(self) >= duration('1m') && duration(self)
                    <= duration('8760h')
              suspend:
                description: |-
                  Whether the schedule is suspended: no backup is created or deleted. When you set it back
                  to false, it continues with the next run and skips the missed runs. Default: false.
                type: boolean
              template:
                description: Settings of each backup. A change applies to new backups.
                  No default.
                properties:
                  compression:
                    default: Zstd
                    description: 'How the backup is compressed: Zstd or None. Default:
                      Zstd.'
                    enum:
                    - Zstd
                    - None
                    type: string
                  deadline:
                    description: |-
                      Time limit for the backup, including all attempts, such as 2h; between 1m and 240h.
                      Default: 6h.
                    maxLength: 16
                    pattern: ^([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$
                    type: string
                    x-kubernetes-validations:
                    - message: deadline must be between 1m and 240h, in hours, minutes
                        and seconds such as 2h
                      rule: self.matches('^([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$')
                        && size(self) > 0 && duration(self) >= duration('1m') && duration(self)
                        <= duration('240h')
                  deletionPolicy:
                    default: Delete
                    description: |-
                      What happens to the data when retention deletes a backup. Delete: the data is deleted,
                      then the object. Retain: only the object is deleted, so only the store's own lifecycle
                      rules limit the stored data. If you or another tool delete the object, the data stays.
                      Default: Delete.
                    enum:
                    - Retain
                    - Delete
                    type: string
                  encryption:
                    description: 'How the backup is encrypted. Default: not encrypted.'
                    properties:
                      secretName:
                        description: |-
                          Secret in the same namespace with two keys. `recipients` holds age public keys
                          (age1...), one per line; the private key of any of them can decrypt the backup.
                          `identities` holds at least one of those private keys (AGE-SECRET-KEY-1...), which
                          Quorate uses to verify and restore the backup.
                        maxLength: 253
                        minLength: 1
                        pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                        type: string
                    required:
                    - secretName
                    type: object
                  job:
                    description: Scheduling, resources and identity of the pods of
                      the backup's Jobs.
                    properties:
                      imagePullSecrets:
                        description: 'Secrets in the same namespace with credentials
                          for pulling the images. Default: none.'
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
                      nodeSelector:
                        additionalProperties:
                          type: string
                        description: 'Labels that a node must have for the pods to
                          run on it. Default: none.'
                        maxProperties: 32
                        type: object
                      resources:
                        description: |-
                          CPU and memory of each container. Default: requests of 100m CPU and 128Mi
                          memory, and no limits.
                        properties:
                          claims:
                            description: |-
                              Claims lists the names of resources, defined in spec.resourceClaims,
                              that are used by this container.

                              This field depends on the
                              DynamicResourceAllocation feature gate.

                              This field is immutable. It can only be set for containers.
                            items:
                              description: ResourceClaim references one entry in PodSpec.ResourceClaims.
                              properties:
                                name:
                                  description: |-
                                    Name must match the name of one entry in pod.spec.resourceClaims of
                                    the Pod where this field is used. It makes that resource available
                                    inside a container.
                                  type: string
                                request:
                                  description: |-
                                    Request is the name chosen for a request in the referenced claim.
                                    If empty, everything from the claim is made available, otherwise
                                    only the result of this request.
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
                            description: |-
                              Limits describes the maximum amount of compute resources allowed.
                              More info: https://kubernetes.io/docs/concepts/configuration/manage-resources-containers/
                            type: object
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
                        type: object
                      serviceAccountName:
                        description: |-
                          Name of the ServiceAccount of the pods, for example one with a cloud identity. It must
                          have the annotation etcd.quorate.dev/backups=true. Default: `default`, which also needs
                          the annotation if a cloud store has no credentials in a Secret. The token is mounted
                          only if this field is set and the store has no Secret.
                        maxLength: 253
                        pattern: ^([a-z0-9]([-a-z0-9.]*[a-z0-9])?)?$
                        type: string
                      tolerations:
                        description: 'Tolerations of the pods. Default: none.'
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
                      1Mi and 1Ti. The same limit applies to reading the backup back. A lower rate delays
                      client writes less, but the backup takes longer. Default: 32Mi.
                    maxLength: 20
                    maximum: 9007199254740991
                    minimum: 0
                    pattern: ^[1-9][0-9]{0,14}(k|M|G|T|Ki|Mi|Gi|Ti)?$
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: maxBytesPerSecond must be a whole number of bytes,
                        with or without a suffix, such as 64Mi
                      rule: string(self).matches('^[1-9][0-9]{0,14}(k|M|G|T|Ki|Mi|Gi|Ti)?$')
                    - message: maxBytesPerSecond must be between 1Mi and 1Ti, because
                        etcd cannot reuse free pages while the database is read, so
                        reading must not take too long
                      rule: '!string(self).matches(''^[1-9][0-9]{0,14}(k|M|G|T|Ki|Mi|Gi|Ti)?$'')
                        || (quantity(string(self)).compareTo(quantity(''1Mi'')) >=
                        0 && quantity(string(self)).compareTo(quantity(''1Ti'')) <=
                        0)'
                  signing:
                    description: |-
                      How the backup is signed. A signature lets a restore reject backups that someone else
                      added to the store. Default: not signed.
                    properties:
                      secretName:
                        description: |-
                          Secret in the same namespace with the key `private-key`: an Ed25519 key in PEM format,
                          as written by `openssl genpkey -algorithm ed25519`. It is never sent to the store. Keep
                          the public key for the `publicKey` of a restore.
                        maxLength: 253
                        minLength: 1
                        pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                        type: string
                    required:
                    - secretName
                    type: object
                  store:
                    description: Where the backup is stored. No default.
                    properties:
                      pathStyle:
                        description: |-
                          Whether to use path-style S3 URLs, with the bucket in the path instead of the host name.
                          Most stores other than Amazon S3 need this. Default: true if the Secret has an endpoint,
                          otherwise false.
                        type: boolean
                      region:
                        description: 'Region of an S3 bucket, such as eu-central-1.
                          Default: us-east-1.'
                        maxLength: 64
                        pattern: ^[a-z0-9-]+$
                        type: string
                      secretName:
                        description: |-
                          Secret in the same namespace with the credentials. Keys for s3://: access-key-id,
                          secret-access-key and, if needed, session-token. For gs://: service-account.json. For
                          azblob://: account-name, and account-key or sas-token. For any store, the optional key
                          endpoint sets a custom API URL, such as https://minio.example:9000. The credentials are
                          sent only to that endpoint. The key ca.crt holds the CAs that signed its certificate.
                          Default: the cloud identity of the Jobs' ServiceAccount.
                        maxLength: 253
                        pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                        type: string
                      url:
                        description: |-
                          Where backups are stored: s3://BUCKET/PREFIX, gs://BUCKET/PREFIX,
                          azblob://CONTAINER/PREFIX, or volume://CLAIM/PREFIX for a PersistentVolumeClaim in the
                          same namespace. The prefix is optional. Each backup is stored under
                          NAMESPACE/CLUSTER/NAME.UID, with the UID of its EtcdBackup, so several Kubernetes
                          clusters can share a store. Put credentials in a Secret, not in the URL.
                        maxLength: 512
                        type: string
                        x-kubernetes-validations:
                        - message: store.url must be s3://BUCKET/PREFIX, gs://BUCKET/PREFIX,
                            azblob://CONTAINER/PREFIX or volume://CLAIM/PREFIX, using
                            only letters, digits, dots, dashes and underscores
                          rule: self.matches('^(s3|gs|azblob|volume)://[a-z0-9][a-z0-9._-]*(/[A-Za-z0-9._-]+)*/?$')
                            && !self.contains('/../') && !self.endsWith('/..') &&
                            !self.contains('/./')
                    required:
                    - url
                    type: object
                    x-kubernetes-validations:
                    - message: store.region and store.pathStyle apply only to s3://;
                        remove them
                      rule: self.url.startsWith('s3://') || (!has(self.region) &&
                        !has(self.pathStyle))
                    - message: store.secretName has no effect on volume://, which
                        needs no credentials; remove it
                      rule: '!self.url.startsWith(''volume://'') || !has(self.secretName)'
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
                required:
                - store
                type: object
              timeZone:
                description: |-
                  IANA name of the time zone for the schedule and for the day boundaries of retention,
                  such as Europe/Berlin. A time that occurs twice when clocks go back runs once. A time
                  that is skipped when clocks go forward runs right after the change. Default: UTC.
                maxLength: 64
                type: string
                x-kubernetes-validations:
                - message: spec.timeZone must be an IANA name such as Europe/Berlin;
                    correct it, or omit it for UTC
                  rule: self.matches('^[A-Za-z0-9+_/-]*$') && self != 'Local'
            required:
            - clusterName
            - schedule
            - template
            type: object
            x-kubernetes-validations:
            - message: spec.clusterName is immutable, because retention counts the
                backups of one cluster; create another EtcdBackupSchedule
              rule: self.clusterName == oldSelf.clusterName
          status:
            default: {}
            description: The last and the next runs.
            properties:
              active:
                description: Names of the backups in progress.
                items:
                  type: string
                maxItems: 16
                type: array
                x-kubernetes-list-type: atomic
              conditions:
                description: Whether backups are being created, and whether they are
                  healthy.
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
              drill:
                description: The drill in progress.
                properties:
                  backup:
                    description: Name of the EtcdBackup that it restores.
                    maxLength: 253
                    type: string
                  name:
                    description: Name of the temporary EtcdCluster.
                    maxLength: 63
                    type: string
                  startedAt:
                    description: When the drill started.
                    maxLength: 35
                    pattern: ^([0-9]{4}-(0[13578]|1[02])-(0[1-9]|[12][0-9]|3[01])|[0-9]{4}-(0[469]|11)-(0[1-9]|[12][0-9]|30)|[0-9]{4}-02-(0[1-9]|1[0-9]|2[0-8])|([0-9]{2}(0[48]|[2468][048]|[13579][26])|([02468][048]|[13579][26])00)-02-29)T([01][0-9]|2[0-3]):[0-5][0-9]:[0-5][0-9](\.[0-9]{1,9})?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                required:
                - backup
                - name
                - startedAt
                type: object
              lastBackup:
                description: Name of the most recently created EtcdBackup.
                maxLength: 63
                type: string
              lastDrill:
                description: The most recently finished drill, and its result.
                properties:
                  backup:
                    description: Name of the EtcdBackup that it restores.
                    maxLength: 253
                    type: string
                  completedAt:
                    description: When the drill finished.
                    maxLength: 35
                    pattern: ^([0-9]{4}-(0[13578]|1[02])-(0[1-9]|[12][0-9]|3[01])|[0-9]{4}-(0[469]|11)-(0[1-9]|[12][0-9]|30)|[0-9]{4}-02-(0[1-9]|1[0-9]|2[0-8])|([0-9]{2}(0[48]|[2468][048]|[13579][26])|([02468][048]|[13579][26])00)-02-29)T([01][0-9]|2[0-3]):[0-5][0-9]:[0-5][0-9](\.[0-9]{1,9})?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                  duration:
                    description: |-
                      Time from the start of the drill until the temporary cluster was serving, such as 1m30s.
                      Empty if it never served.
                    maxLength: 32
                    type: string
                  message:
                    description: Details of the comparison, or the problem and how
                      to fix it.
                    maxLength: 2048
                    type: string
                  name:
                    description: Name of the temporary EtcdCluster.
                    maxLength: 63
                    type: string
                  result:
                    description: |-
                      Result of the drill. Equal: the restored cluster has the same hash of all keys and their
                      history as the source cluster had. Different: the hashes differ. NotComparable: there is
                      nothing to compare with. Failed or TimedOut: the temporary cluster never served.
                    enum:
                    - Equal
                    - Different
                    - NotComparable
                    - Failed
                    - TimedOut
                    type: string
                  startedAt:
                    description: When the drill started.
                    maxLength: 35
                    pattern: ^([0-9]{4}-(0[13578]|1[02])-(0[1-9]|[12][0-9]|3[01])|[0-9]{4}-(0[469]|11)-(0[1-9]|[12][0-9]|30)|[0-9]{4}-02-(0[1-9]|1[0-9]|2[0-8])|([0-9]{2}(0[48]|[2468][048]|[13579][26])|([02468][048]|[13579][26])00)-02-29)T([01][0-9]|2[0-3]):[0-5][0-9]:[0-5][0-9](\.[0-9]{1,9})?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                required:
                - backup
                - completedAt
                - name
                - result
                - startedAt
                type: object
              lastScheduleTime:
                description: The scheduled time of the most recent backup.
                maxLength: 35
                pattern: ^([0-9]{4}-(0[13578]|1[02])-(0[1-9]|[12][0-9]|3[01])|[0-9]{4}-(0[469]|11)-(0[1-9]|[12][0-9]|30)|[0-9]{4}-02-(0[1-9]|1[0-9]|2[0-8])|([0-9]{2}(0[48]|[2468][048]|[13579][26])|([02468][048]|[13579][26])00)-02-29)T([01][0-9]|2[0-3]):[0-5][0-9]:[0-5][0-9](\.[0-9]{1,9})?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                type: string
              lastStoreCheckTime:
                description: |-
                  When the store was last checked for missing backups, and for data that failed
                  attempts left behind.
                maxLength: 35
                pattern: ^([0-9]{4}-(0[13578]|1[02])-(0[1-9]|[12][0-9]|3[01])|[0-9]{4}-(0[469]|11)-(0[1-9]|[12][0-9]|30)|[0-9]{4}-02-(0[1-9]|1[0-9]|2[0-8])|([0-9]{2}(0[48]|[2468][048]|[13579][26])|([02468][048]|[13579][26])00)-02-29)T([01][0-9]|2[0-3]):[0-5][0-9]:[0-5][0-9](\.[0-9]{1,9})?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                type: string
              lastSuccessfulTime:
                description: When a backup of this schedule last completed and was
                  verified.
                maxLength: 35
                pattern: ^([0-9]{4}-(0[13578]|1[02])-(0[1-9]|[12][0-9]|3[01])|[0-9]{4}-(0[469]|11)-(0[1-9]|[12][0-9]|30)|[0-9]{4}-02-(0[1-9]|1[0-9]|2[0-8])|([0-9]{2}(0[48]|[2468][048]|[13579][26])|([02468][048]|[13579][26])00)-02-29)T([01][0-9]|2[0-3]):[0-5][0-9]:[0-5][0-9](\.[0-9]{1,9})?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                type: string
              nextDrillTime:
                description: When the next drill starts, including jitter. Empty if
                  none is scheduled.
                maxLength: 35
                pattern: ^([0-9]{4}-(0[13578]|1[02])-(0[1-9]|[12][0-9]|3[01])|[0-9]{4}-(0[469]|11)-(0[1-9]|[12][0-9]|30)|[0-9]{4}-02-(0[1-9]|1[0-9]|2[0-8])|([0-9]{2}(0[48]|[2468][048]|[13579][26])|([02468][048]|[13579][26])00)-02-29)T([01][0-9]|2[0-3]):[0-5][0-9]:[0-5][0-9](\.[0-9]{1,9})?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                type: string
              nextScheduleTime:
                description: When the next backup starts, including jitter. Empty
                  if none is scheduled.
                maxLength: 35
                pattern: ^([0-9]{4}-(0[13578]|1[02])-(0[1-9]|[12][0-9]|3[01])|[0-9]{4}-(0[469]|11)-(0[1-9]|[12][0-9]|30)|[0-9]{4}-02-(0[1-9]|1[0-9]|2[0-8])|([0-9]{2}(0[48]|[2468][048]|[13579][26])|([02468][048]|[13579][26])00)-02-29)T([01][0-9]|2[0-3]):[0-5][0-9]:[0-5][0-9](\.[0-9]{1,9})?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                type: string
              observedDrillSchedule:
                description: The drill schedule currently in effect.
                properties:
                  since:
                    description: |-
                      When these settings took effect. Runs missed before this time are skipped. Empty means
                      when the schedule was created.
                    maxLength: 35
                    pattern: ^([0-9]{4}-(0[13578]|1[02])-(0[1-9]|[12][0-9]|3[01])|[0-9]{4}-(0[469]|11)-(0[1-9]|[12][0-9]|30)|[0-9]{4}-02-(0[1-9]|1[0-9]|2[0-8])|([0-9]{2}(0[48]|[2468][048]|[13579][26])|([02468][048]|[13579][26])00)-02-29)T([01][0-9]|2[0-3]):[0-5][0-9]:[0-5][0-9](\.[0-9]{1,9})?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                  slots:
                    description: The schedule and its time zone.
                    maxLength: 256
                    type: string
                  suspended:
                    description: Whether the schedule was suspended.
                    type: boolean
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
              observedSchedule:
                description: The schedule currently in effect. The operator uses it
                  to detect changes.
                properties:
                  since:
                    description: |-
                      When these settings took effect. Runs missed before this time are skipped. Empty means
                      when the schedule was created.
                    maxLength: 35
                    pattern: ^([0-9]{4}-(0[13578]|1[02])-(0[1-9]|[12][0-9]|3[01])|[0-9]{4}-(0[469]|11)-(0[1-9]|[12][0-9]|30)|[0-9]{4}-02-(0[1-9]|1[0-9]|2[0-8])|([0-9]{2}(0[48]|[2468][048]|[13579][26])|([02468][048]|[13579][26])00)-02-29)T([01][0-9]|2[0-3]):[0-5][0-9]:[0-5][0-9](\.[0-9]{1,9})?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                  slots:
                    description: The schedule and its time zone.
                    maxLength: 256
                    type: string
                  suspended:
                    description: Whether the schedule was suspended.
                    type: boolean
                type: object
              operator:
                description: The operator that manages this schedule, as namespace/name.
                maxLength: 317
                type: string
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - fieldPath: .metadata
          message: metadata.name must be at most 52 characters, because backups are
            named after it; choose a shorter name
          reason: FieldValueInvalid
          rule: size(self.metadata.name) <= 52
        - fieldPath: .metadata
          message: metadata.name must not contain dots, because backups are named
            after it; use dashes
          reason: FieldValueInvalid
          rule: '!self.metadata.name.contains(''.'')'
    served: true
    storage: true
    subresources:
      status: {}
