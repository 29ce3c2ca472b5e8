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
  - expression: oldObject.?status.?volumesOwned.orValue(false) && oldObject.spec.storage.whenDeleted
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
