package plugin

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/quorate/quorate/api/v1alpha1"
)

// What the operator calls things. The plugin does not import it: a test holds them equal.
const (
	// clientPort is where a member answers clients.
	clientPort = 2379
	// memberContainer is the one container of a member's pod that is ours.
	memberContainer = "member"
	// inputs is an annotation with the pod template of the spec, and so its environment, as JSON.
	inputs = v1alpha1.GroupName + "/inputs"

	reasonApproval      = "AwaitingApproval"
	reasonDryRun        = "DryRun"
	reasonHibernated    = "Hibernated"
	reasonMembersVolume = "MembersVolume"
	reasonNextUp        = "WaitingForOtherRestore"
	reasonPaused        = "Paused"
	reasonQuorumLost    = "QuorumLost"
	reasonUnschedulable = "Unschedulable"
	reasonRepeated      = "AlreadyRestored"

	reasonCrashLooping  = "PodCrashLooping"
	reasonImagePull     = "ImagePullFailed"
	reasonMountFailed   = "MountFailed"
	reasonPodRejected   = "PodRejected"
	reasonQuotaExceeded = "QuotaExceeded"

	// What the preview of a restore begins with where nothing would happen, and ends with where something would.
	previewBlocked  = "It could not begin."
	previewNeedless = "It would do nothing"
	previewAdvice   = "Set spec.dryRun to false to do it."
)

// memberLabels select the pods of a cluster's members.
func memberLabels(cluster string) map[string]string {
	return map[string]string{v1alpha1.LabelCluster: cluster, "app.kubernetes.io/component": "member"}
}

// peersService and clientService are the Services of a cluster.
func peersService(cluster string) string  { return cluster + "-peers" }
func clientService(cluster string) string { return cluster + "-client" }

// isMemberClaim reports whether a member of a new cluster would use a PVC, by its name.
func isMemberClaim(cluster, claim string) bool {
	ordinal, ok := strings.CutPrefix(claim, "data-"+cluster+"-")
	_, err := strconv.ParseUint(ordinal, 10, 8)
	return ok && err == nil
}

// memberURL is where a member answers clients inside Kubernetes. Its certificate bears that name.
func memberURL(c *v1alpha1.EtcdCluster, pod string) string {
	scheme := "https"
	if c.Spec.TLS.Disabled {
		scheme = "http"
	}
	return fmt.Sprintf("%s://%s.%s.%s.svc:%d", scheme, pod, peersService(c.Name), c.Namespace, clientPort)
}
