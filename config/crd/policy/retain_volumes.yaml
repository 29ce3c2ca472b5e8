# After a change of spec.storage.whenDeleted from Delete to Retain, the volumes belong to the EtcdCluster
# until the operator has acted. Its deletion is refused meanwhile: docs/decisions/0065-deletion-guards.md#retained-volumes.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: quorate-retain-volumes
spec:
  failurePolicy: Fail
  matchConstraints:
    resourceRules:
    - apiGroups: [etcd.quorate.dev]
      apiVersions: [v1alpha1]
      operations: [DELETE]
      resources: [etcdclusters]
  matchConditions:
  - name: retained-but-owned
    expression: oldObject.?status.?record.?volumesOwned.orValue(false) && oldObject.spec.storage.whenDeleted == 'Retain'
  variables:
  - name: orphans
    expression: request.?options.?propagationPolicy.orValue('') == 'Orphan'
  # A refusal would then save nothing, and the deletion would hang.
  - name: tooLate
    expression: has(oldObject.metadata.deletionTimestamp) || has(namespaceObject.metadata.deletionTimestamp)
  validations:
  - expression: variables.orphans || variables.tooLate
    reason: Forbidden
    message: >-
      spec.storage.whenDeleted is Retain, but the operator has not acted on that yet, so the volumes would be deleted too.
      Make sure that the operator runs, and try again. Or delete with --cascade=orphan, which keeps the volumes, and also the pods.
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: quorate-retain-volumes
spec:
  policyName: quorate-retain-volumes
  validationActions: [Deny]
