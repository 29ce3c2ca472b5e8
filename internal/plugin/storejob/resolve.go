package storejob

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/storeref"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/session"
)

const (
	// crossCheckTimeout limits a listing that only confirms an EtcdBackup.
	crossCheckTimeout = time.Minute
	maxChoices        = 10
)

// resolver holds the inputs of Resolve.
type resolver struct {
	Request
	jobs *Jobs
	inv  *Inventory
	// source may be empty. dir is the directory of --from, or empty.
	source, dir string
}

// Resolve returns the one state that the request stands for. source is the cluster that the command names, or empty.
func (r *Request) Resolve(ctx context.Context, jobs *Jobs, source string) (selected *Selected, err error) {
	if err := r.validate(); err != nil {
		return nil, err
	}
	sess := jobs.Session
	res := &resolver{Request: *r, jobs: jobs, source: source}
	if res.Backup, err = session.Backups.ParseName(r.Backup); err != nil {
		return nil, err
	}
	if res.dir, err = r.parseFrom(sess.Namespace); err != nil {
		return nil, err
	}
	if res.inv, err = LoadInventory(ctx, sess); err != nil {
		return nil, err
	}
	if _, err := res.inv.Store(r.Store); r.Store != "" && err != nil {
		return nil, err
	}
	switch {
	case r.Backup == "":
		selected, err = res.selectNewest(ctx)
	case r.Backup != res.Backup: // The argument is etcdbackup/NAME.
		selected, err = res.selectObject()
	default:
		selected, err = res.selectByName(ctx)
	}
	if err != nil {
		return nil, err
	}
	if namespace, cluster := selected.Name.Namespace(), selected.Name.Cluster(); selected.Object != nil {
		selected.Cluster = res.inv.Cluster(selected.Object.Spec.ClusterName)
	} else if namespace == sess.Namespace {
		selected.Cluster = res.inv.Cluster(cluster)
	}
	selected.jobs, selected.allowUnprotected, selected.Newer = jobs, r.AllowUnprotected, res.findNewer(selected)
	selected.HasArchive = selected.Cluster != nil && res.inv.ArchiveStore(selected.Cluster.Name) != ""
	return selected, selected.checkUsable()
}

// owner returns the source whose backups the request reads, or "". That of another namespace has the form NAMESPACE/CLUSTER.
func (r *resolver) owner() string {
	if r.dir == "" {
		return r.source
	}
	return strings.TrimPrefix(path.Clean(r.dir), r.inv.Namespace+"/")
}

func (r *resolver) directories(store *v1alpha1.EtcdBackupStore) []string {
	if r.dir != "" {
		return []string{r.dir}
	}
	return r.inv.Directories(r.source, store)
}

// locateHistory returns the store and the directory in which a moment is selected. A cluster's own past takes precedence over
// the backups that it was bootstrapped from, unless --store asks for those.
func (r *resolver) locateHistory() (*v1alpha1.EtcdBackupStore, string, error) {
	name, archive := r.Store, r.inv.ArchiveStore(r.source)
	if c := r.inv.Cluster(r.source); name == archive && storeref.OfRecovery(c) == archive { // Only a copy is refreshed from its origin.
		name = ""
	}
	if name == "" && r.dir == "" && (r.inv.Schedule(r.source, "") != nil || r.inv.LastBackup(r.source) != nil) {
		store, err := r.inv.StoreToRead(r.source, cmp.Or(archive, cmp.Or(r.inv.listOwnStores(r.source)...)))
		return store, path.Join(r.inv.Namespace, r.source) + "/", err
	}
	store, err := r.inv.StoreToRead(r.source, cmp.Or(name, archive))
	if err != nil {
		return nil, "", err
	}
	return store, r.directories(store)[0], nil
}

// findSupersededTimeline returns the timeline of the named cluster if another has taken its place, and otherwise "". If the cluster
// has served since, the two compete in the store. A restore of its newest state then means the other one.
func (r *resolver) findSupersededTimeline() string {
	c := r.inv.Cluster(r.source)
	if c == nil || r.dir != "" || !r.Moment.IsZero() {
		return ""
	}

	ready := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionReady)
	if ready == nil || ready.Reason != string(reason.Superseded) {
		return ""
	}
	return c.Status.ClusterID
}

