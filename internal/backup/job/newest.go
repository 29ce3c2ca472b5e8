package job

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/backup/archive"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/store"
	"github.com/quorate/quorate/internal/backup/stream"
)

// ErrStoreEmpty means that the store has answered, and has no manifest, data or segment of the cluster.
var ErrStoreEmpty = errors.New("has no backup of the cluster")

// maxUnusable limits the search for a backup that works, and the length of the message that reports it.
const maxUnusable = 8

// withSelected calls use with a selector that has a name or a key. If the newest backup is unusable, it never takes an
// older one: the error names the one that would work.
func withSelected(ctx context.Context, st Store, s Selector, ids stream.Identities, use func(Selector) (FetchResult, error)) (FetchResult, error) {
	if s.Name != "" || s.Key != "" {
		return use(s)
	}
	newest, found, err := s.selectNewest(ctx, st)
	if err != nil {
		return FetchResult{}, err
	}
	if err = newest.problem; err == nil {
		named := Selector{Name: newest.Name, Exclude: s.Exclude, Trust: s.Trust, MergeOptions: s.MergeOptions}
		if named.plan, err = s.planMerge(ctx, st, found, newest.Manifest); err != nil {
			return FetchResult{}, err
		}
		var fetched FetchResult
		if fetched, err = use(named); !isUnusableBase(err) {
			return fetched, err
		}
	}
	return FetchResult{}, fmt.Errorf("%w. %s", err, s.describeFallback(ctx, st, ids, found, newest))
}

// isUnusableBase reports whether an older backup may work where this error occurred.
func isUnusableBase(err error) bool {
	_, isSegment := errors.AsType[*archive.SegmentError](err)
	_, isVerification := errors.AsType[*archiveError](err)
	return ReasonOf(err).IsUnusableBackup() && !isSegment && !isVerification
}

// selectNewest returns the backup that a selector without a name selects, which may have a problem.
func (s Selector) selectNewest(ctx context.Context, st Store) (candidate, inventory, error) {
	found, err := s.listCandidates(ctx, st)
	if err != nil {
		return candidate{}, found, err
	}
	newest, err := s.filterByTarget(found.backups).selectNewest()
	if s.hasTarget() && !newest.archivedUntil.IsZero() && ReasonOf(newest.problem) == backupformat.NotTrusted {
		newest.problem = fmt.Errorf("%w. %s", newest.problem, archiveConsentAdvice)
	}
	return newest, found, err
}

// filterByTarget returns the backups that are not after the selector's time or revision.
func (s Selector) filterByTarget(backups candidates) candidates {
	return slices.DeleteFunc(slices.Clone(backups), func(c candidate) bool { return s.endsBefore(c.Manifest) })
}

func (s Selector) endsBefore(m backupformat.Manifest) bool {
	return !s.NotAfter.IsZero() && m.CreatedAt.After(s.NotAfter) || s.Revision != 0 && m.Revision > s.Revision
}

// describeFallback reads older backups until one is intact, and explains how to select that one.
func (s Selector) describeFallback(ctx context.Context, st Store, ids stream.Identities, found inventory, unusable candidate) string {
	backups := s.filterByTarget(found.backups)
	for exclude := []string{path.Base(unusable.Name)}; len(exclude) <= maxUnusable; {
		remaining := backups.without(exclude)
		if len(remaining) == 0 {
			return "No other backup can be restored"
		}
		next, err := remaining.selectNewest()
		if err == nil && next.problem == nil {
			if _, err = Read(ctx, st, Selector{Name: next.Name, Trust: s.Trust}, ids); err == nil {
				outcome := "and lose all later writes"
				if connected, _ := found.segments.Continue(next.Manifest, s.Exclude); len(connected) > 0 {
					outcome = "with its archive, which reaches " + describeMoment(connected.End(), connected.LastRevision())
				}
				return fmt.Sprintf("The newest backup that works is %s. To restore it %s, %s", next.describe(), outcome, excludeAdvice(exclude))
			}
		}
		if err != nil && !ReasonOf(err).IsUnusableBackup() {
			return fmt.Sprintf("Older backups were not checked (%s). To try them, %s", ReasonOf(err), excludeAdvice(exclude))
		}
		exclude = append(exclude, path.Base(next.Name))
	}
	return fmt.Sprintf("The %d backups before it cannot be restored either. To try older ones, set at or exclude", maxUnusable)
}

func excludeAdvice(entries []string) string {
	return `add exclude: ["` + strings.Join(entries, `", "`) + `"] to spec.bootstrap.restore, or to the EtcdRestore`
}

// maxClockSkew is how far the time of a selector may be ahead of the Job's clock.
const maxClockSkew = time.Minute

