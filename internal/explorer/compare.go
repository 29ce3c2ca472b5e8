package explorer

import (
	"cmp"
	"errors"
	"time"

	"github.com/quorate/quorate/internal/explorer/keyspace"
)

// Snapshot describes a target that is a file.
type Snapshot struct {
	Revision int64 `json:"revision"`
	Keys     int64 `json:"keys"`
	Size     int64 `json:"size"`
	// Verified is true if the file has a checksum. A file with a wrong checksum is not opened.
	Verified bool `json:"verified"`
	// TakenAt is known only for a backup, and for a state from the archive.
	TakenAt time.Time `json:"takenAt,omitzero"`
	// NewerBackup is the name of the newest EtcdBackup of the same cluster, if that is newer than this one.
	NewerBackup string `json:"newerBackup,omitempty"`
	// Cluster is the ID of the target to compare with. It is empty if there is none.
	Cluster string `json:"cluster,omitempty"`
}

// KeyState tells what has happened to a key since a snapshot.
type KeyState string

// These are the values of KeyState. Only values are compared, because a restore or a rewrite changes revisions.
const (
	KeyDeleted   KeyState = "deleted"
	KeyChanged   KeyState = "changed"
	KeyCreated   KeyState = "created"
	KeyUnchanged KeyState = "unchanged"
)

// Difference is a key that differs between a snapshot and a cluster.
type Difference struct {
	Key   string   `json:"key"`
	State KeyState `json:"state"`
	// Modified is the key's mod revision in the cluster, or 0 if it was deleted.
	Modified int64 `json:"modified"`
	// Leased is true if the key has a lease on either side.
	Leased bool `json:"leased,omitempty"`
}

// CompareLine reports the progress of a comparison.
type CompareLine struct {
	// Differences were found since the previous line. Counts covers all keys so far, also those that are not listed.
	Differences []Difference     `json:"differences,omitempty"`
	Counts      map[KeyState]int `json:"counts"`
	// Revision is the revision of the cluster. Only the last line of a complete comparison has it.
	Revision int64 `json:"revision,omitempty"`
	// HistoryFrom is the oldest revision that the cluster has. It is set with Revision, if the cluster's history has states that are
	// newer than the snapshot file.
	HistoryFrom int64 `json:"historyFrom,omitempty"`
}

const (
	maxComparisons = 2
	// maxDifferences limits the listed keys of each state, so that new keys cannot displace the deleted ones.
	maxDifferences        = 10_000
	compareReportInterval = 250 * time.Millisecond
)

// serveCompare streams the keys under a prefix that differ from a snapshot, or from a past revision. It sends no values.
func (c *call) serveCompare() error {
	ctx, p := c.r.Context(), c.params()
	prefix := p.decoded("prefix")
	snapshot, err := c.resolvePastOrPresent(p.query.Get("snapshot"), PermissionRead)
	if err = cmp.Or(p.err, err); err != nil {
		return err
	}
	isOwnPast := snapshot.pastRevision != 0 && snapshot.ID == c.resolved.ID
	if snapshot.Snapshot == nil && !isOwnPast { // A comparison with a writable cluster could confirm a guess of a masked value.
		return Errorf(CodeInvalid, "%q is not a snapshot.", snapshot.ID)
	}
	finish, err := c.limits.acquire("comparisons", c.resolved.ID, maxComparisons)
	if err != nil {
		return err
	}
	defer finish()
	source, release, err := c.connections.acquire(ctx, snapshot)
	if err != nil {
		return err
	}
	defer release(true)
	c.audit("list", prefix)
	revisions, _ := c.FindRevisions(ctx, prefix) // Without a quorum, the comparison uses the revision of one member.
	line, err := c.streamDifferences(snapshot.selectKeys(source), c.At(revisions.Current), prefix)
	switch err = snapshot.explainCompaction(err); {
	case errors.Is(err, keyspace.ErrCompacted) && isOwnPast && snapshot.Archive == nil:
		return Errorf(CodeCompacted, "etcd has compacted revision %d. Open History to see the revisions that it has, or open a backup.", snapshot.pastRevision)
	case errors.Is(err, keyspace.ErrCompacted):
		return Errorf(CodeCompacted, "etcd compacted revision %d during the comparison. Nothing was written. Compare again, or choose a longer prefix.",
			line.Revision)
	case err != nil:
		return err
	case !isOwnPast && max(revisions.Oldest, snapshot.Snapshot.Revision+1) < revisions.Current:
		line.HistoryFrom = revisions.Oldest
	}
	return c.sendLine(line)
}

// streamDifferences sends all lines of a comparison except the last, which it returns.
func (c *call) streamDifferences(before, after *keyspace.Client, prefix string) (line CompareLine, err error) {
	line.Counts = map[KeyState]int{}
	sentAt := time.Now()
	line.Revision, err = keyspace.Compare(c.r.Context(), before, after, prefix, func(before, after keyspace.KeyValue) (err error) {
		// A user who may not reveal a value could replace it with a guess, and learn from the comparison whether that is right.
		isMasked := false
		if !c.resolved.CanReveal && before.Modified != after.Modified {
			if isMasked, err = c.hasSecrets(before.Value); err != nil {
				return err
			}
		}
		if line.add(before, after, isMasked); time.Since(sentAt) < compareReportInterval {
			return nil
		}
		err = c.sendLine(line)
		line.Differences, sentAt = nil, time.Now()
		return err
	})
	return line, err
}

func (l *CompareLine) add(before, after keyspace.KeyValue, assumeChanged bool) {
	state := KeyUnchanged
	switch {
	case after.Key == "":
		state = KeyDeleted
	case before.Key == "":
		state = KeyCreated
	case assumeChanged || before.Value != after.Value:
		state = KeyChanged
	}
	if l.Counts[state]++; state != KeyUnchanged && l.Counts[state] <= maxDifferences {
		key := encodeBase64(cmp.Or(before.Key, after.Key))
		l.Differences = append(l.Differences, Difference{Key: key, State: state, Modified: after.Modified, Leased: before.Lease != 0 || after.Lease != 0})
	}
}
