// Package plainkey identifies the labels and annotations that grant a pod nothing. It does not import the API, because
// the generator of the CRDs uses it.
package plainkey

import "strings"

const (
	// AzurePodIdentity is a label without a prefix that grants a cloud identity.
	AzurePodIdentity = "aadpodidbinding"
	// Version is the recommended label that Quorate leaves to users.
	Version = "app.kubernetes.io/version"
)

// SidecarOptOuts are the entries that turn off the sidecars of service meshes.
var SidecarOptOuts = map[string]string{"sidecar.istio.io/inject": "false", "linkerd.io/inject": "disabled"}

// Is reports whether a label or annotation grants nothing. By the conventions of Kubernetes, keys without a prefix are
// private to users. Any other key may tell a webhook to add credentials, variables or containers.
func Is(key, value string) bool {
	if off, ok := SidecarOptOuts[key]; ok {
		return value == off
	}
	return key == Version || !strings.Contains(key, "/") && key != AzurePodIdentity
}
