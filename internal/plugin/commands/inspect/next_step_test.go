package inspect

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/plugintest"
)

// TestNextStepDuringCARotation verifies that a ready cluster still has a next step while clients must load a new CA.
func TestNextStepDuringCARotation(t *testing.T) {
	c := &v1alpha1.EtcdCluster{}
	c.Status.ObservedGeneration = 1
	c.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionCertificatesValid, Reason: string(reason.RotatingCertificateAuthorities)}}
	if got := suggestNextStep(c, Summary{Ready: true}); !strings.Contains(got, "reload") {
		t.Errorf("the next step is %q", got)
	}
}

// TestNextStepOfIneffectiveSetting verifies that a ready cluster has a next step while a setting has no effect.
func TestNextStepOfIneffectiveSetting(t *testing.T) {
	c := &v1alpha1.EtcdCluster{}
	c.Status.ObservedGeneration = 1
	c.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionSettingIneffective, Status: metav1.ConditionTrue, Message: "Correct the selector."}}
	if got := suggestNextStep(c, Summary{Ready: true}); got != "Correct the selector." {
		t.Errorf("the next step is %q", got)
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
	for _, want := range []string{"is Ready, but its old names are broken", "It runs again.", "Run the command", "Ready, OldNamesBroken"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("%q is missing in:\n%s", want, &out)
		}
	}
	if !summarize(c).hasProblem() {
		t.Error("a list of problems omits the cluster")
	}
}

// TestUnhealthyBackupsAreShown verifies that the headline, the next step and the table report the backups of a ready cluster.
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
	for _, want := range []string{"is Ready, but its backups are not healthy", "Fix the cause", "Ready, BackupBlocked"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("the output lacks %q:\n%s", want, &out)
		}
	}
}

// TestNextStepOfNearlyFullDatabase verifies that a ready cluster has a next step before its database is full.
func TestNextStepOfNearlyFullDatabase(t *testing.T) {
	c := &v1alpha1.EtcdCluster{}
	c.Status.ObservedGeneration = 1
	c.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionReady, Status: metav1.ConditionTrue, Reason: string(reason.DatabaseNearlyFull)}}
	if got := summarize(c).NextStep; !strings.Contains(got, "Follow the message") {
		t.Errorf("the next step is %q", got)
	}
}

// TestNextStepOfMove verifies that both clusters of a move name its command, and that its fence is not shown as corruption.
func TestNextStepOfMove(t *testing.T) {
	c := &v1alpha1.EtcdCluster{}
	c.Status.ObservedGeneration = 1
	const command = "kubectl quorate -n new import --from old/demo -f demo.yaml"
	for current, withoutCommand := range map[reason.Reason]string{
		reason.Moving: "Delete this cluster", reason.MoveFailed: "Delete this cluster", reason.MovedAway: "Use the new cluster",
	} {
		for annotation, want := range map[string]string{"": withoutCommand, command: ": " + command} {
			c.Annotations = map[string]string{v1alpha1.AnnotationMoveCommand: annotation}
			if got := suggestNextStep(c, Summary{Reason: string(current), Stalled: current != reason.Moving}); !strings.Contains(got, want) {
				t.Errorf("for %s, the next step is %q", current, got)
			}
		}
	}
	var out strings.Builder
	if (Summary{Alarms: []string{"MOVE on all members"}}).print(&out); strings.Contains(out.String(), "replace-member") {
		t.Errorf("the status advises a repair:\n%s", &out)
	}
}

func TestNextStepWithoutQuorum(t *testing.T) {
	for members, want := range map[int]string{1: "kubectl quorate restore demo", 3: "kubectl quorate restore demo --survivor"} {
		c := &v1alpha1.EtcdCluster{ObjectMeta: metav1.ObjectMeta{Name: "demo"}}
		c.Status.ObservedGeneration, c.Status.Members = 1, make([]v1alpha1.MemberStatus, members)
		if got := suggestNextStep(c, Summary{Reason: string(reason.QuorumLost), Stalled: true}); !strings.HasSuffix(got, want) {
			t.Errorf("with %d members, the next step is %q", members, got)
		}
	}
}

func TestOutdatedAgentsAreShown(t *testing.T) {
	for problem, next := range map[string]string{
		"AgentOutdated": "kubectl quorate restart demo", "MemberImagePending": "Wait: ", "MemberImageUnusable": "Fix the cause that Agents names",
	} {
		c := &v1alpha1.EtcdCluster{ObjectMeta: metav1.ObjectMeta{Name: "demo"}}
		c.Status.ObservedGeneration = 1
		c.Status.Conditions = []metav1.Condition{
			{Type: v1alpha1.ConditionReady, Status: metav1.ConditionTrue, Reason: "Steady"},
			{Type: v1alpha1.ConditionMembersUpToDate, Status: metav1.ConditionFalse, Reason: problem, Message: "The agent is old."},
		}
		var out strings.Builder
		summarize(c).print(&out)
		printClusterTable(&out, []Summary{summarize(c)}, false)
		for _, want := range []string{next, "The agent is old.", "Steady, " + problem} {
			if !strings.Contains(out.String(), want) {
				t.Errorf("the output lacks %q:\n%s", want, &out)
			}
		}
	}
}

// TestQuorumAgreesWithCondition verifies that the output claims no more than the condition QuorumAvailable, and offers
// the last resort only once the operator needs the user.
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
		{metav1.ConditionFalse, reason.QuorumLost, metav1.ConditionTrue, "--survivor", "--watch"},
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
		"pending": {ReplacesTimeline: "c1"}, "outdated": {ReplacesTimeline: "c0"}, "preview": {ReplacesTimeline: "c1", DryRun: true},
	} {
		c := plugintest.NewCluster("")
		c.Status.ObservedGeneration, c.Status.ClusterID = 1, "c1"
		c.Status.Conditions = []metav1.Condition{plugintest.NewCondition("Ready", "True", "Steady", "")}
		r := &v1alpha1.EtcdRestore{ObjectMeta: metav1.ObjectMeta{Name: name}, Spec: spec}
		r.Spec.ClusterName, r.Spec.Source = c.Name, v1alpha1.RestoreSourceBackup
		r.Status.Conditions = []metav1.Condition{plugintest.NewCondition("Complete", "False", "VerifyingBackup", "Verifying the backup.")}
		sess, s := plugintest.NewSession(t, nil, c, r), summarize(c)
		s.addRelatedObjects(t.Context(), sess, c)
		if s.print(sess.Out); name == "pending" {
			plugintest.RequireOutput(t, sess, `EtcdRestore "pending" is about to replace the data. VerifyingBackup`, "All members stop")
		} else if s.PendingRestore != "" || s.NextStep != noNextStep {
			t.Errorf("%s: the restore is %q, and the next step is %q", name, s.PendingRestore, s.NextStep)
		}
	}
}
