// Package oldnames describes the StatefulSet and the Services that a cluster has replaced in a move. The plugin writes and repairs them,
// and the operator reports when they no longer lead to the cluster. See docs/decisions/0041-import-command.md.
package oldnames

import (
	"encoding/json"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
)

// Record is the JSON in the annotation v1alpha1.AnnotationMovedFrom. All names are in the namespace of the cluster.
// Whoever may edit the cluster can write it.
type Record struct {
	// StatefulSet and UID identify the source. A later StatefulSet with this name is another etcd.
	StatefulSet string    `json:"statefulSet"`
	UID         types.UID `json:"uid"`
	// Fence and Revision are what the source has as long as it has accepted no write since the move.
	Fence    etcd.Fence `json:"fence"`
	Revision int64      `json:"revision"`
	// Services are the redirected Services as they should be. Each has only its port for clients, or none. One without a selector
	// gets the address of the cluster's client Service from the EndpointSlice SliceName, once for each of Pods.
	Services []corev1.Service `json:"services,omitempty"`
	Pods     []string         `json:"pods,omitempty"`
	// Endpoints is true if a Service without a selector also has those addresses in Endpoints of its name, which kube-dns reads.
	Endpoints bool `json:"endpoints,omitempty"`
	// User, PasswordSecret and TLSSecret are the flags with which the plugin has connected to the source.
	User           string `json:"user,omitempty"`
	PasswordSecret string `json:"passwordSecret,omitempty"`
	TLSSecret      string `json:"tlsSecret,omitempty"`
}

// Read returns the record of a cluster. It returns false if there is none, or if it is invalid.
func Read(cluster metav1.Object) (r Record, _ bool) {
	err := json.Unmarshal([]byte(cluster.GetAnnotations()[v1alpha1.AnnotationMovedFrom]), &r)
	return r, err == nil && r.StatefulSet != ""
}

// SliceName returns the name of the EndpointSlice that redirects a Service without a selector.
func SliceName(service string) string { return service + "-moved" }

// IsRedirected reports whether a live Service has the selector and the target port of one in a Record.
func IsRedirected(want, live *corev1.Service) bool {
	hasOtherTarget := func(p corev1.ServicePort) bool {
		return len(want.Spec.Ports) > 0 && p.Port == want.Spec.Ports[0].Port && p.TargetPort != want.Spec.Ports[0].TargetPort
	}
	return maps.Equal(want.Spec.Selector, live.Spec.Selector) && (len(want.Spec.Selector) == 0 || !slices.ContainsFunc(live.Spec.Ports, hasOtherTarget))
}