// listCandidates returns the inventory of the selected cluster, if the selector allows at least one of its backups.
func (s Selector) listCandidates(ctx context.Context, st Store) (inventory, error) {
	found, err := s.readInventory(ctx, st, s.Cluster)
	if err != nil {
		return found, err
	}
	allowed, own := s.filterByTarget(found.backups), found
	if s.NewCluster.Name != "" {
		if s.NewCluster != s.Cluster {
			if own, err = s.readInventory(ctx, st, s.NewCluster); err != nil {
				return found, err
			}
		}
		if err := checkNotBypassed(own.backups, allowed); err != nil {
			return found, err
		}
	}
	switch url := st.URL(directoryOf(s.Cluster)); {
	case len(allowed) > 0 && time.Until(s.NotAfter) < maxClockSkew:
		return found, nil
	case len(found.backups) > 0 && len(found.segments) == 0:
		return found, backupformat.NoBackup.Errorf("%w", s.newNotArchivedError(found.periods(s.Exclude)))
	case len(found.backups) > 0:
		return found, s.newNotArchivedError(found.periods(s.Exclude))
	case found.manifests > 0:
		return found, backupformat.NoBackup.Errorf("exclude allows none of the %d backups in %s", found.manifests, url)
	case found.hasData || own.manifests > 0:
		return found, backupformat.NoBackup.Errorf("%s has no manifest, although the store has data of the cluster. "+
			"Check clusterNamespace and clusterName, bring the manifests back, or move that data away", url)
	}
	if err := cmp.Or(found.checkNoTimelineWithoutBase(backupformat.Manifest{}), own.checkNoTimelineWithoutBase(backupformat.Manifest{})); err != nil {
		return found, err
	}
	return found, confirmEmpty(ctx, st, directoryOf(s.Cluster))
}

// confirmEmpty returns ErrStoreEmpty if the store also denies having an object that never exists. An empty listing is
// no proof: the S3 SDK takes any response with status 200 for one, such as a maintenance page.
func confirmEmpty(ctx context.Context, st Store, directory string) error {
	switch _, err := st.Stat(ctx, directory+".absent"); {
	case err == nil:
		return backupformat.Unreachable.Errorf("%s answers, but not as a store: check the endpoint, and any proxy before it", st.URL(""))
	case ReasonOf(err) != backupformat.NotFound:
		return err
	}
	return backupformat.NoBackup.Errorf("%s %w. Check the EtcdBackupStore, clusterNamespace and clusterName. "+
		"To let a new cluster start without a backup, set spec.bootstrap.ifNoBackup to StartEmpty", st.URL(directory), ErrStoreEmpty)
}

// checkNotBypassed returns an error if a whole timeline of a new cluster's own backups is not among the allowed ones.
// That happens when at, revision or clusterName is left in a manifest after a restore, and would restore the same old data again.
func checkNotBypassed(own, allowed candidates) error {
	bypassed := slices.DeleteFunc(own.without(allowed.timelines()), func(c candidate) bool { return c.CreatedAt.IsZero() })
	if len(allowed) == 0 || len(bypassed) == 0 {
		return nil
	}
	return backupformat.CompetingTimelines.Errorf("at, revision, clusterName or clusterNamespace bypasses this cluster's own backup %s. "+
		"To continue from that backup, remove these fields. To give it up, %s", bypassed[0].describe(), excludeAdvice(bypassed.timelines()))
}

// directoryOf returns the prefix of the names of a cluster's backups; see backupformat.OwnedName.
func directoryOf(c backupformat.Cluster) string {
	if c.Namespace == "" {
		return ""
	}
	return path.Join(c.Namespace, c.Name) + "/"
}

// readDirectory reads all manifests of a cluster. hasData reports whether its directory has the data of any backup.
func (t Trust) readDirectory(ctx context.Context, st Store, cluster backupformat.Cluster) (found candidates, hasData bool, _ error) {
	var manifests []store.Object
	err := st.List(ctx, directoryOf(cluster), func(o store.Object) bool {
		kind := backupformat.ParseObject(o.Key).Kind
		if hasData = hasData || kind == backupformat.KindData; kind == backupformat.KindManifest {
			manifests = append(manifests, o)
		}
		return true
	})
	if err != nil {
		return nil, false, err
	}
	for _, o := range manifests {
		c, name := candidate{storedAt: o.ModTime}, backupformat.ParseObject(o.Key).Name
		if o.Size > backupformat.MaxManifestSize {
			c.problem = backupformat.BrokenManifest.Errorf("%s is too large for a manifest", st.URL(o.Key))
		} else {
			c.Manifest, c.problem = ReadManifest(ctx, st, name)
		}
		switch reason := ReasonOf(c.problem); {
		case c.problem == nil:
			c.problem = t.checkTrusted(st, c.Manifest)
		case reason != backupformat.BrokenManifest && reason != backupformat.UnknownFormat && reason != backupformat.NoBackup:
			return nil, false, c.problem
		}
		c.Name, c.Timeline.ID = name, c.TimelineID()
		found = append(found, c)
	}
	slices.SortStableFunc(found, func(a, b candidate) int { return b.CreatedAt.Compare(a.CreatedAt) })
	return found, hasData, nil
}
