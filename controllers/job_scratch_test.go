//go:build envtest

package controllers

import (
	"testing"

	batchv1 "k8s.io/api/batch/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	builders "github.com/quorate/quorate/internal/operator/resource"
)

// TestMergeRequestsRoomForItsData verifies that the request follows the cluster's backups. One that followed the quota would let a
// LimitRange refuse the restore of a few keys.
func TestMergeRequestsRoomForItsData(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		backupBytes map[string]int64
		want        string
	}{
		"no backup":    {nil, "0"},
		"small backup": {map[string]int64{"demo": 20 << 10, "other": 2 << 30}, "0"},
		"large backup": {map[string]int64{"demo": 1 << 30, "other": 2 << 30}, "3Gi"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := newClusterFixture(t, 1, nil)
			store, namespace := f.createStore(mainStore, "volume://backups"), f.cluster.Namespace
			for cluster, size := range c.backupBytes {
				b := &v1alpha1.EtcdBackup{
					Namespace: namespace, Name: cluster, Spec: v1alpha1.EtcdBackupSpec{ClusterName: cluster, StoreName: store.Name},
				}
				create(t, b)
				b.Status.SizeBytes = size
				updateStatus(t, b)
			}

			create(t, &v1alpha1.EtcdRestore{Namespace: namespace, Name: "back", Spec: v1alpha1.EtcdRestoreSpec{
				ClusterName: "demo", Source: v1alpha1.RestoreSourceBackup, ReplacesClusterID: clusterID.String(),
				Backup: &v1alpha1.BackupSelector{StoreName: store.Name, At: reachedTime},
			}})
			f.settle(t, f.cluster)

			job := getAs[batchv1.Job](t, keyIn(f.cluster, builders.VerificationJobName("back")))
			if got := job.Spec.Template.Spec.Containers[0].Resources.Requests.StorageEphemeral(); got.String() != c.want {
				t.Errorf("the Job requests %s, want %s", got, c.want)
			}
		})
	}
}
