package job

import (
	"fmt"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/timeline"
)

// site is a cluster that runs on one timeline, and writes to the store of a history. Its records are made as the operator makes them.
type site struct {
	*history
	dir    string
	record timeline.Record
}

func (h *history) startSite(dir string, id etcd.ClusterID) site {
	return site{h, dir, timeline.Origin{Request: timeline.Request{Kind: "EtcdCluster"}}.Begin(id, 0)}
}

// revision is the revision of all of the site's backups and idle segments.
func (s site) revision() int64 { return s.record.FirstRevision + 4 }

func (s site) fork(hour int, id etcd.ClusterID, dir string, origin timeline.Origin) site {
	origin.Parent, origin.MinRevision = &s.record, timeline.MinRevision(atHour(hour), s.revision())
	return site{s.history, dir, origin.Begin(id, s.revision())}
}

// bootstrapAt returns a new cluster that starts with the data of s.
func (s site) bootstrapAt(hour int, id etcd.ClusterID, dir string) site {
	return s.fork(hour, id, dir, timeline.Origin{Request: timeline.Request{Kind: "EtcdCluster"}})
}

// restoreAt returns s after an in-place restore of the data of source.
func (s site) restoreAt(hour int, id etcd.ClusterID, source site) site {
	return source.fork(hour, id, s.dir, timeline.Origin{Replaces: s.record.WithSuperseded(), Request: timeline.Request{Kind: "EtcdRestore"}})
}

func (s site) moveTo(id etcd.ClusterID, dir string) site {
	origin := timeline.Origin{Replaces: s.record.WithSuperseded(), Request: timeline.Request{Kind: "EtcdCluster"}}
	return site{s.history, dir, origin.Begin(id, s.revision())}
}

func (s site) names() (namespace, cluster string) {
	namespace, cluster, _ = strings.Cut(strings.TrimSuffix(s.dir, "/"), "/")
	return namespace, cluster
}

// backUp stores a backup that is named after its hour.
func (s site) backUp(hour int) backupformat.Manifest {
	o := newSaveOptions(backupformat.Name(fmt.Sprintf("%sh%d", s.dir, hour)))
	o.Cluster.Namespace, o.Cluster.Name = s.names()
	o.Identities, o.Stream.Recipients = s.ids, s.recipients

	m := mustSave(s.t, newThreeMemberCluster(), s.st, o).Manifest
	m.CreatedAt, m.Timeline, m.Cluster.ID, m.Revision, m.HashKV.Revision = atHour(hour), s.record, s.record.ID.String(), s.revision(), s.revision()
	m.Sign(s.signer)
	s.putManifest(hour, m)
	return m
}

// archive stores a segment that ends half an hour after an hour, and has the given number of writes.
func (s site) archive(hour int, writes int64) backupformat.SegmentName {
	return s.archiveAt(atHour(hour).Add(30*time.Minute), s.revision(), writes)
}

// archiveFromStart stores the first segment of a timeline, which needs no backup of its own.
func (s site) archiveFromStart(hour int) {
	s.archiveAt(atHour(hour).Add(30*time.Minute), s.record.FirstRevision, s.revision()-s.record.FirstRevision)
}

func (s site) archiveAt(end time.Time, after, writes int64) backupformat.SegmentName {
	a := archived{history: s.history, timeline: s.record, value: "genuine"}
	segment := a.newSegment(after, after+writes, 0)
	segment.Name.Namespace, segment.Name.Cluster = s.names()
	segment.Name.Time, segment.Name.Puts = end, writes
	segment.Marks = segment.Marks[len(segment.Marks)-1:]
	segment.Marks[0].UnixMilli = segment.Name.Time.UnixMilli()
	a.putSegment(segment)
	return segment.Name
}

// run stores a backup, and an idle segment half an hour later.
func (s site) run(hour int) site {
	s.backUp(hour)
	s.archive(hour, 0)
	return s
}
