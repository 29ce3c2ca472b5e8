package plugin

import (
	"fmt"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

// paused is an error where Quorate changes nothing, so that nobody should wait for it.
func paused(c *v1alpha1.EtcdCluster) error {
	if !c.Spec.Paused {
		return nil
	}
	return endWith(exitStalled, "%s is paused (spec.paused is true), so Quorate makes no changes. Unpause it, then run this command again: `%s`", c.Name, unpause(c))
}

func unpause(c *v1alpha1.EtcdCluster) string {
	return fmt.Sprintf(`kubectl patch etcd %s --type merge -p '{"spec":{"paused":false}}'`, c.Name)
}

// active is an error where no member runs on purpose, or Quorate changes nothing.
func active(c *v1alpha1.EtcdCluster) error {
	if c.Spec.Hibernated {
		return endWith(exitStalled, "%s is hibernated, so no member is running. Run `kubectl quorate wake %s` to start it", c.Name, c.Name)
	}
	return paused(c)
}

// conditionText is "Reason: message" of a condition.
func conditionText(conditions []metav1.Condition, kind string) string {
	c := meta.FindStatusCondition(conditions, kind)
	if c == nil {
		return ""
	}
	return c.Reason + ": " + c.Message
}

// trueCondition returns a condition where it is true, and otherwise nil.
func trueCondition(conditions []metav1.Condition, kind string) *metav1.Condition {
	if !meta.IsStatusConditionTrue(conditions, kind) {
		return nil
	}
	return meta.FindStatusCondition(conditions, kind)
}

// stalled is an error where Quorate cannot go on by itself; it says what to do.
func stalled(c *v1alpha1.EtcdCluster) error {
	if s := trueCondition(c.Status.Conditions, v1alpha1.ConditionStalled); s != nil {
		return endWith(exitStalled, "%s is stalled (%s): %s", c.Name, s.Reason, s.Message)
	}
	return nil
}

// untilReady has followCluster wait until the cluster is Ready, or stalled.
func untilReady(c *v1alpha1.EtcdCluster) (bool, error) { return isReady(c), stalled(c) }

// isReady reports whether the present generation is served.
func isReady(c *v1alpha1.EtcdCluster) bool {
	r := trueCondition(c.Status.Conditions, v1alpha1.ConditionReady)
	return r != nil && r.ObservedGeneration == c.Generation
}

// lostQuorum reports whether a cluster that should serve is known to have no quorum.
func lostQuorum(c *v1alpha1.EtcdCluster) bool {
	q := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionQuorumAvailable)
	return q != nil && q.Status == metav1.ConditionFalse && q.Reason == reasonQuorumLost
}

func message(c *v1alpha1.EtcdCluster, kind string) string {
	if found := meta.FindStatusCondition(c.Status.Conditions, kind); found != nil {
		return found.Message
	}
	return ""
}
