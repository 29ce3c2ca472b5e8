package storejob

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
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

// FindOperatorSettings returns the operator's image and proxy from the status of the named store. Unlike a manifest or a Job, that
// status cannot be written by tenants. image, unless it is empty, takes precedence.
func FindOperatorSettings(ctx context.Context, sess *session.Session, storeName, image string) v1alpha1.OperatorJobSettings {
	store := &v1alpha1.EtcdBackupStore{}
	err := sess.Get(ctx, client.ObjectKey{Namespace: sess.Namespace, Name: storeName}, store)
	if apierrors.IsNotFound(err) {
		// After a disaster, the store is only a manifest. Nothing uses this stand-in, so the operator reports in it without a Job.
		store.Namespace, store.GenerateName, store.Labels = sess.Namespace, "quorate-settings-", maps.Clone(session.CreatedByLabels)
		store.Spec = v1alpha1.EtcdBackupStoreSpec{URL: "s3://unused", ReadOnly: true}
		if err = sess.Create(ctx, store); err == nil {
			defer func() { _ = sess.DeleteByUID(ctx, store) }()
		}
	}
	if err == nil { // Quorate may not be installed yet.
		_ = wait.PollUntilContextTimeout(ctx, session.PollInterval, storeStatusTimeout, true, func(ctx context.Context) (bool, error) {
			err := sess.Get(ctx, client.ObjectKeyFromObject(store), store)
			return store.Status.Jobs.Image != "", err
		})
	}
	found := store.Status.Jobs
	if found.Image = cmp.Or(image, found.Image); found.Image == "" {
		found.Image = "ghcr.io/quorate/backup:" + version.Version
		fmt.Fprintf(sess.ErrOut, "No operator has reported its image and proxy in an EtcdBackupStore, so the Job uses %s. "+
			"If that fails, check that the operator runs, or add --image.\n", found.Image)
	}
	return found
}
