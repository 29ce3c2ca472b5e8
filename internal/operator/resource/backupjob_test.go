package resource_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apiresource "k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/resource"
)

func TestGoldenBackups(t *testing.T) {
	images := resource.JobInputs{BackupImage: "backup:v1", MemberImage: "member:3.7.3"}
	cluster := defaultInputs().Cluster
	for _, name := range []string{"demo-0", "demo-1", "demo-2"} {
		cluster.Status.Members = append(cluster.Status.Members, v1alpha1.MemberStatus{Name: name})
	}
	cluster.Status.ClusterID = "c1d"

	minimal := &v1alpha1.EtcdBackup{Namespace: "prod", Name: "nightly", UID: "0a1b2c3d-0000-4000-8000-000000000009"}
	minimal.Spec.ClusterName = "demo"
	images.Store = v1alpha1.EtcdBackupStoreSpec{URL: "volume://backups/etcd/"}

	full := minimal.DeepCopy()
	protected := images
	protected.Store = v1alpha1.EtcdBackupStoreSpec{URL: "s3://bucket/prefix", SecretName: "s3", Region: "eu"}
	full.Spec.Compression, full.Spec.Verification = v1alpha1.CompressionNone, v1alpha1.VerificationRestore
	protected.Store.Encryption = &v1alpha1.BackupEncryption{SecretName: "age"}
	protected.Store.Signing = &v1alpha1.BackupSigning{SecretName: "signing"}
	full.Spec.WithoutQuorum = true
	full.Spec.Timeout = &v1alpha1.Duration{Duration: 90 * time.Minute}
	full.Spec.Job = v1alpha1.JobTemplate{
		NodeSelector: map[string]string{"disk": "fast"}, Tolerations: []corev1.Toleration{{Operator: corev1.TolerationOpExists}},
		Resources:        corev1.ResourceRequirements{Limits: corev1.ResourceList{corev1.ResourceMemory: *quantity("1Gi")}},
		ImagePullSecrets: []corev1.LocalObjectReference{{Name: "registry"}},
	}
	cloudIdentity := minimal.DeepCopy()
	cloudIdentity.Spec.Verification = v1alpha1.VerificationRestore
	cloudIdentity.Spec.MaxBytesPerSecond = new(apiresource.MustParse("100Mi"))

	checkGolden(t, "backup-least", []client.Object{resource.SaveJob(minimal, cluster, images), resource.EraseJob(minimal, images)})
	checkGolden(t, "backup-most", []client.Object{resource.SaveJob(full, cluster, protected), resource.EraseJob(full, protected)})
	images.Defaults.ServiceAccountName, images.Store.URL = "backups", "gs://bucket"
	checkGolden(t, "backup-cloud-identity", []client.Object{resource.SaveJob(cloudIdentity, cluster, images)})
}

func TestGoldenArchiver(t *testing.T) {
	s := &v1alpha1.EtcdBackupSchedule{Namespace: "prod", Name: "nightly", UID: "0a1b2c3d-0000-4000-8000-000000000010"}
	s.Spec.Archive = &v1alpha1.Archive{Interval: &v1alpha1.Duration{Duration: 5 * time.Second}}
	in := defaultInputs()
	in.Archived, in.Cluster.Status.ClusterID, in.Cluster.Status.Timeline = true, "c1", &v1alpha1.Timeline{ID: "c1", Lineage: "c1"}
	store := v1alpha1.EtcdBackupStoreSpec{URL: "volume://backups/etcd", Signing: &v1alpha1.BackupSigning{SecretName: "keys"}}
	job := resource.ArchiverJob(s, in.Cluster, "v1", resource.JobInputs{BackupImage: "backup:v1", Store: store})
	checkGolden(t, "archiver", []client.Object{job, resource.NetworkPolicy(in)})
}

