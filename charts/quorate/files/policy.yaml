apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  labels:
    app.kubernetes.io/component: api
    app.kubernetes.io/managed-by: kustomize
    app.kubernetes.io/name: quorate
    app.kubernetes.io/part-of: quorate
  name: quorate-protect-cas
spec:
  failurePolicy: Ignore
  matchConditions:
  - expression: '[''-peer-ca'', ''-client-ca'', ''-control-ca''].exists(suffix, oldObject.metadata.name
      == params.metadata.name + suffix)'
    name: ca-of-this-cluster
  matchConstraints:
    objectSelector:
      matchLabels:
        etcd.quorate.dev/ca: "true"
    resourceRules:
    - apiGroups:
      - ""
      apiVersions:
      - v1
      operations:
      - DELETE
      resources:
      - secrets
  paramKind:
    apiVersion: etcd.quorate.dev/v1alpha1
    kind: EtcdCluster
  validations:
  - expression: variables.terminating || variables.hasOtherOwner
    messageExpression: '''EtcdCluster "'' + params.metadata.name + ''" needs this
      certificate authority. '' + ''To remove the cluster, delete the EtcdCluster
      first. To delete only this Secret, first run: '' + ''kubectl label secret -n
      '' + request.namespace + '' '' + oldObject.metadata.name + '' etcd.quorate.dev/ca-'''
    reason: Forbidden
  variables:
  - expression: has(params.metadata.deletionTimestamp) || has(namespaceObject.metadata.deletionTimestamp)
    name: terminating
  - expression: oldObject.metadata.?ownerReferences.orValue([]).exists(owner, owner.?controller.orValue(false)
      && owner.uid != params.metadata.uid)
    name: hasOtherOwner
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  labels:
    app.kubernetes.io/component: api
    app.kubernetes.io/managed-by: kustomize
    app.kubernetes.io/name: quorate
    app.kubernetes.io/part-of: quorate
  name: quorate-protect-cas
spec:
  paramRef:
    parameterNotFoundAction: Allow
    selector: {}
  policyName: quorate-protect-cas
  validationActions:
  - Deny
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  labels:
    app.kubernetes.io/component: api
    app.kubernetes.io/managed-by: kustomize
    app.kubernetes.io/name: quorate
    app.kubernetes.io/part-of: quorate
  name: quorate-protect-moves
spec:
  failurePolicy: Ignore
  matchConditions:
  - expression: oldObject.metadata.?labels['etcd.quorate.dev/replaced-by'].hasValue()
    name: was-replaced
  - expression: request.?options.?fieldManager.orValue('') != 'kubectl-quorate'
    name: not-by-import
  matchConstraints:
    objectSelector:
      matchExpressions:
      - key: etcd.quorate.dev/replaced-by
        operator: Exists
    resourceRules:
    - apiGroups:
      - apps
      apiVersions:
      - v1
      operations:
      - UPDATE
      resources:
      - statefulsets
    - apiGroups:
      - ""
      apiVersions:
      - v1
      operations:
      - UPDATE
      resources:
      - services
  validations:
  - expression: '!variables.startsPods && !variables.takesServiceBack'
    messageExpression: '''This update would '' + (variables.startsPods ? ''start''
      : ''point the Service back at'') + '' the etcd that was moved to EtcdCluster
      "'' + oldObject.metadata.labels[''etcd.quorate.dev/replaced-by''] + ''". Clients
      could read old data, or lose their writes. '' + ''Remove the old etcd from Helm
      or Git, as in https://github.com/quorate/quorate/blob/main/docs/after-move.md.
      '' + ''To allow the update anyway, first run: kubectl label '' + request.resource.resource
      + '' -n '' + request.namespace + '' '' + oldObject.metadata.name + '' etcd.quorate.dev/replaced-by-'''
    reason: Forbidden
  variables:
  - expression: dyn(oldObject).spec
    name: before
  - expression: dyn(object).spec
    name: after
  - expression: request.kind.kind == 'StatefulSet' && variables.after.replicas > variables.before.replicas
    name: startsPods
  - expression: variables.after.?selector.orValue({})
    name: selector
  - expression: variables.selector.all(key, key.startsWith('etcd.quorate.dev/') ||
      key == 'app.kubernetes.io/component' && variables.selector[key] == 'member')
    name: selectsOnlyMembers
  - expression: request.kind.kind == 'Service' && variables.selector != variables.before.?selector.orValue({})
      && !variables.selectsOnlyMembers
    name: takesServiceBack
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  labels:
    app.kubernetes.io/component: api
    app.kubernetes.io/managed-by: kustomize
    app.kubernetes.io/name: quorate
    app.kubernetes.io/part-of: quorate
  name: quorate-protect-moves
