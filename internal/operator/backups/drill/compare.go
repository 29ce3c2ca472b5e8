package drill

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
)

// Hash is etcd's hash of all keys and their history up to a revision. It excludes compacted history, so hashes are
// comparable only if their compact revisions are equal.
type Hash struct {
	Revision, CompactRevision int64
	Hash                      uint32
}

// Comparison holds the expected and the observed hashes of a drill. The drill restores the backup exactly: with its
// history, and without raising the revision.
type Comparison struct {
	// ExpectedHash is the hash that the source cluster reported during the backup, or nil if it is unknown.
	ExpectedHash *Hash
	// BackupSHA256 is the checksum of the snapshot that was backed up, and RestoredSHA256 that of the snapshot from
	// which the members started. Each is empty if unknown.
	BackupSHA256, RestoredSHA256 string
	// Selected is true if the drill selected its backup in the store, as the source cluster's spec.bootstrap would.
	Selected bool
	// MemberHashes has the hash of each member at the expected revision, by name. It is empty if ExpectedHash is nil.
	MemberHashes map[string]Hash
	// Behind is true if a member's last revision is below the expected revision, so that data is missing.
	Behind bool
	// Compacted is true if a member's history starts after the expected revision.
	Compacted bool
	// VerifiedSegments counts the segments of the archive that the Job has verified and merged.
	VerifiedSegments int64
}

// evaluate returns the result of the drill and its message. The result is NotComparable if no member reported a hash,
// or if a member has a different compact revision than the source cluster had.
func (c Comparison) evaluate(backup, store string, duration time.Duration) (Result, message.Message) {
	summary := fmt.Sprintf("EtcdBackup %q was restored into a cluster that served after %s", backup, duration)
	distrust := []advice.Advice{advice.AuditStoreWriters, advice.MakeNewBackup.With("store", store)}
	switch {
	case c.Selected && c.BackupSHA256 != "" && c.BackupSHA256 != c.RestoredSHA256:
		return Different, message.Newf("spec.bootstrap of the cluster restored another backup than EtcdBackup %q, the newest. "+
			"The drill runs again when spec.bootstrap changes", backup).
			Advise(advice.ListStoredBackups.With("store", store))
	case c.BackupSHA256 != "" && c.RestoredSHA256 != "" && c.BackupSHA256 != c.RestoredSHA256:
		return Different, message.Newf("%s, but from another snapshot: its SHA-256 is %s, and %s was backed up",
			summary, c.RestoredSHA256, c.BackupSHA256).Advise(distrust...)
	case c.ExpectedHash == nil:
		return NotComparable, message.New(summary + ". There is nothing to compare with, because the EtcdBackup is gone or has no hash in its status. " +
			"The next drill tries the newest backup")
	case c.Behind:
		return Different, message.Newf("%s, but its data does not reach revision %d, up to which everything was backed up",
			summary, c.ExpectedHash.Revision).Advise(distrust...)
	case c.Compacted:
		return NotComparable, message.Newf("%s. Its history begins only after revision %d, at which the keys of the backed up cluster were hashed: "+
			"it was compacted just then, and nothing can be compared. The next drill tries the newest backup then.", summary, c.ExpectedHash.Revision)
	case len(c.MemberHashes) == 0:
		return NotComparable, message.New(summary + ". No member has reported the hash of its keys")
	}
	for _, name := range slices.Sorted(maps.Keys(c.MemberHashes)) {
		actual := c.MemberHashes[name]
		switch {
		case actual.CompactRevision != c.ExpectedHash.CompactRevision:
			return NotComparable, message.Newf("%s. Its history begins at revision %d, and that of the backed up cluster began at %d as its keys were hashed: "+
				"it was compacted just then, and nothing can be compared. The next drill tries the newest backup then.",
				summary, actual.CompactRevision, c.ExpectedHash.CompactRevision)
		case actual != *c.ExpectedHash:
			return Different, message.Newf("%s, but with other data: up to revision %d the hash of its keys and their history is %d on member %s, "+
				"and was %d in the cluster that was backed up", summary, c.ExpectedHash.Revision, actual.Hash, name, c.ExpectedHash.Hash).Advise(distrust...)
		}
	}
	return Equal, message.Newf("%s, and up to revision %d its keys and their history are those that were backed up.", summary, c.ExpectedHash.Revision)
}
