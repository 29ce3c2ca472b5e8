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
    - description: Complete, the current step, or why it failed.
      jsonPath: .status.conditions[?(@.type=="Complete")].reason
      name: Status
      type: string
    - description: Every write up to this revision is in the backup.
      jsonPath: .status.revision
      name: Revision
      type: integer
    - description: Size of the database.
      jsonPath: .status.size
      name: Size
      type: string
    - description: How the backup was verified.
      jsonPath: .status.verified
      name: Verified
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
                  No default.
                maxLength: 52
                minLength: 1
                type: string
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
                default: Retain
                description: |-
                  What happens to the data when retention deletes this backup. Delete: the data is deleted
                  first. Retain: the data stays in the store. If you or another tool delete the object,
                  the data stays. Default: Retain.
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
                description: Scheduling, resources and identity of the pods of the
                  backup's Jobs.
                properties:
                  imagePullSecrets:
                    description: 'Secrets in the same namespace with credentials for
                      pulling the images. Default: none.'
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
                    description: 'Labels that a node must have for the pods to run
                      on it. Default: none.'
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
                - message: maxBytesPerSecond must be a whole number of bytes, with
                    or without a suffix, such as 64Mi
                  rule: string(self).matches('^[1-9][0-9]{0,14}(k|M|G|T|Ki|Mi|Gi|Ti)?$')
                - message: maxBytesPerSecond must be between 1Mi and 1Ti, because
                    etcd cannot reuse free pages while the database is read, so reading
                    must not take too long
                  rule: '!string(self).matches(''^[1-9][0-9]{0,14}(k|M|G|T|Ki|Mi|Gi|Ti)?$'')
                    || (quantity(string(self)).compareTo(quantity(''1Mi'')) >= 0 &&
                    quantity(string(self)).compareTo(quantity(''1Ti'')) <= 0)'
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
                    description: 'Region of an S3 bucket, such as eu-central-1. Default:
                      us-east-1.'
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
                        && !self.contains('/../') && !self.endsWith('/..') && !self.contains('/./')
                required:
                - url
                type: object
                x-kubernetes-validations:
                - message: store.region and store.pathStyle apply only to s3://; remove
                    them
                  rule: self.url.startsWith('s3://') || (!has(self.region) && !has(self.pathStyle))
                - message: store.secretName has no effect on volume://, which needs
                    no credentials; remove it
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
              withoutQuorum:
                description: |-
                  Whether to back up without a quorum, from the member with the most data. The backup then
                  lacks writes that only other members have. You can set this later, on a backup that is
                  waiting. Default: false; the backup waits for a quorum.
                type: boolean
            required:
            - clusterName
            - store
            type: object
            x-kubernetes-validations:
            - message: spec.clusterName and spec.store are immutable, because a backup
                cannot be moved; create another EtcdBackup
              rule: self.clusterName == oldSelf.clusterName && self.store == oldSelf.store
            - fieldPath: .encryption
              message: spec.encryption is immutable, because the backup was written
                with it; create another EtcdBackup
              rule: has(self.encryption) == has(oldSelf.encryption) && (!has(self.encryption)
                || self.encryption == oldSelf.encryption)
            - message: spec.compression and spec.verification are immutable, because
                the backup was written with them; create another EtcdBackup
              rule: '(has(self.compression) ? self.compression : ''Zstd'') == (has(oldSelf.compression)
                ? oldSelf.compression : ''Zstd'') && (has(self.verification) ? self.verification
                : ''Hash'') == (has(oldSelf.verification) ? oldSelf.verification :
                ''Hash'')'
            - fieldPath: .signing
              message: spec.signing is immutable, because a backup's signature cannot
                be added, changed or removed; create another EtcdBackup
              rule: has(self.signing) == has(oldSelf.signing) && (!has(self.signing)
                || self.signing == oldSelf.signing)
          status:
            default: {}
            description: Progress and result of the backup.
            properties:
              clusterID:
                description: ID of the cluster, in hexadecimal digits.
                type: string
              completedAt:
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
                type: array
                x-kubernetes-list-map-keys:
                - type
                x-kubernetes-list-type: map
              confirmedBy:
                description: |-
                  A second member that had the same data as the member that was backed up. Empty if there
                  is none, as in a single-member cluster.
                type: string
              duration:
                description: Time taken to read the database, write it to the store
                  and verify it, such as 1m30s.
                maxLength: 32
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
              jobUID:
                description: |-
                  UID of the first Job of this backup. A later Job uses it to recognize data that is
                  already in the store.
                maxLength: 64
                type: string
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
                type: string
              readBackIn:
                description: |-
                  The part of `duration` spent reading the backup back from the store and comparing it.
                  The remaining time goes to hashing the cluster's keys and, with verification Restore, to
                  the restore.
                maxLength: 32
                type: string
              revision:
                description: Every write up to this revision is in the backup.
                format: int64
                maximum: 9007199254740991
                minimum: -9007199254740991
                type: integer
                x-kubernetes-validations:
                - message: must be an integer
                  rule: type(self) == int
              savedIn:
                description: |-
                  The part of `duration` spent copying the database from the member to the store, such as
                  1m.
                maxLength: 32
                type: string
              sha256:
                description: SHA-256 of the database, in hexadecimal digits.
                type: string
              size:
                description: |-
                  Human-readable size of the database, such as 1.5GiB. The manifest in the store has the
                  size in bytes.
                maxLength: 32
                type: string
              startedAt:
                description: When the backup started.
                maxLength: 35
                pattern: ^([0-9]{4}-(0[13578]|1[02])-(0[1-9]|[12][0-9]|3[01])|[0-9]{4}-(0[469]|11)-(0[1-9]|[12][0-9]|30)|[0-9]{4}-02-(0[1-9]|1[0-9]|2[0-8])|([0-9]{2}(0[48]|[2468][048]|[13579][26])|([02468][048]|[13579][26])00)-02-29)T([01][0-9]|2[0-3]):[0-5][0-9]:[0-5][0-9](\.[0-9]{1,9})?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                type: string
              storedSize:
                description: Human-readable size of the data in the store.
                maxLength: 32
                type: string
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
    served: true
    storage: true
    subresources:
      status: {}
