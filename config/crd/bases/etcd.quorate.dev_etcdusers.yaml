---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  annotations:
    controller-gen.kubebuilder.io/version: v0.23.0
  name: etcdusers.etcd.quorate.dev
spec:
  group: etcd.quorate.dev
  names:
    categories:
    - quorate
    kind: EtcdUser
    listKind: EtcdUserList
    plural: etcdusers
    singular: etcduser
  scope: Namespaced
  versions:
  - additionalPrinterColumns:
    - description: The EtcdCluster.
      jsonPath: .spec.clusterName
      name: Cluster
      type: string
    - description: Whether etcd has the user, and the Secret has its credentials.
      jsonPath: .status.conditions[?(@.type=="Ready")].status
      name: Ready
      type: string
    - description: The Secret with the credentials.
      jsonPath: .status.secretName
      name: Secret
      type: string
    - description: Why the user is ready or not.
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
          EtcdUser gives an application access to an EtcdCluster that has `spec.auth.mode: Enabled`. Quorate creates
          a user and a role in etcd, and the Secret CLUSTER-user-NAME with the credentials. Deleting the EtcdUser
          revokes them and ends their watches. The keys stay.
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
            description: The cluster, the kind of credentials, and the permissions.
            properties:
              admin:
                description: |-
                  Whether the user has etcd's role root: all keys, compaction, snapshots, members and users.
                  Default: false.
                type: boolean
              clusterName:
                description: Name of the EtcdCluster in the same namespace. No default.
                  Immutable.
                maxLength: 52
                pattern: ^[a-z]([-a-z0-9]*[a-z0-9])?$
                type: string
                x-kubernetes-validations:
                - message: spec.clusterName is immutable; create another EtcdUser
                    for the other cluster
                  rule: self == oldSelf
              credentials:
                default: Certificate
                description: |-
                  How the application authenticates. Certificate: the Secret has ca.crt, tls.crt and tls.key, and
                  the certificate names the user. Password: it also has username and password, and the certificate
                  has no common name. JSON clients, such as Patroni and APISIX, need Password. Default: Certificate. Immutable.
                enum:
                - Certificate
                - Password
                type: string
                x-kubernetes-validations:
                - message: spec.credentials is immutable, because an issued certificate
                    stays valid; create another EtcdUser
                  rule: self == oldSelf
              limits:
                description: |-
                  Limits on the user's load and space. A request over a rate waits for up to one second. A request
                  that is refused fails with ResourceExhausted. Changes apply without a restart. Default: no limits.
                properties:
                  readBytesPerSecond:
                    anyOf:
                    - type: integer
                    - type: string
                    description: |-
                      Bytes of keys and values per second that each member sends to the user, such as 10Mi; between
                      1Ki and 1Gi. Lists, single keys and watches each have this allowance. A single larger response
                      is sent, and counts against the following seconds. Watches wait instead of failing. Default: no limit.
                    maxLength: 20
                    maximum: 9007199254740991
                    minimum: 0
                    pattern: ^[1-9][0-9]{0,14}(k|M|G|T|Ki|Mi|Gi|Ti)?$
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: spec.limits.readBytesPerSecond must be a whole number
                        of bytes, with or without a suffix, such as 1Mi
                      rule: string(self).matches('^[1-9][0-9]{0,14}(k|M|G|T|Ki|Mi|Gi|Ti)?$')
                    - message: spec.limits.readBytesPerSecond must be between 1Ki
                        and 1Gi; omit it for no limit
                      rule: string(self).matches('[eE]') || !isQuantity(string(self))
                        || [quantity(string(self))].all(q, q.compareTo(quantity('1Ki'))
                        >= 0 && q.compareTo(quantity('1Gi')) <= 0)
                  requestsPerSecond:
                    description: |-
                      Requests per second on each member; between 1 and 1000000. Lease renewals are never limited.
                      Default: no limit.
                    format: int32
                    maximum: 1000000
                    minimum: 1
                    type: integer
                    x-kubernetes-validations:
                    - message: must be an integer
                      rule: type(self) == int
                  space:
                    anyOf:
                    - type: integer
                    - type: string
                    description: |-
                      Size of the live keys and values below the prefixes that the user may write, such as 100Mi;
                      between 1Mi and 128Gi. It applies to the whole cluster, and history does not count. Above it,
                      the user's writes fail if they would add to that size. Default: no limit.
                    maxLength: 20
                    maximum: 9007199254740991
                    minimum: 0
                    pattern: ^[1-9][0-9]{0,14}(k|M|G|T|Ki|Mi|Gi|Ti)?$
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: spec.limits.space must be a whole number of bytes,
                        with or without a suffix, such as 1Mi
                      rule: string(self).matches('^[1-9][0-9]{0,14}(k|M|G|T|Ki|Mi|Gi|Ti)?$')
                    - message: spec.limits.space must be between 1Mi and 128Gi; omit
                        it for no limit
                      rule: string(self).matches('[eE]') || !isQuantity(string(self))
                        || [quantity(string(self))].all(q, q.compareTo(quantity('1Mi'))
                        >= 0 && q.compareTo(quantity('128Gi')) <= 0)
                  writtenBytesPerSecond:
                    anyOf:
                    - type: integer
                    - type: string
                    description: |-
                      Bytes of write requests per second on each member, such as 1Mi; between 1Ki and 1Gi. A single
                      larger write passes, and counts against the following seconds. Default: no limit.
                    maxLength: 20
                    maximum: 9007199254740991
                    minimum: 0
                    pattern: ^[1-9][0-9]{0,14}(k|M|G|T|Ki|Mi|Gi|Ti)?$
                    x-kubernetes-int-or-string: true
                    x-kubernetes-validations:
                    - message: spec.limits.writtenBytesPerSecond must be a whole number
                        of bytes, with or without a suffix, such as 1Mi
                      rule: string(self).matches('^[1-9][0-9]{0,14}(k|M|G|T|Ki|Mi|Gi|Ti)?$')
                    - message: spec.limits.writtenBytesPerSecond must be between 1Ki
                        and 1Gi; omit it for no limit
                      rule: string(self).matches('[eE]') || !isQuantity(string(self))
                        || [quantity(string(self))].all(q, q.compareTo(quantity('1Ki'))
                        >= 0 && q.compareTo(quantity('1Gi')) <= 0)
                type: object
              passwordFrom:
                description: |-
                  A Secret of your own with the password, for example from a secret manager. The password is not
                  copied into the user's Secret. It needs `credentials: Password`. Default: a random password.
                properties:
                  key:
                    default: password
                    description: |-
                      The key of the password in that Secret. The password has at most 72 bytes. Line breaks at its
                      end and a byte order mark are not part of it. Default: password.
                    maxLength: 253
                    pattern: ^[-._a-zA-Z0-9]+$
                    type: string
                  secretName:
                    description: |-
                      Secret in the same namespace. Its annotation etcd.quorate.dev/password-for must have the name of
                      this EtcdUser. It may be created later. No default.
                    maxLength: 253
                    pattern: ^[a-z0-9]([-a-z0-9.]*[a-z0-9])?$
                    type: string
                required:
                - secretName
                type: object
              permissions:
                description: |-
                  The keys that the user may access, by prefix. At most 32. Changes apply at once, also to
                  open watches. No default: set this or `admin`.
                items:
                  description: Permission grants access to all keys with a prefix.
                  properties:
                    access:
                      description: Read (get and watch), Write (put and delete) or
                        ReadWrite. No default.
                      enum:
                      - Read
                      - Write
                      - ReadWrite
                      type: string
                    prefix:
                      description: |-
                        The prefix, such as /orders/. /orders also matches /orders-old, so end it with a separator,
                        unless the application lists its root key without one, as Traefik and APISIX do.
                        `*` is no wildcard. At most 200 characters. No default.
                      maxLength: 200
                      type: string
                      x-kubernetes-validations:
                      - message: 'prefix must not be empty, because that would match
                          all keys; use a prefix such as /orders/, or spec.admin:
                          true'
                        rule: self != ''
                  required:
                  - access
                  - prefix
                  type: object
                maxItems: 32
                minItems: 1
                type: array
                x-kubernetes-list-map-keys:
                - prefix
                x-kubernetes-list-type: map
              secretMetadata:
                description: |-
                  Labels and annotations to add to the user's Secret, for example for a tool that copies it to
                  other namespaces. Keys with a prefix, such as example.com/copy-to, must be listed in
                  `spec.auth.userSecrets.allowedMetadataKeys` of the EtcdCluster. Its `spec.commonMetadata`
                  takes precedence. Default: none.
                properties:
                  annotations:
                    additionalProperties:
                      type: string
                    description: 'Annotations to add, at most 64. Default: none. The
                      prefix etcd.quorate.dev/ is reserved.'
                    maxProperties: 64
                    type: object
                    x-kubernetes-validations:
                    - message: spec.secretMetadata.annotations must not set this name,
                        which Quorate or Kubernetes sets; choose another key
                      messageExpression: '''spec.secretMetadata.annotations must not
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
                    - message: spec.secretMetadata.annotations must not set this name,
                        by which tools such as Argo CD claim and prune objects; remove
                        it
                      messageExpression: '''spec.secretMetadata.annotations must not
                        set %s, by which tools such as Argo CD claim and prune objects;
                        remove it''.format([self.filter(k, k in [''app.kubernetes.io/instance'',
                        ''argocd.argoproj.io/instance'', ''argocd.argoproj.io/tracking-id'']
                        || k.startsWith(''applyset.kubernetes.io/''))[0]])'
                      rule: '!self.exists(k, k in [''app.kubernetes.io/instance'',
                        ''argocd.argoproj.io/instance'', ''argocd.argoproj.io/tracking-id'']
                        || k.startsWith(''applyset.kubernetes.io/''))'
                    - message: spec.secretMetadata.annotations must not set this name,
                        which is no valid key; use a name such as team or example.com/team
                      messageExpression: '''spec.secretMetadata.annotations must not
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
                    - message: spec.secretMetadata.labels must not set this name,
                        which Quorate or Kubernetes sets; choose another key
                      messageExpression: '''spec.secretMetadata.labels must not set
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
                    - message: spec.secretMetadata.labels must not set this name,
                        by which tools such as Argo CD claim and prune objects; remove
                        it
                      messageExpression: '''spec.secretMetadata.labels must not set
                        %s, by which tools such as Argo CD claim and prune objects;
                        remove it''.format([self.filter(k, k in [''app.kubernetes.io/instance'',
                        ''argocd.argoproj.io/instance'', ''argocd.argoproj.io/tracking-id'']
                        || k.startsWith(''applyset.kubernetes.io/''))[0]])'
                      rule: '!self.exists(k, k in [''app.kubernetes.io/instance'',
                        ''argocd.argoproj.io/instance'', ''argocd.argoproj.io/tracking-id'']
                        || k.startsWith(''applyset.kubernetes.io/''))'
                    - message: spec.secretMetadata.labels must not set this name,
                        which is no valid key; use a name such as team or example.com/team
                      messageExpression: '''spec.secretMetadata.labels must not set
                        %s, which is no valid key; use a name such as team or example.com/team''.format([self.filter(k,
                        !k.matches(''^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$''))[0]])'
                      rule: '!self.exists(k, !k.matches(''^([a-z0-9]([-a-z0-9]*[a-z0-9])?([.][a-z0-9]([-a-z0-9]*[a-z0-9])?)*/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$''))'
                type: object
              suspend:
                description: |-
                  Whether the user is locked out. Its requests fail and its watches end. Its keys stay, except
                  those whose leases expire. Its credentials work again once this is false. Default: false.
                type: boolean
              username:
                description: |-
                  The name with which the application logs in. It stays the same if the EtcdUser is created
                  again. It needs `credentials: Password`, and cannot be root, CLUSTER-client or a user that
                  Quorate did not create. At most 50 letters, digits and . _ @ -. Default: quorate-NAME-UID. Immutable.
                maxLength: 50
                pattern: ^[A-Za-z0-9_][-A-Za-z0-9_.@]*$
                type: string
                x-kubernetes-validations:
                - message: spec.username must consist of letters, digits and . _ @
                    -, such as billing
                  rule: self.matches('^[A-Za-z0-9_][-A-Za-z0-9_.@]*$')
                - message: 'spec.username cannot be root or begin with quorate-, because
                    Quorate uses these names; for all permissions, set spec.admin:
                    true'
                  rule: self != 'root' && !self.startsWith('quorate-')
              validity:
                description: |-
                  How long the user's certificate is valid, such as 1825d; between 1h and 87600h, and never
                  longer than its CA. Use a long one for an application that reads its certificate only at
                  startup. Deleting the EtcdUser revokes it. Changing this field issues a new certificate, and
                  the old one stays valid. Default: `spec.tls.validity` of the EtcdCluster.
                maxLength: 22
                pattern: ^([0-9]{1,4}d)?([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$
                type: string
                x-kubernetes-validations:
                - message: spec.validity must be between 1h and 87600h, in days, hours,
                    minutes and seconds such as 1825d
                  rule: '(self != '''' && self.matches(''^([0-9]{1,4}d)?([0-9]{1,5}h)?([0-9]{1,4}m)?([0-9]{1,5}s)?$''))
                    && (duration(self.replace(''d'', ''h'')).getSeconds() + (self.contains(''d'')
                    ? int(self.split(''d'')[0]) * 23 * 3600 : 0)) >= duration(''1h'').getSeconds()
                    && (duration(self.replace(''d'', ''h'')).getSeconds() + (self.contains(''d'')
                    ? int(self.split(''d'')[0]) * 23 * 3600 : 0)) <= duration(''87600h'').getSeconds()'
            required:
            - clusterName
            type: object
            x-kubernetes-validations:
            - message: 'specify exactly one of spec.permissions and spec.admin: true'
              rule: has(self.permissions) != (has(self.admin) && self.admin)
            - message: 'spec.username and spec.passwordFrom need spec.credentials:
                Password'
              rule: '!has(self.username) && !has(self.passwordFrom) || self.credentials
                == ''Password'''
            - fieldPath: .username
              message: spec.username cannot be CLUSTER-client, which is the user of
                the shared client certificate; choose another name
              rule: '!has(self.username) || self.username != self.clusterName + ''-client'''
            - fieldPath: .username
              message: spec.username is immutable, because a change would lock out
                the running applications; create another EtcdUser
              rule: has(self.username) == has(oldSelf.username) && (!has(self.username)
                || self.username == oldSelf.username)
          status:
            default: {}
            description: Whether the user is ready, and where its credentials are.
            properties:
              clusterID:
                description: ID of the etcd cluster in which the password last worked.
                  A restore changes that ID.
                maxLength: 16
                type: string
              conditions:
                description: 'The user''s conditions: Ready, SpaceLow with a space
                  limit, and Stalled while you have to act.'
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
                maxItems: 8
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
              secretName:
                description: Name of the Secret with the credentials. Set once they
                  have worked.
                maxLength: 253
                type: string
              username:
                description: Name of the user in etcd. Set once its credentials have
                  worked.
                maxLength: 64
                type: string
            type: object
        required:
        - spec
        type: object
        x-kubernetes-validations:
        - fieldPath: .metadata
          message: metadata.name must be at most 63 characters, because it is part
            of the name of a Secret; choose a shorter name
          reason: FieldValueInvalid
          rule: size(self.metadata.name) <= 63
        - fieldPath: .spec.passwordFrom.secretName
          message: spec.passwordFrom.secretName cannot be CLUSTER-user-NAME, because
            Quorate writes the certificate into that Secret; give yours another name
          reason: FieldValueInvalid
          rule: '!has(self.spec.passwordFrom) || self.spec.passwordFrom.secretName
            != self.spec.clusterName + ''-user-'' + self.metadata.name'
    selectableFields:
    - jsonPath: .spec.clusterName
    served: true
    storage: true
    subresources:
      status: {}
