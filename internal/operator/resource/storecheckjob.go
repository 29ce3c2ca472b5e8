package resource

import (
	"path"
	"strings"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

const (
	// ContainerStoreCheck is the name of the container of a Job that checks the store.
	ContainerStoreCheck = "check"
	// storeCheckDeadline is how long it may take to look through a store.
	storeCheckDeadline = time.Hour
	// leftBehind is how old at least what lies without a manifest is that is removed: a day
	// more than any backup may take, for the store has those of other Kubernetes clusters, too.
	leftBehind = 11 * 24 * time.Hour

	argExpect = "--expect="
)

// StoreCheckJobName is the name of the Job that looks through the store of a schedule: of at
// most 57 characters, as a schedule's has 52.
func StoreCheckJobName(schedule string) string { return schedule + "-check" }

// StoreCheckRequest says what the Job of a schedule looks for.
type StoreCheckRequest struct {
	// Before is what the names of the schedule's backups begin with.
	Before string
	// Expect are those that shall be there, as BackupName gives them.
	Expect []string
}

// StoreCheckJob builds the Job that removes what attempts of a schedule have left behind in
// its store, and misses backups that shall be there.
func StoreCheckJob(s *v1alpha1.EtcdBackupSchedule, r StoreCheckRequest, images BackupImages) *batchv1.Job {
	t := s.Spec.Template
	args := []string{
		"list", "--series=" + s.Namespace + "/" + s.Spec.ClusterName + "/" + r.Before,
		"--clean-older-than=" + leftBehind.String(), "--orphans-older-than=" + leftBehind.String(),
		"--timeout=" + storeCheckDeadline.String(),
	}
	if len(r.Expect) > 0 {
		args = append(args, argExpect+strings.Join(r.Expect, ","))
	}
	pod := storePod(t.Store, t.Job)
	pod.Containers = []corev1.Container{storeContainer(t.Store, t.Job, ContainerStoreCheck, images.Backup, append(args, whereArgs(t.Store)...)...)}
	return storeJob(s, v1alpha1.KindEtcdBackupSchedule, StoreCheckJobName(s.Name), backupLabels(v1alpha1.LabelSchedule, s.Name), storeCheckDeadline, pod)
}

// StoreCheckExpected are the EtcdBackups that a Job was asked for, in their places.
func StoreCheckExpected(job *batchv1.Job) []string {
	for _, c := range job.Spec.Template.Spec.Containers {
		for _, arg := range c.Args {
			list, ok := strings.CutPrefix(arg, argExpect)
			if !ok {
				continue
			}
			names := strings.Split(list, ",")
			for i, name := range names {
				names[i], _, _ = strings.Cut(path.Base(name), ".")
			}
			return names
		}
	}
	return nil
}

// SameStore says whether what lies in one store is found in the other.
func SameStore(a, b v1alpha1.BackupStore) bool {
	return strings.TrimSuffix(a.URL, "/") == strings.TrimSuffix(b.URL, "/") && a.SecretName == b.SecretName && a.Region == b.Region
}
