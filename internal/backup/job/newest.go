package job

import (
	"context"
	"errors"
	"fmt"
	"path"
	"slices"
	"strings"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/store"
	"github.com/quorate/quorate/internal/backup/stream"
)

// ErrStoreEmpty means that the store has answered, and has neither a manifest nor data of the cluster.
var ErrStoreEmpty = errors.New("has no backup of the cluster")

// maxUnusable limits the search for a backup that works, and the length of the message that reports it.
const maxUnusable = 8

// withSelected calls use with a selector that has a name or a key. If the newest backup is unusable, it never takes an
// older one: the error names the one that would work.
func withSelected(ctx context.Context, st Store, s Selector, ids stream.Identities, use func(Selector) (FetchResult, error)) (FetchResult, error) {
	if s.Name != "" || s.Key != "" {
		return use(s)
	}
	newest, backups, err := s.selectNewest(ctx, st)
	if err != nil {
		return FetchResult{}, err
	}
	if err = newest.problem; err == nil {
		var fetched FetchResult
		if fetched, err = use(Selector{Name: newest.Name, Trust: s.Trust}); err == nil || !ReasonOf(err).IsUnusableBackup() {
			return fetched, err
		}
	}
	return FetchResult{}, fmt.Errorf("%w. %s", err, s.describeFallback(ctx, st, ids, backups, newest))
}

// selectNewest returns the backup that a selector without a name selects, which may have a problem, and all that it allows.
func (s Selector) selectNewest(ctx context.Context, st Store) (candidate, candidates, error) {
	backups, err := s.listCandidates(ctx, st)
	if err != nil {
		return candidate{}, nil, err
	}
	newest, err := backups.selectNewest()
	return newest, backups, err
}

// describeFallback reads older backups until one is intact, and explains how to select that one.
func (s Selector) describeFallback(ctx context.Context, st Store, ids stream.Identities, backups candidates, unusable candidate) string {
	for exclude := []string{path.Base(unusable.Name)}; len(exclude) <= maxUnusable; {
		remaining := backups.without(exclude)
		if len(remaining) == 0 {
			return "No other backup can be restored"
		}
		next, err := remaining.selectNewest()
		if err == nil && next.problem == nil {
			if _, err = Read(ctx, st, Selector{Name: next.Name, Trust: s.Trust}, ids); err == nil {
				return fmt.Sprintf("The newest backup that works is %s. To restore it and lose all later writes, %s", next.describe(), excludeAdvice(exclude))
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
	return `add exclude: ["` + strings.Join(entries, `", "`) + `"] to the restore`
}

// listCandidates returns the backups that the selector allows. There is at least one.
func (s Selector) listCandidates(ctx context.Context, st Store) (candidates, error) {
	all, hasData, err := s.readDirectory(ctx, st, s.Cluster)
	if err != nil {
		return nil, err
	}
	allowed := slices.DeleteFunc(all.without(s.Exclude), func(c candidate) bool { return !s.NotAfter.IsZero() && c.CreatedAt.After(s.NotAfter) })
	if s.NewCluster.Name != "" {
		own := all
		if s.NewCluster != s.Cluster {
			if own, _, err = s.readDirectory(ctx, st, s.NewCluster); err != nil {
				return nil, err
			}
		}
		if err := checkNotBypassed(own.without(s.Exclude), allowed); err != nil {
			return nil, err
		}
		hasData = hasData || len(own) > 0
	}
	switch url := st.URL(directoryOf(s.Cluster)); {
	case len(allowed) > 0:
		return allowed, nil
	case len(all) > 0:
		return nil, backupformat.NoBackup.Errorf("at and exclude allow none of the %d backups in %s", len(all), url)
	case hasData:
		return nil, backupformat.NoBackup.Errorf("%s has no manifest, although the store has data of the cluster. "+
			"Check clusterNamespace and clusterName, bring the manifests back, or move that data away", url)
	default:
		return nil, confirmEmpty(ctx, st, directoryOf(s.Cluster))
	}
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
// That happens when at or clusterName is left in a manifest after a restore, and would restore the same old data again.
func checkNotBypassed(own, allowed candidates) error {
	bypassed := slices.DeleteFunc(own.without(allowed.timelines()), func(c candidate) bool { return c.CreatedAt.IsZero() })
	if len(allowed) == 0 || len(bypassed) == 0 {
		return nil
	}
	return backupformat.CompetingTimelines.Errorf("at, clusterName or clusterNamespace bypasses this cluster's own backup %s. "+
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
