package backuppod

import (
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/message"
)

// GKE Autopilot gives a container minScratchBytes unless it requests more, evicts it beyond that, and refuses more than maxScratchBytes.
const minScratchBytes, maxScratchBytes = 1 << 30, 10 << 30

// withScratchRequest adds a request for the room of a merge: a base, the segments and the result. It keeps a value that a user has set.
func withScratchRequest(r corev1.ResourceRequirements, databaseBytes int64) corev1.ResourceRequirements {
	_, hasRequest := r.Requests[corev1.ResourceEphemeralStorage]
	_, hasLimit := r.Limits[corev1.ResourceEphemeralStorage]
	needed := min(3*databaseBytes, maxScratchBytes)
	if hasRequest || hasLimit || needed <= minScratchBytes {
		return r
	}

	r = *r.DeepCopy()
	if r.Requests == nil {
		r.Requests = corev1.ResourceList{}
	}
	r.Requests[corev1.ResourceEphemeralStorage] = *resource.NewQuantity(needed, resource.BinarySI)
	return r
}

// ExplainEviction returns the failure of a pod that its kubelet has evicted, or nil. Its containers do not know the cause.
func ExplainEviction(pod *corev1.Pod) *backupformat.Result {
	if pod.Status.Reason != "Evicted" {
		return nil
	}

	cause, cure := message.Clause(bounds.SanitizeText(pod.Status.Message)), advice.InspectJob
	switch lower := strings.ToLower(cause); {
	case strings.Contains(lower, "ephemeral"), strings.Contains(lower, "emptydir"):
		cure = advice.RaiseJobStorage
	case strings.Contains(lower, "memory"):
		cure = advice.RaiseJobMemory
	}
	return &backupformat.Result{Message: "the kubelet has evicted its pod (" + cause + ")", Advice: []string{cure.Name}}
}
