package inspect

import (
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/exit"
)

// requiredAction is a cause for the exit code 3. It is brief, because the advice has already been printed.
type requiredAction struct {
	namespace string
	// clause begins with the name of a cluster, or is empty if no action is required.
	clause string
}

// findRequiredAction returns the most urgent cause for which a cluster needs its user.
func (s Summary) findRequiredAction() requiredAction {
	hasBackup := s.Recovery != nil && s.Recovery.BackupTime != nil
	isScheduled := s.Recovery != nil && s.Recovery.Scheduled

	switch {
	case s.Stalled:
		return requiredAction{s.Namespace, s.Name + " is stalled"}
	case s.hasLostQuorum:
		return requiredAction{s.Namespace, s.Name + " has no quorum"}
	case s.isRestoreStalled:
		return requiredAction{s.Namespace, fmt.Sprintf("%s has a stalled restore (%s)", s.Name, s.restoreName)}
	case isScheduled && areBackupsBroken(reason.Reason(s.BackupProblem), hasBackup):
		return requiredAction{s.Namespace, describeBrokenBackups(s.Name, s.BackupProblem)}
	default:
		return requiredAction{}
	}
}

// findRequiredActionOfExternal is findRequiredAction for the schedule of an external etcd, and its summary.
func findRequiredActionOfExternal(schedule *v1alpha1.EtcdBackupSchedule, s BackupSummary) requiredAction {
	if s.Problem && areBackupsBroken(reason.Reason(s.Reason), schedule.Status.LastSuccessfulTime != nil) {
		return requiredAction{s.Namespace, describeBrokenBackups(s.Subject, s.Reason)}
	}
	return requiredAction{}
}

// areBackupsBroken is false while a cluster is being set up: until its first backup has ended or is overdue. problem may be empty.
func areBackupsBroken(problem reason.Reason, hasBackup bool) bool {
	isFirstBackupPast := hasBackup || problem == reason.BackupFailed || problem == reason.BackupMissing || problem == reason.BackupOverdue
	return problem != "" && isFirstBackupPast
}

func describeBrokenBackups(name, problem string) string {
	return fmt.Sprintf("%s has unhealthy backups (%s)", name, problem)
}

// findBackupProblem returns the reason of the condition BackupHealthy if that is False, and otherwise "".
func findBackupProblem(c *v1alpha1.EtcdCluster) reason.Reason {
	if !meta.IsStatusConditionFalse(c.Status.Conditions, v1alpha1.ConditionBackupHealthy) {
		return ""
	}
	return reason.Reason(meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionBackupHealthy).Reason)
}

// listRequiredActions returns those of the clusters, and then those of the external etcds.
func listRequiredActions(clusters []Summary, backups []BackupSummary) (all []requiredAction) {
	for _, s := range clusters {
		all = append(all, s.findRequiredAction())
	}
	for _, s := range backups {
		all = append(all, s.requiredAction)
	}
	return all
}

// joinRequiredActions returns an exit.Stalled error that names the first clusters that need the user, or nil.
func joinRequiredActions(showNamespace bool, all ...requiredAction) error {
	var problems []string
	for _, a := range all {
		switch {
		case a.clause == "":
		case showNamespace:
			problems = append(problems, a.namespace+"/"+a.clause)
		default:
			problems = append(problems, a.clause)
		}
	}
	if len(problems) == 0 {
		return nil
	}

	if more := len(problems) - maxExplained; more > 0 {
		problems = append(problems[:maxExplained], fmt.Sprintf("and %d more", more))
	}
	return exit.Errorf(exit.Stalled, "%s", strings.Join(problems, "; "))
}
