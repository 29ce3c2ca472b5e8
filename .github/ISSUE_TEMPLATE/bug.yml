name: Something is wrong
description: Quorate does something else than its documentation says
labels: [bug]
body:
- type: markdown
  attributes:
    value: Vulnerabilities are reported in private, see SECURITY.md.
- type: textarea
  id: what
  attributes:
    label: What happened, and what did you expect?
  validations:
    required: true
- type: textarea
  id: describe
  attributes:
    label: Output of `kubectl describe etcdcluster NAME`
    render: text
  validations:
    required: true
- type: textarea
  id: logs
  attributes:
    label: Logs of the operator from that time
    description: kubectl -n quorate-system logs deployment/quorate-operator
    render: text
- type: input
  id: versions
  attributes:
    label: Releases of Quorate, etcd and Kubernetes
  validations:
    required: true
