package act

import (
	"errors"
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/backupplan"
)

// TestEraseUsesOnlyTheCheckedAccount verifies that no Job runs under a ServiceAccount that was set after the
// observation, and was therefore not checked. spec.job is mutable.
func TestEraseUsesOnlyTheCheckedAccount(t *testing.T) {
	scheme := runtime.NewScheme()
	if err := errors.Join(batchv1.AddToScheme(scheme), v1alpha1.AddToScheme(scheme)); err != nil {
		t.Fatal(err)
	}
	observed := &v1alpha1.EtcdBackup{ObjectMeta: metav1.ObjectMeta{
		Namespace: "prod", Name: "first", UID: "uid", Annotations: map[string]string{v1alpha1.AnnotationDeleteData: backupplan.DeleteDataRequested},
	}}
	observed.Spec.Job.ServiceAccountName = "backups"
	live := observed.DeepCopy()
	live.Spec.Job.ServiceAccountName = "admin"
	server := fake.NewClientBuilder().WithScheme(scheme).WithObjects(live).Build()
	actor := &Actor{Client: server, APIReader: server}
	if err := actor.DoBackupAction(t.Context(), &BackupScope{Backup: observed}, backupplan.Erase); !errors.Is(err, ErrNotYet) {
		t.Errorf("got error %v, want %v", err, ErrNotYet)
	}
	jobs := &batchv1.JobList{}
	if err := server.List(t.Context(), jobs); err != nil {
		t.Fatal(err)
	}
	for _, job := range jobs.Items {
		t.Errorf("Job %s runs under ServiceAccount %s", job.Name, job.Spec.Template.Spec.ServiceAccountName)
	}
}
