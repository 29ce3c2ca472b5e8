//go:build etcd35

package etcdline

import (
	"context"
	"fmt"
	"net/http"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/client/pkg/v3/types"
	"go.etcd.io/etcd/raft/v3"
	"go.etcd.io/etcd/raft/v3/raftpb"
	"go.etcd.io/etcd/raft/v3/tracker"
	"go.etcd.io/etcd/server/v3/etcdserver"
	"go.etcd.io/etcd/server/v3/etcdserver/api/membership"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v2store"
	"go.etcd.io/etcd/server/v3/etcdserver/cindex"
	"go.etcd.io/etcd/server/v3/mvcc"
	"go.etcd.io/etcd/server/v3/mvcc/backend"
	"go.etcd.io/etcd/server/v3/mvcc/buckets"
	etcdwal "go.etcd.io/etcd/server/v3/wal"
	"go.etcd.io/etcd/server/v3/wal/walpb"
	"go.uber.org/zap"
)

// This file adapts etcd 3.5, which has raft in the etcd repository and keeps its members in a v2 store in addition to
// the database.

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
	raftChange    = raftpb.ConfChange
	raftEntry     = raftpb.Entry
	raftHardState = raftpb.HardState
	raftMessage   = raftpb.Message
	snapshotMark  = walpb.Snapshot
)

const (
	Replicating  = tracker.StateReplicate
	DefaultQuota = etcdserver.DefaultQuotaBytes

	addNode           = raftpb.ConfChangeAddNode
	changeEntry       = raftpb.EntryConfChange
	timeoutNowMessage = raftpb.MsgTimeoutNow
	proposalMessage   = raftpb.MsgProp

	// MembersAreReplayed is true because etcd 3.5 reads its members from the v2 store, which it rebuilds from the last
	// snapshot and the later entries. Until it has replayed them, its member list is empty or older than the list in
	// the database.
	MembersAreReplayed = true
)

// ErrCompacted means that a revision is no longer in the history.
var ErrCompacted = mvcc.ErrCompacted

var (
	// KeyBucket holds the revisions of all keys.
	KeyBucket = buckets.Key
	// MetaBucket holds the metadata of the key space.
	MetaBucket = buckets.Meta
	// AuthBucket holds the auth revision.
	AuthBucket = buckets.Auth
	// UsersBucket holds the users, by name.
	UsersBucket = buckets.AuthUsers
	// RolesBucket holds the roles, by name.
	RolesBucket = buckets.AuthRoles
	// LeaseBucket holds the leases, by ID.
	LeaseBucket = buckets.Lease
)

var (
	// CreateWAL creates a write-ahead log with the given metadata.
	CreateWAL = etcdwal.Create
	// RepairWAL truncates a torn write at the end of the WAL.
	RepairWAL = etcdwal.Repair

	walSnapshots, walOpen = etcdwal.ValidSnapshotEntries, etcdwal.Open
)

// SetHashRevision does nothing, because the response of etcd 3.5 has no such field.
func SetHashRevision(*etcdserverpb.HashKVResponse, int64) {}

// WriteDatabase creates a database with the members and marks their entries as applied. The v2 store is not persisted
// before the first snapshot: etcd rebuilds it from the WAL at each start, and does not reapply those entries to the
// database. A bootstrap with cluster state `new` leaves the same state.
//
// etcd's storage code panics if it cannot write. The process then exits before the member has voted, and the same
// authorization can start over.
func WriteDatabase(path string, cluster *membership.RaftCluster, applied uint64, _ *zap.Logger) {
	db := backend.NewDefaultBackend(path)
	cindex.CreateMetaBucket(db.BatchTx())
	cluster.SetBackend(db)
	for _, m := range cluster.Members() {
		cluster.AddMember(m, membership.ApplyBoth)
	}
	cindex.UpdateConsistentIndex(db.BatchTx(), applied, firstTerm)
	_ = db.Close() // commits and syncs; panics on failure
}

// MemberID returns the server's member ID.
func MemberID(s *etcdserver.EtcdServer) types.ID { return s.ID() }

// TransferLeadership leaves the choice of the successor to etcd.
func TransferLeadership(s *etcdserver.EtcdServer) error { return s.TransferLeadership() }

// CheckUpgrade returns a message about data that the target release line cannot read, or "" if there is none.
func CheckUpgrade(ctx context.Context, s *etcdserver.EtcdServer, target string) string {
	if target != "3.6" {
		return ""
	}
	response, err := s.Do(ctx, etcdserverpb.Request{Method: http.MethodGet, Path: "/", Recursive: true})
	if err != nil {
		return fmt.Sprintf("Whether there is data of etcd's v2 API cannot be found out: %v.", err)
	}
	onlyMetadata, err := membership.IsMetaStoreOnly(prefetchedStore{event: response.Event})
	switch {
	case err != nil:
		return fmt.Sprintf("Whether there is data of etcd's v2 API cannot be found out: %v.", err)
	case !onlyMetadata:
		return "The member holds data of etcd's v2 API, on which etcd 3.6 does not start."
	default:
		return ""
	}
}

// prefetchedStore is a v2 store that answers every Get with the result of one recursive read.
type prefetchedStore struct {
	v2store.Store
	event *v2store.Event
}

func (w prefetchedStore) Get(string, bool, bool) (*v2store.Event, error) { return w.event, nil }

// StorageVersion returns "", because etcd 3.5 does not record a storage version.
func StorageVersion(*etcdserver.EtcdServer) string { return "" }