func TestGoldenStoreCheck(t *testing.T) {
	images := resource.JobInputs{BackupImage: "backup:v1"}
	minimal := &v1alpha1.EtcdBackupSchedule{Namespace: "prod", Name: "nightly", UID: "0a1b2c3d-0000-4000-8000-000000000010"}
	minimal.Spec.ClusterName, images.Store.URL = "demo", "volume://backups/etcd/"
	full := minimal.DeepCopy()
	s3, cluster := images, defaultInputs().Cluster
	cluster.Spec.Bootstrap = &v1alpha1.Bootstrap{Restore: &v1alpha1.BackupSelector{Exclude: []string{"c01"}}}
	s3.Store = v1alpha1.EtcdBackupStoreSpec{URL: "s3://bucket/prefix", SecretName: "s3", Region: "eu"}
	full.Spec.Template.Timeout = &v1alpha1.Duration{Duration: 20 * time.Hour}
	names := []string{"nightly-202611280300", "nightly-202611270300"}
	job := resource.StoreCheckJob(full, resource.StoreCheckRequest{NamePrefix: "nightly-", ExpectedBackups: []backupformat.Name{
		"prod/demo/nightly-202611280300.0a1b2c3d-0000-4000-8000-000000000009", "prod/demo/nightly-202611270300", // The second name has no UID.
	}, Cluster: cluster, Scope: "s", RecoveryScope: "r"}, s3)
	checkGolden(t, "check", []client.Object{resource.StoreCheckJob(minimal, resource.StoreCheckRequest{NamePrefix: "nightly-"}, images), job})
	if got := resource.ExpectedBackups(job); !slices.Equal(got, names) {
		t.Errorf("the Job expects %v, but %v was parsed", names, got)
	}
	if longestName := resource.StoreCheckJobName(strings.Repeat("x", 52)); len(longestName) > 63 {
		t.Errorf("%s has %d characters", longestName, len(longestName))
	}
}

func TestGoldenRestores(t *testing.T) {
	images := resource.JobInputs{BackupImage: "backup:v1"}
	in := defaultInputs()
	store := v1alpha1.EtcdBackupStoreSpec{URL: "s3://bucket/prefix", SecretName: "s3"}
	in.Cluster.Spec.Bootstrap = &v1alpha1.Bootstrap{Restore: &v1alpha1.BackupSelector{
		At: "2026-01-31T12:00:00Z", ClusterName: "old", Exclude: []string{"c01", "nightly.u1"},
	}}
	store.Encryption = &v1alpha1.BackupEncryption{SecretName: "age"}
	store.TrustedPublicKeys = []string{"-----BEGIN PUBLIC KEY-----\nMCow\n-----END PUBLIC KEY-----\n"}
	volumes := map[etcd.MemberName]string{"demo-0": "v0", "demo-1": "v1", "demo-2": "v2"}
	backup := &v1alpha1.EtcdBackup{Namespace: "prod", Name: "nightly", UID: "0a1b2c3d-0000-4000-8000-000000000009"}
	volumeStore := v1alpha1.EtcdBackupStoreSpec{URL: "volume://backups", Encryption: store.Encryption}
	backup.Spec.ClusterName, backup.Status.SHA256 = "other", strings.Repeat("5e", 32)
	fromBackup := resource.RestoreFromBackup(backup, volumeStore, v1alpha1.BackupSelector{}, nil)
	file := v1alpha1.BackupSelector{File: "by-hand/snapshot.db", AllowUnprotected: true}
	checkGolden(t, "restore-newest", []client.Object{
		resource.SendJob(in.Cluster, in.Cluster, resource.RestoreFromStore(in.Cluster, store, *in.Cluster.Spec.Bootstrap.Restore, nil), volumes, images),
		resource.NetworkPolicy(in),
	})
	checkGolden(t, "restore-backup", []client.Object{resource.SendJob(in.Cluster, in.Cluster, fromBackup, volumes, images)})
	restore := &v1alpha1.EtcdRestore{}
	restore.Namespace, restore.Name, restore.UID, restore.Spec.ClusterName = in.Cluster.Namespace, "back", "77777777-0000-4000-8000-000000000001", in.Cluster.Name
	checkGolden(t, "restore-in-place", []client.Object{
		resource.VerificationJob(restore, fromBackup, images), resource.SendJob(in.Cluster, restore, fromBackup, volumes, images),
	})
	fromFile := resource.RestoreFromStore(in.Cluster, store, file, nil)
	checkGolden(t, "restore-file", []client.Object{resource.SendJob(in.Cluster, in.Cluster, fromFile, volumes, images)})
	in.Cluster.Spec.Bootstrap = &v1alpha1.Bootstrap{From: &v1alpha1.BootstrapSource{SecretName: "old-etcd"}}
	in.Cluster.Spec.Bootstrap.Job = &v1alpha1.JobTemplate{PriorityClassName: "moves"}
	checkGolden(t, "move", []client.Object{resource.MoveJob(in.Cluster, volumes, images), resource.NetworkPolicy(in)})
}

