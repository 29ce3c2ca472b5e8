// Package classify maps messages of other programs to a state.Cause. The scheduler, Events and some errors report
// a cause only as text. It is matched here, so that the planner and the status compare values.
package classify

import (
	"strings"

	"github.com/quorate/quorate/internal/operator/plan/state"
)

// pattern assigns a cause to each message that contains text.
type pattern struct {
	text  string
	cause state.Cause
}

// schedulerPatterns are parts of the ErrReason constants in k8s.io/kubernetes/pkg/scheduler/framework/plugins.
var schedulerPatterns = []pattern{
	{"Insufficient", state.CauseInsufficientResources},
	{"affinity/selector", state.CauseNodeSelector},
	{"affinity rules", state.CausePodAffinity},
	{"untolerated taint", state.CauseTaint},
	{"were unschedulable", state.CauseNodeCordoned},
	{"topology spread", state.CauseTopologySpread},
	{"PersistentVolume's node affinity", state.CauseVolumeNodeAffinity},
	{"volume node affinity conflict", state.CauseVolumeNodeAffinity}, // the wording of older Kubernetes versions
	{"unbound immediate PersistentVolumeClaims", state.CauseVolumeUnbound},
	{"available persistent volumes to bind", state.CauseVolumeUnbound},
}

// apiPatterns has the quota first, because the API server reports an exceeded quota as forbidden too.
var apiPatterns = []pattern{
	{"exceeded quota", state.CauseQuotaExceeded},
	{"is forbidden", state.CauseForbidden},
}

// connectionPatterns match errors of Go's net and crypto/tls. A TLS alert from the peer has no exported type.
var connectionPatterns = []pattern{
	{"tls: expired certificate", state.CauseCertificateTime}, // also the alert for one that is not valid yet
	{"tls: ", state.CauseTLSHandshake},
	{"connection refused", state.CauseConnectionRefused},
}

// Scheduling returns all causes in the message of a pod's PodScheduled condition. Each node may have another one.
func Scheduling(message string) []state.Cause { return matchAll(schedulerPatterns, message) }

// APIError classifies an error of the API server, or an Event that quotes one. An empty message is no failure.
func APIError(message string) state.Failure { return matchFirst(apiPatterns, message) }

// MissingPodReference returns the field of a pod that names a missing object, if an error of the API server says so, and otherwise "".
func MissingPodReference(message string) string {
	switch {
	case strings.Contains(message, "no PriorityClass with name"):
		return "priorityClassName"
	case strings.Contains(message, "pod rejected: RuntimeClass"):
		return "runtimeClassName"
	case strings.Contains(message, "error looking up service account"):
		return "serviceAccountName"
	}
	return ""
}

// ConnectionError classifies the error of a request to a member. An empty message is no failure.
func ConnectionError(message string) state.Failure { return matchFirst(connectionPatterns, message) }

// IsOutOfMemory reports whether the container runtime says that the memory limit is too low even to start a container.
func IsOutOfMemory(message string) bool { return strings.Contains(message, "memory limit too low") }

func matchAll(patterns []pattern, message string) (causes []state.Cause) {
	for _, p := range patterns {
		if strings.Contains(message, p.text) {
			causes = append(causes, p.cause)
		}
	}
	return causes
}

func matchFirst(patterns []pattern, message string) state.Failure {
	failure := state.Failure{Message: message}
	if causes := matchAll(patterns, message); len(causes) > 0 {
		failure.Cause = causes[0]
	}
	return failure
}
