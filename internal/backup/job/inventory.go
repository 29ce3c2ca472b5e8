package job

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/quorate/quorate/internal/backup/archive"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/store"
)

// Inventory is the content of one directory of a store, such as prod/demo/, at one time. The catalog, the check of a schedule and
// the selection of a backup are all derived from it. It must not be modified.
type Inventory struct {
	// Segments is the archive of the directory's clusters.
	Segments archive.Index

	dir string
	// backups has an entry for each manifest, whose trust is not checked yet. data has the data objects by their keys.
	backups candidates
	data    map[string]store.Object
	// exempt has the backups that the store exempts from retention.
	exempt map[backupformat.Name]bool
}

var errExcluded = backupformat.NoBackup.Errorf("the backup is excluded")

// Inventories keeps the inventories that a Reader has read. The zero value is empty. It is safe for concurrent use.
type Inventories struct {
	mu   sync.Mutex
	read []*Inventory
	// unread has the base names of the backups whose manifests are not read, because the only selection excludes them.
	unread []string
}

// withInventories returns a Reader that lists each directory once, for a selection with these exclusions.
func (r Reader) withInventories(exclude []string) Reader {
	r.Inventories = cmp.Or(r.Inventories, &Inventories{unread: exclude})
	return r
}

// find returns the inventory of a directory if it has been read, or nil. It needs the lock.
func (all *Inventories) find(dir string) *Inventory {
	for _, inv := range all.read {
		if strings.HasPrefix(dir, inv.dir) {
			return inv.narrow(dir)
		}
	}
	return nil
}

// ReadInventory returns the inventory of a directory, which is empty or ends with a slash. It may have been read earlier.
func (r Reader) ReadInventory(ctx context.Context, dir string) (*Inventory, error) {
	if r.Inventories == nil {
		return readInventory(ctx, r.Store, dir, nil)
	}

	r.Inventories.mu.Lock()
	defer r.Inventories.mu.Unlock()
	if inv := r.Inventories.find(dir); inv != nil {
		return inv, nil
	}
	inv, err := readInventory(ctx, r.Store, dir, r.Inventories.unread)
	if err == nil {
		r.Inventories.read = append(r.Inventories.read, inv)
	}
	return inv, err
}

// readInventory lists the segments before the backups, so that a running cluster's new gap is not seen without its base.
func readInventory(ctx context.Context, st Store, dir string, unread []string) (*Inventory, error) {
	segments, err := ListSegments(ctx, st, backupformat.ArchiveRoot+dir)
	if err != nil {
		return nil, err
	}
	inv := &Inventory{dir: dir, Segments: segments}
	return inv, inv.readBackups(ctx, st, unread)
}

// readBackups lists the directory, and reads each manifest once, except those whose base name is in unread. One that cannot be read
// becomes a backup with a problem, because an old object must not stop a recovery.
func (inv *Inventory) readBackups(ctx context.Context, st Store, unread []string) error {
	inv.data, inv.exempt = map[string]store.Object{}, map[backupformat.Name]bool{}
	err := st.List(ctx, inv.dir, func(o store.Object) bool {
		if name, ok := backupformat.ParseExemptionKey(o.Key); ok {
			inv.exempt[name] = true
		}
		switch parsed := backupformat.ParseObject(o.Key); parsed.Kind {
		case backupformat.KindData:
			inv.data[o.Key] = o
		case backupformat.KindManifest:
			c := candidate{Manifest: backupformat.Manifest{Name: parsed.Name}, storedAt: o.ModTime}
			if slices.Contains(unread, c.Name.Base()) {
				c.problem = errExcluded
			} else if o.Size > backupformat.MaxManifestSize {
				c.problem = backupformat.BrokenManifest.Errorf("%s is too large for a manifest", st.URL(o.Key))
			}
			inv.backups = append(inv.backups, c)
		}
		return true
	})
	if err != nil {
		return err
	}
	slices.SortFunc(inv.backups, func(a, b candidate) int { return b.storedAt.Compare(a.storedAt) })
	if err := inv.backups.readManifests(ctx, st); err != nil {
		return err
	}
	slices.SortStableFunc(inv.backups, func(a, b candidate) int { return b.CreatedAt.Compare(a.CreatedAt) })
	return nil
}

