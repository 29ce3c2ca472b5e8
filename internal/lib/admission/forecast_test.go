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
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
)

// TestCheck verifies the verdicts for responses that are hard to provoke from a real API server. TestAdmissionAgrees
// in test/e2e covers the remaining ones. The old pod requests 256Mi plus 64Mi for a sidecar, and the quota is 400Mi.
func TestCheck(t *testing.T) {
	newForbidden := func(message string) error {
		return apierrors.NewForbidden(corev1.Resource("pods"), "demo-99", errors.New(message))
	}
	newContainer := func(name, memory string) corev1.Container {
		return corev1.Container{Name: name, Resources: corev1.ResourceRequirements{Requests: parseAmounts("memory=" + memory)}}
	}
	permissionErr := newForbidden(`User "ann" cannot create resource "pods"`)
	podQuotaErr := newForbidden("exceeded quota: pods, requested: pods=1, used: pods=1, limited: pods=1")
	oldPod := &corev1.Pod{Spec: corev1.PodSpec{Containers: []corev1.Container{newContainer("member", "256Mi"), newContainer("proxy", "64Mi")}}}
	for _, tc := range []struct {
		name, memory string
		dryRunErr    error
		want         Outcome
		wantMessage  string
	}{
		{"the sidecar fits", "336Mi", podQuotaErr, Accepted, ""},
		{"the sidecar does not fit", "337Mi", podQuotaErr, ExceedsQuota, "must allow 401Mi"},
		{"the sidecar is no longer added", "400Mi", nil, Accepted, ""},
		{
			"a new sidecar", "256Mi", newForbidden("exceeded quota: team, requested: memory=500Mi, used: memory=320Mi, limited: memory=400Mi"),
			ExceedsQuota, "must allow 500Mi",
		},
		{"a quota that is not listed", "256Mi", newForbidden("exceeded quota: all, requested: pods=1, used: pods=9, limited: pods=8"), ExceedsQuota, "allows pods=8"},
		{"no permission for a dry run", "256Mi", permissionErr, NotChecked, "ann"},
		{"quotas are checked without that permission", "1Gi", permissionErr, ExceedsQuota, "must allow 1088Mi"},
		{"the name is taken", "256Mi", apierrors.NewAlreadyExists(corev1.Resource("pods"), "demo-99"), Accepted, ""},
		{"a timeout", "256Mi", context.DeadlineExceeded, NoAnswer, "timed out"},
		{"too many requests", "256Mi", apierrors.NewTooManyRequests("busy", 1), NoAnswer, "busy"},
		{"a quota that is not counted yet", "256Mi", newForbidden("status unknown for quota: team"), NoAnswer, "team"},
		{"a long error message", "256Mi", apierrors.NewBadRequest(strings.Repeat("no\n", 1000)), Rejected, "no no"},
	} {
		quota := &corev1.ResourceQuota{Name: "team"}
		quota.Status.Hard, quota.Status.Used = parseAmounts("memory=400Mi"), parseAmounts("memory=320Mi")
		server := fake.NewClientBuilder().WithObjects(quota).WithInterceptorFuncs(interceptor.Funcs{
			Create: func(context.Context, client.WithWatch, client.Object, ...client.CreateOption) error {
				return tc.dryRunErr
			},
		}).Build()
		set := &appsv1.StatefulSet{}
		set.Spec.Template.Spec.Containers = []corev1.Container{newContainer("member", tc.memory)}
		got, err := Checker{server, server}.Check(t.Context(), set, []*corev1.Pod{oldPod})
		if err != nil || got.Outcome != tc.want || !strings.Contains(got.Message, tc.wantMessage) || len(got.Message) > maxMessageBytes {
			t.Errorf("%s: %+v, %v; want %s with %q", tc.name, got.Verdict, err, tc.want, tc.wantMessage)
		}
	}
}

// TestEstimatedRequests verifies the precedence of requests: the container's own request, then its limit, then the
// default of a LimitRange.
func TestEstimatedRequests(t *testing.T) {
	f := Forecast{pod: &corev1.Pod{Spec: corev1.PodSpec{Containers: []corev1.Container{{Resources: corev1.ResourceRequirements{
		Requests: parseAmounts("cpu=1"), Limits: parseAmounts("cpu=2,memory=2Gi"),
	}}}}}}
	defaults := corev1.LimitRangeItem{Type: corev1.LimitTypeContainer, DefaultRequest: parseAmounts("cpu=3,memory=3Gi,ephemeral-storage=3Gi")}
	simulateAdmission(f.pod, []corev1.LimitRange{{Spec: corev1.LimitRangeSpec{Limits: []corev1.LimitRangeItem{defaults}}}}, nil)
	if got := f.Requests(); !equality.Semantic.DeepEqual(got, parseAmounts("cpu=1,memory=2Gi,ephemeral-storage=3Gi")) {
		t.Errorf("it requests %v", got)
	}
}

// TestHostileLimits verifies that huge quantities are capped, and that the dry run is skipped if a list is too large.
func TestHostileLimits(t *testing.T) {
	huge := corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("1e60000")}
	quota := &corev1.ResourceQuota{Name: "team", Status: corev1.ResourceQuotaStatus{Hard: huge, Used: huge}}
	server := fake.NewClientBuilder().WithObjects(quota).Build()
	set := &appsv1.StatefulSet{}
	set.Spec.Template.Spec.Containers = []corev1.Container{{Resources: corev1.ResourceRequirements{Requests: huge}}}
	got, err := Checker{server, server}.Check(t.Context(), set, []*corev1.Pod{{}})
	if err != nil || !strings.Contains(got.Message, "allows memory=1E, but must allow 2E") {
		t.Errorf("huge amounts: %.200s, %v", got.Message, err)
	}

	for kind, oversizedList := range map[string]client.ObjectList{"LimitRanges": &corev1.LimitRangeList{}, "ResourceQuotas": &corev1.ResourceQuotaList{}} {
		reader := interceptor.NewClient(server, interceptor.Funcs{
			List: func(ctx context.Context, c client.WithWatch, list client.ObjectList, options ...client.ListOption) error {
				if reflect.TypeOf(list) == reflect.TypeOf(oversizedList) {
					return &http.MaxBytesError{}
				}
				return c.List(ctx, list, options...)
			},
		})
		if got, err := (Checker{APIReader: reader}).Check(t.Context(), set, nil); err != nil || got.Verdict != (Verdict{TooManyRules, kind}) {
			t.Errorf("long %s: %+v, %v", kind, got.Verdict, err)
		}
	}
}
