# One command can delete all PVCs and pods of a healthy cluster, before any status shows it.
# So a PVC with data can be deleted only if it has an annotation: docs/decisions/0065-deletion-guards.md#pvcs.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: quorate-protect-volumes
spec:
  # A missing CRD counts as a failure, and must not block the clean-up after an uninstall.
  failurePolicy: Ignore
  paramKind:
    apiVersion: etcd.quorate.dev/v1alpha1
    kind: EtcdCluster
  matchConstraints:
    objectSelector:
      matchExpressions:
      - key: etcd.quorate.dev/cluster
        operator: Exists
    resourceRules:
    - apiGroups: [""]
      apiVersions: [v1]
      operations: [DELETE]
      resources: [persistentvolumeclaims]
  matchConditions:
  - name: of-this-cluster
    expression: oldObject.metadata.labels['etcd.quorate.dev/cluster'] == params.metadata.name
  # A bound PVC that is older than its EtcdCluster may have lost the annotations of an earlier one.
  - name: may-have-data
    expression: >-
      ['formed', 'joining', 'foreign', 'superseded-by-epoch'].exists(key, oldObject.metadata.?annotations['etcd.quorate.dev/' + key].orValue('') != '') ||
      has(oldObject.spec.volumeName) && timestamp(oldObject.metadata.creationTimestamp) < timestamp(params.metadata.creationTimestamp)
  variables:
  - name: terminating
    expression: has(oldObject.metadata.deletionTimestamp) || has(params.metadata.deletionTimestamp) || has(namespaceObject.metadata.deletionTimestamp)
  # The garbage collector deletes the PVCs that a deleted EtcdCluster owned, also if its name is in use again.
  - name: hasFormerOwner
    expression: oldObject.metadata.?ownerReferences.orValue([]).exists(owner, owner.kind == 'EtcdCluster' && owner.uid != params.metadata.uid)
  - name: permission
    expression: oldObject.metadata.?annotations['etcd.quorate.dev/allow-deletion'].orValue('')
  # The operator deletes with a precondition, which kubectl never sends. It first sets if-unchanged. If admission refuses
  # that update, it sends a grace period of 0 instead.
  - name: isFromOperator
    expression: >-
      request.?options.?preconditions.?resourceVersion.hasValue() &&
      (variables.permission == 'if-unchanged' || request.options.?gracePeriodSeconds.orValue(-1) == 0)
  # The PVCs from before a restore have the ordinals of running members, which must not be replaced for them.
  - name: belongsToMember
    expression: >-
      oldObject.metadata.?annotations['etcd.quorate.dev/member'].hasValue() &&
      !oldObject.metadata.?annotations['etcd.quorate.dev/superseded-by-epoch'].hasValue() &&
      !oldObject.metadata.?annotations['etcd.quorate.dev/kept-until'].hasValue()
  - name: replaceAdvice
    expression: >-
      !variables.belongsToMember ? '' :
      'To give this member a new volume and lose no data, run `kubectl quorate -n ' + request.namespace + ' replace ' + params.metadata.name + ' ' +
      params.metadata.name + oldObject.metadata.name.find('-[0-9]+$') + '`. '
  validations:
  - expression: variables.permission == 'true' || variables.isFromOperator || variables.terminating || variables.hasFormerOwner
    reason: Forbidden
    messageExpression: >-
      'This PVC is protected, because it may have data of EtcdCluster "' + params.metadata.name + '". ' + variables.replaceAdvice +
      'To remove the cluster, delete the EtcdCluster first. To delete this PVC and its data anyway, first run ' +
      '`kubectl -n ' + request.namespace + ' annotate --overwrite pvc ' + oldObject.metadata.name + ' etcd.quorate.dev/allow-deletion=true`.'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: quorate-protect-volumes
spec:
  policyName: quorate-protect-volumes
  # The policy is evaluated once for each EtcdCluster in the PVC's namespace.
  paramRef:
    selector: {}
    parameterNotFoundAction: Allow
  validationActions: [Deny]
