package resource

import (
	"slices"
	"strings"
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backuppod"
)

// TestRestoreFromAPrivateRegistry verifies that restore Jobs get image pull Secrets for each kind of restore source.
func TestRestoreFromAPrivateRegistry(t *testing.T) {
	secrets := func(name string) []corev1.LocalObjectReference { return []corev1.LocalObjectReference{{Name: name}} }
	c, b, r := &v1alpha1.EtcdCluster{}, &v1alpha1.EtcdBackup{}, &v1alpha1.EtcdRestore{}
	c.Spec.PodTemplate.ImagePullSecrets, b.Spec.Job.ImagePullSecrets = secrets("members"), secrets("backup")
	in := JobInputs{Defaults: JobDefaults(c)}
	store, jobOverride := v1alpha1.EtcdBackupStoreSpec{URL: "s3://bucket"}, &v1alpha1.JobTemplate{ImagePullSecrets: secrets("own")}
	for _, test := range []struct {
		name, want string
		from       RestoreFrom
	}{
		{"by name", "backup", RestoreFromBackup(b, store, v1alpha1.BackupSelector{}, nil)},
		{"by name, with job", "own", RestoreFromBackup(b, store, v1alpha1.BackupSelector{}, jobOverride)},
		{"from a store", "members", RestoreFromStore(c, store, v1alpha1.BackupSelector{}, nil)},
		{"from a store, with job", "own", RestoreFromStore(c, store, v1alpha1.BackupSelector{}, jobOverride)},
	} {
		for _, job := range []*batchv1.Job{VerificationJob(r, test.from, in), SendJob(c, r, test.from, nil, in)} {
			if got := job.Spec.Template.Spec.ImagePullSecrets; !slices.Equal(got, secrets(test.want)) {
				t.Errorf("%s: the Job pulls with %v, want %s", test.name, got, test.want)
			}
		}
	}
}

// TestVerificationStartsWithoutCertificate verifies that the pod does not wait for a certificate that is issued only after its result.
func TestVerificationStartsWithoutCertificate(t *testing.T) {
	from := RestoreFromStore(&v1alpha1.EtcdCluster{}, v1alpha1.EtcdBackupStoreSpec{URL: "s3://bucket"}, v1alpha1.BackupSelector{}, nil)
	pod := VerificationJob(&v1alpha1.EtcdRestore{}, from, JobInputs{}).Spec.Template.Spec
	for _, v := range pod.Volumes {
		if s := v.Secret; s != nil && (s.Optional == nil || !*s.Optional) {
			t.Errorf("the pod cannot start without %+v", s.Items)
		}
	}
}

// TestVerificationJobHasNoTTL verifies that the Job never expires. It would be recreated, and the restore could
// replace the cluster's data a day after it reported failure.
func TestVerificationJobHasNoTTL(t *testing.T) {
	if ttl := VerificationJob(&v1alpha1.EtcdRestore{}, RestoreFrom{}, JobInputs{}).Spec.TTLSecondsAfterFinished; ttl != nil {
		t.Errorf("the Job is deleted after %d seconds", *ttl)
	}
}

// TestJobArgumentsAreNotExpanded verifies that a $ in an argument is escaped for the kubelet, as a second defense
// after the CRDs' validation patterns.
func TestJobArgumentsAreNotExpanded(t *testing.T) {
	from := RestoreFromStore(&v1alpha1.EtcdCluster{}, v1alpha1.EtcdBackupStoreSpec{URL: "s3://bucket"}, v1alpha1.BackupSelector{File: "$(X)"}, nil)
	if args := VerificationJob(&v1alpha1.EtcdRestore{}, from, JobInputs{}).Spec.Template.Spec.Containers[0].Args; !strings.Contains(args[0], `"$$(X)"`) {
		t.Errorf("the arguments are %q", args)
	}
}

// TestDrillVerifiesArchive verifies that only a drill reads the archive after a backup that is named.
func TestDrillVerifiesArchive(t *testing.T) {
	source, schedule, from := &v1alpha1.EtcdCluster{}, &v1alpha1.EtcdBackupSchedule{}, RestoreFrom{}
	schedule.Name, schedule.Spec.Drill, from.Name = "nightly", &v1alpha1.BackupDrill{}, "prod/demo/first.u1"
	for c, want := range map[*v1alpha1.EtcdCluster]bool{source: false, DrillCluster(schedule, source, "drill", "first", ""): true} {
		if r := backuppod.RequestOf(SendJob(c, c, from, nil, JobInputs{})); r.Selection.VerifyArchive != want || (r.Paths.Scratch != "") != want {
			t.Errorf("%q has the request %s", c.Name, r.Encode())
		}
	}
}
