package explorer

// This file defines the page's API, under /api/v1. Keys and values are arbitrary bytes, encoded as base64url without
// padding, in both queries and responses. Revisions are numbers. Lease IDs are hexadecimal strings.
//
//	GET    targets                                        TargetList
//	GET    targets/{target}                               Position
//	GET    targets/{target}/health                        HealthSample
//	GET    targets/{target}/cluster                       clusterstatus.Status, or null if the target is not an EtcdCluster
//	GET    targets/{target}/level?prefix&from&limit&revision   lines of LevelLine
//	GET    targets/{target}/sizes?prefix&from&limit&revision   Sizes
//	GET    targets/{target}/search?prefix&text&values&ignoreCase   lines of SearchLine
//	GET    targets/{target}/keys?prefix                   lines of FolderLine, without values
//	GET    targets/{target}/export?prefix                 lines of FolderLine
//	GET    targets/{target}/value?key&revision&reveal     Value
//	GET    targets/{target}/download?key&revision&reveal  the stored bytes as a file; with text=true, Value.Text
//	GET    targets/{target}/history?key&revision&reveal   History
//	GET    targets/{target}/changes?prefix&revision       lines of ChangesLine
//	GET    targets/{target}/deletion?prefix&revision      DeletionStart
//	GET    targets/{target}/writers?key&prefix&revisions  keyspace.Writers, for the key if there is one
//	GET    targets/{target}/archive/activity?from&to      query.Activity
//	GET    targets/{target}/archive/changes?prefix&revision&deletions   lines of query.Changes
//	GET    targets/{target}/archive/times?revisions       []query.ChangeTime
//	GET    targets/{target}@{revision}/archive/open       lines of OpenLine; afterwards a compacted revision can be read
//	GET    targets/{target}/usage?prefix                  lines of UsageReport
//	GET    targets/{target}/watch?prefix&revision         server-sent events, each a Change, or an ActiveMember named "member"
//	GET    targets/{target}/leases                        lines of Lease
//	GET    targets/{target}/users                         lines of UsersLine
//	GET    targets/{target}/compare?snapshot&prefix       lines of CompareLine
//	POST   targets/{target}/preview?reveal                Edit -> Preview: nothing is changed
//	POST   targets/{target}/value                         Edit -> WriteResult: creates a key
//	PUT    targets/{target}/value                         Edit -> WriteResult
//	DELETE targets/{target}/value?key&modified            WriteResult
//	POST   targets/{target}/copy                          Move -> WriteResult
//	POST   targets/{target}/rename                        Move -> WriteResult
//	POST   targets/{target}/writes/preview                lines of Write -> []WritePreview: nothing is changed
//	POST   targets/{target}/writes/diff?reveal            Write -> WriteDiff: nothing is changed
//	POST   targets/{target}/writes/apply?skipChanged      lines of Write -> AppliedWrites: one transaction
//
// The target ID@REVISION, also as a snapshot or a source, has the keys of the target ID as of that revision, read-only.
//
// A failed request returns an Error. "Lines" are newline-delimited JSON. If a stream fails after it has started,
// its last line has only the field "error", or its last event is named "failed" and contains an Error.

// Error is the body of a failed request. Message describes the problem and the remedy to the user.
type Error struct {
	// Code is one of the Code constants. The page uses it to decide how to react.
	Code    string `json:"code"`
	Message string `json:"message"`
	// Present is the current value after a conflict. It is nil if the key was deleted.
	Present *Value `json:"present,omitempty"`
	// LastRevision is the last revision at which a deleted key existed, or 0 if it is not known.
	LastRevision int64 `json:"last,omitempty"`
	// ContinueAt is the revision at which the search for a deleted key can continue, or 0.
	ContinueAt int64 `json:"continueAt,omitempty"`
}

// TargetList lists the targets that the user may read.
type TargetList struct {
	// User is the Kubernetes user name. It is empty in a local explorer.
	User    string   `json:"user,omitempty"`
	Targets []Target `json:"targets"`
}

