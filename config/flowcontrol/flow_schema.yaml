# The API server queues the operator's Lease renewals with those of the control
# plane, and not behind the operator's other requests.
apiVersion: flowcontrol.apiserver.k8s.io/v1
kind: FlowSchema
metadata:
  name: quorate-operator-lease
  labels:
    app.kubernetes.io/name: quorate
    app.kubernetes.io/part-of: quorate
spec:
  priorityLevelConfiguration:
    name: leader-election
  matchingPrecedence: 200
  distinguisherMethod:
    type: ByUser
  rules:
  - subjects:
    - kind: ServiceAccount
      serviceAccount: {namespace: quorate-system, name: quorate-operator}
    resourceRules:
    - apiGroups: [coordination.k8s.io]
      resources: [leases]
      namespaces: [quorate-system]
      verbs: [get, create, update]
