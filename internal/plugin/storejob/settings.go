package storejob

import (
	"cmp"
	"context"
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
	// DatabaseBytes is that of backuppod.Settings.
	DatabaseBytes int64
}

// Settings returns the settings with which the operator's Jobs for a source access a store. The source may be empty.
func (inv *Inventory) Settings(source string, store *v1alpha1.EtcdBackupStore) Settings {
	source = inv.chooseModel(source, store)
	s, c := Settings{Store: store}, inv.Cluster(source)
	if b := inv.LastBackup(source); b != nil {
		s.Job, s.Defaults, s.DatabaseBytes = b.Spec.Job, ptr.Deref(b.Status.Record.JobDefaults, s.Defaults), b.Status.SizeBytes
	}
	if schedule := inv.Schedule(source, store.Name); schedule != nil {
		s.Job = schedule.Spec.Template.Job
	}
	if inv.BootstrapReads(source, store) {
		s.Job = ptr.Deref(c.Spec.Bootstrap.Job, s.Job)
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
	store, err := findStore(ctx, sess, storeName)
	if err == nil && store == nil {
		// After a disaster, the store is only a manifest. Nothing uses this stand-in, so the operator reports in it without a Job.
		standIn := &v1alpha1.EtcdBackupStore{Spec: v1alpha1.EtcdBackupStoreSpec{URL: "s3://unused", ReadOnly: true}}
		standIn.Namespace, standIn.GenerateName, standIn.Labels = sess.Namespace, "quorate-settings-", maps.Clone(session.CreatedByLabels)
		if err = sess.Create(ctx, standIn); err == nil {
			defer func() { _ = sess.DeleteByUID(ctx, standIn) }()
			storeName = standIn.Name
		}
	}
	var found v1alpha1.OperatorJobSettings
	if err == nil { // Quorate may not be installed yet.
		_ = wait.PollUntilContextTimeout(ctx, session.PollInterval, storeStatusTimeout, true, func(ctx context.Context) (bool, error) {
			store, err := findStore(ctx, sess, storeName)
			if store != nil {
				found = store.Status.Record.Jobs
			}
			return found.Image != "", err
		})
	}
	if found.Image = cmp.Or(image, found.Image); found.Image == "" {
		found.Image = version.Image("backup")
		advice := "check that the operator runs, or add --image"
		if apierrors.IsForbidden(err) {
			advice = "have the store applied first: you may not create one"
		}
		sess.PrintLinef(sess.ErrOut, "No operator has reported its image and proxy in an EtcdBackupStore, so the Job uses %s. If that fails, %s.",
			found.Image, advice)
	}
	return found
}

// findStore returns the named store, or nil. It needs only the permission to list, like the rest of a command.
func findStore(ctx context.Context, sess *session.Session, name string) (*v1alpha1.EtcdBackupStore, error) {
	stores := &v1alpha1.EtcdBackupStoreList{}
	err := sess.List(ctx, stores, client.InNamespace(sess.Namespace))
	return findFirst(stores.Items, func(s v1alpha1.EtcdBackupStore) bool { return s.Name == name }), err
}
