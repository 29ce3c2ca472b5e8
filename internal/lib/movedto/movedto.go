// Package movedto tells where an EtcdCluster has moved. `kubectl quorate import --from` writes that in the annotation
// v1alpha1.AnnotationMovedTo of its source. See docs/decisions/0041-import-command.md.
package movedto

import (
	"encoding/json"
	"regexp"

	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
)

// Location is the part of the annotation that identifies the target of a move.
type Location struct {
	// Server is the URL of the target's API server, as in the kubeconfig of the user who ran the move.
	Server    string `json:"server"`
	Namespace string `json:"namespace"`
	Name      string `json:"name"`
	// Open is set before the target may accept writes. Until then, the move can be undone.
	Open bool `json:"open,omitempty"`
}

// String returns a phrase such as "EtcdCluster prod/demo at https://10.0.0.1:6443".
func (l Location) String() string {
	text := v1alpha1.KindEtcdCluster + " " + l.Namespace + "/" + l.Name
	if l.Server != "" {
		text += " at " + l.Server
	}
	return text
}

// serverPattern matches a URL without credentials and without a query, which neither a terminal nor a shell interprets.
var serverPattern = regexp.MustCompile(`^(https?://)?[A-Za-z0-9.:/_\[\]-]{1,200}$`)

// Read returns the target of the move that has stopped a cluster. It returns false if the annotation is absent, invalid or outdated.
//
// Whoever may edit the cluster can write the annotation. The result is safe to print: its Server is empty unless that is a plain URL.
func Read(c *v1alpha1.EtcdCluster) (Location, bool) {
	var claim struct {
		Location
		Fence etcd.Fence `json:"fence"`
		// Revision is the last one of the source. It is zero until the move stops the source.
		Revision int64 `json:"revision"`
	}
	if json.Unmarshal([]byte(c.Annotations[v1alpha1.AnnotationMovedTo]), &claim) != nil {
		return Location{}, false
	}

	hasValidNames := len(validation.IsDNS1123Label(claim.Namespace)) == 0 && len(validation.IsDNS1123Label(claim.Name)) == 0
	if claim.Fence == 0 || !hasValidNames {
		return Location{}, false
	}

	// A move of a small database can end between two reconciles, so the status of a hibernated source may lack the fence.
	isStopped := c.Spec.Hibernated || c.Status.Record.Fence == claim.Fence.String()
	// The annotation stays if the user gives the target up, and it is copied with a manifest.
	isGivenUp := c.Annotations[v1alpha1.AnnotationTargetStopped] == claim.Fence.String()
	hasLaterWrites := claim.Revision != 0 && c.Status.Hibernation != nil && c.Status.Hibernation.Revision > claim.Revision
	if !isStopped || isGivenUp || hasLaterWrites {
		return Location{}, false
	}

	if !serverPattern.MatchString(claim.Server) {
		claim.Server = ""
	}
	return claim.Location, true
}
