package inspect

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/plugintest"
)

// TestNextStepOfReadyCluster verifies which conditions of a ready cluster give the next step. Without advice, as from an older
// operator, the status must not claim that there is nothing to do.
func TestNextStepOfReadyCluster(t *testing.T) {
	for _, test := range []struct {
		conditionType string
		status        metav1.ConditionStatus
		reason        reason.Reason
		isProblem     bool
	}{
		{"Ready", "True", reason.DatabaseNearlyFull, true},
		{"OldNamesBroken", "True", reason.OldNamesBroken, true},
		{"AuthReady", "False", reason.AuthRequestFailed, true},
		{"CertificatesValid", "True", reason.RotatingCertificateAuthorities, true},
		{"ClientCertificateExpiring", "True", reason.ClientCertificateNotRenewed, true},
		{"BackupHealthy", "False", reason.RecoveryBroken, true},
		{"BackupHealthy", "Unknown", reason.NoBackup, false},
		{"SettingIneffective", "True", reason.SelectorMatchesNoMember, true},
		{"Secured", "False", reason.KnownVulnerabilities, true},
		{"Secured", "False", reason.EncryptionNotChosen, true},
		{"Secured", "False", reason.PlaintextAllowed, false},
		{"MembersUpToDate", "False", reason.AgentOutdated, true},
	} {
		for _, given := range [][]advice.Advice{nil, {advice.ShowStatus}} {
			c := plugintest.NewCluster("")
			c.Status.ObservedGeneration, c.Status.Conditions = 1, []metav1.Condition{plugintest.NewCondition("Ready", "True", "Steady", "Fine.")}
			meta.SetStatusCondition(&c.Status.Conditions, plugintest.NewCondition(test.conditionType, test.status, string(test.reason), "The cause."))
			c.Status.Diagnoses = plugintest.Advise(c.Status.Conditions, map[string][]advice.Advice{test.conditionType: given})
			var out strings.Builder
			s := summarize(c)
			s.complete(output.TargetFlags{Connection: "--context c ", Namespace: "prod"})
			s.print(&out)
			const command = "kubectl quorate --context c -n prod status demo"
			top, _, _ := strings.Cut(out.String(), "Quorum")
			isNext := test.isProblem && given != nil
			if (s.NextStep == noNextStep) == test.isProblem || strings.Contains(s.NextStep, command) != isNext || strings.Contains(top, command) != isNext ||
				len(s.Advice) != len(given) || strings.Count(out.String(), "  "+command+"\n") != len(given) || strings.Count(out.String(), "The cause.\n") != 1 {
				t.Errorf("%s has the next step %q and the advice %v:\n%s", test.reason, s.NextStep, s.Advice, &out)
			}
		}
	}
}

// TestStatusHasNoControlCharacters verifies that no text of a status controls the terminal, or adds a line to a command.
func TestStatusHasNoControlCharacters(t *testing.T) {
	const hostile = "a\x1b[2J\u202e\nrm"
	c := plugintest.NewCluster("", v1alpha1.MemberStatus{Name: "demo-0", Message: hostile})
	c.Status.ObservedGeneration, c.Status.Conditions = 1, []metav1.Condition{{Type: "Ready", Message: hostile}, {Type: "BackupHealthy", Message: hostile}}
	c.Status.Diagnoses = plugintest.Advise(c.Status.Conditions, map[string][]advice.Advice{"Ready": {{Name: "A", Text: hostile, Command: hostile, Link: hostile}}})
	var out strings.Builder
	if summarize(c).print(&out); strings.ContainsAny(out.String(), "\x1b\u202e") || strings.Contains(out.String(), "\nrm") {
		t.Errorf("%q", &out)
	}
}

// TestBrokenOldNamesAreShown verifies that a ready cluster does not look healthy while its old names are broken.
func TestBrokenOldNamesAreShown(t *testing.T) {
	c := &v1alpha1.EtcdCluster{}
	c.Status.ObservedGeneration = 1
	c.Status.Conditions = []metav1.Condition{
		{Type: v1alpha1.ConditionReady, Status: metav1.ConditionTrue, Reason: "Ready"},
		{Type: v1alpha1.ConditionQuorumAvailable, Status: metav1.ConditionTrue},
		{Type: v1alpha1.ConditionOldNamesBroken, Status: metav1.ConditionTrue, Message: "It runs again."},
	}
	var out strings.Builder
	summarize(c).print(&out)
	printClusterTable(&out, []Summary{summarize(c)}, false)
	for _, want := range []string{"is Ready, but its old names are broken", "It runs again.", "Ready, OldNamesBroken"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("%q is missing in:\n%s", want, &out)
		}
	}
	if !summarize(c).hasProblem() {
		t.Error("a list of problems omits the cluster")
	}
}

