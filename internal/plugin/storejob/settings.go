package storejob

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/podsettings"
	"github.com/quorate/quorate/internal/lib/version"
	"github.com/quorate/quorate/internal/plugin/session"
)

// storeStatusTimeout is how long the operator may take to see a store that was just applied.
const storeStatusTimeout = 10 * time.Second

// Settings holds a store and the settings of a Job that can read it.
type Settings struct {
	Store    *v1alpha1.EtcdBackupStore
	Job      v1alpha1.JobTemplate
	Defaults v1alpha1.PodTemplate
}

// Settings returns the settings with which the operator's Jobs for a source access a store. The source may be empty.
func (inv *Inventory) Settings(source string, store *v1alpha1.EtcdBackupStore) Settings {
	source = inv.chooseModel(source, store)
	s, c := Settings{Store: store}, inv.Cluster(source)
	if b := inv.LastBackup(source); b != nil {
		s.Job, s.Defaults = b.Spec.Job, ptr.Deref(b.Status.JobDefaults, s.Defaults)
	}
	if schedule := inv.Schedule(source, store.Name); schedule != nil {
		s.Job = schedule.Spec.Template.Job
	}
	if inv.BootstrapReads(source, store) {
		s.Job = ptr.Deref(c.Spec.Bootstrap.Restore.Job, s.Job)
	}
	if c != nil {
		s.Defaults = podsettings.JobDefaults(c.Spec)
	}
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

// FindOperatorSettings returns the operator's image and proxy from the status of the named store, or else of another store in the
// namespace. Unlike a manifest or a Job, that status cannot be written by tenants. image, unless it is empty, takes precedence.
func FindOperatorSettings(ctx context.Context, sess *session.Session, storeName, image string) (found v1alpha1.OperatorJobSettings) {
	_ = wait.PollUntilContextTimeout(ctx, session.PollInterval, storeStatusTimeout, true, func(ctx context.Context) (bool, error) {
		stores, isPending := &v1alpha1.EtcdBackupStoreList{}, false
		err := sess.List(ctx, stores, client.InNamespace(sess.Namespace)) // Quorate may not be installed yet.
		for _, s := range stores.Items {
			if s.Status.Jobs.Image == "" {
				isPending = isPending || s.Name == storeName
			} else if s.Name == storeName || found.Image == "" {
				found = s.Status.Jobs
			}
		}
		return !isPending, err
	})
	if found.Image = cmp.Or(image, found.Image); found.Image == "" {
		found.Image = cmp.Or(sess.OperatorFlags(ctx, "").Last("--backup-image"), "ghcr.io/quorate/backup:"+version.Version)
		fmt.Fprintf(sess.ErrOut, "No operator has reported its image and proxy in an EtcdBackupStore, so the Job uses %s. "+
			"If that fails, apply the store while the operator runs, or add --image.\n", found.Image)
	}
	return found
}