// selectNewest lets the code of a real recovery choose. The result names that state, so that the user gets the one they confirm.
func (r *resolver) selectNewest(ctx context.Context) (*Selected, error) {
	if r.AllowUnprotected {
		return nil, exit.UsageErrorf("--allow-unprotected requires the name of a backup, because anyone who can write to the store can add a newer one")
	}
	store, dir, err := r.locateHistory()
	if err != nil {
		return nil, err
	}
	defer r.inv.PrintOtherStores(r.jobs.Session, r.owner(), store.Name)
	selection := backupformat.Selection{At: r.Moment.At, Revision: r.Moment.Revision, KeepHistory: r.KeepHistory}
	selection.Namespace, selection.Cluster, _ = strings.Cut(path.Clean(dir), "/")
	if r.inv.BootstrapReads(r.source, store) {
		selection.Exclude = r.inv.Cluster(r.source).Spec.Bootstrap.Restore.Exclude
	}
	settings := r.inv.Settings(r.source, store)
	catalog, err := r.jobs.List(ctx, settings, []string{dir}, selection, ListTimeout)
	if own := r.findSupersededTimeline(); err == nil && own != "" && catalog.Recovery.Reason == backupformat.CompetingTimelines {
		selection.Exclude = append(slices.Clone(selection.Exclude), own)
		catalog, err = r.jobs.List(ctx, settings, []string{dir}, selection, ListTimeout)
	}

	entry := findFirst(catalog.Entries, func(e backupformat.CatalogEntry) bool { return e.Name == catalog.Recovery.Backup })
	switch {
	case err != nil:
		return nil, err
	case catalog.Recovery.Problem != "":
		return nil, exit.Errorf(exit.Stalled, "%s cannot be selected: %s. Nothing was done. You can also name a backup, "+
			"or another moment with --at or --revision",
			cmp.Or(r.Moment.String(), "the newest backup"), catalog.Recovery.Problem)
	case entry == nil && catalog.Recovery.Backup != "":
		return nil, errors.New("a backup was added while the store was read, so nothing was done. Run the command again")
	case entry == nil:
		return nil, exit.UsageErrorf("EtcdBackupStore %s has no backup of %s. Name another cluster with --from. "+
			"To list them: kubectl quorate backups -A --store %[1]s", store.Name, path.Clean(dir))
	case r.Moment.Revision != 0 && catalog.Recovery.Point == nil:
		return nil, exit.Errorf(exit.Stalled, "%s has no archive in EtcdBackupStore %s, which --revision needs. Nothing was done. Name a backup, or use --at",
			path.Clean(dir), store.Name)
	}
	return &Selected{
		CatalogEntry: *entry, Point: catalog.Recovery.Point, Settings: settings,
		listed: true, moment: r.Moment, selection: selection, fork: catalog.Recovery.Fork,
	}, nil
}

// selectObject returns the backup of an EtcdBackup, without reading the store.
func (r *resolver) selectObject() (*Selected, error) {
	b := r.inv.Backup(backupformat.Name(r.Backup).Owner())
	switch {
	case b == nil || r.Backup != b.Name && r.Backup != path.Base(b.Status.Location):
		return nil, exit.UsageErrorf("there is no EtcdBackup %s in the namespace %s", r.Backup, r.inv.Namespace)
	case !IsComplete(b):
		return nil, exit.UsageErrorf("EtcdBackup %s is not complete", b.Name)
	}
	store, entry := storeref.Holding(b, r.inv.Stores), EntryOf(b)
	switch {
	case store == nil:
		return nil, exit.Errorf(exit.Stalled, "EtcdBackup %s needs an EtcdBackupStore with the URL %s, which does not exist", b.Name, b.Status.StoreURL)
	case r.Store != "" && r.Store != store.Name, !strings.HasPrefix(string(entry.Name), r.dir):
		return nil, exit.UsageErrorf("EtcdBackup %s is a backup of %s in EtcdBackupStore %s", b.Name, entry.Name.ClusterPath(), store.Name)
	}
	s := &Selected{CatalogEntry: entry, Object: b, Settings: r.inv.Settings(b.Spec.SourceName(), store)}
	s.Settings.Job = b.Spec.Job
	return s, nil
}

// selectByName reads the store even if an EtcdBackup has the name. After a disaster, that object may have been applied again,
// and then stands for other data than the user has seen in the list.
func (r *resolver) selectByName(ctx context.Context) (*Selected, error) {
	object, objectErr := r.selectObject()
	matches, err := r.searchStores(ctx, object)
	switch {
	case len(matches) > 1:
		return nil, r.explainAmbiguity(matches)
	case err == nil && len(matches) == 1:
		return matches[0], nil
	case err == nil:
		return nil, exit.UsageErrorf("%w, and no other backup of that name was found. If it is in another store or of another cluster, add --store or --from. "+
			"To list the backups: kubectl quorate backups %s%s", objectErr, output.FormatFlag("--store", r.Store), strings.TrimSpace(r.source+" -A"))
	case ctx.Err() != nil:
		return nil, err
	case object == nil:
		return nil, exit.Errorf(exit.Code(err), "%w, and the search for it in the stores has failed: %w", objectErr, err)
	case r.Backup == object.Object.Name &&
		meta.FindStatusCondition(object.Object.Status.Conditions, v1alpha1.ConditionComplete).Reason == string(reason.NameReused):
		return nil, fmt.Errorf("several backups are named %s, and they cannot be listed: %w. For that of the EtcdBackup, write etcdbackup/%[1]s", r.Backup, err)
	case apierrors.IsForbidden(err):
		err = errors.New("the Job is forbidden")
	}
	fmt.Fprintf(r.jobs.Session.ErrOut, "Using EtcdBackup %s. The store was not searched for other backups of that name: %v.\n", object.Object.Name, err)
	return object, nil
}

