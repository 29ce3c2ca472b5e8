package job

import (
	"cmp"
	"context"
	"encoding/json"
	"path"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/agnivade/levenshtein"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/store"
)

const (
	// maxRejectedManifests limits the reads in the directory of a cluster that has other keys. The oldest manifest is read in addition,
	// because the user may have only the keys from before a rotation.
	maxRejectedManifests = 8
	// maxSiblings is the number of other clusters in the selected namespace that are named.
	maxSiblings = 5
	// maxLookAlikeBytes leaves room for the other fields of a Result.
	maxLookAlikeBytes = backupformat.MaxResultSize - 1300
)

// namespaceDirPattern excludes the archive, and directories such as lost+found.
var namespaceDirPattern = regexp.MustCompile(`^[a-z0-9]([-a-z0-9]{0,61}[a-z0-9])?/$`)

// FindLookAlikes searches all namespaces of the store for backups with the name of the selected cluster, or of the new one. Only
// Kubernetes knows which of them are orphans. A refused request is no error, because credentials may be limited to one namespace.
func (r Reader) FindLookAlikes(ctx context.Context, s backupformat.Selection) (found backupformat.LookAlikes, err error) {
	found.Siblings, err = r.listSiblings(ctx, s)
	if err != nil {
		return found, err
	}

	namespaces, err := r.Store.ListDirectories(ctx, "")
	if err != nil {
		found.Incomplete = true
		return found, onlyOutage(ctx, err)
	}

	results, err := searchEach(ctx, listLookAlikeDirs(s, namespaces), func(dir string) ([]backupformat.LookAlikes, error) {
		result, err := r.readLookAlike(ctx, dir, s.Exclude)
		return []backupformat.LookAlikes{result}, err
	})
	if err != nil {
		return found, err
	}

	for _, result := range results {
		found.Accepted = append(found.Accepted, result.Accepted...)
		found.HasOthers, found.Incomplete = found.HasOthers || result.HasOthers, found.Incomplete || result.Incomplete
	}
	return limitLookAlikes(found), nil
}

// listSiblings returns other clusters of the selected namespace, in case the selected name is mistyped. The most similar names come first.
func (r Reader) listSiblings(ctx context.Context, s backupformat.Selection) (names []string, _ error) {
	dirs, err := r.Store.ListDirectories(ctx, s.Namespace+"/")
	if err != nil {
		return nil, onlyOutage(ctx, err)
	}

	for _, dir := range dirs {
		if name := path.Base(dir); name != s.Cluster && namespaceDirPattern.MatchString(name+"/") {
			names = append(names, name)
		}
	}
	slices.SortStableFunc(names, func(a, b string) int {
		return cmp.Compare(levenshtein.ComputeDistance(a, s.Cluster), levenshtein.ComputeDistance(b, s.Cluster))
	})
	return names[:min(len(names), maxSiblings)], nil
}

// listLookAlikeDirs returns the directories to search, without a final slash.
func listLookAlikeDirs(s backupformat.Selection, namespaces []string) (dirs []string) {
	names := slices.Compact([]string{s.Cluster, path.Base(cmp.Or(s.NewCluster, s.Cluster))})
	for _, namespace := range namespaces {
		for _, name := range names {
			if dir := namespace + name; namespaceDirPattern.MatchString(namespace) && dir+"/" != s.Dir() {
				dirs = append(dirs, dir)
			}
		}
	}
	return dirs
}

// readLookAlike returns the finding for one directory. It is zero if that has no backup, or only excluded ones.
func (r Reader) readLookAlike(ctx context.Context, dir string, exclude []string) (found backupformat.LookAlikes, _ error) {
	var manifests []store.Object
	err := r.Store.List(ctx, dir+"/", func(o store.Object) bool {
		parsed := backupformat.ParseObject(o.Key)
		if parsed.Kind == backupformat.KindManifest && parsed.Name.ClusterPath() == dir && !slices.Contains(exclude, parsed.Name.Base()) {
			manifests = append(manifests, o)
		}
		return true
	})
	if err != nil {
		return backupformat.LookAlikes{Incomplete: true}, onlyOutage(ctx, err)
	}

	slices.SortFunc(manifests, func(a, b store.Object) int { return b.ModTime.Compare(a.ModTime) })
	rejected := 0
	for i, o := range manifests {
		if isOldest := i == len(manifests)-1; rejected >= maxRejectedManifests && !isOldest {
			continue
		}

		m, err := ReadManifest(ctx, r.Store, backupformat.ParseObject(o.Key).Name)
		switch {
		case onlyOutage(ctx, err) != nil:
			return found, err
		case err == nil && slices.Contains(exclude, m.TimelineID().String()):
			continue
		case err == nil && r.acceptsKeysOf(m):
			accepted := backupformat.LookAlike{Namespace: path.Dir(dir), Cluster: path.Base(dir), LastBackup: m.CreatedAt.UTC().Truncate(time.Second)}
			return backupformat.LookAlikes{Accepted: []backupformat.LookAlike{accepted}}, nil
		}
		found.HasOthers = true
		rejected++
	}
	return found, nil
}

// acceptsKeysOf reports whether a backup has the protection that the store requires, and could be decrypted. An identity that is
// offline cannot be compared, so it counts as fitting.
func (r Reader) acceptsKeysOf(m backupformat.Manifest) bool {
	canDecrypt := m.Encryption == nil || r.OfflineIdentities || r.Identities.Match(m.Encryption.Recipients)
	return canDecrypt && r.Trust.checkTrusted(r.Store, m) == nil
}

// limitLookAlikes makes the finding fit into a Result. It drops the clusters with the latest backups, which most likely still run.
func limitLookAlikes(found backupformat.LookAlikes) backupformat.LookAlikes {
	slices.SortFunc(found.Accepted, func(a, b backupformat.LookAlike) int {
		return cmp.Or(a.LastBackup.Compare(b.LastBackup), cmp.Compare(a.String(), b.String()))
	})

	size := len(strings.Join(found.Siblings, `","`))
	for i, l := range found.Accepted {
		text, _ := json.Marshal(l) // The time was decoded from JSON.
		if size += len(text) + 1; size > maxLookAlikeBytes {
			found.Accepted, found.HasOthers = found.Accepted[:i], true
			break
		}
	}
	return found
}
