package act

import (
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/resource"
)

// TestRecordedRevision: when no member is left to ask, a restore must still begin above what clients have seen.
func TestRecordedRevision(t *testing.T) {
	for name, c := range map[string]struct {
		status v1alpha1.EtcdClusterStatus
		want   int64
	}{
		"it began empty":         {v1alpha1.EtcdClusterStatus{Bootstrap: &v1alpha1.BootstrapRecord{}}, 0},
		"it began with a backup": {v1alpha1.EtcdClusterStatus{Bootstrap: &v1alpha1.BootstrapRecord{Restore: &v1alpha1.BootstrapRestore{BumpRevisions: 1000}}}, 1000},
		"it was restored":        {v1alpha1.EtcdClusterStatus{Restore: &v1alpha1.RestoreRecord{LastRevision: 7, Revision: 1007}}, 1007},
	} {
		if got := recordedRevision(c.status); got != c.want {
			t.Errorf("%s: the revision is %d, want %d", name, got, c.want)
		}
	}
}

// TestRevisionOutlivesRollback: so must one that follows restores that were rolled back.
func TestRevisionOutlivesRollback(t *testing.T) {
	status := v1alpha1.EtcdClusterStatus{Restore: &v1alpha1.RestoreRecord{LastRevision: 7, Revision: 1007}}
	for _, c := range []struct{ seen, want int64 }{{0, 1007}, {2000, 2000}, {0, 2000}} {
		status.Restore = &v1alpha1.RestoreRecord{LastRevision: max(c.seen, recordedRevision(status))}
		forgetRestore(&status)
		if got := recordedRevision(status); got != c.want || status.Restore != nil {
			t.Errorf("members were seen at %d: the revision is %d, want %d; the record is %v", c.seen, got, c.want, status.Restore)
		}
	}
}

// TestLeftBehind: a restore sets the time for the volumes that it leaves behind, and for no others. From
// those of earlier restores a person may have removed it.
func TestLeftBehind(t *testing.T) {
	backup := &v1alpha1.RestoreRecord{UID: "u", Source: v1alpha1.RestoreFromBackup, FormerEpoch: 2, Epoch: 4}
	survivor := &v1alpha1.RestoreRecord{UID: "u", Source: v1alpha1.RestoreFromSurvivor, FormerEpoch: 4, Epoch: 4}
	for name, c := range map[string]struct {
		restore          *v1alpha1.RestoreRecord
		claim, epoch, by string
		want             bool
	}{
		"superseded by it":                    {backup, "data-2-demo-0", "4", "u", true},
		"by one that it went on with":         {backup, "data-2-demo-0", "4", "lost", true},
		"without annotations, in between":     {backup, "data-3-demo-0", "", "", false},
		"superseded by an earlier one":        {backup, "data-demo-0", "2", "earlier", false},
		"of a later epoch":                    {backup, "data-5-demo-0", "", "", false},
		"a recovery leaves no volumes behind": {survivor, "data-2-demo-0", "4", "earlier", false},
	} {
		claim := &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Name: c.claim, Annotations: map[string]string{
			v1alpha1.AnnotationSuperseded: c.epoch, v1alpha1.AnnotationSupersededBy: c.by,
		}}}
		if got := leftBehind(c.restore, claim); got != c.want {
			t.Errorf("%s: left behind is %t", name, got)
		}
	}
}

// TestDeleteProofJobs: the EtcdRestore's own Job goes, and somebody else's of such a name stays.
func TestDeleteProofJobs(t *testing.T) {
	r := &v1alpha1.EtcdRestore{ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: "back", UID: "uid"}}
	r.Spec.Source = v1alpha1.RestoreFromBackup
	other := &batchv1.Job{ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: resource.SecondVerificationJobName(r.Name)}}
	server := fake.NewClientBuilder().WithObjects(resource.VerificationJob(r, resource.RestoreFrom{}, resource.BackupImages{}), other).Build()
	if err := (&Actor{Client: server, Live: server}).deleteVerificationJobs(t.Context(), r); err != nil {
		t.Fatal(err)
	}
	left := &batchv1.JobList{}
	if err := server.List(t.Context(), left); err != nil || len(left.Items) != 1 || left.Items[0].Name != other.Name {
		t.Errorf("left are %v: %v", left.Items, err)
	}
}
