package explorer

import (
	"cmp"
	"errors"
	"slices"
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
	// MemberIDs lists the members that the cluster had when the snapshot was taken. A snapshot records no cluster ID.
	MemberIDs []uint64 `json:"-"`
}

// KeyState tells what has happened to a key since a snapshot.
type KeyState string

// These are the values of KeyState. Only values and leases are compared, because a restore or a rewrite changes revisions.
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
	// IsOtherCluster is set with Revision, if none of the members in the snapshot file is a member of the cluster.
	IsOtherCluster bool `json:"otherCluster,omitempty"`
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
	case isOwnPast:
		return c.sendLine(line)
	}

	line.IsOtherCluster = c.isOtherCluster(snapshot.Snapshot)
	if max(revisions.Oldest, snapshot.Snapshot.Revision+1) < revisions.Current {
		line.HistoryFrom = revisions.Oldest
	}
	return c.sendLine(line)
}

// isOtherCluster is false if the members of either side are unknown.
func (c *call) isOtherCluster(snapshot *Snapshot) bool {
	members := c.ListMemberIDs(c.r.Context())
	hasCommonMember := slices.ContainsFunc(members, func(id uint64) bool { return slices.Contains(snapshot.MemberIDs, id) })
	return len(members) > 0 && len(snapshot.MemberIDs) > 0 && !hasCommonMember
}

// streamDifferences sends all lines of a comparison except the last, which it returns.
func (c *call) streamDifferences(before, after *keyspace.Client, prefix string) (line CompareLine, err error) {
	line.Counts = map[KeyState]int{}
	var pending []revertFacts
	sentAt := time.Now()

	revision, skipped, err := keyspace.CompareChanges(c.r.Context(), before, after, prefix, func(before, after keyspace.KeyValue) error {
		facts, err := c.compareKey(before, after)
		if err != nil {
			return err
		}

		pending = append(pending, facts)
		isReportDue := time.Since(sentAt) >= compareReportInterval
		if isReportDue || len(pending) == maxBatchWrites {
			err, pending = c.addDifferences(&line, pending), pending[:0]
		}
		if err == nil && isReportDue {
			err = c.sendLine(line)
			line.Differences, sentAt = nil, time.Now()
		}
		return err
	})
	if line.Revision = revision; err != nil {
		return line, err
	}

	if skipped > 0 {
		line.Counts[KeyUnchanged] += skipped
	}
	err = c.addDifferences(&line, pending)
	return line, err
}

func (c *call) compareKey(before, after keyspace.KeyValue) (revertFacts, error) {
	facts := newRevertFacts(cmp.Or(before.Key, after.Key), before, after, after.Modified)
	if c.resolved.CanReveal || before.Modified == after.Modified {
		return facts, nil
	}

	// A user who may not reveal a value could replace it with a guess, and learn from the comparison whether that is right.
	isMasked, err := c.hasSecrets(before.Value)
	facts.hasSameValue = facts.hasSameValue && !isMasked
	return facts, err
}

// addDifferences counts and lists keys. It checks a lease only if nothing else differs.
func (c *call) addDifferences(line *CompareLine, keys []revertFacts) error {
	var leases []int64
	for _, f := range keys {
		if f.modified != 0 && f.hasSameValue && f.pastLease != f.currentLease {
			leases = append(leases, f.pastLease)
		}
	}
	ended := endedLeases{}
	if err := ended.check(c.r.Context(), c.Client, leases); err != nil {
		return err
	}

	for _, f := range keys {
		state := KeyChanged
		switch {
		case f.isUnchanged(ended):
			state = KeyUnchanged
		case f.modified == 0:
			state = KeyDeleted
		case !f.existed:
			state = KeyCreated
		}

		if line.Counts[state]++; state != KeyUnchanged && line.Counts[state] <= maxDifferences {
			isLeased := f.pastLease != 0 || f.currentLease != 0
			line.Differences = append(line.Differences, Difference{Key: encodeBase64(f.key), State: state, Modified: f.modified, Leased: isLeased})
		}
	}
	return nil
}
