package observe

import (
	"cmp"
	"context"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/admission"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/backupplan"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// TestVerdictsOfAdmission: what a dry run alone has refused, or not answered, must not hold up a cluster without a quorum. Each has its own next step.
func TestVerdictsOfAdmission(t *testing.T) {
	for outcome, want := range map[admission.Outcome]struct {
		certain bool
		reason  reason.Reason
		step    string
	}{
		admission.ExceedsNodes:     {true, reason.Unschedulable, "add larger nodes"},
		admission.ExceedsQuota:     {true, reason.QuotaExceeded, "Change the quota"},
		admission.BreaksLimitRange: {true, reason.PodRejected, "change the LimitRange"},
		admission.Rejected:         {false, reason.PodRejected, "fix what the refusal names"},
		admission.TooManyRules:     {true, reason.PodRejected, "Delete some"},
		admission.NoAnswer:         {false, reason.CheckingAdmission, "check the admission webhooks"},
	} {
		var seen state.Template
		noteVerdict(&seen, admission.Verdict{Outcome: admission.NotChecked})
		noteVerdict(&seen, admission.Verdict{Outcome: outcome})
		got := cmp.Or(seen.PodRefused, seen.PodInDoubt, &state.Problem{})
		if (seen.PodRefused != nil) != want.certain || got.Reason != want.reason || !strings.Contains(got.Message, want.step) ||
			got.Transient != (outcome == admission.NoAnswer) {
			t.Errorf("%s: refused %+v, in doubt %+v", outcome, seen.PodRefused, seen.PodInDoubt)
		}
	}
}

// TestReplacementChecksBothTemplates: a changed spec helps a replaced member only once the StatefulSet has it.
func TestReplacementChecksBothTemplates(t *testing.T) {
	live := &appsv1.StatefulSet{ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: "demo"}}
	next := live.DeepCopy()
	next.Spec.Template.Spec.NodeSelector = map[string]string{"pool": "etcd"}
	o := observer(nil)
	o.DryRun = fake.NewClientBuilder().WithInterceptorFuncs(interceptor.Funcs{
		Create: func(_ context.Context, _ client.WithWatch, pod client.Object, _ ...client.CreateOption) error {
			if pod.(*corev1.Pod).Spec.NodeSelector == nil {
				return apierrors.NewBadRequest("no nodeSelector")
			}
			return nil
		},
	}).Build()
	for _, set := range []*appsv1.StatefulSet{live, next} {
		s := &Result{Desired: state.Desired{Replace: 7}, Wanted: []client.Object{set}, set: set, Next: next}
		s.Observation.Members = []state.Member{{PeerURL: "https://demo-0", Agent: &memberapi.Report{State: memberapi.StateRunning}}}
		s.Observation.Etcd.Members = etcd.Members{{ID: 7, PeerURLs: []string{"https://demo-0"}}}
		if err := o.admission(t.Context(), cluster(), s); err != nil || (s.Observation.Template.PodInDoubt != nil) != (set == live) {
			t.Errorf("with the nodeSelector %v, the doubt is %+v: %v", set.Spec.Template.Spec.NodeSelector, s.Observation.Template.PodInDoubt, err)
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
	seen := &backupplan.Job{State: backupplan.JobRunning}
	if err := observer(nil, event).conclude(t.Context(), job, seen, pastPods{}); err != nil || seen.Trouble != "exceeded quota: team. Raise the namespace's ResourceQuota" {
		t.Errorf("the trouble is %q: %v", seen.Trouble, err)
	}
}