// Target is an etcd cluster.
type Target struct {
	ID    string `json:"id"`
	Title string `json:"title"`
	// Login is nil unless the explorer connects to an EtcdCluster as a named etcd user. Title then names that user.
	Login *Login `json:"login,omitempty"`
	// Snapshot is nil unless the target is a snapshot file.
	Snapshot *Snapshot `json:"snapshot,omitempty"`
	// StartPrefix is the folder that the page opens first, such as "/registry/" for a control plane.
	StartPrefix string `json:"start,omitempty"`
	// ReadOnly is the reason why the target cannot be changed. It is empty if the target is writable.
	ReadOnly string `json:"readOnly,omitempty"`
	// ProtectedPrefixes lists, in a TargetList, the folders in which every write is refused, because Kubernetes manages them.
	ProtectedPrefixes []string `json:"protectedPrefixes,omitempty"`
	// CanReveal is true if the user may request the masked values of Secrets.
	CanReveal bool `json:"reveals"`
	// HasWAL is true in a TargetList if the user may read the write-ahead log; see wal.go.
	HasWAL bool `json:"wal,omitempty"`
	// HasArchive is true in a TargetList if the requests for the archive are available.
	HasArchive bool `json:"archive,omitempty"`
}

// Login describes the etcd user of a target. Its permissions apply neither to the archive nor to the write-ahead log.
type Login struct {
	User string `json:"user"`
	// ClusterTitle is the title of the target without the user.
	ClusterTitle string `json:"clusterTitle"`
}

// LevelLine is one line in the listing of a folder. Exactly one field is set.
type LevelLine struct {
	Row   *Row      `json:"row,omitempty"`
	End   *LevelEnd `json:"end,omitempty"`
	Error *Error    `json:"error,omitempty"`
}

// Row is a key, or a folder with keys below it. A key "a" and a folder "a/" are two rows.
type Row struct {
	Name   string `json:"name"` // Name is relative to the level's prefix, has no separator, and is base64url.
	Folder bool   `json:"folder,omitempty"`
}

// LevelEnd is the cursor for the next page. Revision is later than the requested revision if that was compacted.
type LevelEnd struct {
	Next     string `json:"next,omitempty"` // base64url; empty at the end of the level
	Revision int64  `json:"revision"`
}

// SearchLine reports the progress of a search. The last line has Done set.
type SearchLine struct {
	Keys     []string `json:"keys,omitempty"`   // Keys are the matches since the previous line, in base64url.
	KeysSeen int      `json:"seen"`             // KeysSeen is the number of keys scanned so far.
	Masked   int      `json:"masked,omitempty"` // Masked counts the values whose Secret data was not searched.
	Done     bool     `json:"done,omitempty"`
	More     bool     `json:"more,omitempty"` // More is true if the search stopped at maxMatches.
	Error    *Error   `json:"error,omitempty"`
}

// Value is a key and its value at one revision. Created and Modified are revisions, Writes is etcd's version of the
// key, and Size is in bytes.
type Value struct {
	Key      string `json:"key"`
	Created  int64  `json:"created"`
	Modified int64  `json:"modified"`
	Writes   int64  `json:"writes"`
	Lease    string `json:"lease,omitempty"`
	Size     int    `json:"size"`
	// Format is protobuf, json, cbor, encrypted, text or binary.
	Format string `json:"format"`
	// APIVersion and Kind are set if Text is decoded. An application's JSON is not, even if it has these fields.
	APIVersion string `json:"apiVersion,omitempty"`
	Kind       string `json:"kind,omitempty"`
	// Text is the readable form: the YAML of a Kubernetes object, or the value itself. It is empty for binary values.
	Text string `json:"text,omitempty"`
	// RawFields is true if Text lists protobuf field numbers instead of YAML.
	RawFields bool `json:"rawFields,omitempty"`
	// Bytes is the stored value in base64url. It is empty if the value is masked or larger than 1 MiB.
	Bytes string `json:"bytes,omitempty"`
	// Masked is true if Secret data was omitted from Text. Revealed is true if Secret data is included.
	Masked   bool `json:"masked,omitempty"`
	Revealed bool `json:"revealed,omitempty"`
	// Note explains why the value is not shown as a complete Kubernetes object, if the user might expect one.
	Note string `json:"note,omitempty"`
	// ReadOnlyReason explains why the value cannot be edited, and names the alternative. It is empty if the value is
	// editable.
	ReadOnlyReason string `json:"refusal,omitempty"`
	// Protected is true if Kubernetes manages the key, and the explorer refuses to change it.
	Protected bool `json:"protected,omitempty"`
	// EditCommand is the kubectl command that edits a key which Kubernetes manages. It is empty if none is known.
	EditCommand string `json:"editCommand,omitempty"`
	// RevealToEdit is true if the value is read-only because it is masked.
	RevealToEdit bool `json:"revealToEdit,omitempty"`
}