// TestBackupName verifies that status.location takes precedence over the derived name, if it is in the backup's store.
func TestBackupName(t *testing.T) {
	b := &v1alpha1.EtcdBackup{Namespace: "prod", Name: "nightly", UID: "u1"}
	b.Spec.ClusterName, b.Status.StoreURL = "demo", "s3://bucket/etcd"
	for location, want := range map[string]string{
		"": "prod/demo/nightly.u1", "s3://bucket/etcd/prod/demo/nightly": "prod/demo/nightly", "s3://other/prod/demo/nightly": "prod/demo/nightly.u1",
	} {
		if b.Status.Location = location; string(resource.BackupName(b)) != want {
			t.Errorf("status.location %q: got name %s", location, resource.BackupName(b))
		}
	}
}

// TestGoldenDrill verifies that a drill's cluster copies the relevant settings of the source cluster, does not
// compact, and is owned by its schedule.
func TestGoldenDrill(t *testing.T) {
	source := fullInputs().Cluster
	source.Status.Version = "3.6.16"
	s := &v1alpha1.EtcdBackupSchedule{Namespace: "prod", Name: "nightly", UID: "0a1b2c3d-0000-4000-8000-000000000002"}
	s.Spec.Drill = &v1alpha1.BackupDrill{}
	minimal := resource.DrillCluster(s, defaultInputs().Cluster, "drill-nightly-202611280000", "nightly-202611270230", "system/a")
	s.Spec.Drill = &v1alpha1.BackupDrill{Replicas: 3, Storage: v1alpha1.DrillStorage{Size: quantity("2Gi"), StorageClassName: new("cheap")}}
	full := resource.DrillCluster(s, source, "drill-nightly-202611290000", "nightly-202611280230", "system/a")
	checkGolden(t, "drill", []client.Object{minimal, full})

	if resource.DrillScheduleName(minimal) != "nightly" || !resource.IsDrillClusterOf(s, minimal) {
		t.Error("the cluster of a drill is not recognized")
	}
	for name, change := range map[string]func(*v1alpha1.EtcdCluster){
		"no label":      func(c *v1alpha1.EtcdCluster) { c.Labels = nil },
		"another label": func(c *v1alpha1.EtcdCluster) { c.Labels[v1alpha1.LabelDrill] = "weekly" },
		"no owner":      func(c *v1alpha1.EtcdCluster) { c.OwnerReferences = nil },
		"another owner": func(c *v1alpha1.EtcdCluster) { c.OwnerReferences[0].Kind = "EtcdBackup" },
		"another UID":   func(c *v1alpha1.EtcdCluster) { c.OwnerReferences[0].UID = "another" },
	} {
		c := minimal.DeepCopy()
		change(c)
		if resource.IsDrillClusterOf(s, c) {
			t.Errorf("%s: the cluster is treated as a drill's, and could be deleted", name)
		}
	}
}
