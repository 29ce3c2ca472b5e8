version: 2
updates:
# A pull request may need `make align tidy`, which `make lint` then asks for.
- package-ecosystem: gomod
  directories: [/, /api, /hack/tools]
  schedule: {interval: weekly}
  cooldown: {default-days: 7}
  groups:
    go: {patterns: ["*"]}
  ignore:
  - dependency-name: go.etcd.io/* # docs/releasing.md has the steps for etcd
  - dependency-name: github.com/quorate/*
- package-ecosystem: npm
  directories: [/internal/explorer/page, /hack/docs]
  schedule: {interval: monthly}
  cooldown: {default-days: 7}
  groups:
    npm: {patterns: ["*"]}
- package-ecosystem: github-actions
  directory: /
  schedule: {interval: monthly}
  cooldown: {default-days: 7}
  groups:
    actions: {patterns: ["*"]}
