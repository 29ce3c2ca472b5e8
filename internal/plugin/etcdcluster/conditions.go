package etcdcluster

import (
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/diagnosis"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/movedto"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/output"
)

// CheckNotPaused returns an exit.Stalled error if spec.paused is set, because waiting for the operator would never end.
func CheckNotPaused(c *v1alpha1.EtcdCluster) error {
	if !c.Spec.Paused {
		return nil
	}
	return exit.Errorf(exit.Stalled, "%s is paused (spec.paused is true), so Quorate makes no changes. Unpause it, then run this command again: `%s`",
		c.Name, UnpauseCommand(c))
}

// UnpauseCommand returns the kubectl command line that clears spec.paused.
func UnpauseCommand(c *v1alpha1.EtcdCluster) string {
	return advice.Resume.In(advice.Scope{Namespace: c.Namespace, Cluster: c.Name}).Command
}

// CheckActive returns an exit.Stalled error if the cluster is hibernated or paused.
func CheckActive(c *v1alpha1.EtcdCluster) error {
	if target, isMoved := movedto.Read(c); isMoved && c.Spec.Hibernated {
		return exit.Errorf(exit.Stalled, "a move to %s has stopped %s, so no member is running. Run `kubectl quorate status %[2]s` for next steps", target, c.Name)
	}
	if c.Spec.Hibernated {
		return exit.Errorf(exit.Stalled, "%s is hibernated, so no member is running. Run `kubectl quorate wake %s` to start it", c.Name, c.Name)
	}
	return CheckNotPaused(c)
}

// FormatCondition returns "Reason: cause" with any advice in further lines, or "" if the condition is absent.
func FormatCondition(conditions []metav1.Condition, diagnoses []v1alpha1.Diagnosis, conditionType string) string {
	c := meta.FindStatusCondition(conditions, conditionType)
	if c == nil {
		return ""
	}
	return c.Reason + ": " + output.FormatDiagnosis(diagnosis.ForDisplay(conditions, diagnoses, conditionType))
}

// FindTrueCondition returns the condition if its status is True, and nil otherwise.
func FindTrueCondition(conditions []metav1.Condition, conditionType string) *metav1.Condition {
	if !meta.IsStatusConditionTrue(conditions, conditionType) {
		return nil
	}
	return meta.FindStatusCondition(conditions, conditionType)
}

// CheckNotStalled returns an exit.Stalled error with the operator's advice if the Stalled condition is True.
func CheckNotStalled(c *v1alpha1.EtcdCluster) error {
	if s := FindTrueCondition(c.Status.Conditions, v1alpha1.ConditionStalled); s != nil {
		return exit.Errorf(exit.Stalled, "%s is stalled (%s): %s", c.Name, s.Reason, output.FormatDiagnosis(Diagnose(c, s.Type)))
	}
	return nil
}

// ReadyOrStalled is a wait condition that succeeds when the cluster is ready and fails when it is stalled.
func ReadyOrStalled(c *v1alpha1.EtcdCluster) (bool, error) {
	return IsReady(c), CheckNotStalled(c)
}

// IsReady reports whether the Ready condition is True for the current generation.
func IsReady(c *v1alpha1.EtcdCluster) bool {
	r := FindTrueCondition(c.Status.Conditions, v1alpha1.ConditionReady)
	return r != nil && r.ObservedGeneration == c.Generation
}

// HasLostQuorum reports whether a cluster that should be serving is known to have no quorum.
func HasLostQuorum(c *v1alpha1.EtcdCluster) bool {
	q := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionQuorumAvailable)
	return q != nil && q.Status == metav1.ConditionFalse && q.Reason == string(reason.QuorumLost)
}

// Diagnose returns the cause and the advice of a condition for display. They are empty if the condition is absent.
func Diagnose(c *v1alpha1.EtcdCluster, conditionType string) v1alpha1.Diagnosis {
	return diagnosis.ForDisplay(c.Status.Conditions, c.Status.Diagnoses, conditionType)
}

// AgentProblem returns the reason of the MembersUpToDate condition if that is False, and "" otherwise.
func AgentProblem(c *v1alpha1.EtcdCluster) reason.Reason {
	if !meta.IsStatusConditionFalse(c.Status.Conditions, v1alpha1.ConditionMembersUpToDate) {
		return ""
	}
	return reason.Reason(meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionMembersUpToDate).Reason)
}

// NeedsRestartForAgents reports whether a restart would give members the operator's image, and none is pending.
func NeedsRestartForAgents(c *v1alpha1.EtcdCluster) bool {
	problem := AgentProblem(c)
	return problem == reason.AgentOutdated || problem == reason.AgentTooOld || problem == reason.AgentNewer ||
		LineOfDroppedPatch(c) != "" && PatchOfNextRestart(c) != ""
}

// LineOfDroppedPatch returns the cluster's etcd line if the operator has no image for the patch that it runs, because
// that is no longer published. Otherwise it returns "".
func LineOfDroppedPatch(c *v1alpha1.EtcdCluster) string {
	if running, err := etcd.ParseVersion(c.Status.Version); err == nil && !running.Published() && AgentProblem(c) == reason.MemberImageUnusable {
		return running.Line()
	}
	return ""
}

// PatchOfNextRestart returns the newer etcd release that a requested restart would bring, or "" if there is none.
func PatchOfNextRestart(c *v1alpha1.EtcdCluster) string {
	if available, err := etcd.ParseVersion(c.Status.AvailableVersion); err == nil && available.Line() == c.Spec.Version {
		return c.Status.AvailableVersion
	}
	return ""
}
