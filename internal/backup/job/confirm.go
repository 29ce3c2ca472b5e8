package job

import (
	"context"
	"slices"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/etcdclient"
)

// etcd does not detect a byte that is corrupted on disk, and serves it. The snapshot is therefore taken from a member
// whose key hash matches that of another voter.

// voterHash is a voter and the hash of its keys.
type voterHash struct {
	member etcdclient.MemberStatus
	hash   etcdclient.HashKV
}

// conflictsWith reports whether the two voters have different keys. Hashes with different compact revisions cannot be
// compared.
func (v voterHash) conflictsWith(other voterHash) bool {
	return v.hash.CompactRevision == other.hash.CompactRevision && v.hash.Hash != other.hash.Hash
}

// maxCompareRounds limits how often the hashes are compared if a compaction interrupts every comparison.
const maxCompareRounds = 3

// selectConfirmedMember returns the member to take the snapshot from, and a second member with the same key hash. The
// second is nil if no other member has a comparable hash, or if the hashes differ and o.AllowNoQuorum is set.
func selectConfirmedMember(ctx context.Context, source Source, o SaveOptions) (voterHash, *voterHash, error) {
	for round := 1; ; round++ {
		voters, err := selectCandidates(ctx, source, o.Cluster.ID, o.AllowNoQuorum)
		if err != nil {
			return voterHash{}, nil, err
		}
		fetcher := &hashFetcher{source: source, revision: voters[0].Revision}
		selected, confirmedBy, err := findMatchingPair(ctx, fetcher, voters, o)
		if confirmedBy != nil || !fetcher.compacted || round == maxCompareRounds {
			return selected, confirmedBy, err
		}
	}
}

// findMatchingPair compares the hashes of voters, in order, until two match. The first two voters compute their hashes
// concurrently.
func findMatchingPair(ctx context.Context, fetcher *hashFetcher, voters []etcdclient.MemberStatus, o SaveOptions) (voterHash, *voterHash, error) {
	if len(voters) > 1 && etcd.LineOf(voters[0].Version) == etcd.LineOf(voters[1].Version) {
		fetcher.prefetch(ctx, voters[1])
	}
	hash, err := fetcher.fetch(ctx, voters[0])
	for err != nil && len(voters) > 1 && ctx.Err() == nil { // a member that cannot hash its keys must not block the backup
		o.Log.Warn("a member does not say what keys it has, and another one is read", "member", voters[0].ID.String(), "error", err.Error())
		voters = voters[1:]
		hash, err = fetcher.fetch(ctx, voters[0])
	}
	first := voters[0]
	if err != nil {
		return voterHash{}, nil, backupformat.SnapshotFailed.Errorf("hash the keys of member %s: %w", first.ID, err)
	}
	collected := []voterHash{{first, hash}}
	for _, other := range voters[1:] {
		if etcd.LineOf(other.Version) != etcd.LineOf(first.Version) {
			continue
		}
		hash, err := fetcher.fetch(ctx, other)
		if err != nil {
			o.Log.Warn("a member does not say what keys it has", "member", other.ID.String(), "error", err.Error())
			continue
		}
		if hash.CompactRevision != collected[0].hash.CompactRevision {
			fetcher.compacted = true
			o.Log.Warn("a compaction came between the hashes of two members", "member", other.ID.String(), "revision", fetcher.revision)
			if newHash, err := fetcher.fetch(ctx, first); err == nil {
				collected[0].hash = newHash
			}
		}
		if i := slices.IndexFunc(collected, func(w voterHash) bool { return w.hash == hash }); i >= 0 {
			reportDifferences(collected[i], collected, o)
			return collected[i], &voterHash{other, hash}, nil
		}
		collected = append(collected, voterHash{other, hash})
	}
	for _, w := range collected[1:] {
		if collected[0].conflictsWith(w) && !o.AllowNoQuorum {
			return voterHash{}, nil, backupformat.KeysDiffer.Errorf("the keys of members %s and %s differ at revision %d, and no two members agree",
				first.Name, w.member.Name, fetcher.revision)
		}
	}
	return collected[0], nil, nil
}

// reportDifferences reports the members whose keys differ from the confirmed ones.
func reportDifferences(confirmed voterHash, all []voterHash, o SaveOptions) {
	for _, other := range all {
		if !confirmed.conflictsWith(other) {
			continue
		}

		o.Log.Warn("a member has other keys than the two that agree", "member", other.member.ID.String(), "name", other.member.Name)
		if o.OnDifference != nil {
			o.OnDifference(other.member.Name)
		}
	}
}
