package observe

import (
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	quantity "k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// TestShortage: three members of 2Gi each need three claims more, and 6Gi.
func TestShortage(t *testing.T) {
	quota := func(name corev1.ResourceName, hard, used string) *corev1.ResourceQuota {
		return &corev1.ResourceQuota{ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: "limits"}, Status: corev1.ResourceQuotaStatus{
			Hard: corev1.ResourceList{name: quantity.MustParse(hard)}, Used: corev1.ResourceList{name: quantity.MustParse(used)},
		}}
	}
	scoped := quota("persistentvolumeclaims", "0", "0")
	scoped.Spec.Scopes = []corev1.ResourceQuotaScope{corev1.ResourceQuotaScopeVolumeAttributesClass}
	fast := cluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Storage.StorageClassName = new("fast") })
	for _, tc := range []struct {
		name      string
		quota     *corev1.ResourceQuota
		forbidden []string
		want      string
	}{
		{"room for three claims", quota("persistentvolumeclaims", "6", "3"), nil, ""},
		{"room for two", quota("persistentvolumeclaims", "5", "3"), nil, `ResourceQuota "limits" allows persistentvolumeclaims=5, but must allow 6`},
		{"claims counted as objects", quota("count/persistentvolumeclaims", "5", "3"), nil, "allows count/persistentvolumeclaims=5"},
		{"no room for a second Job", quota("count/jobs.batch", "1", "1"), nil, "allows count/jobs.batch=1, but must allow 2"},
		{"nor for its pod", quota("count/pods", "4", "4"), nil, "allows count/pods=4, but must allow 5"},
		{"too little storage", quota("requests.storage", "10Gi", "6Gi"), nil, "allows requests.storage=10Gi, but must allow 12Gi"},
		{"too little of the class", quota("fast.storageclass.storage.k8s.io/requests.storage", "11Gi", "6Gi"), nil, "allows fast.storageclass.storage.k8s.io/requests.storage=11Gi"},
		{"a quota for other claims", scoped, nil, ""},
		{"one StatefulSet", quota("count/statefulsets.apps", "1", "1"), nil, ""},
		{"no StatefulSet", quota("count/statefulsets.apps", "0", "1"), nil, "allows count/statefulsets.apps=0"},
		{"another class", quota("slow.storageclass.storage.k8s.io/requests.storage", "1Gi", "0"), nil, ""},
		{"quotas that may not be read", quota("persistentvolumeclaims", "3", "3"), []string{"ResourceQuota"}, ""},
	} {
		if got := shortage(t, observer(tc.forbidden, tc.quota), fast); (got == "") != (tc.want == "") || !strings.Contains(got, tc.want) {
			t.Errorf("%s: %q; want %q", tc.name, got, tc.want)
		}
	}

	unnamed := cluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Storage.StorageClassName = nil })
	claim := &corev1.PersistentVolumeClaim{
		ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: "data-demo-0", Labels: map[string]string{v1alpha1.LabelCluster: unnamed.Name}},
		Spec:       corev1.PersistentVolumeClaimSpec{StorageClassName: new("standard")},
	}
	got := shortage(t, observer(nil, claim, quota("standard.storageclass.storage.k8s.io/requests.storage", "11Gi", "6Gi")), unnamed)
	if !strings.Contains(got, "allows standard.storageclass.storage.k8s.io/requests.storage=11Gi") {
		t.Errorf("too little of the default class: %q", got)
	}
}

// shortage is what the observer finds for a restore whose backup is verified.
func shortage(t *testing.T, o *Observer, c *v1alpha1.EtcdCluster) string {
	t.Helper()
	s := &Result{Desired: desired(c, now), Wanted: []client.Object{&appsv1.StatefulSet{ObjectMeta: metav1.ObjectMeta{Namespace: c.Namespace, Name: c.Name}}}}
	s.Observation.RestoreRequest = &state.RestoreRequest{}
	s.Observation.RestoreRequest.Verification.State = state.JobSucceeded
	o.DryRun = fake.NewClientBuilder().Build()
	if err := o.admission(t.Context(), c, s); err != nil {
		t.Fatal(err)
	}
	return s.Observation.RestoreRequest.Shortage
}
