# With its CAs, a running cluster recovers from the deletion of its other Secrets and its PVCs.
# So a CA Secret cannot be deleted while its EtcdCluster exists: docs/decisions/0065-deletion-guards.md.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: quorate-protect-cas
spec:
  # A missing CRD counts as a failure, and must not block the clean-up after an uninstall.
  failurePolicy: Ignore
  paramKind:
    apiVersion: etcd.quorate.dev/v1alpha1
    kind: EtcdCluster
  matchConstraints:
    objectSelector:
      matchLabels:
        etcd.quorate.dev/ca: "true"
    resourceRules:
    - apiGroups: [""]
      apiVersions: [v1]
      operations: [DELETE]
      resources: [secrets]
  matchConditions:
  - name: ca-of-this-cluster
    expression: "['-peer-ca', '-client-ca', '-control-ca'].exists(suffix, oldObject.metadata.name == params.metadata.name + suffix)"
  variables:
  - name: terminating
    expression: has(params.metadata.deletionTimestamp) || has(namespaceObject.metadata.deletionTimestamp)
  # A recreated EtcdCluster waits until the Secrets that its predecessor owned are garbage-collected.
  - name: hasOtherOwner
    expression: oldObject.metadata.?ownerReferences.orValue([]).exists(owner, owner.?controller.orValue(false) && owner.uid != params.metadata.uid)
  validations:
  - expression: variables.terminating || variables.hasOtherOwner
    reason: Forbidden
    messageExpression: >-
      'EtcdCluster "' + params.metadata.name + '" needs this certificate authority. ' +
      'To remove the cluster, delete the EtcdCluster first. To delete only this Secret, first run: ' +
      'kubectl label secret -n ' + request.namespace + ' ' + oldObject.metadata.name + ' etcd.quorate.dev/ca-'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: quorate-protect-cas
spec:
  policyName: quorate-protect-cas
  # The policy is evaluated once for each EtcdCluster in the Secret's namespace.
  paramRef:
    selector: {}
    parameterNotFoundAction: Allow
  validationActions: [Deny]
