package admission

import (
	"context"
	"errors"
	"net/http"
	"reflect"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
)

// TestCheck has the answers that are hard to get from a real API server; TestAdmissionAgrees in test/e2e has the others.
// The old pod has 256Mi and a sidecar of 64Mi, in a quota of 400Mi.
func TestCheck(t *testing.T) {
	forbidden := func(why string) error {
		return apierrors.NewForbidden(corev1.Resource("pods"), "demo-99", errors.New(why))
	}
	container := func(name, memory string) corev1.Container {
		return corev1.Container{Name: name, Resources: corev1.ResourceRequirements{Requests: parseAmounts("memory=" + memory)}}
	}
	noRight := forbidden(`User "ann" cannot create resource "pods"`)
	otherQuota := forbidden("exceeded quota: pods, requested: pods=1, used: pods=1, limited: pods=1")
	old := &corev1.Pod{Spec: corev1.PodSpec{Containers: []corev1.Container{container("member", "256Mi"), container("proxy", "64Mi")}}}
	for _, tc := range []struct {
		name, memory string
		answer       error
		want         Outcome
		why          string
	}{
		{"the sidecar fits", "336Mi", otherQuota, Accepted, ""},
		{"the sidecar does not fit", "337Mi", otherQuota, ExceedsQuota, "must allow 401Mi"},
		{"the sidecar is no longer added", "400Mi", nil, Accepted, ""},
		{"a new sidecar", "256Mi", forbidden("exceeded quota: team, requested: memory=500Mi, used: memory=320Mi, limited: memory=400Mi"), ExceedsQuota, "must allow 500Mi"},
		{"a quota that is not listed", "256Mi", forbidden("exceeded quota: all, requested: pods=1, used: pods=9, limited: pods=8"), ExceedsQuota, "allows pods=8"},
		{"no right for a dry run", "256Mi", noRight, NotChecked, "ann"},
		{"quotas count without that right", "1Gi", noRight, ExceedsQuota, "must allow 1088Mi"},
		{"the name is taken", "256Mi", apierrors.NewAlreadyExists(corev1.Resource("pods"), "demo-99"), Accepted, ""},
		{"a timeout", "256Mi", context.DeadlineExceeded, NoAnswer, "timed out"},
		{"too many requests", "256Mi", apierrors.NewTooManyRequests("busy", 1), NoAnswer, "busy"},
		{"a quota that is not counted yet", "256Mi", forbidden("status unknown for quota: team"), NoAnswer, "team"},
		{"a long refusal", "256Mi", apierrors.NewBadRequest(strings.Repeat("no\n", 1000)), Rejected, "no no"},
	} {
		quota := &corev1.ResourceQuota{ObjectMeta: metav1.ObjectMeta{Name: "team"}}
		quota.Status.Hard, quota.Status.Used = parseAmounts("memory=400Mi"), parseAmounts("memory=320Mi")
		server := fake.NewClientBuilder().WithObjects(quota).WithInterceptorFuncs(interceptor.Funcs{
			Create: func(context.Context, client.WithWatch, client.Object, ...client.CreateOption) error { return tc.answer },
		}).Build()
		set := &appsv1.StatefulSet{}
		set.Spec.Template.Spec.Containers = []corev1.Container{container("member", tc.memory)}
		got, err := Checker{server, server}.Check(t.Context(), set, []*corev1.Pod{old})
		if err != nil || got.Outcome != tc.want || !strings.Contains(got.Why, tc.why) || len(got.Why) > maxWhy {
			t.Errorf("%s: %+v, %v; want %s with %q", tc.name, got.Verdict, err, tc.want, tc.why)
		}
	}
}

// TestEstimatedRequests: a container's own request comes first, then its limit, then the default of a LimitRange.
func TestEstimatedRequests(t *testing.T) {
	f := Forecast{pod: &corev1.Pod{Spec: corev1.PodSpec{Containers: []corev1.Container{{Resources: corev1.ResourceRequirements{
		Requests: parseAmounts("cpu=1"), Limits: parseAmounts("cpu=2,memory=2Gi"),
	}}}}}}
	defaults := corev1.LimitRangeItem{Type: corev1.LimitTypeContainer, DefaultRequest: parseAmounts("cpu=3,memory=3Gi,ephemeral-storage=3Gi")}
	estimate(f.pod, []corev1.LimitRange{{Spec: corev1.LimitRangeSpec{Limits: []corev1.LimitRangeItem{defaults}}}}, nil)
	if got := f.Requests(); !equality.Semantic.DeepEqual(got, parseAmounts("cpu=1,memory=2Gi,ephemeral-storage=3Gi")) {
		t.Errorf("it requests %v", got)
	}
}

// TestHostileLimits: huge amounts are capped, and lists that are too long get no dry run.
func TestHostileLimits(t *testing.T) {
	huge := corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("1e60000")}
	quota := &corev1.ResourceQuota{ObjectMeta: metav1.ObjectMeta{Name: "team"}, Status: corev1.ResourceQuotaStatus{Hard: huge, Used: huge}}
	server := fake.NewClientBuilder().WithObjects(quota).Build()
	set := &appsv1.StatefulSet{}
	set.Spec.Template.Spec.Containers = []corev1.Container{{Resources: corev1.ResourceRequirements{Requests: huge}}}
	got, err := Checker{server, server}.Check(t.Context(), set, []*corev1.Pod{{}})
	if err != nil || !strings.Contains(got.Why, "allows memory=1E, but must allow 2E") {
		t.Errorf("huge amounts: %.200s, %v", got.Why, err)
	}

	for kind, is := range map[string]client.ObjectList{"LimitRanges": &corev1.LimitRangeList{}, "ResourceQuotas": &corev1.ResourceQuotaList{}} {
		long := interceptor.NewClient(server, interceptor.Funcs{
			List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, options ...client.ListOption) error {
				if reflect.TypeOf(list) == reflect.TypeOf(is) {
					return &http.MaxBytesError{}
				}
				return c.List(ctx, list, options...)
			},
		})
		if got, err := (Checker{Live: long}).Check(t.Context(), set, nil); err != nil || got.Verdict != (Verdict{TooManyRules, kind}) {
			t.Errorf("long %s: %+v, %v", kind, got.Verdict, err)
		}
	}
}
