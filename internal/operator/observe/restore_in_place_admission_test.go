package observe

import (
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	quantity "k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// TestRestoreQuotaShortage verifies the quota checks for a restore. Three members with 2Gi each need three more PVCs
// and 6Gi more storage.
func TestRestoreQuotaShortage(t *testing.T) {
	newQuota := func(name corev1.ResourceName, hard, used string) *corev1.ResourceQuota {
		return &corev1.ResourceQuota{Namespace: "prod", Name: "limits", Status: corev1.ResourceQuotaStatus{
			Hard: corev1.ResourceList{name: quantity.MustParse(hard)}, Used: corev1.ResourceList{name: quantity.MustParse(used)},
		}}
	}
	scoped := newQuota("persistentvolumeclaims", "0", "0")
	scoped.Spec.Scopes = []corev1.ResourceQuotaScope{corev1.ResourceQuotaScopeVolumeAttributesClass}
	fastClassCluster := newCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Storage.StorageClassName = new("fast") })
	for _, tc := range []struct {
		name      string
		quota     *corev1.ResourceQuota
		forbidden []string
		want      string
	}{
		{"room for three PVCs", newQuota("persistentvolumeclaims", "6", "3"), nil, ""},
		{"room for two", newQuota("persistentvolumeclaims", "5", "3"), nil, `ResourceQuota "limits" allows persistentvolumeclaims=5, but must allow 6`},
		{"PVCs counted as objects", newQuota("count/persistentvolumeclaims", "5", "3"), nil, "allows count/persistentvolumeclaims=5"},
		{"no room for a second Job", newQuota("count/jobs.batch", "1", "1"), nil, "allows count/jobs.batch=1, but must allow 2"},
		{"no room for the Job's pod", newQuota("count/pods", "4", "4"), nil, "allows count/pods=4, but must allow 5"},
		{"too little storage", newQuota("requests.storage", "10Gi", "6Gi"), nil, "allows requests.storage=10Gi, but must allow 12Gi"},
		{
			"too little of the class", newQuota("fast.storageclass.storage.k8s.io/requests.storage", "11Gi", "6Gi"), nil,
			"allows fast.storageclass.storage.k8s.io/requests.storage=11Gi",
		},
		{"a quota for other PVCs", scoped, nil, ""},
		{"one StatefulSet", newQuota("count/statefulsets.apps", "1", "1"), nil, ""},
		{"no StatefulSet", newQuota("count/statefulsets.apps", "0", "1"), nil, "allows count/statefulsets.apps=0"},
		{"another class", newQuota("slow.storageclass.storage.k8s.io/requests.storage", "1Gi", "0"), nil, ""},
		{"quotas that may not be read", newQuota("persistentvolumeclaims", "3", "3"), []string{"ResourceQuota"}, ""},
	} {
		got := observeQuotaShortage(t, newTestObserver(tc.forbidden, tc.quota), fastClassCluster)
		if (got == "") != (tc.want == "") || !strings.Contains(got, tc.want) {
			t.Errorf("%s: %q; want %q", tc.name, got, tc.want)
		}
	}

	defaultClassCluster := newCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Storage.StorageClassName = nil })
	pvc := &corev1.PersistentVolumeClaim{
		Namespace: "prod", Name: "data-demo-0", Labels: map[string]string{v1alpha1.LabelCluster: defaultClassCluster.Name},
		Spec: corev1.PersistentVolumeClaimSpec{StorageClassName: new("standard")},
	}
	got := observeQuotaShortage(t, newTestObserver(nil, pvc,
		newQuota("standard.storageclass.storage.k8s.io/requests.storage", "11Gi", "6Gi")), defaultClassCluster)
	if !strings.Contains(got, "allows standard.storageclass.storage.k8s.io/requests.storage=11Gi") {
		t.Errorf("too little of the default class: %q", got)
	}
}

// TestVerificationFitsQuota verifies that a quota with room for one container beside the members does not stop a restore.
func TestVerificationFitsQuota(t *testing.T) {
	c := newCluster(func(*v1alpha1.EtcdCluster) {})
	for hard, wantContainers := range map[string]int{"100m": 1, "200m": 2} {
		quota := &corev1.ResourceQuota{Namespace: c.Namespace, Name: "cpu"}
		quota.Status.Hard = corev1.ResourceList{corev1.ResourceRequestsCPU: quantity.MustParse(hard)}
		res := &Result{
			Desired:        buildDesired(c, now),
			DesiredObjects: []client.Object{&appsv1.StatefulSet{Namespace: c.Namespace, Name: c.Name}},
			Restore:        &v1alpha1.EtcdRestore{},
			RestoreFrom:    &resource.RestoreFrom{Store: v1alpha1.EtcdBackupStoreSpec{URL: "s3://bucket"}},
		}
		res.Observation.RestoreRequest = &state.RestoreRequest{}
		o := newTestObserver(nil, quota)
		o.DryRun = fake.NewClientBuilder().Build()

		if err := o.observeAdmission(t.Context(), c, res); err != nil {
			t.Fatal(err)
		}

		job := resource.VerificationJob(res.Restore, *res.RestoreFrom, resource.JobInputs{})
		if got := len(job.Spec.Template.Spec.Containers); got != wantContainers {
			t.Errorf("with %s of CPU, the Job has %d containers, want %d", hard, got, wantContainers)
		}
	}
}

// observeQuotaShortage returns the quota problem that the observer reports for a restore with a verified backup.
func observeQuotaShortage(t *testing.T, o *Observer, c *v1alpha1.EtcdCluster) string {
	t.Helper()
	res := &Result{
		Desired:        buildDesired(c, now),
		DesiredObjects: []client.Object{&appsv1.StatefulSet{Namespace: c.Namespace, Name: c.Name}},
	}
	res.Observation.RestoreRequest = &state.RestoreRequest{}
	res.Observation.RestoreRequest.Verification.State = state.JobSucceeded
	o.DryRun = fake.NewClientBuilder().Build()
	if err := o.observeAdmission(t.Context(), c, res); err != nil {
		t.Fatal(err)
	}
	return res.Observation.RestoreRequest.QuotaShortage
}
