package job

import (
	"cmp"
	"context"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/store"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/timeline"
)

const (
	// maxForeignObjects ends the listing of a directory that belongs to another program.
	maxForeignObjects = 1000
	// maxSamples limits the objects of one cluster or timeline among which a search looks for a readable one.
	maxSamples = 3
)

// clusterObjects is what the listings of a store show of one cluster.
type clusterObjects struct {
	dir        string
	manifests  []store.Object
	hasArchive bool
}

// findRelatedDirs returns the directories, other than own, whose newest backup or whose archive has a timeline that supersedes
// one of ids. It does not check trust.
func (r Reader) findRelatedDirs(ctx context.Context, own string, ids []etcd.ClusterID) ([]string, error) {
	clusters, err := r.listClusters(ctx)
	if err != nil {
		return nil, err
	}

	clusters = slices.DeleteFunc(clusters, func(c *clusterObjects) bool { return c.dir == own })
	related, err := searchEach(ctx, clusters, func(c *clusterObjects) ([]string, error) {
		records, err := r.sampleTimelines(ctx, c)
		if slices.ContainsFunc(records, func(t timeline.Record) bool { return slices.ContainsFunc(ids, t.Supersedes) }) {
			return []string{c.dir}, err
		}
		return nil, err
	})
	slices.Sort(related)
	return related, err
}

// listClusters returns the clusters that have a manifest or an archive. It lists no segment.
func (r Reader) listClusters(ctx context.Context) (clusters []*clusterObjects, _ error) {
	namespaces, err := searchEach(ctx, []string{"", backupformat.ArchiveRoot}, func(root string) ([]string, error) {
		return r.Store.ListDirectories(ctx, root)
	})
	if err != nil {
		return nil, err
	}

	namespaces = slices.DeleteFunc(namespaces, func(dir string) bool { return dir == backupformat.ArchiveRoot })
	objects, err := searchEach(ctx, namespaces, func(dir string) ([]store.Object, error) { return r.listNamespace(ctx, dir) })

	byDir := map[string]*clusterObjects{}
	for _, o := range objects {
		key, isArchive := strings.CutPrefix(o.Key, backupformat.ArchiveRoot)
		dir := path.Dir(key) + "/"
		if byDir[dir] == nil {
			byDir[dir] = &clusterObjects{dir: dir}
			clusters = append(clusters, byDir[dir])
		}
		if isArchive {
			byDir[dir].hasArchive = true
		} else {
			byDir[dir].manifests = append(byDir[dir].manifests, o)
		}
	}
	return clusters, err
}

// listNamespace returns the manifests in the directory of a namespace. For one in the archive, it returns the clusters' directories.
func (r Reader) listNamespace(ctx context.Context, dir string) (objects []store.Object, _ error) {
	if strings.HasPrefix(dir, backupformat.ArchiveRoot) {
		clusters, err := r.Store.ListDirectories(ctx, dir)
		for _, cluster := range clusters {
			objects = append(objects, store.Object{Key: cluster})
		}
		return objects, err
	}

	foreign := 0
	err := r.Store.List(ctx, dir, func(o store.Object) bool {
		switch kind := backupformat.ParseObject(o.Key).Kind; {
		case kind == backupformat.KindOther || strings.Count(o.Key, "/") != 2:
			foreign++
		case kind == backupformat.KindManifest && o.Size <= backupformat.MaxManifestSize:
			objects = append(objects, o)
		}
		return foreign < maxForeignObjects
	})
	return objects, err
}

// sampleTimelines returns the record of a cluster's newest readable backup, and of each archived timeline that this does not list.
func (r Reader) sampleTimelines(ctx context.Context, c *clusterObjects) (records []timeline.Record, _ error) {
	slices.SortFunc(c.manifests, func(a, b store.Object) int { return b.ModTime.Compare(a.ModTime) })
	for _, o := range c.manifests[:min(len(c.manifests), maxSamples)] {
		m, err := ReadManifest(ctx, r.Store, backupformat.ParseObject(o.Key).Name)
		if err == nil {
			records = append(records, m.Timeline)
			break
		}
		if err := onlyOutage(ctx, err); err != nil {
			return nil, err
		}
	}
	if !c.hasArchive {
		return records, nil
	}

	dirs, err := r.Store.ListDirectories(ctx, backupformat.ArchiveRoot+c.dir)
	for _, dir := range dirs {
		isListed := func(t timeline.Record) bool {
			return slices.ContainsFunc(t.WithSuperseded(), func(id etcd.ClusterID) bool { return id.String() == path.Base(dir) })
		}
		if !slices.ContainsFunc(records, isListed) {
			record, err := r.sampleArchive(ctx, dir)
			if err := onlyOutage(ctx, err); err != nil {
				return nil, err
			}
			records = append(records, record)
		}
	}
	return records, err
}

// sampleArchive returns the record that a small segment in the directory of a timeline has, or zero.
func (r Reader) sampleArchive(ctx context.Context, dir string) (timeline.Record, error) {
	const maxListed = 100

	var objects []store.Object
	err := r.Store.List(ctx, dir, func(o store.Object) bool {
		objects = append(objects, o)
		return len(objects) < maxListed
	})
	if err != nil {
		return timeline.Record{}, err
	}

	slices.SortFunc(objects, func(a, b store.Object) int { return cmp.Compare(a.Size, b.Size) })
	for _, o := range objects[:min(len(objects), maxSamples)] {
		if name, ok := backupformat.ParseSegmentKey(o.Key); ok {
			stored, err := Reader{Store: r.Store}.readStored(ctx, name)
			if err == nil || onlyOutage(ctx, err) != nil {
				return stored.Timeline, err
			}
		}
	}
	return timeline.Record{}, nil
}

// searchEach calls search for the items in parallel, and joins the results in any order. Only an outage is an error.
func searchEach[T, R any](ctx context.Context, items []T, search func(T) ([]R, error)) (results []R, outage error) {
	var (
		mu      sync.Mutex
		running sync.WaitGroup
	)
	slots := make(chan struct{}, parallelRequests)
	hasFailed := func() bool {
		mu.Lock()
		defer mu.Unlock()
		return outage != nil
	}

	for _, item := range items {
		if slots <- struct{}{}; hasFailed() {
			break
		}
		running.Go(func() {
			defer func() { <-slots }()
			found, err := search(item)

			mu.Lock()
			defer mu.Unlock()
			results, outage = append(results, found...), cmp.Or(outage, onlyOutage(ctx, err))
		})
	}
	running.Wait()
	return results, outage
}