// readManifests fails only if the cause is the store, and not an object: if it returns none of the newest manifests, or has
// an outage for many in a row.
func (cs candidates) readManifests(ctx context.Context, st Store) error {
	const many = 16

	progress := beginStep(ctx, backupformat.StepManifests, int64(len(cs)))
	defer progress.end()

	var outages atomic.Int64
	err := forEach(ctx, cs, func(ctx context.Context, i int, _ candidate) error {
		cs[i].readManifest(ctx, st)
		if progress.done.Add(1); !ReasonOf(cs[i].problem).IsOutage() {
			outages.Store(0)
		} else if outages.Add(1) == many {
			return cs[i].problem
		}
		return nil
	})

	wasAnswered := func(c candidate) bool {
		return !isStoreError(c.problem) || ReasonOf(c.problem) == backupformat.ColdStorage
	}
	if newest := cs[:min(len(cs), many)]; err == nil && len(newest) > 0 && !slices.ContainsFunc(newest, wasAnswered) {
		return newest[0].problem
	}
	return cmp.Or(err, ctx.Err())
}

func (c *candidate) readManifest(ctx context.Context, st Store) {
	if name := c.Name; c.problem == nil {
		c.Manifest, c.problem = ReadManifest(ctx, st, name)
		c.Name = name
	}
}

// narrow returns the inventory of a directory within this one.
func (inv *Inventory) narrow(dir string) *Inventory {
	if dir == inv.dir {
		return inv
	}
	narrowed := &Inventory{
		dir: dir, data: map[string]store.Object{}, exempt: inv.exempt,
		backups:  slices.DeleteFunc(slices.Clone(inv.backups), func(c candidate) bool { return !strings.HasPrefix(string(c.Name), dir) }),
		Segments: inv.Segments.Filter(func(n backupformat.SegmentName) bool { return strings.HasPrefix(n.Namespace+"/"+n.Cluster+"/", dir) }),
	}
	for key, o := range inv.data {
		if strings.HasPrefix(key, dir) {
			narrowed.data[key] = o
		}
	}
	return narrowed
}

// Listing returns the manifests that could be read, whether they are trusted or not.
func (inv *Inventory) Listing() (l backupformat.Listing) {
	for _, c := range inv.backups {
		if c.problem == nil {
			l.Backups = append(l.Backups, c.Manifest)
		}
	}
	l.HasUnreadable = len(l.Backups) < len(inv.backups)
	return l
}

// Catalog returns an entry for each backup in a directory, newest first, and then one for each manifest that cannot be read.
func (r Reader) Catalog(ctx context.Context, dir string) (entries []backupformat.CatalogEntry, _ error) {
	inv, err := r.ReadInventory(ctx, dir)
	if err != nil {
		return nil, err
	}
	lacksData, err := inv.findWithoutData(ctx, r.Store)
	if err != nil {
		return nil, err
	}
	bases := slices.DeleteFunc(inv.Listing().Backups, func(m backupformat.Manifest) bool {
		return lacksData[m.Name] || r.Trust.checkTrusted(r.Store, m) != nil
	})
	diverged, err := r.findDiverged(ctx, inv)
	if err != nil {
		return nil, err
	}
	periods := inv.Segments.Periods(withoutDiverged(bases, diverged))
	for _, c := range inv.backups {
		entry := backupformat.CatalogEntry{
			Name: c.Name, CreatedAt: c.CreatedAt, Timeline: c.TimelineID(), Lineage: c.Timeline.Lineage,
			Revision: c.Revision, Size: c.Plain.Size, SHA256: c.Plain.SHA256, Encrypted: c.Encryption != nil,
			Signed: slices.ContainsFunc(r.Trust.SignedBy, c.SignedBy), Verification: c.Verification, EtcdVersion: c.EtcdVersion,
			WithoutQuorum: c.Member.Name == "", DivergedFrom: diverged[c.Name], Exempt: inv.exempt[c.Name], Summary: c.Summary(),
		}
		if period, ok := periods[c.Name]; ok {
			entry.Period = &period
		}
		switch {
		case c.problem != nil:
			entry = backupformat.CatalogEntry{Name: c.Name, Problem: ReasonOf(c.problem)}
		case lacksData[c.Name]:
			entry = backupformat.CatalogEntry{Name: c.Name, Problem: backupformat.Damaged}
		}
		if entry.Problem != backupformat.NoBackup { // It was deleted since it was listed.
			entries = append(entries, entry)
		}
	}
	return entries, nil
}

