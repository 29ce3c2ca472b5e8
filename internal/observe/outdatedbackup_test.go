package observe

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup"
	"github.com/quorate/quorate/internal/resource"
)

// TestOutdatedBackup: only a backup that has written nothing, and waits because of a template that was corrected, may go.
func TestOutdatedBackup(t *testing.T) {
	for _, c := range []struct {
		name, secret string // that the schedule names by now
		reason       backup.Reason
		begun, want  bool
	}{
		{name: "the name of the Secret was corrected", secret: "right", reason: backup.ReasonSecretInvalid, want: true},
		{name: "the Secret is still to come", secret: "wrong", reason: backup.ReasonSecretInvalid},
		{name: "it waits for a quorum", secret: "right", reason: backup.ReasonQuorumLost},
		{name: "it has begun", secret: "right", reason: backup.ReasonPodTrouble, begun: true},
	} {
		s := &v1alpha1.EtcdBackupSchedule{ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: "nightly"}}
		s.Spec.ClusterName, s.Spec.Schedule, s.Spec.Template.Store.SecretName = "demo", "0 3 * * *", "wrong"
		b := resource.ScheduledBackup(s, "nightly-202601010300")
		b.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionComplete, Status: metav1.ConditionFalse, Reason: string(c.reason)}}
		if c.begun {
			b.Status.StartedAt = new(metav1.NewTime(now))
		}
		s.Spec.Template.Store.SecretName = c.secret
		sight, err := observer(nil, b).Schedule(t.Context(), s)
		if err != nil {
			t.Fatal(err)
		}
		if got := sight.Observation.Backups; len(got) != 1 || got[0].Outdated != c.want {
			t.Errorf("%s: the backups are %+v, want one with Outdated %t", c.name, got, c.want)
		}
	}
}

func TestWaitingBackup(t *testing.T) {
	for reason, want := range map[backup.Reason]string{
		backup.ReasonStarting: "", backup.ReasonRunning: "", backup.ReasonPodTrouble: "PodNotStarting", backup.ReasonQuorumLost: "QuorumLost",
	} {
		b := &v1alpha1.EtcdBackup{}
		b.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionComplete, Status: metav1.ConditionFalse, Reason: string(reason)}}
		if got := oneOf(b, now).Waiting; got != want {
			t.Errorf("%s: it waits for %q, want %q", reason, got, want)
		}
	}
}