// listSearchedStores returns the store of the object, which may be nil, and the one that the backups command lists. Without an
// object, the cluster's other stores follow. Without a cluster, all stores do.
func (r *resolver) listSearchedStores(object *Selected) (stores []*v1alpha1.EtcdBackupStore, err error) {
	if object != nil {
		stores = append(stores, object.Settings.Store)
	}
	store, err := r.inv.StoreToRead(r.source, r.Store)
	if err == nil && !slices.Contains(stores, store) {
		stores = append(stores, store)
	}
	used := r.inv.StoresToRead(r.source)
	for i := range r.inv.Stores {
		s := &r.inv.Stores[i]
		if r.Store == "" && (r.source == "" || object == nil && slices.Contains(used, s.Name)) && !slices.Contains(stores, s) {
			stores = append(stores, s)
		}
	}
	if len(stores) == 0 {
		return nil, err
	}
	return stores, nil
}

// searchStores returns the distinct backups with the requested name, even together with an error. They include the object, unless that is nil.
func (r *resolver) searchStores(ctx context.Context, object *Selected) (matches []*Selected, _ error) {
	timeout := ListTimeout
	if object != nil {
		matches, timeout = append(matches, object), crossCheckTimeout
	}
	stores, err := r.listSearchedStores(object)
	for _, store := range stores {
		if r.source != "" && object == nil && len(matches) > 0 { // A former store that is down must not block the current one.
			break
		}
		settings, dirs := r.inv.Settings(cmp.Or(r.source, path.Base(r.dir)), store), r.directories(store)
		if object != nil && store == object.Settings.Store {
			settings = object.Settings
			if !slices.ContainsFunc(dirs, func(dir string) bool { return strings.HasPrefix(string(object.Name), dir) }) {
				dirs = append(dirs, object.Name.Dir())
			}
		}
		catalog, err := r.jobs.List(ctx, settings, dirs, backupformat.Selection{}, timeout)
		if err != nil {
			if len(stores) > 1 {
				err = fmt.Errorf("%w. To search only one store, add --store", err)
			}
			return matches, err
		}
		for _, e := range catalog.Entries {
			if r.Backup == e.Name.Base() || r.Backup == e.Name.Owner() {
				matches = addMatch(matches, &Selected{CatalogEntry: e, Settings: settings, listed: true})
			}
		}
	}
	return matches, err
}

// addMatch adds a listed backup, or completes the match for its EtcdBackup. The recorded checksum stays, because it exposes replaced data.
func addMatch(matches []*Selected, listed *Selected) []*Selected {
	for _, m := range matches {
		if m.location() != listed.location() {
			continue
		}
		if m.Settings.Store == listed.Settings.Store {
			m.listed, m.Encrypted, m.Signed, m.Problem = true, listed.Encrypted, listed.Signed, listed.Problem
			return matches
		}
		if m.Object != nil { // Otherwise the user chooses, because two stores with one URL may require different protection.
			return matches
		}
	}
	return append(matches, listed)
}

func (r *resolver) explainAmbiguity(matches []*Selected) error {
	var choices strings.Builder
	for _, m := range matches[:min(len(matches), maxChoices)] {
		note := cmp.Or(string(m.Problem), fmt.Sprintf("%s, revision %d", m.CreatedAt.UTC().Format(time.RFC3339), m.Revision))
		if m.Object != nil {
			note += ", the EtcdBackup"
		}
		fmt.Fprintf(&choices, "  %s --store %s --from %s   # %s\n", m.Name.Base(), m.Settings.Store.Name, m.Name.ClusterPath(), note)
	}
	return exit.UsageErrorf("%d backups are named %s. Replace that name with one of:\n%sNothing was done", len(matches), r.Backup, &choices)
}

// findNewer returns Selected.Newer.
func (r *resolver) findNewer(selected *Selected) string {
	takenAt := selected.CreatedAt
	if selected.Point != nil {
		takenAt = selected.Point.Time
	}
	for i := range r.inv.Backups {
		b := &r.inv.Backups[i]
		if entry := EntryOf(b); IsComplete(b) && entry.Name.Dir() == selected.Name.Dir() && entry.CreatedAt.After(takenAt) &&
			entry.Name != selected.Name {
			return b.Name
		}
	}
	return ""
}
