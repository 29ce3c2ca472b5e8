package backuppod

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
)

// TestScratchIsRequested verifies the request without which GKE Autopilot evicts a Job beyond 1Gi.
func TestScratchIsRequested(t *testing.T) {
	merge := backupformat.Request{Read: &backupformat.Read{KeepFor: 1}}
	own := v1alpha1.JobTemplate{Resources: corev1.ResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceEphemeralStorage: resource.MustParse("2Gi")}}}
	for name, c := range map[string]struct {
		settings Settings
		request  backupformat.Request
		want     string
	}{
		"merge":            {Settings{DatabaseBytes: 2 << 30}, merge, "6Gi"},
		"query":            {Settings{DatabaseBytes: 2 << 30}, backupformat.Request{Query: &backupformat.Query{}}, "6Gi"},
		"largest database": {Settings{DatabaseBytes: 8 << 30}, merge, "10Gi"},
		"small database":   {Settings{DatabaseBytes: 256 << 20}, merge, "0"},
		"own value":        {Settings{DatabaseBytes: 2 << 30, Job: own}, merge, "2Gi"},
		"no scratch":       {Settings{DatabaseBytes: 2 << 30}, backupformat.Request{Save: &backupformat.Save{}}, "0"},
	} {
		job := NewJob(v1alpha1.EtcdBackupStoreSpec{URL: "s3://bucket"}, c.settings, c.request)
		if got := job.Spec.Template.Spec.Containers[0].Resources.Requests.StorageEphemeral().String(); got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}
