//go:build !etcd35

package etcdline

import (
	"context"
	"flag"
	"os"
	"time"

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

// This file holds the code that etcd 3.6 and 3.7 share.

type (
	// RaftStatus is raft's own view of the member and its followers.
	RaftStatus = raft.Status
	// RaftProgress is the replication progress of one follower.
	RaftProgress = tracker.Progress
	// WALFile is a write-ahead log that is open for writing.
	WALFile = etcdwal.WAL
	// ReadTx reads from the database that etcd has open.
	ReadTx = backend.ReadTx
	// Backend is etcd's open database.
	Backend = backend.Backend
	// Bucket names a bucket of that database.
	Bucket = backend.Bucket

	memoryStorage = raft.MemoryStorage
	rangeOptions  = mvcc.RangeOptions
)

const (
	Replicating  = tracker.StateReplicate
	DefaultQuota = storage.DefaultQuotaBytes

	// MembersAreReplayed is false because etcd reads its members from the database, and so knows them as soon as it
	// has started.
	MembersAreReplayed = false
)

// ErrCompacted means that a revision is no longer in the history.
var ErrCompacted = mvcc.ErrCompacted

var (
	// KeyBucket holds the revisions of all keys.
	KeyBucket = schema.Key
	// MetaBucket holds the metadata of the key space.
	MetaBucket = schema.Meta
	// AuthBucket holds the auth revision.
	AuthBucket = schema.Auth
	// UsersBucket holds the users, by name.
	UsersBucket = schema.AuthUsers
	// RolesBucket holds the roles, by name.
	RolesBucket = schema.AuthRoles
	// LeaseBucket holds the leases, by ID.
	LeaseBucket = schema.Lease
)

var (
	// CreateWAL creates a write-ahead log with the given metadata.
	CreateWAL = etcdwal.Create
	// RepairWAL truncates a torn write at the end of the WAL.
	RepairWAL = etcdwal.Repair

	walSnapshots, walOpen = etcdwal.ValidSnapshotEntries, etcdwal.Open
)

// SetHashRevision sets the hashed revision in a HashKV response.
func SetHashRevision(response *etcdserverpb.HashKVResponse, revision int64) {
	response.HashRevision = revision
}

// WriteDatabase creates a database with the members and marks their entries as applied.
//
// etcd's storage code panics if it cannot write. The process then exits before the member has voted, and the same
// authorization can start over.
func WriteDatabase(path string, cluster *membership.RaftCluster, applied uint64, log *zap.Logger) {
	db := backend.NewDefaultBackend(log, path)
	schema.CreateMetaBucket(db.BatchTx())
	cluster.SetBackend(schema.NewMembershipBackend(log, db))
	for _, m := range cluster.Members() {
		cluster.AddMember(m, membership.ApplyBoth)
	}
	cindex.UpdateConsistentIndexForce(db.BatchTx(), applied, firstTerm)
	_ = db.Close() // commits and syncs; panics on failure
}

// upstreamDecoder adapts etcd's decoder to WALDecoder.
type upstreamDecoder struct{ etcdwal.Decoder }

// NewWALDecoder returns a decoder for the segments of a write-ahead log.
func NewWALDecoder(segments []*os.File) WALDecoder {
	readers := make([]fileutil.FileReader, len(segments))
	for i, f := range segments {
		readers[i] = fileutil.NewFileReader(f)
	}
	return upstreamDecoder{etcdwal.NewDecoder(readers...)}
}

func (d upstreamDecoder) Next() (WALRecord, error) {
	var r walpb.Record
	if err := d.Decode(&r); err != nil {
		return WALRecord{}, err
	}
	return convertRecord(&r), nil
}

// MemberID returns the server's member ID.
func MemberID(s *etcdserver.EtcdServer) types.ID { return s.MemberID() }

// StorageVersion returns the storage version as a release line, or "" if it is unknown.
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

// FinishFlags does nothing, because the allowed flags need no step between parsing and validation.
func FinishFlags(*embed.Config, *flag.FlagSet) error { return nil }

// NewConfig returns the defaults of etcd. In 3.6, only etcd's main sets the duration above which a request is logged as slow.
func NewConfig() *embed.Config {
	c := embed.NewConfig()
	c.WarningUnaryRequestDuration = embed.DefaultWarningUnaryRequestDuration
	return c
}

// SetCompactionPace sets the revisions in one batch of a compaction, and the pause after it.
func SetCompactionPace(c *embed.Config, batchLimit int, sleepInterval time.Duration) {
	c.CompactionBatchLimit, c.CompactionSleepInterval = batchLimit, sleepInterval
}

// CheckUpgrade returns "", because no data of etcd 3.6 or 3.7 is known to block a change of the release line.
func CheckUpgrade(context.Context, *etcdserver.EtcdServer, string) string { return "" }
