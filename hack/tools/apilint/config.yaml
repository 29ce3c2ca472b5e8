# Settings of kube-api-linter: https://github.com/kubernetes-sigs/kube-api-linter/blob/main/docs/linters.md
settings:
  linters:
    enable: [maxlength, statusoptional, statussubresource] # in addition to its defaults
    disable:
    - commentstart # comments begin with the Go name, as revive and godoc expect
    - nodurations # users write 7d or 500ms, and patterns admit only what Go can decode
    - nonpointerstructs # only for the built-in types of Kubernetes
    - optionalfields # it wants pointers; here the zero value means unset, and only a field where it does not is a pointer
    - requiredfields # it wants pointers and omitempty, which change the Go types but not the schema
  lintersConfig:
    conditions:
      isFirstField: Ignore # the order of Go fields is no part of the API
      useProtobuf: Forbid # custom resources have no protobuf encoding
      usePatchStrategy: Forbid # custom resources have no strategic merge patch
    defaults:
      preferredDefaultMarker: kubebuilder:default

# Regular expressions for findings. One that matches none is an error.
exceptions:
# These come from the result of a Job, which has at most 4 KiB. A bound would let one odd result block the whole status.
- 'maxlength: field EtcdBackupStatus\.(Location|SHA256|ConfirmedBy|ClusterID|EtcdVersion) '
# This is the outcome of one request. The state of the cluster is in its conditions.
- 'nophase: .* RequestStatus\.Phase:'
# These are the steps of one move, which the plugin follows in order. The condition Ready has its outcome.
- 'nophase: .* MoveStatus\.Phase:'
