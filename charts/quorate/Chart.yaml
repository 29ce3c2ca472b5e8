apiVersion: v2
name: quorate
description: A Kubernetes operator for etcd. It creates clusters, repairs them, upgrades them and backs them up.
type: application
version: 0.1.0
appVersion: v0.1.0
kubeVersion: ">=1.31.0-0"
home: https://github.com/quorate/quorate
sources: [https://github.com/quorate/quorate]
keywords: [etcd, operator, database, backup]
maintainers:
- name: The Quorate authors
  email: maintainers@quorate.dev
  url: https://github.com/quorate/quorate
annotations:
  artifacthub.io/category: database
  artifacthub.io/license: Apache-2.0
  artifacthub.io/operator: "true"
  artifacthub.io/operatorCapabilities: Full Lifecycle
