# Kubernetes keeps a deleted PVC only while a pod uses it, and Quorate can move its data only while there is a quorum.
# So a PVC that may have the last copy of its data cannot be deleted: docs/decisions/0065-deletion-guards.md.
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
  - name: data-of-this-cluster
    expression: >-
      oldObject.metadata.labels['etcd.quorate.dev/cluster'] == params.metadata.name &&
      oldObject.metadata.?annotations['etcd.quorate.dev/formed'].orValue('') != ''
  variables:
  - name: terminating
    expression: has(oldObject.metadata.deletionTimestamp) || has(params.metadata.deletionTimestamp) || has(namespaceObject.metadata.deletionTimestamp)
  # The garbage collector deletes the PVCs that a deleted EtcdCluster owned, also if its name is in use again.
  - name: hasFormerOwner
    expression: oldObject.metadata.?ownerReferences.orValue([]).exists(owner, owner.kind == 'EtcdCluster' && owner.uid != params.metadata.uid)
  - name: permission
    expression: oldObject.metadata.?annotations['etcd.quorate.dev/allow-deletion'].orValue('')
  # The operator sets if-unchanged, and deletes with a precondition. If that fails, the annotation opens nothing to kubectl or a clean-up tool.
  - name: isAllowed
    expression: >-
      variables.permission == 'true' ||
      variables.permission == 'if-unchanged' && request.?options.?preconditions.?resourceVersion.hasValue()
  # Why the PVC may have the last copy of its data. It is empty if the running members have that data.
  - name: risk
    expression: >-
      oldObject.metadata.?annotations['etcd.quorate.dev/superseded-by-epoch'].hasValue() ? 'keeps it for the rollback of a restore' :
      params.spec.?hibernated.orValue(false) ? 'is hibernated' :
      params.?status.?conditions.orValue([]).exists(c, c.type == 'QuorumAvailable' && c.status == 'True') ? '' : 'reports no quorum'
  validations:
  - expression: variables.terminating || variables.hasFormerOwner || variables.isAllowed || variables.risk == ''
    reason: Forbidden
    messageExpression: >-
      'This PVC may have the last copy of its data, because EtcdCluster "' + params.metadata.name + '" ' + variables.risk + '. ' +
      'To remove the cluster, delete the EtcdCluster first. To delete only this PVC and lose its data, first run: ' +
      'kubectl annotate --overwrite pvc -n ' + request.namespace + ' ' + oldObject.metadata.name + ' etcd.quorate.dev/allow-deletion=true'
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
