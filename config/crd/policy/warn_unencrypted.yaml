# A store on a bucket names its keys, or says that it is unencrypted. This only warns, because a store with unencrypted backups
# continues, and a recovery must never be refused. The Jobs enforce the rule.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: quorate-warn-unencrypted
spec:
  failurePolicy: Ignore
  matchConstraints:
    resourceRules:
    - apiGroups: [etcd.quorate.dev]
      apiVersions: [v1alpha1]
      operations: [CREATE, UPDATE]
      resources: [etcdbackupstores]
  variables:
  - name: writesToBucket
    expression: "!object.spec.url.startsWith('volume://') && !object.spec.?readOnly.orValue(false)"
  - name: isUnencrypted
    expression: object.spec.?unencrypted.orValue(false)
  validations:
  - expression: "!variables.writesToBucket || has(object.spec.encryption) || variables.isUnencrypted"
    message: >-
      Quorate writes to this bucket only if its newest backup is already unencrypted.
      To encrypt backups, set spec.encryption.secretName to a Secret from "kubectl quorate backup-keys".
      If whoever can read the bucket may read every value, set spec.unencrypted to true.
  - expression: "!has(object.spec.encryption) || !variables.isUnencrypted"
    message: >-
      spec.unencrypted has no effect beside spec.encryption, but would allow unencrypted backups if that were removed by mistake.
      Remove spec.unencrypted.
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: quorate-warn-unencrypted
spec:
  policyName: quorate-warn-unencrypted
  validationActions: [Warn]
