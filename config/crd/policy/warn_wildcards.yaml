# A permission for /config/* is valid, because a key may contain "*". But it is nearly always meant as a wildcard.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: quorate-warn-wildcards
spec:
  failurePolicy: Ignore
  matchConstraints:
    resourceRules:
    - apiGroups: [etcd.quorate.dev]
      apiVersions: [v1alpha1]
      operations: [CREATE, UPDATE]
      resources: [etcdusers]
  variables:
  - name: prefixes
    expression: object.spec.?permissions.orValue([]).map(p, p.prefix).filter(prefix, prefix.contains('*'))
  validations:
  - expression: size(variables.prefixes) == 0
    messageExpression: >-
      '* is no wildcard: the prefix "' + variables.prefixes[0] + '" matches only keys with a literal *. ' +
      'End the prefix before the *, or for all keys set spec.admin instead.'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: quorate-warn-wildcards
spec:
  policyName: quorate-warn-wildcards
  validationActions: [Warn]
