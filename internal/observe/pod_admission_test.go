package observe

import (
	"cmp"
	"strings"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/internal/admission"
	"github.com/quorate/quorate/internal/backup"
	"github.com/quorate/quorate/internal/plan"
)

// TestVerdictsOfAdmission: only a certain refusal may hold up a cluster without a quorum. Each has its own next step.
func TestVerdictsOfAdmission(t *testing.T) {
	for outcome, want := range map[admission.Outcome]struct {
		certain bool
		reason  plan.Reason
		step    string
	}{
		admission.ExceedsNodes:        {true, plan.ReasonUnschedulable, "add larger nodes"},
		admission.ExceedsQuota:        {true, plan.ReasonQuotaExceeded, "Change the quota"},
		admission.BreaksLimitRange:    {true, plan.ReasonPodRejected, "change the LimitRange"},
		admission.Rejected:            {false, plan.ReasonPodRejected, "fix what the refusal names"},
		admission.LimitRangesTooLarge: {false, plan.ReasonPodRejected, "Delete some"},
		admission.NoAnswer:            {false, plan.ReasonCheckingAdmission, "check the admission webhooks"},
	} {
		var seen plan.Template
		noteVerdict(&seen, admission.Verdict{Outcome: admission.NotChecked})
		noteVerdict(&seen, admission.Verdict{Outcome: outcome})
		got := cmp.Or(seen.PodRefused, seen.PodInDoubt, &plan.Trouble{})
		if (seen.PodRefused != nil) != want.certain || got.Reason != want.reason || !strings.Contains(got.Message, want.step) ||
			got.Passing != (outcome == admission.NoAnswer) {
			t.Errorf("%s: refused %+v, in doubt %+v", outcome, seen.PodRefused, seen.PodInDoubt)
		}
	}
}

// TestQuotaRefusesTheJobsPod: the trouble of a Job says what to do about it.
func TestQuotaRefusesTheJobsPod(t *testing.T) {
	job := &batchv1.Job{ObjectMeta: metav1.ObjectMeta{Namespace: "shop", Name: "verify", UID: "job", CreationTimestamp: metav1.NewTime(now.Add(-time.Minute))}}
	event := &corev1.Event{
		ObjectMeta:     metav1.ObjectMeta{Namespace: "shop", Name: "a"},
		InvolvedObject: corev1.ObjectReference{Kind: "Job", Namespace: "shop", Name: "verify", UID: "job"},
		Type:           corev1.EventTypeWarning, Reason: "FailedCreate", Message: "exceeded quota: team", LastTimestamp: metav1.NewTime(now),
	}
	seen := &backup.Job{State: backup.JobRunning}
	if err := observer(nil, event).conclude(t.Context(), job, seen, pastPods{}); err != nil || seen.Trouble != "exceeded quota: team. Raise the namespace's ResourceQuota" {
		t.Errorf("the trouble is %q: %v", seen.Trouble, err)
	}
}