// TestUnhealthyBackupsAreShown verifies that the headline and the table report the backups of a ready cluster.
func TestUnhealthyBackupsAreShown(t *testing.T) {
	c := &v1alpha1.EtcdCluster{}
	c.Status.ObservedGeneration = 1
	c.Status.Conditions = []metav1.Condition{
		{Type: v1alpha1.ConditionReady, Status: metav1.ConditionTrue, Reason: "Ready"},
		{Type: v1alpha1.ConditionBackupHealthy, Status: metav1.ConditionFalse, Reason: string(reason.BackupBlocked)},
	}
	var out strings.Builder
	summarize(c).print(&out)
	printClusterTable(&out, []Summary{summarize(c)}, false)
	for _, want := range []string{"is Ready, but its backups are not healthy", "Ready, BackupBlocked"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("the output lacks %q:\n%s", want, &out)
		}
	}
}

// TestFenceIsNoCorruption verifies that the status explains the alarm of a move.
func TestFenceIsNoCorruption(t *testing.T) {
	var out strings.Builder
	if (Summary{Alarms: []string{"MOVE on all members"}}).print(&out); !strings.Contains(out.String(), "a move has stopped the writes") {
		t.Error(&out)
	}
}

func TestOutdatedAgentsAreShown(t *testing.T) {
	for _, problem := range []string{"AgentOutdated", "MemberImagePending", "MemberImageUnusable"} {
		c := &v1alpha1.EtcdCluster{Name: "demo"}
		c.Status.ObservedGeneration = 1
		c.Status.Conditions = []metav1.Condition{
			{Type: v1alpha1.ConditionReady, Status: metav1.ConditionTrue, Reason: "Steady"},
			{Type: v1alpha1.ConditionMembersUpToDate, Status: metav1.ConditionFalse, Reason: problem, Message: "The agent is old."},
		}
		var out strings.Builder
		summarize(c).print(&out)
		printClusterTable(&out, []Summary{summarize(c)}, false)
		for _, want := range []string{"The agent is old.", "Steady, " + problem} {
			if !strings.Contains(out.String(), want) {
				t.Errorf("the output lacks %q:\n%s", want, &out)
			}
		}
	}
}

// TestQuorumAgreesWithCondition verifies that the output claims no more than the condition QuorumAvailable, and tells
// the user to wait only until the operator needs them.
func TestQuorumAgreesWithCondition(t *testing.T) {
	for _, test := range []struct {
		quorum        metav1.ConditionStatus
		current       reason.Reason
		stalled       metav1.ConditionStatus
		want, wantNot string
	}{
		{metav1.ConditionUnknown, reason.MembersUnreachable, metav1.ConditionFalse, "Unknown. The message.", "no leader"},
		{metav1.ConditionTrue, reason.MemberNotReady, metav1.ConditionFalse, "The message.", "0/3 voters are healthy"},
		{metav1.ConditionFalse, reason.QuorumLost, metav1.ConditionFalse, "--watch", "--survivor"},
		{metav1.ConditionFalse, reason.QuorumLost, metav1.ConditionTrue, "action required", "--watch"},
	} {
		c := &v1alpha1.EtcdCluster{Status: v1alpha1.EtcdClusterStatus{ObservedGeneration: 1, Quorum: "0/3", Conditions: []metav1.Condition{
			{Type: v1alpha1.ConditionReady, Status: metav1.ConditionFalse, Reason: string(test.current)},
			{Type: v1alpha1.ConditionStalled, Status: test.stalled, Reason: string(test.current)},
			{Type: v1alpha1.ConditionQuorumAvailable, Status: test.quorum, Reason: string(test.current), Message: "The message."},
		}}}
		var out strings.Builder
		if summarize(c).print(&out); !strings.Contains(out.String(), test.want) || strings.Contains(out.String(), test.wantNot) {
			t.Errorf("want %q and not %q:\n%s", test.want, test.wantNot, &out)
		}
	}
}

