//go:build envtest

package controllers

import (
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/operator/resource"
	"github.com/quorate/quorate/test/cure"
)

func withoutEncryptionChoice(s *v1alpha1.EtcdBackupStoreSpec) {
	s.Encryption, s.Unencrypted = nil, false
}

func (f *clusterFixture) wantSecured(status metav1.ConditionStatus, reason string, substrings ...string) {
	f.t.Helper()
	wantCondition(f.t, f.settle(f.t, f.cluster).Status.Conditions, v1alpha1.ConditionSecured, status, reason, substrings...)
}

// TestEncryptionChoiceAdvice verifies that a failed check shows both forms, and that each cures the store and its cluster.
func TestEncryptionChoiceAdvice(t *testing.T) {
	t.Parallel()
	f := newClusterWithStore(t, 1)
	f.createStoreSecret()
	identity := newAgeIdentity(t)
	f.setSecretKey("s3", backupformat.KeyRecipients, identity.Recipient().String())
	f.setSecretKey("s3", backupformat.KeyIdentities, identity.String())

	for _, c := range []*cure.Cure{cure.Follow(t, advice.EncryptStore), cure.Follow(t, advice.AllowUnencrypted)} {
		f.updateStore(withoutEncryptionChoice)
		f.wantStoreReady(metav1.ConditionUnknown, "Checking")
		finishJob(t, f.probeJobKey(), false, backupformat.Result{Reason: backupformat.EncryptionNotChosen, Message: "it has not chosen"})
		given := f.readJob(f.getStore(), f.probeJobKey().Name)
		f.wantStoreReady(metav1.ConditionFalse, "EncryptionNotChosen", "spec.encryption.secretName", "spec.unencrypted to true")
		f.wantSecured(metav1.ConditionFalse, "EncryptionNotChosen", `EtcdBackupStore "main"`)

		runCommand(t, c.Reached(given).Command("ENCRYPTION_SECRET", "s3"))
		c.Cured(f.passStoreCheck())
		f.wantSecured(metav1.ConditionTrue, "MutualTLS")
	}
}

// TestSecuredCoversStoresInUse verifies that a bucket without a choice counts for a cluster only while the cluster can write to it,
// and also if its check has succeeded.
func TestSecuredCoversStoresInUse(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 1, nil)
	f.createStoreSecret()
	f.createStore(mainStore, bucketURL)
	f.updateStore(withoutEncryptionChoice)
	f.wantSecured(metav1.ConditionTrue, "MutualTLS")

	schedule := newHourlySchedule(f.cluster)
	schedule.Spec.StoreName = mainStore
	create(t, schedule)
	f.passStoreCheck()
	f.wantStoreReady(metav1.ConditionTrue, "Writable", "stays unencrypted", "spec.unencrypted to true")
	f.wantSecured(metav1.ConditionFalse, "EncryptionNotChosen")
	remove(t, schedule)
	f.wantSecured(metav1.ConditionTrue, "MutualTLS")

	backup := &v1alpha1.EtcdBackup{Namespace: f.cluster.Namespace, Name: "manual"}
	backup.Spec.ClusterName, backup.Spec.StoreName = f.cluster.Name, mainStore
	create(t, backup)
	f.wantSecured(metav1.ConditionFalse, "EncryptionNotChosen")
	f.updateStore(func(s *v1alpha1.EtcdBackupStoreSpec) { s.ReadOnly = true })
	f.wantSecured(metav1.ConditionTrue, "MutualTLS")
}

// TestWritersKnowThePredecessor verifies that each Job that writes looks for unencrypted backups where its cluster has recovered from.
func TestWritersKnowThePredecessor(t *testing.T) {
	t.Parallel()
	s := newBackupFixture(t, nil)
	s.createStoreSecret()
	s.updateStore(withoutEncryptionChoice)
	s.passStoreCheck()
	s.updateCluster(func(c *v1alpha1.EtcdCluster) {
		c.Spec.Bootstrap = &v1alpha1.Bootstrap{Restore: &v1alpha1.BackupSelector{ClusterNamespace: "former"}}
	})
	s.wantStoreReady(metav1.ConditionUnknown, "Checking")
	s.settleBackup()

	for _, job := range []*batchv1.Job{
		getAs[batchv1.Job](t, s.probeJobKey()), getAs[batchv1.Job](t, keyIn(s.cluster, resource.SaveJobName(s.backup.Name))),
		resource.ArchiverJob(newHourlySchedule(s.cluster), getCluster(t, s.cluster), "", resource.JobInputs{Store: s.getStore().Spec}),
	} {
		r := backuppod.RequestOf(job)
		hasOwnName := r.Cluster.Namespace == s.cluster.Namespace && r.Cluster.Name == s.cluster.Name
		if !r.Store.NeedsEncryptionChoice || !hasOwnName || r.Predecessor != "former/"+s.cluster.Name {
			t.Errorf("Job %s has the request %s", job.Name, r.Encode())
		}
	}
}
