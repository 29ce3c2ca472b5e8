package storejob

import (
	"cmp"
	"context"
	"slices"
	"strings"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/podsettings"
	"github.com/quorate/quorate/internal/lib/podstatus"
	"github.com/quorate/quorate/internal/lib/version"
	"github.com/quorate/quorate/internal/plugin/session"
)

// Settings holds a store and the settings of a Job that can read it.
type Settings struct {
	Store    *v1alpha1.EtcdBackupStore
	Job      v1alpha1.JobTemplate
	Defaults v1alpha1.PodTemplate
	Image    string
}

// Settings returns the settings with which the operator's Jobs for a source access a store. The source may be empty. An empty
// image means the operator's.
func (inv *Inventory) Settings(ctx context.Context, sess *session.Session, source string, store *v1alpha1.EtcdBackupStore, image string) Settings {
	source = inv.chooseModel(source, store)
	s, operator, c := Settings{Store: store}, store.Status.Operator, inv.Cluster(source)
	if b := inv.LastBackup(source); b != nil {
		s.Job, s.Defaults, operator = b.Spec.Job, ptr.Deref(b.Status.JobDefaults, s.Defaults), cmp.Or(b.Status.Operator, operator)
	}
	if schedule := inv.Schedule(source, store.Name); schedule != nil {
		s.Job = schedule.Spec.Template.Job
	}
	if inv.BootstrapReads(source, store) {
		s.Job = ptr.Deref(c.Spec.Bootstrap.Restore.Job, s.Job)
	}
	if c != nil {
		s.Defaults, operator = podsettings.JobDefaults(c.Spec), cmp.Or(c.Status.Operator, operator)
	}
	s.copyFromOperatorJob(ctx, sess)
	s.Image = cmp.Or(image, sess.OperatorFlags(ctx, operator).Last("--backup-image"), s.Image, "ghcr.io/quorate/backup:"+version.Version)
	return s
}

// chooseModel returns the source whose settings a Job gets. If the given one has left no object, another one shows the rules of
// the namespace, preferably a user of the store.
func (inv *Inventory) chooseModel(source string, store *v1alpha1.EtcdBackupStore) string {
	var sources []string
	for _, c := range inv.Clusters {
		sources = appendNew(sources, c.Name)
	}
	for _, s := range inv.Schedules {
		sources = appendNew(sources, s.Spec.SourceName())
	}
	for _, b := range inv.Backups {
		sources = appendNew(sources, b.Spec.SourceName())
	}
	if slices.Contains(sources, source) {
		return source
	}
	return ptr.Deref(findFirst(sources, func(s string) bool { return slices.Contains(inv.StoresToRead(s), store.Name) }), cmp.Or(sources...))
}

// FindImage returns the backup image of an operator, given as NAMESPACE/NAME. It returns "" if the user can read neither its
// Deployment nor one of its Jobs.
func FindImage(ctx context.Context, sess *session.Session, operator string) string {
	var s Settings
	s.copyFromOperatorJob(ctx, sess)
	return cmp.Or(sess.OperatorFlags(ctx, operator).Last("--backup-image"), s.Image)
}

// copyFromOperatorJob takes the image and the operator's proxy from the newest backup Job in the namespace, if any.
func (s *Settings) copyFromOperatorJob(ctx context.Context, sess *session.Session) {
	jobs := &batchv1.JobList{}
	ofOperator := client.MatchingLabels{labelManagedBy: "quorate", labelComponent: componentBackup}
	if sess.List(ctx, jobs, client.InNamespace(sess.Namespace), ofOperator) != nil || len(jobs.Items) == 0 {
		return
	}
	pod := slices.MaxFunc(jobs.Items, func(a, b batchv1.Job) int { return a.CreationTimestamp.Compare(b.CreationTimestamp.Time) }).Spec.Template
	for _, c := range pod.Spec.Containers {
		if c.Name == pod.Annotations[podstatus.DefaultContainerAnnotation] {
			proxy := slices.DeleteFunc(c.Env, func(e corev1.EnvVar) bool { return !strings.HasSuffix(e.Name, "_PROXY") })
			s.Image, s.Defaults.Env = c.Image, append(s.Defaults.Env, proxy...)
		}
	}
}
