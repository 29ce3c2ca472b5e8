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

	quantity "k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/admission"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/backups/backupplan"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// TestVerdictsOfAdmission verifies the reason and advice for each admission outcome. A rejected or unanswered dry run
// must count as inconclusive, so that it does not block a cluster without a quorum.
func TestVerdictsOfAdmission(t *testing.T) {
	for outcome, want := range map[admission.Outcome]struct {
		conclusive bool
		reason     reason.Reason
		advice     advice.Advice
	}{
		admission.LacksResources:   {true, reason.QuotaExceeded, advice.SetMemberResources},
		admission.ExceedsQuota:     {true, reason.QuotaExceeded, advice.RaiseResourceQuota},
		admission.BreaksLimitRange: {true, reason.PodRejected, advice.SetMemberResources},
		admission.Rejected:         {false, reason.PodRejected, advice.AllowMemberPods},
		admission.TooManyRules:     {true, reason.PodRejected, advice.ShortenQuotaRules},
		admission.NoAnswer:         {false, reason.CheckingAdmission, advice.CheckPodWebhooks},
	} {
		var template state.Template
		recordVerdict(&template, admission.Verdict{Outcome: admission.NotChecked}, nil)
		recordVerdict(&template, admission.Verdict{Outcome: outcome}, adviseOnRejection(newCluster(), admission.Verdict{Outcome: outcome}))
		got := cmp.Or(template.PodRejection, template.PossiblePodRejection, &state.Problem{})
		if (template.PodRejection != nil) != want.conclusive || got.Reason != want.reason || got.Advice[0].Name != want.advice.Name ||
			got.Transient != (outcome == admission.NoAnswer) {
			t.Errorf("%s: refused %+v, in doubt %+v", outcome, template.PodRejection, template.PossiblePodRejection)
		}
	}
}

// TestAdviceBeforeARollout verifies that the first command for a pod that would not fit changes only what is short.
func TestAdviceBeforeARollout(t *testing.T) {
	c, sts := newCluster(), newStatefulSet(3)
	c.Spec.PodTemplate.Resources.Requests = corev1.ResourceList{"cpu": quantity.MustParse("64"), "memory": quantity.MustParse("1Gi")}
	sts.Spec.Template.Spec.Containers = []corev1.Container{{Resources: c.Spec.PodTemplate.Resources}}
	small := corev1.ResourceList{"cpu": quantity.MustParse("4"), "memory": quantity.MustParse("8Gi")}
	for want, obstacle := range map[string]client.Object{
		`{"requests":{"cpu":"100m"}}`: &corev1.Node{Name: "a", Status: corev1.NodeStatus{Allocatable: small}},
		`resourcequota team --type merge -p '{"spec":{"hard":{"cpu":"64"}}}'`: &corev1.ResourceQuota{
			Namespace: "prod", Name: "team", Status: corev1.ResourceQuotaStatus{Hard: small},
		},
	} {
		o, res := newTestObserver(nil, obstacle), newUnreachableResult(newPod("demo-0", "set"), nil)
		o.DryRun, o.Nodes = fake.NewClientBuilder().Build(), &NodeCache{}
		_, err := o.observePodAdmission(t.Context(), c, sts, res)
		if got := res.Observation.Template.PodRejection; err != nil || got == nil || !strings.Contains(got.Advice[0].Command, want) {
			t.Errorf("got %+v, want %s: %v", got, want, err)
		}
	}
}

// TestReplacementChecksBothTemplates verifies that a corrected spec unblocks a replacement only after the StatefulSet
// has been updated.
func TestReplacementChecksBothTemplates(t *testing.T) {
	live := &appsv1.StatefulSet{Namespace: "prod", Name: "demo"}
	next := live.DeepCopy()
	next.Spec.Template.Spec.NodeSelector = map[string]string{"pool": "etcd"}
	o := newTestObserver(nil)
	o.DryRun = fake.NewClientBuilder().WithInterceptorFuncs(interceptor.Funcs{
		Create: func(_ context.Context, _ client.WithWatch, pod client.Object, _ ...client.CreateOption) error {
			if pod.(*corev1.Pod).Spec.NodeSelector == nil {
				return apierrors.NewBadRequest("no nodeSelector")
			}
			return nil
		},
	}).Build()
	for _, sts := range []*appsv1.StatefulSet{live, next} {
		res := &Result{Desired: state.Desired{MemberToReplace: 7}, DesiredObjects: []client.Object{sts}, statefulSet: sts, NextStatefulSet: next}
		res.Observation.Members = []state.Member{{PeerURL: "https://demo-0", Agent: &memberapi.Report{State: memberapi.StateRunning}}}
		res.Observation.Etcd.Members = etcd.Members{{ID: 7, PeerURLs: []string{"https://demo-0"}}}
		if err := o.observeAdmission(t.Context(), newCluster(), res); err != nil || (res.Observation.Template.PossiblePodRejection != nil) != (sts == live) {
			t.Errorf("with the nodeSelector %v, the doubt is %+v: %v", sts.Spec.Template.Spec.NodeSelector, res.Observation.Template.PossiblePodRejection, err)
		}
	}
}

// TestQuotaRefusesTheJobsPod verifies that the problem of a Job that exceeds a quota includes advice.
func TestQuotaRefusesTheJobsPod(t *testing.T) {
	job := &batchv1.Job{Namespace: "shop", Name: "verify", UID: "job", CreationTimestamp: metav1.NewTime(now.Add(-time.Minute))}
	event := &corev1.Event{
		Namespace: "shop", Name: "a",
		InvolvedObject: corev1.ObjectReference{Kind: "Job", Namespace: "shop", Name: "verify", UID: "job"},
		Type:           corev1.EventTypeWarning, Reason: "FailedCreate", Message: "exceeded quota: team", LastTimestamp: metav1.NewTime(now),
	}
	got := &backupplan.Job{State: state.JobRunning}
	err := newTestObserver(nil, event).inferJobState(t.Context(), job, got, jobPodSummary{})
	if err != nil || got.PodProblem != "exceeded quota: team" || got.Advice[0] != advice.RaiseResourceQuota {
		t.Errorf("the problem is %q: %v", got.PodProblem, err)
	}
}
