package backupformat

import (
	"cmp"
	"fmt"
	"path"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// ArchiveRoot is the directory of all segments. No namespace can have this name.
const ArchiveRoot = "archive.v1/"

// ArchiveDir returns the directory of a cluster's segments, with a final slash.
func ArchiveDir(namespace, cluster string) string {
	return path.Join(ArchiveRoot, namespace, cluster) + "/"
}

// SegmentName is the parsed key of a segment. A listing alone therefore shows periods, gaps and the rate of changes.
type SegmentName struct {
	Namespace, Cluster string
	Timeline           etcd.ClusterID
	// The segment has the revisions after After, up to and including Last. They are equal if the cluster was idle.
	After, Last int64
	// Time is that of the segment's last mark, in UTC and whole milliseconds. A segment without marks, which is written
	// while the archiver catches up, repeats the time of the previous one.
	Time time.Time
	// Puts and Deletes count the records.
	Puts, Deletes int64
	ScheduleUID   string
}

const segmentTimeLayout = "20060102T150405.000Z"

// Base returns AFTER-LAST.TIME.PUTS-DELETES.SCHEDULE-UID.seg, which is the segment's name in exclude. It has at most 143 characters.
func (n SegmentName) Base() string {
	return fmt.Sprintf("%d-%d.%s.%d-%d.%s.seg", n.After, n.Last, n.Time.UTC().Format(segmentTimeLayout), n.Puts, n.Deletes, n.ScheduleUID)
}

// Key returns the key of the segment, relative to the store's prefix.
func (n SegmentName) Key() string {
	return ArchiveDir(n.Namespace, n.Cluster) + n.Timeline.String() + "/" + n.Base()
}

var (
	segmentDirPattern  = regexp.MustCompile(`^archive\.v1/([-a-z0-9]{1,63})/([-a-z0-9]{1,63})/([0-9a-f]+)/$`)
	scheduleUIDPattern = regexp.MustCompile(`^[-a-z0-9]{1,36}$`)
)

// ParseSegmentKey is the inverse of Key. It returns false for any other object, which must never be deleted.
func ParseSegmentKey(key string) (SegmentName, bool) { return new(SegmentKeyParser).Parse(key) }

// SegmentKeyParser is ParseSegmentKey for the keys of a listing. It checks their directory and their schedule only when those change,
// and its results share the memory of those strings. The zero value is ready for use.
type SegmentKeyParser struct {
	dir  string
	last SegmentName
}

// Parse is ParseSegmentKey.
func (p *SegmentKeyParser) Parse(key string) (SegmentName, bool) {
	dir, base := path.Split(key)
	if dir != p.dir || dir == "" {
		parts := segmentDirPattern.FindStringSubmatch(dir)
		if parts == nil {
			return SegmentName{}, false
		}
		id, _ := strconv.ParseUint(parts[3], 16, 64)
		if etcd.ClusterID(id).String() != parts[3] {
			return SegmentName{}, false
		}
		p.dir, p.last.Namespace, p.last.Cluster, p.last.Timeline = dir, parts[1], parts[2], etcd.ClusterID(id)
	}

	fields := strings.Split(base, ".") // The time has a dot too.
	if len(fields) != 6 {
		return SegmentName{}, false
	}
	if uid := fields[4]; uid != p.last.ScheduleUID || uid == "" {
		if !scheduleUIDPattern.MatchString(uid) {
			return SegmentName{}, false
		}
		p.last.ScheduleUID = uid
	}

	// The comparison with base detects all errors of parsing.
	n := p.last
	n.After, n.Last = parsePair(fields[0])
	n.Time, _ = time.Parse(segmentTimeLayout, fields[1]+"."+fields[2])
	n.Puts, n.Deletes = parsePair(fields[3])
	return n, n.After <= n.Last && n.Base() == base
}

// parsePair parses two numbers that are not negative, with a hyphen between them.
func parsePair(text string) (int64, int64) {
	first, second, _ := strings.Cut(text, "-")
	a, _ := strconv.ParseUint(first, 10, 63)
	b, _ := strconv.ParseUint(second, 10, 63)
	return int64(a), int64(b)
}

// Compare orders segments by cluster and timeline, and then as a merge reads them.
func (n SegmentName) Compare(o SegmentName) int {
	if n.Namespace != o.Namespace || n.Cluster != o.Cluster {
		return cmp.Or(cmp.Compare(n.Namespace, o.Namespace), cmp.Compare(n.Cluster, o.Cluster))
	}
	if order := cmp.Or(cmp.Compare(n.Timeline, o.Timeline), cmp.Compare(n.After, o.After), cmp.Compare(n.Last, o.Last)); order != 0 {
		return order
	}
	return cmp.Or(n.Time.Compare(o.Time), cmp.Compare(n.ScheduleUID, o.ScheduleUID))
}

// Point is the state that a backup and the archive after it have reached. With the name of that backup, it selects the
// same bytes again after the archive has grown.
type Point struct {
	Revision int64 `json:"revision"`
	// Time is when the cluster was at Revision, in whole milliseconds. For a target that was a revision, it is that of the nearest mark.
	Time time.Time `json:"time"`
	// LastSegment is SegmentName.Base of the last segment that is needed. It is empty if the backup alone has Revision.
	LastSegment string `json:"lastSegment,omitempty"`
	// Segments is the number of segments that are needed.
	Segments int `json:"segments,omitempty"`
	// OtherHistory names, without its directory, the newest backup that has another history of the timeline. It selects nothing.
	OtherHistory string `json:"otherHistory,omitempty"`
}

// Period is a part of a timeline in which every revision can be restored. It begins with a backup.
type Period struct {
	From          time.Time `json:"from"`
	To            time.Time `json:"to"`
	FirstRevision int64     `json:"firstRevision"`
	LastRevision  int64     `json:"lastRevision"`
}

// FormatMoment returns a time as the field at and the flag --at accept it.
func FormatMoment(t time.Time) string { return t.UTC().Format(time.RFC3339Nano) }
