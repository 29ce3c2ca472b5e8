package etcd

// Quorate matches these texts, which etcd, raft and bbolt can change in any release. Each comment names the package that emits
// the text, and the effect of a mismatch. TestEtcdTextsExist in internal/member finds each one in the source of each release line.

// Entries of etcd's log.
const (
	// SinglePortWarning is logged by package embed if etcd has no client port. On a mismatch, each start logs this false warning.
	SinglePortWarning = "Running http and grpc server on single port. This is not recommended for production."
	// UnknownPeerWarning is logged by package rafthttp for each stream that a learner refuses until it has the leader's database.
	// On a mismatch, the peers' retries are not delayed, and take a fifth of the learner's CPU.
	UnknownPeerWarning = "failed to find remote peer in cluster"
	// PublishWarning is logged by package etcdserver each time that a starting member fails to announce itself. On a mismatch, the
	// retries are not delayed, and take a core while the member is far behind.
	PublishWarning = "failed to publish local member to cluster through raft"
	// DatabaseOpenedMessage is logged by package storage or etcdserver right after a snapshot from the leader has replaced the database,
	// and at each start. On a mismatch, a power cut can bring back the replaced database, marked as up to date.
	DatabaseOpenedMessage = "opened backend db"
	// DatabaseSlowMessage is logged there if that takes ten seconds, on etcd 3.5 in place of DatabaseOpenedMessage.
	DatabaseSlowMessage = "db file is flocked by another process, or taking too long"
	// ClosingOldDatabaseMessage is logged by package etcdserver, in a goroutine of its own, before it closes the database that a snapshot
	// has replaced. On a mismatch, a permission check at that moment can crash the member.
	ClosingOldDatabaseMessage = "closing old backend file"
	// ServerErrorMessage is logged by package etcdserver with the error that stops it. A mismatch is like one of MemberRemovedError.
	ServerErrorMessage = "server error"
	// MemberRemovedError is that error in packages etcdserver and rafthttp, for a removed member. On a mismatch, a member that
	// learns of its removal from a peer counts a crash and restarts, instead of reporting the removal.
	MemberRemovedError = "the member has been permanently removed from the cluster"
	// TruncatedLogPanic is part of the panic of package raft if a member has lost entries that it had acknowledged. On a mismatch,
	// the loss is not proven: the member keeps crashing, and is not replaced automatically.
	TruncatedLogPanic = "Was the raft log corrupted, truncated, or lost?"
)

// Functions, as a stack trace names them.
const (
	// ApplyFrame applies committed entries in package etcdserver. On a mismatch, a crash on an entry counts as any other crash.
	ApplyFrame = "/etcdserver.(*EtcdServer).apply("
	// CommitFrame writes to the disk in package backend. On a mismatch, a failure of the disk can count as a crash on an entry.
	CommitFrame = "/backend.(*batchTx).commit("
	// StartFrame starts etcd in package embed. On a mismatch, etcd 3.5 hangs if it panics on a damaged record while it starts.
	StartFrame = "/embed.StartEtcd("
	// PageCheckFrame panics on an invalid page in package bbolt or its package common. Its case differs between releases. On a
	// mismatch, a scan that meets such a page only fails, and no restart checks the database.
	PageCheckFrame = "(*page).fastCheck("
	// OpenBucketFrame dereferences nil in package bbolt if the database is closed. On a mismatch, a permission check that
	// coincides with a snapshot from the leader is logged and answered as an internal error.
	OpenBucketFrame = "/bbolt.(*Tx).Bucket("
)

// Parts of etcd's responses that exist only as text.
const (
	// TransferTimeoutError is the error of package etcdserver or its package errors for a leadership transfer that timed out. On a
	// mismatch, the operator reports a failed action instead of a retry.
	TransferTimeoutError = "leader transfer took too long"
	// NoPasswordError is the error of package auth for the login of a user without a password. On a mismatch, the check of such a
	// user's password fails instead of returning false.
	NoPasswordError = "password was given for no password user"
	// AlarmTypeLabel precedes an alarm's type in a status, as package etcdserverpb prints it. On a mismatch, a move sees no alarm.
	AlarmTypeLabel = "alarm:"
	// AlarmMemberLabel precedes the member's ID there, unless that is zero. On a mismatch, a move does not recognize its fence, and
	// a backup takes one member's CORRUPT alarm for an alarm of all members.
	AlarmMemberLabel = "memberID:"
)
