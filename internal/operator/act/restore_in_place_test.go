package act

import (
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/resource"
)

// TestIsSupersededBy verifies that a restore sets an expiry time only on the PVCs that it supersedes. A user may have
// removed the expiry time from the PVCs of earlier restores.
func TestIsSupersededBy(t *testing.T) {
	backup := &v1alpha1.RestoreRecord{UID: "u", Source: v1alpha1.RestoreSourceBackup, FormerEpoch: 2, Epoch: 4}
	survivor := &v1alpha1.RestoreRecord{UID: "u", Source: v1alpha1.RestoreSourceSurvivor, FormerEpoch: 4, Epoch: 4}
	for name, c := range map[string]struct {
		restore    *v1alpha1.RestoreRecord
		pvc, epoch string
		want       bool
	}{
		"superseded by this restore":       {backup, "data-2-demo-0", "4", true},
		"without annotations, in between":  {backup, "data-3-demo-0", "", false},
		"superseded by an earlier restore": {backup, "data-demo-0", "2", false},
		"of a later epoch":                 {backup, "data-5-demo-0", "", false},
		"survivor restore":                 {survivor, "data-2-demo-0", "4", false},
	} {
		pvc := &corev1.PersistentVolumeClaim{Name: c.pvc, Annotations: map[string]string{
			v1alpha1.AnnotationSuperseded: c.epoch,
		}}
		if got := isSupersededBy(c.restore, pvc); got != c.want {
			t.Errorf("%s: isSupersededBy = %t", name, got)
		}
	}
}

// TestDeleteVerificationJobs verifies that the EtcdRestore's own Job is deleted, and that an unrelated Job with a
// matching name is kept.
func TestDeleteVerificationJobs(t *testing.T) {
	r := &v1alpha1.EtcdRestore{Namespace: "prod", Name: "back", UID: "uid"}
	r.Spec.Source = v1alpha1.RestoreSourceBackup
	unrelatedJob := &batchv1.Job{Namespace: "prod", Name: resource.SecondVerificationJobName(r.Name)}
	server := fake.NewClientBuilder().WithObjects(resource.VerificationJob(r, resource.RestoreFrom{}, resource.JobInputs{}), unrelatedJob).Build()
	if err := (&Actor{Client: server, APIReader: server}).deleteVerificationJobs(t.Context(), r); err != nil {
		t.Fatal(err)
	}
	remaining := &batchv1.JobList{}
	if err := server.List(t.Context(), remaining); err != nil || len(remaining.Items) != 1 || remaining.Items[0].Name != unrelatedJob.Name {
		t.Errorf("remaining Jobs %v, error %v", remaining.Items, err)
	}
}
