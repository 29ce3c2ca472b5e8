//go:build !etcd35

package etcdline

import (
	"flag"
	"os"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/client/pkg/v3/fileutil"
	"go.etcd.io/etcd/client/pkg/v3/types"
	"go.etcd.io/etcd/server/v3/embed"
	"go.etcd.io/etcd/server/v3/etcdserver"
	"go.etcd.io/etcd/server/v3/etcdserver/api/membership"
	"go.etcd.io/etcd/server/v3/etcdserver/cindex"
	"go.etcd.io/etcd/server/v3/storage"
	"go.etcd.io/etcd/server/v3/storage/backend"
	"go.etcd.io/etcd/server/v3/storage/mvcc"
	"go.etcd.io/etcd/server/v3/storage/schema"
	etcdwal "go.etcd.io/etcd/server/v3/storage/wal"
	"go.etcd.io/etcd/server/v3/storage/wal/walpb"
	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/tracker"
	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// What etcd 3.6 and 3.7 have in common and 3.5 has not.

type (
	// RaftStatus is raft's own view of the member and its followers.
	RaftStatus = raft.Status
	// RaftProgress is how far one follower has come.
	RaftProgress = tracker.Progress
	// WALFile is a write-ahead log that is open to write.
	WALFile = etcdwal.WAL
	// ReadTx reads from the database that etcd has open.
	ReadTx = backend.ReadTx
	// Backend is that database.
	Backend = backend.Backend
)

const (
	Replicating  = tracker.StateReplicate
	DefaultQuota = storage.DefaultQuotaBytes

	// MembersAreReplayed: etcd takes its members from the database, and so knows them as
	// soon as it has started.
	MembersAreReplayed = false
)

// ErrCompacted says that a revision is no longer in the history.
var ErrCompacted = mvcc.ErrCompacted

var (
	// KeyRecords is the bucket of the keys' records.
	KeyRecords = schema.Key
	// MetaKeys is the bucket of what is known of all keys.
	MetaKeys = schema.Meta
)

var (
	// CreateWAL makes a write-ahead log that holds its metadata.
	CreateWAL = etcdwal.Create
	// RepairWAL cuts off a torn tail.
	RepairWAL = etcdwal.Repair

	walSnapshots, walOpen = etcdwal.ValidSnapshotEntries, etcdwal.Open
)

// SetHashRevision names the revision in etcd's answer.
func SetHashRevision(answer *etcdserverpb.HashKVResponse, revision int64) {
	answer.HashRevision = revision
}

// WriteDatabase writes the members, and that their entries are applied.
// etcd's storage code panics where it cannot write; the caller's process then
// ends, having promised nothing, and the same authorization begins anew.
func WriteDatabase(path string, cluster *membership.RaftCluster, applied uint64, log *zap.Logger) {
	db := backend.NewDefaultBackend(log, path)
	schema.CreateMetaBucket(db.BatchTx())
	cluster.SetBackend(schema.NewMembershipBackend(log, db))
	for _, m := range cluster.Members() {
		cluster.AddMember(m, membership.ApplyBoth)
	}
	cindex.UpdateConsistentIndexForce(db.BatchTx(), applied, firstTerm)
	_ = db.Close() // commits and syncs; its failure is a panic
}

// etcdsDecoder is etcd's own.
type etcdsDecoder struct{ etcdwal.Decoder }

// NewWALDecoder reads the segments of a write-ahead log.
func NewWALDecoder(segments []*os.File) WALDecoder {
	readers := make([]fileutil.FileReader, len(segments))
	for i, f := range segments {
		readers[i] = fileutil.NewFileReader(f)
	}
	return etcdsDecoder{etcdwal.NewDecoder(readers...)}
}

func (d etcdsDecoder) Next() (WALRecord, error) {
	var r walpb.Record
	if err := d.Decode(&r); err != nil {
		return WALRecord{}, err
	}
	return recordOf(&r), nil
}

// MemberID is the member's own ID.
func MemberID(s *etcdserver.EtcdServer) types.ID { return s.MemberID() }

// StorageVersion is the release line that the data has the form of; empty if unknown.
func StorageVersion(s *etcdserver.EtcdServer) string {
	if v := s.StorageVersion(); v != nil {
		return etcd.Version{Major: int(v.Major), Minor: int(v.Minor)}.Line()
	}
	return ""
}

// TransferLeadership leaves the choice of the successor to etcd.
func TransferLeadership(s *etcdserver.EtcdServer) error { return s.TryTransferLeadershipOnShutdown() }

// AddFlags defines etcd's own flags.
func AddFlags(c *embed.Config, set *flag.FlagSet) { c.AddFlags(set) }
