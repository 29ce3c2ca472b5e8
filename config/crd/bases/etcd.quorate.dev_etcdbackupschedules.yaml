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
    - description: The Secret of the external etcd that is backed up.
      jsonPath: .spec.external.secretName
      name: External
      priority: 1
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
    - description: Scheduled, or why the schedule is idle or does not work.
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
              acknowledgedClusterIDs:
                description: |-
                  IDs of other clusters with this name whose backups you know about, such as a cluster that
                  was deleted and created again empty. While the store has such backups, BackupHealthy is
                  False, and its message shows the ID to list here. This deletes nothing. Default: none.
                items:
                  maxLength: 16
                  pattern: ^[0-9a-f]{1,16}$
                  type: string
                maxItems: 64
                type: array
                x-kubernetes-list-type: set
              archive:
                description: |-
                  Also stores every write between the backups, so that the cluster can be restored to any
                  moment. `{}` turns it on. It runs one more pod, with the settings of `template`. If several
                  schedules of a cluster set this, only the oldest archives. `{disabled: true}` turns it off.
                  Default: on if the cluster's `spec.bootstrap` recovers from this store and is no copy, no other schedule
                  of the cluster has this field, and the store is not a ReadWriteOncePod PVC. Otherwise off.
                properties:
                  disabled:
                    description: 'Whether the archive is turned off, also where it
                      is the default. Default: false.'
                    type: boolean
                  interval:
                    default: 5s
                    description: |-
                      How often new writes are stored, such as 30s; between 1s and 1m. A disaster loses about this
                      much. Each interval with a write creates one object in the store. Default: 5s.
                    maxLength: 22
                    pattern: ^([0-9]{1,4}d)?([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$
                    type: string
                    x-kubernetes-validations:
                    - message: spec.archive.interval must be between 1s and 1m, such
                        as 5s
                      rule: '(self != '''' && self.matches(''^([0-9]{1,4}d)?([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$''))
                        && (duration(self.replace(''d'', ''h'')).getSeconds() + (self.contains(''d'')
                        ? int(self.split(''d'')[0]) * 23 * 3600 : 0)) >= duration(''1s'').getSeconds()
                        && (duration(self.replace(''d'', ''h'')).getSeconds() + (self.contains(''d'')
                        ? int(self.split(''d'')[0]) * 23 * 3600 : 0)) <= duration(''1m'').getSeconds()'
                  keepFor:
                    default: 7d
                    description: |-
                      How far back every moment can be restored, such as 30d; between 1m and 365d. The backups
                      that this needs are kept in addition to those of `spec.retention`. Default: 7d.
                    maxLength: 22
                    pattern: ^([0-9]{1,4}d)?([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$
                    type: string
                    x-kubernetes-validations:
                    - message: spec.archive.keepFor must be between 1m and 365d, in
                        days, hours, minutes and seconds such as 7d
                      rule: '(self != '''' && self.matches(''^([0-9]{1,4}d)?([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$''))
                        && (duration(self.replace(''d'', ''h'')).getSeconds() + (self.contains(''d'')
                        ? int(self.split(''d'')[0]) * 23 * 3600 : 0)) >= duration(''1m'').getSeconds()
                        && (duration(self.replace(''d'', ''h'')).getSeconds() + (self.contains(''d'')
                        ? int(self.split(''d'')[0]) * 23 * 3600 : 0)) <= duration(''8760h'').getSeconds()'
                type: object
              clusterName:
                description: Name of the EtcdCluster to back up, in the same namespace.
                  Set either this or `external`.
                maxLength: 52
                minLength: 1
                pattern: ^[^.]*$
                type: string
              drill:
                description: |-
                  Regular drills: the newest backup is restored into a temporary cluster and
                  compared. Default: none.
                properties:
                  interval:
                    description: |-
                      Time between drills, in whole minutes, such as 7d or 24h; between 1m and 8760h. The first
                      drill runs as soon as there is a verified backup. Default: 168h, unless `schedule` is
                      set.
                    maxLength: 22
                    pattern: ^([0-9]{1,4}d)?([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$
                    type: string
                    x-kubernetes-validations:
                    - message: spec.drill.interval must be whole minutes between 1m
                        and 8760h, in days, hours and minutes such as 24h
                      rule: '(self != '''' && self.matches(''^([0-9]{1,4}d)?([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$''))
                        && (duration(self.replace(''d'', ''h'')).getSeconds() + (self.contains(''d'')
                        ? int(self.split(''d'')[0]) * 23 * 3600 : 0)) >= duration(''1m'').getSeconds()
                        && (duration(self.replace(''d'', ''h'')).getSeconds() + (self.contains(''d'')
                        ? int(self.split(''d'')[0]) * 23 * 3600 : 0)) <= duration(''8760h'').getSeconds()
                        && (duration(self.replace(''d'', ''h'')).getSeconds() + (self.contains(''d'')
                        ? int(self.split(''d'')[0]) * 23 * 3600 : 0)) % 60 == 0'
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
                          rule: string(self).matches('[eE]') || !isQuantity(string(self))
                            || [quantity(string(self))].all(q, q.compareTo(quantity('1Gi'))
                            >= 0 && q.compareTo(quantity('64Ti')) <= 0)
                      storageClassName:
                        description: 'Name of the StorageClass of the volumes. Default:
                          the same as in the source cluster.'
                        maxLength: 253
                        pattern: ^([a-z0-9]([-a-z0-9.]*[a-z0-9])?)?$
                        type: string
                    type: object
                  timeout:
                    description: |-
                      Time limit for the temporary cluster to start serving and be compared, such as 30m;
                      between 1m and 240h. A drill that takes longer fails. Default: 1h.
                    maxLength: 22
                    pattern: ^([0-9]{1,4}d)?([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$
                    type: string
                    x-kubernetes-validations:
                    - message: spec.drill.timeout must be between 1m and 240h, in
                        days, hours, minutes and seconds such as 30m
                      rule: '(self != '''' && self.matches(''^([0-9]{1,4}d)?([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$''))
                        && (duration(self.replace(''d'', ''h'')).getSeconds() + (self.contains(''d'')
                        ? int(self.split(''d'')[0]) * 23 * 3600 : 0)) >= duration(''1m'').getSeconds()
                        && (duration(self.replace(''d'', ''h'')).getSeconds() + (self.contains(''d'')
                        ? int(self.split(''d'')[0]) * 23 * 3600 : 0)) <= duration(''240h'').getSeconds()'
                type: object
                x-kubernetes-validations:
                - message: spec.drill.interval and spec.drill.schedule are mutually
                    exclusive; specify only one
                  rule: '!has(self.interval) || !has(self.schedule)'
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
              immediate:
                description: 'Whether to create the first backup as soon as the cluster
                  is formed. Default: false.'
                type: boolean
              jitter:
                description: |-
                  Maximum delay of each run, such as 10m; between 1s and 24h. It spreads out schedules
                  that have the same times. Each schedule always uses the same delay within this limit.
                  Default: no delay.
                maxLength: 22
                pattern: ^([0-9]{1,4}d)?([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$
                type: string
                x-kubernetes-validations:
                - message: spec.jitter must be between 1s and 24h, in days, hours,
                    minutes and seconds such as 10m
                  rule: '(self != '''' && self.matches(''^([0-9]{1,4}d)?([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$''))
                    && (duration(self.replace(''d'', ''h'')).getSeconds() + (self.contains(''d'')
                    ? int(self.split(''d'')[0]) * 23 * 3600 : 0)) >= duration(''1s'').getSeconds()
                    && (duration(self.replace(''d'', ''h'')).getSeconds() + (self.contains(''d'')
                    ? int(self.split(''d'')[0]) * 23 * 3600 : 0)) <= duration(''24h'').getSeconds()'
              retention:
                description: 'Which backups are kept. Default: all.'
                properties:
                  keepDaily:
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
                      Also keep failed backups that are at most this old, such as 7d; between 1m and 87600h.
                      Default: not set.
                    maxLength: 22
                    pattern: ^([0-9]{1,4}d)?([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$
                    type: string
                    x-kubernetes-validations:
                    - message: spec.retention.keepFailedWithin must be between 1m
                        and 87600h, in days, hours, minutes and seconds such as 7d
                      rule: '(self != '''' && self.matches(''^([0-9]{1,4}d)?([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$''))
                        && (duration(self.replace(''d'', ''h'')).getSeconds() + (self.contains(''d'')
                        ? int(self.split(''d'')[0]) * 23 * 3600 : 0)) >= duration(''1m'').getSeconds()
                        && (duration(self.replace(''d'', ''h'')).getSeconds() + (self.contains(''d'')
                        ? int(self.split(''d'')[0]) * 23 * 3600 : 0)) <= duration(''87600h'').getSeconds()'
                  keepHourly:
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
                  keepMonthly:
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
                  keepWeekly:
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
                  keepWithin:
                    description: |-
                      Keep backups that are at most this much older than the newest verified backup, such as
                      30d or 72h; between 1m and 87600h (ten years). The unit m means minutes. If this is the
                      only rule, and shorter than the time between two backups, it is reported and ignored.
                      Default: not set.
                    maxLength: 22
                    pattern: ^([0-9]{1,4}d)?([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$
                    type: string
                    x-kubernetes-validations:
                    - message: spec.retention.keepWithin must be between 1m and 87600h,
                        in days, hours, minutes and seconds such as 30d
                      rule: '(self != '''' && self.matches(''^([0-9]{1,4}d)?([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$''))
                        && (duration(self.replace(''d'', ''h'')).getSeconds() + (self.contains(''d'')
                        ? int(self.split(''d'')[0]) * 23 * 3600 : 0)) >= duration(''1m'').getSeconds()
                        && (duration(self.replace(''d'', ''h'')).getSeconds() + (self.contains(''d'')
                        ? int(self.split(''d'')[0]) * 23 * 3600 : 0)) <= duration(''87600h'').getSeconds()'
                  keepYearly:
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
                maxLength: 22
                pattern: ^([0-9]{1,4}d)?([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$
                type: string
                x-kubernetes-validations:
                - message: spec.startingDeadline must be between 1m and 8760h, in
                    days, hours, minutes and seconds such as 2h
                  rule: '(self != '''' && self.matches(''^([0-9]{1,4}d)?([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$''))
                    && (duration(self.replace(''d'', ''h'')).getSeconds() + (self.contains(''d'')
                    ? int(self.split(''d'')[0]) * 23 * 3600 : 0)) >= duration(''1m'').getSeconds()
                    && (duration(self.replace(''d'', ''h'')).getSeconds() + (self.contains(''d'')
                    ? int(self.split(''d'')[0]) * 23 * 3600 : 0)) <= duration(''8760h'').getSeconds()'
              storeName:
                description: |-
                  Name of the EtcdBackupStore to write to, in the same namespace. After a change of the store,
                  the schedule makes a backup at once. Default: `spec.storeName` of the EtcdCluster.
                maxLength: 52
                pattern: ^[a-z0-9]([-a-z0-9]*[a-z0-9])?$
                type: string
              suspend:
                description: |-
                  Whether the schedule is suspended: no backup is created or deleted, and nothing is archived. When you set it back
                  to false, it continues with the next run and skips the missed runs. Default: false.
                type: boolean
              template:
                default: {}
                description: 'Settings of each backup. A change applies to new backups.
                  Default: the default of each field.'
                properties:
                  compression:
                    default: Zstd
                    description: 'How the backup is compressed: Zstd or None. Default:
                      Zstd.'
                    enum:
                    - Zstd
                    - None
                    type: string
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
                            - message: spec.template.job.metadata.annotations must
                                not set this name, which Quorate or Kubernetes sets;
                                choose another key
                              messageExpression: '''spec.template.job.metadata.annotations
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
                            - message: spec.template.job.metadata.annotations must
                                not set this name, because such a key can grant an
                                identity; set it in spec.jobs.metadata of the EtcdCluster
                              messageExpression: '''spec.template.job.metadata.annotations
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
                            - message: spec.template.job.metadata.annotations must
                                not set this name, which is no valid key; use a name
                                such as team or example.com/team
                              messageExpression: '''spec.template.job.metadata.annotations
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
                            - message: spec.template.job.metadata.labels must not
                                set this name, which Quorate or Kubernetes sets; choose
                                another key
                              messageExpression: '''spec.template.job.metadata.labels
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
                            - message: spec.template.job.metadata.labels must not
                                set this name, because such a key can grant an identity;
                                set it in spec.jobs.metadata of the EtcdCluster
                              messageExpression: '''spec.template.job.metadata.labels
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
                            - message: spec.template.job.metadata.labels must not
                                set this name, which is no valid key; use a name such
                                as team or example.com/team
                              messageExpression: '''spec.template.job.metadata.labels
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
                    - message: maxBytesPerSecond must be a whole number of bytes,
                        with or without a suffix, such as 64Mi
                      rule: string(self).matches('^[1-9][0-9]{0,14}(k|M|G|T|Ki|Mi|Gi|Ti)?$')
                    - message: maxBytesPerSecond must be between 1Mi and 1Ti, because
                        etcd cannot reuse free pages while the database is read, so
                        reading must not take too long
                      rule: string(self).matches('[eE]') || !isQuantity(string(self))
                        || [quantity(string(self))].all(q, q.compareTo(quantity('1Mi'))
                        >= 0 && q.compareTo(quantity('1Ti')) <= 0)
                  timeout:
                    description: |-
                      Time limit for the backup, including all attempts, such as 2h; between 1m and 240h.
                      Default: 6h.
                    maxLength: 22
                    pattern: ^([0-9]{1,4}d)?([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$
                    type: string
                    x-kubernetes-validations:
                    - message: timeout must be between 1m and 240h, in days, hours,
                        minutes and seconds such as 2h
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
            - schedule
            type: object
            x-kubernetes-validations:
            - message: spec.clusterName is immutable, because retention counts the
                backups of one cluster; create another EtcdBackupSchedule
              rule: '(has(self.clusterName) ? self.clusterName : "") == (has(oldSelf.clusterName)
                ? oldSelf.clusterName : "")'
            - message: set exactly one of spec.clusterName and spec.external
              rule: has(self.clusterName) != has(self.external)
            - fieldPath: .external.secretName
              message: spec.external.secretName is immutable, because retention counts
                the backups under this name; create another EtcdBackupSchedule
              rule: '!has(self.external) || !has(oldSelf.external) || self.external.secretName
                == oldSelf.external.secretName'
            - fieldPath: .external
              message: verification Restore needs spec.external.verifyWith; set it
                to the minor release of that etcd, such as 3.6
              rule: '!has(self.external) || has(self.external.verifyWith) || !has(self.template.verification)
                || self.template.verification != ''Restore'''
            - fieldPath: .storeName
              message: spec.storeName is required with spec.external, because there
                is no EtcdCluster to name the store; set it to an EtcdBackupStore
              rule: '!has(self.external) || has(self.storeName)'
            - fieldPath: .archive
              message: spec.archive cannot be used with spec.external, because only
                members that Quorate runs serve their writes; remove spec.archive
              rule: '!has(self.external) || !has(self.archive)'
          status:
            default: {}
            description: The last and the next runs.
            properties:
              active:
                description: Names of the backups in progress.
                items:
                  maxLength: 253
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
                  request:
                    description: The value of the annotation etcd.quorate.dev/request
                      that asked for this drill, if any.
                    maxLength: 253
                    type: string
                  startTime:
                    description: When the drill started.
                    maxLength: 35
                    pattern: ^([0-9]{4}-(0[13578]|1[02])-(0[1-9]|[12][0-9]|3[01])|[0-9]{4}-(0[469]|11)-(0[1-9]|[12][0-9]|30)|[0-9]{4}-02-(0[1-9]|1[0-9]|2[0-8])|([0-9]{2}(0[48]|[2468][048]|[13579][26])|([02468][048]|[13579][26])00)-02-29)T([01][0-9]|2[0-3]):[0-5][0-9]:[0-5][0-9](\.[0-9]{1,9})?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                required:
                - backup
                - name
                - startTime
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
                  completionTime:
                    description: When the drill finished.
                    maxLength: 35
                    pattern: ^([0-9]{4}-(0[13578]|1[02])-(0[1-9]|[12][0-9]|3[01])|[0-9]{4}-(0[469]|11)-(0[1-9]|[12][0-9]|30)|[0-9]{4}-02-(0[1-9]|1[0-9]|2[0-8])|([0-9]{2}(0[48]|[2468][048]|[13579][26])|([02468][048]|[13579][26])00)-02-29)T([01][0-9]|2[0-3]):[0-5][0-9]:[0-5][0-9](\.[0-9]{1,9})?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                  duration:
                    description: |-
                      Time from the start of the drill until the temporary cluster was serving, such as 1m30s.
                      Not set if it never served.
                    maxLength: 32
                    pattern: ^(([0-9]{1,5}h)?([1-5]?[0-9]m)?[1-5]?[0-9]([.][0-9]{1,3})?s|[0-9]{1,3}ms)$
                    type: string
                  message:
                    description: Details of the comparison, or the problem.
                    maxLength: 2048
                    type: string
                  name:
                    description: Name of the temporary EtcdCluster.
                    maxLength: 63
                    type: string
                  request:
                    description: The value of the annotation etcd.quorate.dev/request
                      that asked for this drill, if any.
                    maxLength: 253
                    type: string
                  result:
                    description: |-
                      Result of the drill. Equal: the restored cluster has the same hash of all keys and their
                      history as the source cluster had. Different: the hashes differ. NotComparable: there is
                      nothing to compare with. Failed or TimedOut: the temporary cluster never served.
                      Outdated replaces Equal and NotComparable after a change of the store, its keys, the
                      cluster's `spec.bootstrap` or its timeline.
                    enum:
                    - Equal
                    - Different
                    - NotComparable
                    - Failed
                    - TimedOut
                    - Outdated
                    type: string
                  startTime:
                    description: When the drill started.
                    maxLength: 35
                    pattern: ^([0-9]{4}-(0[13578]|1[02])-(0[1-9]|[12][0-9]|3[01])|[0-9]{4}-(0[469]|11)-(0[1-9]|[12][0-9]|30)|[0-9]{4}-02-(0[1-9]|1[0-9]|2[0-8])|([0-9]{2}(0[48]|[2468][048]|[13579][26])|([02468][048]|[13579][26])00)-02-29)T([01][0-9]|2[0-3]):[0-5][0-9]:[0-5][0-9](\.[0-9]{1,9})?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                    type: string
                  verifiedSegments:
                    description: Number of segments of the archive that the drill
                      has verified and merged.
                    format: int64
                    maximum: 9007199254740991
                    minimum: -9007199254740991
                    type: integer
                    x-kubernetes-validations:
                    - message: must be an integer
                      rule: type(self) == int
                required:
                - backup
                - completionTime
                - name
                - result
                - startTime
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
              lastSuccessfulDrillTime:
                description: |-
                  When a drill last ended with the result Equal. Not set if the store, its keys, the cluster's
                  `spec.bootstrap` or its timeline has changed since.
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
                description: The operator that manages this schedule, as namespace/name.
                maxLength: 317
                type: string
              record:
                description: 'The operator''s private bookkeeping. It can change in
                  any release: do not read or edit it.'
                properties:
                  archive:
                    properties:
                      afterGap:
                        type: boolean
                      baseAttempts:
                        format: int32
                        maximum: 2147483647
                        minimum: -2147483647
                        type: integer
                        x-kubernetes-validations:
                        - message: must be an integer
                          rule: type(self) == int
                      completeAfter:
                        format: int64
                        maximum: 9007199254740991
                        minimum: -9007199254740991
                        type: integer
                        x-kubernetes-validations:
                        - message: must be an integer
                          rule: type(self) == int
                      etcdVersion:
                        maxLength: 32
                        type: string
                      gaps:
                        format: int64
                        maximum: 9007199254740991
                        minimum: -9007199254740991
                        type: integer
                        x-kubernetes-validations:
                        - message: must be an integer
                          rule: type(self) == int
                      lastBaseTime:
                        maxLength: 35
                        pattern: ^([0-9]{4}-(0[13578]|1[02])-(0[1-9]|[12][0-9]|3[01])|[0-9]{4}-(0[469]|11)-(0[1-9]|[12][0-9]|30)|[0-9]{4}-02-(0[1-9]|1[0-9]|2[0-8])|([0-9]{2}(0[48]|[2468][048]|[13579][26])|([02468][048]|[13579][26])00)-02-29)T([01][0-9]|2[0-3]):[0-5][0-9]:[0-5][0-9](\.[0-9]{1,9})?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                        type: string
                      period:
                        maxLength: 64
                        type: string
                      scope:
                        maxLength: 64
                        type: string
                      storeFails:
                        type: boolean
                      waitingSince:
                        maxLength: 35
                        pattern: ^([0-9]{4}-(0[13578]|1[02])-(0[1-9]|[12][0-9]|3[01])|[0-9]{4}-(0[469]|11)-(0[1-9]|[12][0-9]|30)|[0-9]{4}-02-(0[1-9]|1[0-9]|2[0-8])|([0-9]{2}(0[48]|[2468][048]|[13579][26])|([02468][048]|[13579][26])00)-02-29)T([01][0-9]|2[0-3]):[0-5][0-9]:[0-5][0-9](\.[0-9]{1,9})?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                        type: string
                    type: object
                  defaultArchive:
                    enum:
                    - Active
                    - Inactive
                    type: string
                  lastBackupInputs:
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
                  lastDrillBootstrap:
                    maxLength: 64
                    type: string
                  lastDrillInputs:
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
                  lastStoreCheckFailed:
                    type: boolean
                  lastStoreCheckInputs:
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
                  lastStoreCheckJobUID:
                    maxLength: 64
                    type: string
                  lastStoreCheckScope:
                    maxLength: 64
                    type: string
                  observedDrillSchedule:
                    properties:
                      since:
                        maxLength: 35
                        pattern: ^([0-9]{4}-(0[13578]|1[02])-(0[1-9]|[12][0-9]|3[01])|[0-9]{4}-(0[469]|11)-(0[1-9]|[12][0-9]|30)|[0-9]{4}-02-(0[1-9]|1[0-9]|2[0-8])|([0-9]{2}(0[48]|[2468][048]|[13579][26])|([02468][048]|[13579][26])00)-02-29)T([01][0-9]|2[0-3]):[0-5][0-9]:[0-5][0-9](\.[0-9]{1,9})?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                        type: string
                      slots:
                        maxLength: 256
                        type: string
                      suspended:
                        type: boolean
                    type: object
                  observedSchedule:
                    properties:
                      since:
                        maxLength: 35
                        pattern: ^([0-9]{4}-(0[13578]|1[02])-(0[1-9]|[12][0-9]|3[01])|[0-9]{4}-(0[469]|11)-(0[1-9]|[12][0-9]|30)|[0-9]{4}-02-(0[1-9]|1[0-9]|2[0-8])|([0-9]{2}(0[48]|[2468][048]|[13579][26])|([02468][048]|[13579][26])00)-02-29)T([01][0-9]|2[0-3]):[0-5][0-9]:[0-5][0-9](\.[0-9]{1,9})?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                        type: string
                      slots:
                        maxLength: 256
                        type: string
                      suspended:
                        type: boolean
                    type: object
                  retention:
                    properties:
                      formerRules:
                        properties:
                          archiveSeconds:
                            format: int64
                            maximum: 9007199254740991
                            minimum: -9007199254740991
                            type: integer
                            x-kubernetes-validations:
                            - message: must be an integer
                              rule: type(self) == int
                          backups:
                            properties:
                              keepDaily:
                                format: int32
                                maximum: 10000
                                minimum: 1
                                type: integer
                                x-kubernetes-validations:
                                - message: must be an integer
                                  rule: type(self) == int
                              keepFailed:
                                default: 3
                                format: int32
                                maximum: 10000
                                minimum: 1
                                type: integer
                                x-kubernetes-validations:
                                - message: must be an integer
                                  rule: type(self) == int
                              keepFailedWithin:
                                maxLength: 22
                                pattern: ^([0-9]{1,4}d)?([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$
                                type: string
                                x-kubernetes-validations:
                                - message: spec.retention.keepFailedWithin must be
                                    between 1m and 87600h, in days, hours, minutes
                                    and seconds such as 7d
                                  rule: '(self != '''' && self.matches(''^([0-9]{1,4}d)?([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$''))
                                    && (duration(self.replace(''d'', ''h'')).getSeconds()
                                    + (self.contains(''d'') ? int(self.split(''d'')[0])
                                    * 23 * 3600 : 0)) >= duration(''1m'').getSeconds()
                                    && (duration(self.replace(''d'', ''h'')).getSeconds()
                                    + (self.contains(''d'') ? int(self.split(''d'')[0])
                                    * 23 * 3600 : 0)) <= duration(''87600h'').getSeconds()'
                              keepHourly:
                                format: int32
                                maximum: 10000
                                minimum: 1
                                type: integer
                                x-kubernetes-validations:
                                - message: must be an integer
                                  rule: type(self) == int
                              keepLast:
                                format: int32
                                maximum: 10000
                                minimum: 1
                                type: integer
                                x-kubernetes-validations:
                                - message: must be an integer
                                  rule: type(self) == int
                              keepMonthly:
                                format: int32
                                maximum: 10000
                                minimum: 1
                                type: integer
                                x-kubernetes-validations:
                                - message: must be an integer
                                  rule: type(self) == int
                              keepWeekly:
                                format: int32
                                maximum: 10000
                                minimum: 1
                                type: integer
                                x-kubernetes-validations:
                                - message: must be an integer
                                  rule: type(self) == int
                              keepWithin:
                                maxLength: 22
                                pattern: ^([0-9]{1,4}d)?([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$
                                type: string
                                x-kubernetes-validations:
                                - message: spec.retention.keepWithin must be between
                                    1m and 87600h, in days, hours, minutes and seconds
                                    such as 30d
                                  rule: '(self != '''' && self.matches(''^([0-9]{1,4}d)?([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$''))
                                    && (duration(self.replace(''d'', ''h'')).getSeconds()
                                    + (self.contains(''d'') ? int(self.split(''d'')[0])
                                    * 23 * 3600 : 0)) >= duration(''1m'').getSeconds()
                                    && (duration(self.replace(''d'', ''h'')).getSeconds()
                                    + (self.contains(''d'') ? int(self.split(''d'')[0])
                                    * 23 * 3600 : 0)) <= duration(''87600h'').getSeconds()'
                              keepYearly:
                                format: int32
                                maximum: 10000
                                minimum: 1
                                type: integer
                                x-kubernetes-validations:
                                - message: must be an integer
                                  rule: type(self) == int
                            type: object
                        required:
                        - archiveSeconds
                        type: object
                      formerUntil:
                        maxLength: 35
                        pattern: ^([0-9]{4}-(0[13578]|1[02])-(0[1-9]|[12][0-9]|3[01])|[0-9]{4}-(0[469]|11)-(0[1-9]|[12][0-9]|30)|[0-9]{4}-02-(0[1-9]|1[0-9]|2[0-8])|([0-9]{2}(0[48]|[2468][048]|[13579][26])|([02468][048]|[13579][26])00)-02-29)T([01][0-9]|2[0-3]):[0-5][0-9]:[0-5][0-9](\.[0-9]{1,9})?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                        type: string
                      lateReprieves:
                        format: int64
                        maximum: 9007199254740991
                        minimum: -9007199254740991
                        type: integer
                        x-kubernetes-validations:
                        - message: must be an integer
                          rule: type(self) == int
                      rules:
                        properties:
                          archiveSeconds:
                            format: int64
                            maximum: 9007199254740991
                            minimum: -9007199254740991
                            type: integer
                            x-kubernetes-validations:
                            - message: must be an integer
                              rule: type(self) == int
                          backups:
                            properties:
                              keepDaily:
                                format: int32
                                maximum: 10000
                                minimum: 1
                                type: integer
                                x-kubernetes-validations:
                                - message: must be an integer
                                  rule: type(self) == int
                              keepFailed:
                                default: 3
                                format: int32
                                maximum: 10000
                                minimum: 1
                                type: integer
                                x-kubernetes-validations:
                                - message: must be an integer
                                  rule: type(self) == int
                              keepFailedWithin:
                                maxLength: 22
                                pattern: ^([0-9]{1,4}d)?([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$
                                type: string
                                x-kubernetes-validations:
                                - message: spec.retention.keepFailedWithin must be
                                    between 1m and 87600h, in days, hours, minutes
                                    and seconds such as 7d
                                  rule: '(self != '''' && self.matches(''^([0-9]{1,4}d)?([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$''))
                                    && (duration(self.replace(''d'', ''h'')).getSeconds()
                                    + (self.contains(''d'') ? int(self.split(''d'')[0])
                                    * 23 * 3600 : 0)) >= duration(''1m'').getSeconds()
                                    && (duration(self.replace(''d'', ''h'')).getSeconds()
                                    + (self.contains(''d'') ? int(self.split(''d'')[0])
                                    * 23 * 3600 : 0)) <= duration(''87600h'').getSeconds()'
                              keepHourly:
                                format: int32
                                maximum: 10000
                                minimum: 1
                                type: integer
                                x-kubernetes-validations:
                                - message: must be an integer
                                  rule: type(self) == int
                              keepLast:
                                format: int32
                                maximum: 10000
                                minimum: 1
                                type: integer
                                x-kubernetes-validations:
                                - message: must be an integer
                                  rule: type(self) == int
                              keepMonthly:
                                format: int32
                                maximum: 10000
                                minimum: 1
                                type: integer
                                x-kubernetes-validations:
                                - message: must be an integer
                                  rule: type(self) == int
                              keepWeekly:
                                format: int32
                                maximum: 10000
                                minimum: 1
                                type: integer
                                x-kubernetes-validations:
                                - message: must be an integer
                                  rule: type(self) == int
                              keepWithin:
                                maxLength: 22
                                pattern: ^([0-9]{1,4}d)?([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$
                                type: string
                                x-kubernetes-validations:
                                - message: spec.retention.keepWithin must be between
                                    1m and 87600h, in days, hours, minutes and seconds
                                    such as 30d
                                  rule: '(self != '''' && self.matches(''^([0-9]{1,4}d)?([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$''))
                                    && (duration(self.replace(''d'', ''h'')).getSeconds()
                                    + (self.contains(''d'') ? int(self.split(''d'')[0])
                                    * 23 * 3600 : 0)) >= duration(''1m'').getSeconds()
                                    && (duration(self.replace(''d'', ''h'')).getSeconds()
                                    + (self.contains(''d'') ? int(self.split(''d'')[0])
                                    * 23 * 3600 : 0)) <= duration(''87600h'').getSeconds()'
                              keepYearly:
                                format: int32
                                maximum: 10000
                                minimum: 1
                                type: integer
                                x-kubernetes-validations:
                                - message: must be an integer
                                  rule: type(self) == int
                            type: object
                        required:
                        - archiveSeconds
                        type: object
                    type: object
                type: object
              recovery:
                description: |-
                  What `spec.bootstrap` of the cluster would restore from this store, as of the last check.
                  Not set if the bootstrap does not continue from this store, nor between a change of the
                  bootstrap, the store or its keys and the next check.
                properties:
                  backup:
                    description: Name in the store of the backup that a recovery would
                      take, as NAME.UID.
                    maxLength: 512
                    type: string
                  problem:
                    description: |-
                      Why a recovery would not restore the cluster's newest backup. Empty if it would, or if the
                      cluster has no backup here yet.
                    maxLength: 2048
                    type: string
                  scope:
                    description: Hash of the bootstrap and the timeline for which
                      the result holds.
                    maxLength: 64
                    type: string
                required:
                - scope
                type: object
              request:
                description: The progress or the result of the last drill that was
                  requested with the annotation etcd.quorate.dev/request.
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
              storedClusters:
                description: |-
                  The clusters that have backups under this cluster's name in the store, as of the last
                  successful check. At most 8: first those with a `relation`, then the newest.
                items:
                  description: StoredCluster describes the newest backup of one cluster
                    in a store.
                  properties:
                    id:
                      description: The ID that the cluster had before any restore,
                        in hexadecimal digits. With a `relation`, it equals `timeline`.
                      maxLength: 16
                      type: string
                    lastBackupTime:
                      description: When the newest backup started.
                      maxLength: 35
                      pattern: ^([0-9]{4}-(0[13578]|1[02])-(0[1-9]|[12][0-9]|3[01])|[0-9]{4}-(0[469]|11)-(0[1-9]|[12][0-9]|30)|[0-9]{4}-02-(0[1-9]|1[0-9]|2[0-8])|([0-9]{2}(0[48]|[2468][048]|[13579][26])|([02468][048]|[13579][26])00)-02-29)T([01][0-9]|2[0-3]):[0-5][0-9]:[0-5][0-9](\.[0-9]{1,9})?(Z|[+-]([01][0-9]|2[0-3]):[0-5][0-9])$
                      type: string
                    relation:
                      description: |-
                        Set for a timeline that shares its origin with this cluster. Descendant: another
                        cluster was restored from this one, and writes under its name. Skipped: this cluster
                        began with older data of that timeline than this store has.
                      maxLength: 16
                      type: string
                    timeline:
                      description: ID of the timeline of the newest backup.
                      maxLength: 16
                      type: string
                  required:
                  - id
                  - timeline
                  type: object
                maxItems: 8
                type: array
                x-kubernetes-list-type: atomic
              unreadableBackups:
                description: Number of the cluster's backups in the store whose private
                  key is not in the store's Secret, as of the last check.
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
          message: metadata.name must be at most 52 characters, because backups are
            named after it; choose a shorter name
          reason: FieldValueInvalid
          rule: size(self.metadata.name) <= 52
        - fieldPath: .metadata
          message: metadata.name must not contain dots, because backups are named
            after it; use dashes
          reason: FieldValueInvalid
          rule: '!self.metadata.name.contains(''.'')'
    selectableFields:
    - jsonPath: .spec.clusterName
    - jsonPath: .spec.external.secretName
    served: true
    storage: true
    subresources:
      status: {}
