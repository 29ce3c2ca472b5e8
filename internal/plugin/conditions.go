package plugin

import (
	"fmt"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
)

// checkNotPaused returns an exitStalled error if spec.paused is set, because waiting for the operator would never end.
func checkNotPaused(c *v1alpha1.EtcdCluster) error {
	if !c.Spec.Paused {
		return nil
	}
	return exitErrorf(exitStalled, "%s is paused (spec.paused is true), so Quorate makes no changes. Unpause it, then run this command again: `%s`", c.Name, unpauseCommand(c))
}

// unpauseCommand returns the kubectl command line that clears spec.paused.
func unpauseCommand(c *v1alpha1.EtcdCluster) string {
	return fmt.Sprintf(`kubectl patch etcd %s --type merge -p '{"spec":{"paused":false}}'`, c.Name)
}

// checkActive returns an exitStalled error if the cluster is hibernated or paused.
func checkActive(c *v1alpha1.EtcdCluster) error {
	if c.Spec.Hibernated {
		return exitErrorf(exitStalled, "%s is hibernated, so no member is running. Run `kubectl quorate wake %s` to start it", c.Name, c.Name)
	}
	return checkNotPaused(c)
}

// formatCondition returns "Reason: message", or "" if the condition is absent.
func formatCondition(conditions []metav1.Condition, conditionType string) string {
	c := meta.FindStatusCondition(conditions, conditionType)
	if c == nil {
		return ""
	}
	return c.Reason + ": " + c.Message
}

// findTrueCondition returns the condition if its status is True, and nil otherwise.
func findTrueCondition(conditions []metav1.Condition, conditionType string) *metav1.Condition {
	if !meta.IsStatusConditionTrue(conditions, conditionType) {
		return nil
	}
	return meta.FindStatusCondition(conditions, conditionType)
}

// checkNotStalled returns an exitStalled error with the operator's advice if the Stalled condition is True.
func checkNotStalled(c *v1alpha1.EtcdCluster) error {
	if s := findTrueCondition(c.Status.Conditions, v1alpha1.ConditionStalled); s != nil {
		return exitErrorf(exitStalled, "%s is stalled (%s): %s", c.Name, s.Reason, s.Message)
	}
	return nil
}

// readyOrStalled is a wait condition that succeeds when the cluster is ready and fails when it is stalled.
func readyOrStalled(c *v1alpha1.EtcdCluster) (bool, error) { return isReady(c), checkNotStalled(c) }

// isReady reports whether the Ready condition is True for the current generation.
func isReady(c *v1alpha1.EtcdCluster) bool {
	r := findTrueCondition(c.Status.Conditions, v1alpha1.ConditionReady)
	return r != nil && r.ObservedGeneration == c.Generation
}

// hasLostQuorum reports whether a cluster that should be serving is known to have no quorum.
func hasLostQuorum(c *v1alpha1.EtcdCluster) bool {
	q := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionQuorumAvailable)
	return q != nil && q.Status == metav1.ConditionFalse && q.Reason == string(reason.QuorumLost)
}

// conditionMessage returns the message of a condition for display, or "" if the condition is absent.
func conditionMessage(c *v1alpha1.EtcdCluster, conditionType string) string {
	if condition := meta.FindStatusCondition(c.Status.Conditions, conditionType); condition != nil {
		return condition.Message
	}
	return ""
}