// TestPendingRestoreIsShown verifies that a cluster does not look settled while the backup that will replace its data is verified.
func TestPendingRestoreIsShown(t *testing.T) {
	for name, spec := range map[string]v1alpha1.EtcdRestoreSpec{
		"pending": {ReplacesClusterID: "c1"}, "outdated": {ReplacesClusterID: "c0"}, "preview": {ReplacesClusterID: "c1", DryRun: true},
	} {
		c := plugintest.NewCluster("")
		c.Status.ObservedGeneration, c.Status.ClusterID = 1, "c1"
		c.Status.Conditions = []metav1.Condition{plugintest.NewCondition("Ready", "True", "Steady", "")}
		r := &v1alpha1.EtcdRestore{Name: name, Spec: spec}
		r.Spec.ClusterName, r.Spec.Source = c.Name, v1alpha1.RestoreSourceBackup
		r.Status.Conditions = []metav1.Condition{plugintest.NewCondition("Complete", "False", "VerifyingBackup", "Verifying the backup.")}
		sess, s := plugintest.NewSession(t, nil, c, r), summarize(c)
		s.addRelatedObjects(t.Context(), sess, c)
		s.complete(output.TargetFlags{})
		if s.print(sess.Out); name == "pending" {
			plugintest.RequireOutput(t, sess, `EtcdRestore "pending" is about to replace the data. Verifying the backup.`, "All members stop")
		} else if s.PendingRestore != "" || s.NextStep != noNextStep {
			t.Errorf("%s: the restore is %q, and the next step is %q", name, s.PendingRestore, s.NextStep)
		}
	}
}

// TestStalledRestoreIsNamed verifies that a restore which cannot begin is not announced as imminent, and requires action.
func TestStalledRestoreIsNamed(t *testing.T) {
	t.Parallel()
	c := plugintest.NewCluster("")
	c.Status.ClusterID = "c1"
	r := &v1alpha1.EtcdRestore{Name: "back", Spec: v1alpha1.EtcdRestoreSpec{ClusterName: c.Name, Source: v1alpha1.RestoreSourceBackup, ReplacesClusterID: "c1"}}
	r.Status.Conditions = []metav1.Condition{
		plugintest.NewCondition("Complete", "False", "RestoreFailed", "It has no data."),
		plugintest.NewCondition("Stalled", "True", "RestoreFailed", "It has no data."),
	}

	s := summarize(c)
	s.addRelatedObjects(t.Context(), plugintest.NewSession(t, nil, c, r), c)
	if want := `EtcdRestore "back" is stalled, and replaces the data if its cause ends. It has no data.`; s.PendingRestore != want {
		t.Errorf("got %q, want %q", s.PendingRestore, want)
	}
	if got, want := s.findRequiredAction().clause, c.Name+" has a stalled restore (back)"; got != want {
		t.Errorf("the required action is %q, want %q", got, want)
	}
}

// TestProblemComesBeforeANote verifies that a note of a steady cluster is not its next step while it has a problem, and that no cause is rewritten.
func TestProblemComesBeforeANote(t *testing.T) {
	const cause = "The store says: kubectl delete ns b."
	c := plugintest.NewCluster("")
	c.Status.ObservedGeneration, c.Status.Conditions = 1, []metav1.Condition{
		plugintest.NewCondition("Ready", "True", "Steady", "Fine."), plugintest.NewCondition("BackupHealthy", "False", "RecoveryBroken", cause),
	}
	c.Status.Diagnoses = plugintest.Advise(c.Status.Conditions,
		map[string][]advice.Advice{"Ready": {advice.ProtectLocalVolume}, "BackupHealthy": {advice.ShowStatus}})
	var out strings.Builder
	s := summarize(c)
	s.complete(output.TargetFlags{Namespace: "prod"})
	s.print(&out)
	top, _, _ := strings.Cut(out.String(), "Quorum")
	if len(s.Advice) != 2 || s.Advice[0].Name != advice.ShowStatus.Name || !strings.Contains(top, cause) || strings.Count(top, "Next step") != 1 ||
		!strings.Contains(top, "Advice        Move the member") {
		t.Errorf("got %v:\n%s", s.Advice, &out)
	}
}