// History lists the values of a key, newest first.
type History struct {
	Values []Value `json:"values"`
	// Compacted is true if etcd has compacted the older values.
	Compacted bool `json:"compacted,omitempty"`
	// More is true if older values exist but were omitted.
	More bool `json:"more,omitempty"`
}

// Change is one event of a watch.
type Change struct {
	Key      string `json:"key"`
	Modified int64  `json:"modified"`
	Created  bool   `json:"created,omitempty"` // Created is true if the key did not exist before.
	Deleted  bool   `json:"deleted,omitempty"`
	// More is the number of changes that the rate limit dropped since the previous Change.
	More int `json:"more,omitempty"`
}

// ActiveMember names the member that serves reads. It is sent when etcd has confirmed a watch, and whenever a field changes.
type ActiveMember struct {
	Member string `json:"member"`
	// Revision is that member's revision. It also reflects changes outside the watched prefix.
	Revision int64 `json:"revision"`
	// Unavailable is the endpoint of the last member that failed to respond. It is cleared when that member recovers.
	Unavailable string `json:"away,omitempty"`
}

// Lease is an etcd lease with its attached keys.
type Lease struct {
	ID             string   `json:"id"`
	Seconds        int64    `json:"seconds"` // Seconds is the remaining TTL.
	GrantedSeconds int64    `json:"granted"`
	Keys           []string `json:"keys"`
	More           int      `json:"more,omitempty"` // More is the number of keys omitted from Keys.
}

// Edit is a request to write a key. The new value is one of Text, Bytes and Revision.
type Edit struct {
	Key string `json:"key"`
	// Modified is the revision that was read; 0 for a new key.
	Modified int64 `json:"modified,omitempty"`
	// Text replaces Value.Text. It is stored as it is, unless the key has an object that Kubernetes manages.
	Text  string `json:"text,omitempty"`
	Bytes string `json:"bytes,omitempty"`
	// Revision brings back the bytes and the lease that the key had then.
	Revision int64 `json:"revision,omitempty"`
	// Lease is the ID of an existing lease to attach a new key to. Empty means none. With Revision, it must be the
	// lease that the Preview had.
	Lease string `json:"lease,omitempty"`
	// Seconds is the TTL of a lease to grant for a new key. Zero means none.
	Seconds int64 `json:"seconds,omitempty"`
	// Unconditional confirms Preview.Unreadable: the new key is written even if it exists.
	Unconditional bool `json:"unconditional,omitempty"`
}

// Preview shows the effect of an Edit.
type Preview struct {
	// Before is nil for a new key. After is rendered from the bytes to store, and has the lease that the key will have.
	Before *Value `json:"before,omitempty"`
	After  Value  `json:"after"`
	// Unchanged is true if the key has these bytes and this lease already.
	Unchanged bool `json:"unchanged,omitempty"`
	// Seconds is the TTL of the lease that will be granted, or 0.
	Seconds int64 `json:"seconds,omitempty"`
	// EndedLease is the lease that the key had at Edit.Revision, if it no longer exists.
	EndedLease string `json:"endedLease,omitempty"`
	// Unreadable is true if the etcd user may not read the new key, so that it may exist.
	Unreadable bool `json:"unreadable,omitempty"`
}

// Move is a request to rename or copy Key to Name. Modified is the mod revision that was read.
type Move struct {
	Key      string `json:"key"`
	Modified int64  `json:"modified"`
	Name     string `json:"name"`
}

// WriteResult holds the revision of a successful write.
type WriteResult struct {
	Revision int64 `json:"revision"`
}
