//go:build envtest

package controllers

import (
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/operator/resource"
	"github.com/quorate/quorate/test/advice"
)

// The tests in this file follow advice through the API server, so that its validation must accept each edit.

// readCondition returns the reason and the message of a condition, in the form that an advice.Cure takes.
func readCondition(conditions []metav1.Condition, conditionType string) (reason, message string) {
	if c := meta.FindStatusCondition(conditions, conditionType); c != nil {
		return c.Reason, c.Message
	}
	return "no condition " + conditionType, ""
}

func (f *usersFixture) readUser(name string) (reason, message string) {
	return readCondition(getAs[v1alpha1.EtcdUser](f.t, keyIn(f.cluster, name)).Status.Conditions, v1alpha1.ConditionReady)
}

func (o *testOperator) readCertificates(t *testing.T, c *v1alpha1.EtcdCluster) (reason, message string) {
	return readCondition(o.settle(t, c).Status.Conditions, v1alpha1.ConditionCertificatesValid)
}

// adviceStep is a problem, and what the user does about it.
type adviceStep struct {
	cure          *advice.Cure
	cause, follow func()
}

// TestRestoreAdvice follows the advice for each EtcdRestore that does not start, until the cluster begins the restore.
func TestRestoreAdvice(t *testing.T) {
	t.Parallel()
	f := newBackupFixture(t, func(b *v1alpha1.EtcdBackup) { b.Name = "first" })
	f.completeBackup()
	c := getCluster(t, f.cluster)
	origin := c.Status.Timeline
	origin.Lineage, origin.Ancestors, origin.ForkRevision, origin.FirstRevision = "dead", []string{"dead"}, 1, 2
	origin.Request.Kind, origin.Request.Name, origin.Request.UID = "EtcdRestore", "back", "earlier"
	updateStatus(t, c)
	r := f.newRestore("back", v1alpha1.RestoreSourceBackup, "dead")
	r.Spec.ClusterName = "typo"
	create(t, r)
	read := func() (string, string) {
		reconcileOnce(t, f.NewRestoreReconciler(), r)
		get(t, keyIn(r, r.Name), r)
		return readCondition(r.Status.Conditions, v1alpha1.ConditionComplete)
	}
	reapply := func(name, replaces string, dryRun bool) func() {
		return func() {
			remove(t, r)
			r = f.newRestore(name, v1alpha1.RestoreSourceBackup, replaces)
			r.Spec.DryRun = dryRun
			create(t, r)
		}
	}
	steps := []adviceStep{
		{cure: advice.Follow(t, "restore/ClusterNotFound", "apply a corrected one"), follow: reapply("back", "dead", false)},
		{cure: advice.Follow(t, "restore/AlreadyRestored", "apply a new one"), follow: reapply("again", "beef", true)},
		{cure: advice.Follow(t, "restore/DryRunBlocked", "a new EtcdRestore without it"), follow: reapply("again", "", true)},
		{cure: advice.Follow(t, "restore/DryRun", `replacesTimeline: "`+clusterID.String()), follow: func() {
			r.Spec.DryRun, r.Spec.ReplacesTimeline = false, clusterID.String()
			update(t, r)
		}},
	}
	for _, step := range steps {
		step.cure.Reached(read())
		step.follow()
	}
	f.settle(t, f.cluster)
	result := successfulResult()
	result.Manifest.Name, result.Plain = resource.BackupName(f.settleBackup()), &backupformat.Content{Size: 1 << 20, SHA256: "abc"}
	finishJob(t, keyIn(r, resource.VerificationJobName(r.Name)), true, result)
	c = f.settle(t, f.cluster)
	if c.Status.Record.Restore == nil {
		t.Fatal(read())
	}
	c.Status.Record.Restore.CompletionTime = new(metav1.Now()) // No kubelet runs here. The planner's stories show the remaining steps.
	updateStatus(t, c)
	for _, step := range steps {
		step.cure.Cured(read())
	}
}
