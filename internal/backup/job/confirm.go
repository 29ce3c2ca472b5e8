package job

import (
	"context"
	"log/slog"
	"slices"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/etcdclient"
)

// etcd does not notice a byte that changes on a disk, and serves it. So the member
// that is read is one whose keys another voter has too.

// witness is a voter and the hash that it gave of its keys.
type witness struct {
	member etcdclient.MemberStatus
	hash   etcdclient.HashKV
}

// against reports whether two have other keys. Hashes from before and after a
// compaction cannot be compared.
func (w witness) against(o witness) bool {
	return w.hash.CompactRevision == o.hash.CompactRevision && w.hash.Hash != o.hash.Hash
}

// comparisons is how often members are asked where each time a compaction comes in between.
const comparisons = 3

// chooseConfirmed returns the member that is read, and another one that has the same keys. That one
// is nil where nobody else can tell, or o.Survivor allows to read a member that nobody agrees with.
func chooseConfirmed(ctx context.Context, source Source, o SaveOptions) (witness, *witness, error) {
	for round := 1; ; round++ {
		voters, err := choose(ctx, source, o.Cluster.ID, o.Survivor)
		if err != nil {
			return witness{}, nil, err
		}
		asked := &hashes{source: source, revision: voters[0].Revision}
		read, by, err := confirm(ctx, asked, voters, o.Survivor, o.Log)
		if by != nil || !asked.compacted || round == comparisons {
			return read, by, err
		}
	}
}

// confirm compares the hashes of voters, in their order, until two agree. The first two hash at the same time.
func confirm(ctx context.Context, asked *hashes, voters []etcdclient.MemberStatus, survivor bool, log *slog.Logger) (witness, *witness, error) {
	if len(voters) > 1 && line(voters[0].Version) == line(voters[1].Version) {
		asked.begin(ctx, voters[1])
	}
	hash, err := asked.of(ctx, voters[0])
	for err != nil && len(voters) > 1 && ctx.Err() == nil { // one that cannot read its keys holds up no backup
		log.Warn("a member does not say what keys it has, and another one is read", "member", voters[0].ID.String(), "error", err.Error())
		voters = voters[1:]
		hash, err = asked.of(ctx, voters[0])
	}
	first := voters[0]
	if err != nil {
		return witness{}, nil, backupformat.SnapshotFailed.Errorf("hash the keys of member %s: %w", first.ID, err)
	}
	heard := []witness{{first, hash}}
	for _, other := range voters[1:] {
		if line(other.Version) != line(first.Version) {
			continue
		}
		hash, err := asked.of(ctx, other)
		if err != nil {
			log.Warn("a member does not say what keys it has", "member", other.ID.String(), "error", err.Error())
			continue
		}
		if hash.CompactRevision != heard[0].hash.CompactRevision {
			asked.compacted = true
			log.Warn("a compaction came between the hashes of two members", "member", other.ID.String(), "revision", asked.revision)
			if again, err := asked.of(ctx, first); err == nil {
				heard[0].hash = again
			}
		}
		if i := slices.IndexFunc(heard, func(w witness) bool { return w.hash == hash }); i >= 0 {
			return heard[i], &witness{other, hash}, nil
		}
		heard = append(heard, witness{other, hash})
	}
	for _, w := range heard[1:] {
		if heard[0].against(w) && !survivor {
			return witness{}, nil, backupformat.KeysDiffer.Errorf("the keys of members %s and %s differ at revision %d, and no two members agree: nobody knows which are right. The condition Ready of the EtcdCluster says what to do; spec.withoutQuorum: true saves what one of them has",
				first.Name, w.member.Name, asked.revision)
		}
	}
	return heard[0], nil, nil
}

// line is a release line, such as 3.7.
func line(version string) string {
	v, err := etcd.ParseVersion(version)
	if err != nil {
		return version
	}
	return v.Line()
}
