package act

import (
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/resource"
)

// TestDeleteProofJobs: the EtcdRestore's own Job goes, and somebody else's of such a name stays.
func TestDeleteProofJobs(t *testing.T) {
	r := &v1alpha1.EtcdRestore{ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: "back", UID: "uid"}}
	r.Spec.Source = v1alpha1.RestoreFromBackup
	other := &batchv1.Job{ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: resource.SecondProofJobName(r.Name)}}
	server := fake.NewClientBuilder().WithObjects(resource.ProofJob(r, resource.RestoreFrom{}, resource.BackupImages{}), other).Build()
	if err := (&Actor{Client: server, Live: server}).deleteProofJobs(t.Context(), r); err != nil {
		t.Fatal(err)
	}
	left := &batchv1.JobList{}
	if err := server.List(t.Context(), left); err != nil || len(left.Items) != 1 || left.Items[0].Name != other.Name {
		t.Errorf("left are %v: %v", left.Items, err)
	}
}
