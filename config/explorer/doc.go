// Package explorer embeds the manifest of the explorer pod for a control plane's etcd, so that `kubectl quorate ui
// --control-plane` creates the same pod as the kustomizations in this directory.
package explorer

import _ "embed"

// Pod is the manifest for kubeadm.
//
//go:embed kubeadm/pod.yaml
var Pod []byte
