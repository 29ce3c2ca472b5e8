# After a move, the old release still owns its StatefulSet and its Services. Deploying it again would lead clients to old data, or to an
# empty etcd that accepts writes: docs/decisions/0041-import-command.md#after-the-move.
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata:
  name: quorate-protect-moves
spec:
  # These objects are not Quorate's, so an error in this policy must not block their updates.
  failurePolicy: Ignore
  matchConstraints:
    # This matches if the old or the new object has the label. The scale subresource has no labels, so it cannot be selected.
    objectSelector:
      matchExpressions:
      - key: etcd.quorate.dev/replaced-by
        operator: Exists
    resourceRules:
    - apiGroups: [apps]
      apiVersions: [v1]
      operations: [UPDATE]
      resources: [statefulsets]
    - apiGroups: [""]
      apiVersions: [v1]
      operations: [UPDATE]
      resources: [services]
  matchConditions:
  # The old object decides, because a deployment that replaces the object drops the label in the same update.
  - name: was-replaced
    expression: oldObject.metadata.?labels['etcd.quorate.dev/replaced-by'].hasValue()
  # An undo restores each object in one update, so that it can be killed anywhere.
  - name: not-by-import
    expression: request.?options.?fieldManager.orValue('') != 'kubectl-quorate'
  variables:
  # Each expression is checked against both kinds, whose specs differ.
  - name: before
    expression: dyn(oldObject).spec
  - name: after
    expression: dyn(object).spec
  - name: startsPods
    expression: request.kind.kind == 'StatefulSet' && variables.after.replicas > variables.before.replicas
  - name: selector
    expression: variables.after.?selector.orValue({})
  # A deployment may merge the old selector into the new one. The Service then selects no pod at all.
  - name: selectsOnlyMembers
    expression: >-
      variables.selector.all(key, key.startsWith('etcd.quorate.dev/') || key == 'app.kubernetes.io/component' && variables.selector[key] == 'member')
  - name: takesServiceBack
    expression: request.kind.kind == 'Service' && variables.selector != variables.before.?selector.orValue({}) && !variables.selectsOnlyMembers
  validations:
  - expression: "!variables.startsPods && !variables.takesServiceBack"
    # Flux and `kubectl apply --force` delete an object whose update is Invalid, and create it again.
    reason: Forbidden
    messageExpression: >-
      'This update would ' + (variables.startsPods ? 'start' : 'point the Service back at') + ' the etcd that was moved to EtcdCluster "' +
      oldObject.metadata.labels['etcd.quorate.dev/replaced-by'] + '". Clients could read old data, or lose their writes. ' +
      'Remove the old etcd from Helm or Git, as in https://github.com/quorate/quorate/blob/main/docs/after-move.md. ' +
      'To allow the update anyway, first run: kubectl label ' + request.resource.resource + ' -n ' + request.namespace + ' ' +
      oldObject.metadata.name + ' etcd.quorate.dev/replaced-by-'
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata:
  name: quorate-protect-moves
spec:
  policyName: quorate-protect-moves
  validationActions: [Deny]