// findWithoutData returns the backups that have only their manifest.
func (inv *Inventory) findWithoutData(ctx context.Context, st Store) (map[backupformat.Name]bool, error) {
	var suspects []backupformat.Name
	for _, c := range inv.backups {
		if c.problem == nil && inv.data[c.DataKey()].Key == "" {
			suspects = append(suspects, c.Name)
		}
	}

	missing, err := inv.findMissing(ctx, st, suspects)
	lacksData := map[backupformat.Name]bool{}
	for _, i := range missing {
		lacksData[suspects[i]] = true
	}
	return lacksData, err
}

// view is the inventory of one cluster as a selection sees it: without the excluded backups and timelines, and with trust checked.
type view struct {
	// stored lacks only the backups that are excluded by name.
	stored   *Inventory
	backups  candidates
	segments archive.Index
	exclude  []string
	// givenUp has the backups of the excluded timelines. A later timeline without a backup still starts from one of them.
	givenUp candidates
	// manifests counts the backups, and hasData reports whether there is data of any. Both include excluded backups.
	manifests int
	hasData   bool
}

func (r Reader) readView(ctx context.Context, dir string, exclude []string) (found view, err error) {
	inv, err := r.withInventories(exclude).ReadInventory(ctx, dir)
	if err != nil {
		return found, err
	}
	diverged, err := r.findDiverged(ctx, inv)
	if err != nil {
		return found, err
	}
	found = view{exclude: exclude, manifests: len(inv.backups), hasData: len(inv.data) > 0}
	found.stored = &Inventory{dir: dir, Segments: inv.Segments, backups: slices.DeleteFunc(slices.Clone(inv.backups), func(c candidate) bool {
		return slices.Contains(exclude, c.Name.Base())
	})}
	found.backups = slices.Clone(found.stored.backups)
	found.segments = inv.Segments.Filter(func(n backupformat.SegmentName) bool {
		return len(exclude) == 0 || !slices.Contains(exclude, n.Timeline.String())
	})
	for i, c := range found.backups {
		if found.backups[i].divergedFrom = diverged[c.Name]; c.problem == nil {
			found.backups[i].problem = r.Trust.checkTrusted(r.Store, c.Manifest)
		}
	}
	for _, segments := range found.segments.Timelines() {
		end := segments.End()
		for i, c := range found.backups {
			if c.Timeline.ID != segments[0].Timeline {
				continue
			}
			if found.backups[i].segments = segments; end.After(c.CreatedAt) {
				found.backups[i].archivedUntil = end
			}
		}
	}
	found.givenUp = slices.DeleteFunc(slices.Clone(found.backups), func(c candidate) bool { return !slices.Contains(exclude, c.TimelineID().String()) })
	found.backups = found.backups.without(exclude)
	return found, nil
}

// withGivenUp returns the view with its excluded timelines.
func (found view) withGivenUp() view {
	if found.stored != nil {
		found.backups, found.givenUp, found.segments = slices.Concat(found.backups, found.givenUp), nil, found.stored.Segments
	}
	return found
}

// periods returns a period for each usable backup. They may overlap, and are single moments without an archive.
func (found view) periods() (periods []backupformat.Period) {
	for _, c := range found.backups {
		if c.problem == nil {
			connected, _ := found.segments.Continue(c.Manifest, found.exclude)
			if c.isDiverged() {
				connected = nil
			}
			periods = append(periods, archive.PeriodOf(c.Manifest, connected))
		}
	}
	return periods
}
