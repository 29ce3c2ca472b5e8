package resource

import (
	"strings"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/backuppod"
)

const (
	// ContainerStoreCheck is the name of the container of a Job that checks the store.
	ContainerStoreCheck = "check"
	// storeCheckDeadline is the time limit for a store check.
	storeCheckDeadline = time.Hour
	// orphanMinAge is the age at which data without a manifest is deleted. It is one day longer than any backup may
	// take, because other Kubernetes clusters may be writing backups to the same store.
	orphanMinAge = 11 * 24 * time.Hour

	argExpect = "--expect="

	// AnnotationStoreCheckScope holds the StoreCheckScope for which a Job was created.
	AnnotationStoreCheckScope = v1alpha1.GroupName + "/check-scope"
)

// StoreCheckJobName returns the name of the Job that checks a schedule's store. It has at most 58 characters, because
// a schedule's name has at most 52.
func StoreCheckJobName(schedule string) string { return schedule + "-check" }

// StoreCheckScope identifies a schedule's store and its cluster's timeline. c may be nil.
func StoreCheckScope(s *v1alpha1.EtcdBackupSchedule, c *v1alpha1.EtcdCluster) string {
	var timeline string
	if c != nil {
		timeline = c.Status.ClusterID
	}
	return hashJSON([]any{s.Spec.Template.Store, timeline})
}

// StoreCheckRequest selects the backups that a store check covers.
type StoreCheckRequest struct {
	// NamePrefix is the common prefix of the names of the schedule's backups.
	NamePrefix string
	// ExpectedBackups lists the backups that should be in the store, as named by BackupName.
	ExpectedBackups []string
}

// StoreCheckJob builds the Job that deletes the leftovers of a schedule's failed backups from its store, and reports
// which expected backups are missing.
func StoreCheckJob(s *v1alpha1.EtcdBackupSchedule, r StoreCheckRequest, in JobInputs) *batchv1.Job {
	t := s.Spec.Template
	args := []string{
		"list", "--series=" + s.Namespace + "/" + s.Spec.SourceName() + "/" + r.NamePrefix,
		"--clean-older-than=" + orphanMinAge.String(), "--orphans-older-than=" + orphanMinAge.String(),
		"--timeout=" + storeCheckDeadline.String(),
	}
	if len(r.ExpectedBackups) > 0 {
		args = append(args, argExpect+strings.Join(r.ExpectedBackups, ","))
	}
	args = append(args, backuppod.AccessArgs(t.Store)...)
	pod := backuppod.NewSpec(t.Store)
	pod.Containers = []corev1.Container{backuppod.NewContainer(t.Store, t.Job, ContainerStoreCheck, in.BackupImage, args...)}
	job := newStoreJob(s, v1alpha1.KindEtcdBackupSchedule, StoreCheckJobName(s.Name), backupLabels(v1alpha1.LabelSchedule, s.Name), storeCheckDeadline, pod)
	return in.shapeJob(job, t.Store, t.Job)
}

// ParseExpectedBackups returns the names of the EtcdBackups that a store check Job expects, in the order of its
// --expect flag.
func ParseExpectedBackups(job *batchv1.Job) []string {
	for _, c := range job.Spec.Template.Spec.Containers {
		for _, arg := range c.Args {
			list, ok := strings.CutPrefix(arg, argExpect)
			if !ok || c.Name != ContainerStoreCheck {
				continue
			}
			names := strings.Split(list, ",")
			for i, name := range names {
				names[i] = backupformat.OwnerName(name)
			}
			return names
		}
	}
	return nil
}

// IsSameStore reports whether two stores have the same URL, credentials and region, and therefore hold the same backups.
func IsSameStore(a, b v1alpha1.BackupStore) bool {
	return strings.TrimSuffix(a.URL, "/") == strings.TrimSuffix(b.URL, "/") && a.SecretName == b.SecretName && a.Region == b.Region
}
