apiVersion: v2
name: etcd-cluster
description: One etcd cluster with its backups and users. It needs the Quorate operator.
type: application
version: 0.1.0
appVersion: v0.1.0
kubeVersion: ">=1.31.0-0"
home: https://github.com/quorate/quorate
sources: [https://github.com/quorate/quorate]
keywords: [etcd, database, backup]
maintainers:
- name: The Quorate authors
  url: https://github.com/quorate/quorate
annotations:
  artifacthub.io/category: database
  artifacthub.io/license: Apache-2.0