spec:
  policyName: quorate-protect-moves
  validationActions:
  - Deny
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  labels:
    app.kubernetes.io/component: api
    app.kubernetes.io/managed-by: kustomize
    app.kubernetes.io/name: quorate
    app.kubernetes.io/part-of: quorate
  name: quorate-protect-volumes
spec:
  failurePolicy: Ignore
  matchConditions:
  - expression: oldObject.metadata.labels['etcd.quorate.dev/cluster'] == params.metadata.name
    name: of-this-cluster
  - expression: '[''formed'', ''joining'', ''foreign'', ''superseded-by-epoch''].exists(key,
      oldObject.metadata.?annotations[''etcd.quorate.dev/'' + key].orValue('''') !=
      '''') || has(oldObject.spec.volumeName) && timestamp(oldObject.metadata.creationTimestamp)
      < timestamp(params.metadata.creationTimestamp)'
    name: may-have-data
  matchConstraints:
    objectSelector:
      matchExpressions:
      - key: etcd.quorate.dev/cluster
        operator: Exists
    resourceRules:
    - apiGroups:
      - ""
      apiVersions:
      - v1
      operations:
      - DELETE
      resources:
      - persistentvolumeclaims
  paramKind:
    apiVersion: etcd.quorate.dev/v1alpha1
    kind: EtcdCluster
  validations:
  - expression: variables.permission == 'true' || variables.isFromOperator || variables.terminating
      || variables.hasFormerOwner
    messageExpression: '''This PVC is protected, because it may have data of EtcdCluster
      "'' + params.metadata.name + ''". '' + variables.replaceAdvice + ''To remove
      the cluster, delete the EtcdCluster first. To delete this PVC and its data anyway,
      first run '' + ''`kubectl -n '' + request.namespace + '' annotate --overwrite
      pvc '' + oldObject.metadata.name + '' etcd.quorate.dev/allow-deletion=true`.'''
    reason: Forbidden
  variables:
  - expression: has(oldObject.metadata.deletionTimestamp) || has(params.metadata.deletionTimestamp)
      || has(namespaceObject.metadata.deletionTimestamp)
    name: terminating
  - expression: oldObject.metadata.?ownerReferences.orValue([]).exists(owner, owner.kind
      == 'EtcdCluster' && owner.uid != params.metadata.uid)
    name: hasFormerOwner
  - expression: oldObject.metadata.?annotations['etcd.quorate.dev/allow-deletion'].orValue('')
    name: permission
  - expression: request.?options.?preconditions.?resourceVersion.hasValue() && (variables.permission
      == 'if-unchanged' || request.options.?gracePeriodSeconds.orValue(-1) == 0)
    name: isFromOperator
  - expression: oldObject.metadata.?annotations['etcd.quorate.dev/member'].hasValue()
      && !oldObject.metadata.?annotations['etcd.quorate.dev/superseded-by-epoch'].hasValue()
      && !oldObject.metadata.?annotations['etcd.quorate.dev/kept-until'].hasValue()
    name: belongsToMember
  - expression: '!variables.belongsToMember ? '''' : ''To give this member a new volume
      and lose no data, run `kubectl quorate -n '' + request.namespace + '' replace
      '' + params.metadata.name + '' '' + params.metadata.name + oldObject.metadata.name.find(''-[0-9]+$'')
      + ''`. '''
    name: replaceAdvice
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  labels:
    app.kubernetes.io/component: api
    app.kubernetes.io/managed-by: kustomize
    app.kubernetes.io/name: quorate
    app.kubernetes.io/part-of: quorate
  name: quorate-protect-volumes
spec:
  paramRef:
    parameterNotFoundAction: Allow
    selector: {}
  policyName: quorate-protect-volumes
  validationActions:
  - Deny
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  labels:
    app.kubernetes.io/component: api
    app.kubernetes.io/managed-by: kustomize
    app.kubernetes.io/name: quorate
    app.kubernetes.io/part-of: quorate
  name: quorate-retain-volumes
spec:
  failurePolicy: Fail
  matchConditions:
  - expression: oldObject.?status.?record.?volumesOwned.orValue(false) && oldObject.spec.storage.whenDeleted
      == 'Retain'
    name: retained-but-owned
  matchConstraints:
    resourceRules:
    - apiGroups:
      - etcd.quorate.dev
      apiVersions:
      - v1alpha1
      operations:
      - DELETE
      resources:
      - etcdclusters
  validations:
  - expression: variables.orphans || variables.tooLate
    message: spec.storage.whenDeleted is Retain, but the operator has not acted on
      that yet, so the volumes would be deleted too. Make sure that the operator runs,
      and try again. Or delete with --cascade=orphan, which keeps the volumes, and
      also the pods.
    reason: Forbidden
  variables:
  - expression: request.?options.?propagationPolicy.orValue('') == 'Orphan'
    name: orphans
  - expression: has(oldObject.metadata.deletionTimestamp) || has(namespaceObject.metadata.deletionTimestamp)
    name: tooLate
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  labels:
    app.kubernetes.io/component: api
    app.kubernetes.io/managed-by: kustomize
    app.kubernetes.io/name: quorate
    app.kubernetes.io/part-of: quorate
  name: quorate-retain-volumes
spec:
  policyName: quorate-retain-volumes
  validationActions:
  - Deny
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  labels:
    app.kubernetes.io/component: api
    app.kubernetes.io/managed-by: kustomize
    app.kubernetes.io/name: quorate
    app.kubernetes.io/part-of: quorate
  name: quorate-warn-unencrypted
spec:
  failurePolicy: Ignore
  matchConstraints:
    resourceRules:
    - apiGroups:
      - etcd.quorate.dev
      apiVersions:
      - v1alpha1
      operations:
      - CREATE
      - UPDATE
      resources:
      - etcdbackupstores
  validations:
  - expression: '!variables.writesToBucket || has(object.spec.encryption) || variables.isUnencrypted'
    message: Quorate writes to this bucket only if its newest backup is already unencrypted.
      To encrypt backups, set spec.encryption.secretName to a Secret from "kubectl
      quorate backup-keys". If whoever can read the bucket may read every value, set
      spec.unencrypted to true.
  - expression: '!has(object.spec.encryption) || !variables.isUnencrypted'
    message: spec.unencrypted has no effect beside spec.encryption, but would allow
      unencrypted backups if that were removed by mistake. Remove spec.unencrypted.
  variables:
  - expression: '!object.spec.url.startsWith(''volume://'') && !object.spec.?readOnly.orValue(false)'
    name: writesToBucket
  - expression: object.spec.?unencrypted.orValue(false)
    name: isUnencrypted
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  labels:
    app.kubernetes.io/component: api
    app.kubernetes.io/managed-by: kustomize
    app.kubernetes.io/name: quorate
    app.kubernetes.io/part-of: quorate
  name: quorate-warn-unencrypted
spec:
  policyName: quorate-warn-unencrypted
  validationActions:
  - Warn
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  labels:
    app.kubernetes.io/component: api
    app.kubernetes.io/managed-by: kustomize
    app.kubernetes.io/name: quorate
    app.kubernetes.io/part-of: quorate
  name: quorate-warn-wildcards
spec:
  failurePolicy: Ignore
  matchConstraints:
    resourceRules:
    - apiGroups:
      - etcd.quorate.dev
      apiVersions:
      - v1alpha1
      operations:
      - CREATE
      - UPDATE
      resources:
      - etcdusers
  validations:
  - expression: size(variables.prefixes) == 0
    messageExpression: '''* is no wildcard: the prefix "'' + variables.prefixes[0]
      + ''" matches only keys with a literal *. '' + ''End the prefix before the *,
      or for all keys set spec.admin instead.'''
  variables:
  - expression: object.spec.?permissions.orValue([]).map(p, p.prefix).filter(prefix,
      prefix.contains('*'))
    name: prefixes
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  labels:
    app.kubernetes.io/component: api
    app.kubernetes.io/managed-by: kustomize
    app.kubernetes.io/name: quorate
    app.kubernetes.io/part-of: quorate
  name: quorate-warn-wildcards
spec:
  policyName: quorate-warn-wildcards
  validationActions:
  - Warn
