package backupformat

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/timeline"
)

// Request is the argument of cmd/backup, as JSON. It has exactly one operation. Users can read the arguments of a Job, so
// it contains no secret. backuppod.NewJob sets Version, Store and Paths.
type Request struct {
	// Version is the release of Quorate that has built the request.
	Version string `json:"version,omitempty"`
	// Timeout limits the whole operation. Zero means no limit.
	Timeout time.Duration `json:"timeout,omitempty"`
	Store   StoreAccess   `json:"store,omitzero"`
	Paths   Paths         `json:"paths,omitzero"`
	// Listen is the address on which Query and Relay wait for the plugin. The default is on the loopback interface.
	Listen string `json:"listen,omitempty"`

	// Cluster and Timeline identify the running cluster. Timeline is zero if that is unknown, as for an external etcd.
	Cluster  Cluster         `json:"cluster,omitzero"`
	Timeline timeline.Record `json:"timeline,omitzero"`
	// Predecessor is NAMESPACE/CLUSTER of the backups from which the Cluster recovers, if that is not its own name.
	Predecessor string `json:"predecessor,omitempty"`
	// Source is the etcd that Save reads, or Send during a move.
	Source Source `json:"source,omitzero"`
	// Selection is the state that Read and Send restore, and that Check only selects. Save, Find, Delete and Exempt need its Name.
	Selection Selection `json:"selection,omitzero"`

	Save    *Save    `json:"save,omitempty"`
	Archive *Archive `json:"archive,omitempty"`
	Read    *Read    `json:"read,omitempty"`
	Send    *Send    `json:"send,omitempty"`
	Find    *Find    `json:"find,omitempty"`
	Delete  *Delete  `json:"delete,omitempty"`
	Prune   *Prune   `json:"prune,omitempty"`
	Exempt  *Exempt  `json:"exempt,omitempty"`
	Confirm *Confirm `json:"confirm,omitempty"`
	Check   *Check   `json:"check,omitempty"`
	Probe   *Probe   `json:"probe,omitempty"`
	Witness *Witness `json:"witness,omitempty"`
	Query   *Query   `json:"query,omitempty"`
	Relay   *Relay   `json:"relay,omitempty"`
}

// StoreAccess has the settings of an EtcdBackupStore that are not in its Secrets.
type StoreAccess struct {
	// URL is that of the store, with file:// and the mount path for a volume.
	URL    string `json:"url"`
	Region string `json:"region,omitempty"`
	// PathStyle is nil for the default addressing of S3.
	PathStyle *bool `json:"pathStyle,omitempty"`
	// OfflineIdentities makes a missing age identity an error only for an operation that must decrypt.
	OfflineIdentities bool `json:"offlineIdentities,omitempty"`
	// TrustedPublicKeys are Ed25519 keys in PEM. If there are any, backups must be signed.
	TrustedPublicKeys []string `json:"trustedPublicKeys,omitempty"`
	// NeedsEncryptionChoice allows writes only where they continue unencrypted backups; see job.EncryptionGuard.
	NeedsEncryptionChoice bool `json:"needsEncryptionChoice,omitempty"`
}

// Paths locates the volumes of a Job. An empty path means that there is no such volume.
type Paths struct {
	// Result is the file that receives the Result.
	Result string `json:"result,omitempty"`
	// Credentials has the store's Secret. Without it, the pod's cloud identity is used.
	Credentials string `json:"credentials,omitempty"`
	// Age and Signing have the store's keys. If one is set, backups must have that protection, even if its files are missing.
	Age     string `json:"age,omitempty"`
	Signing string `json:"signing,omitempty"`
	// Source has client.crt, client.key and client-ca.crt, or the Secret of an external etcd.
	Source string `json:"source,omitempty"`
	// Control has control-ca.crt, and the client certificate for the agents: archive.crt or restore.crt, with its key.
	Control string `json:"control,omitempty"`
	// Scratch is a directory for large temporary files.
	Scratch string `json:"scratch,omitempty"`
	// Order is the file in which a SendOrder appears.
	Order string `json:"order,omitempty"`
}

// Source is a running etcd.
type Source struct {
	// Endpoints are the client URLs of its members. For a move, they are empty, and those of the Secret are used.
	Endpoints []string `json:"endpoints"`
	// SecretName is set only for an external etcd. That Secret must allow the endpoints.
	SecretName string `json:"secretName,omitempty"`
	// VerifyWith is the release line that must be able to read the data of an external etcd, or empty.
	VerifyWith string `json:"verifyWith,omitempty"`
}

// Save stores a snapshot of the Source.
type Save struct {
	// Compression is zstd by default.
	Compression Compression `json:"compression,omitempty"`
	// MaxBytesPerSecond limits the reads from the member and from the store. Zero means no limit.
	MaxBytesPerSecond int64 `json:"maxBytesPerSecond,omitempty"`
	WithoutQuorum     bool  `json:"withoutQuorum,omitempty"`
	// AwaitApproval delays the manifest until another container has verified the files in Paths.Scratch; see package handoff.
	AwaitApproval bool `json:"awaitApproval,omitempty"`
	// Attempts is 5 by default.
	Attempts int `json:"attempts,omitempty"`
}

// Archive stores the writes of the Cluster until the Job is stopped.
type Archive struct {
	// ID names the archiver in the agents' reports.
	ID string `json:"id,omitempty"`
	// ScheduleUID is that of the EtcdBackupSchedule that owns the segments.
	ScheduleUID string `json:"scheduleUID"`
	// Members are the hosts of the agents.
	Members []string `json:"members"`
	// Interval is the longest time for which a write waits for its segment. The default is 5 s.
	Interval time.Duration `json:"interval,omitempty"`
	// Compression is zstd by default.
	Compression Compression `json:"compression,omitempty"`
}

// Read verifies every byte of the Selection.
type Read struct {
	// SelectOnly describes the Selection, and reads only a sample of it. The size and the checksum of a merge stay unknown.
	SelectOnly bool `json:"selectOnly,omitempty"`
	// KeepFor, unless it is zero, keeps the result of a merge, or a small backup, in Paths.Scratch. A second container waits this long to send it.
	KeepFor time.Duration `json:"keepFor,omitempty"`
}

// Send streams the Selection to the agents of the Cluster.
type Send struct {
	// Volumes maps the host of each agent to the ID of its volume.
	Volumes map[string]string `json:"volumes"`
	// AllowEmpty succeeds without sending if the store has no backup of the selected cluster.
	AllowEmpty bool `json:"allowEmpty,omitempty"`
	// FindLookAlikes fills FetchResult.LookAlikes for such a store.
	FindLookAlikes bool `json:"findLookAlikes,omitempty"`
	// Fence is set for a move, which has no store. Send then streams the Source instead of the Selection: once as a rehearsal
	// unless the Source has this fence already, and again once it has. It ends after a copy that contains the fence.
	Fence etcd.Fence `json:"fence,omitempty"`
	// KeptFor is Read.KeepFor, in the second container, which has no store. Send then streams the kept file once it has a
	// SendOrder. It succeeds without sending if there is no such file, or no order in time.
	KeptFor time.Duration `json:"keptFor,omitempty"`
}

// AnnotationSendOrder on a running pod holds a SendOrder as JSON. The kubelet copies it to Paths.Order.
const AnnotationSendOrder = "etcd.quorate.dev/send-order"

// SendOrder has the inputs of Send that are unknown when a pod with Read.KeepFor is created.
type SendOrder struct {
	// Volumes replaces Send.Volumes.
	Volumes map[string]string `json:"volumes"`
	// SHA256 is the checksum that the restore has recorded. The agents refuse a file with another one.
	SHA256 string `json:"sha256"`
}

// Find returns the manifest of a backup, and does not read its data.
type Find struct {
	// Own requires the encryption and the signature that the Save of the same EtcdBackup has used.
	Own bool `json:"own,omitempty"`
}

// Delete removes a backup.
type Delete struct {
	// OwnerUID is the UID of the EtcdBackup, with which the name of the backup must end.
	OwnerUID string `json:"ownerUID"`
}

// MaxBatch limits the backups of one Prune or Confirm, so that the Job fits into Kubernetes, and its answer into a Result.
const MaxBatch = 5000

// Prune removes backups that have expired, except for those that the store exempts from retention.
type Prune struct {
	Backups []Name `json:"backups"`
}

// Exempt records in the store that no Prune may remove a backup.
type Exempt struct {
	// Revoke removes that record instead.
	Revoke bool `json:"revoke,omitempty"`
}

// Confirm is Find for many backups. A Result has no room for their manifests, so the Job only compares them with what is claimed.
type Confirm struct {
	Claims []Claim `json:"claims"`
}

// Check inspects the directory of a schedule's backups, and removes leftovers. A Selection is evaluated as for a recovery.
type Check struct {
	Series Series `json:"series"`
	// Expected names the backups that should exist. CheckResult.Missing has indexes into it.
	Expected []Name `json:"expected,omitempty"`
	// CleanOlderThan is the age at which data without a manifest, and unfinished uploads, are removed. Zero removes nothing.
	CleanOlderThan time.Duration `json:"cleanOlderThan,omitempty"`
	// ExpireArchiveOf is the UID of the schedule whose expired segments are deleted, or empty. It needs the Timeline.
	ExpireArchiveOf string `json:"expireArchiveOf,omitempty"`
	// KeepArchiveFor is how far back every moment stays restorable. Zero means as far as backups exist.
	KeepArchiveFor time.Duration `json:"keepArchiveFor,omitempty"`
}

// Probe tests the access to a store.
type Probe struct {
	// WriteIn is the directory in which an object is written, read and deleted. If it is empty, the store is only listed.
	WriteIn string `json:"writeIn,omitempty"`
}

// Query answers the plugin; see package query.
type Query struct {
	// TokenHash is the SHA-256 of the token that the plugin must present.
	TokenHash string `json:"tokenHash"`
}

// Relay connects the plugin to addresses that only pods can reach. It has no store.
type Relay struct {
	// TokenHash is the SHA-256 of the token that the plugin must present.
	TokenHash string `json:"tokenHash"`
	// Addresses are the allowed targets, as HOST:PORT.
	Addresses []string `json:"addresses"`
}

// Operation returns the JSON name of the request's operation, or "" unless it has exactly one.
func (r Request) Operation() (name string) {
	for operation, isSet := range map[string]bool{
		"save": r.Save != nil, "archive": r.Archive != nil, "read": r.Read != nil, "send": r.Send != nil, "find": r.Find != nil,
		"delete": r.Delete != nil, "check": r.Check != nil, "probe": r.Probe != nil, "query": r.Query != nil, "relay": r.Relay != nil,
		"witness": r.Witness != nil, "prune": r.Prune != nil, "exempt": r.Exempt != nil, "confirm": r.Confirm != nil,
	} {
		if isSet && name != "" {
			return ""
		} else if isSet {
			name = operation
		}
	}
	return name
}

// UsesStore is false for a relay, for a move, and for the Send of a kept file.
func (r Request) UsesStore() bool {
	return r.Relay == nil && (r.Send == nil || r.Send.Fence == 0 && r.Send.KeptFor == 0)
}

// UsesKeys is false for the operations that neither check the protection of a backup nor add it.
func (r Request) UsesKeys() bool {
	onlyChangesObjects := r.Delete != nil || r.Prune != nil || r.Exempt != nil || r.Probe != nil
	findsInherited := r.Confirm != nil || r.Find != nil && !r.Find.Own
	return r.UsesStore() && !onlyChangesObjects && !findsInherited
}

// WritesData reports whether the operation stores data of etcd, or tests whether that would work.
func (r Request) WritesData() bool {
	return r.Save != nil || r.Archive != nil || r.Probe != nil && r.Probe.WriteIn != ""
}

// Encode returns the request as JSON.
func (r Request) Encode() string {
	text, _ := json.Marshal(r) // It fails only for a time after the year 9999, which no flag or field accepts.
	return string(text)
}

// DecodeRequest parses a request, and refuses unknown fields: ignoring one could restore other data than was asked for. Even
// with an error, the result has the fields that were understood.
func DecodeRequest(text string) (r Request, _ error) {
	decoder := json.NewDecoder(strings.NewReader(text))
	decoder.DisallowUnknownFields()
	if err := cmp.Or(json.Unmarshal([]byte(text), &r), decoder.Decode(&Request{})); err != nil {
		return r, err
	}
	switch s := r.Selection; {
	case r.Operation() == "":
		return r, errors.New("it needs exactly one operation")
	case s.Cluster != "" && s.Namespace == "":
		return r, fmt.Errorf("the selected cluster %q has no namespace", s.Cluster)
	case s.AllowUnprotected && !s.IsNamed():
		return r, errors.New("allowUnprotected needs a name or a file")
	case r.Witness != nil && (r.Witness.Timeline == 0 || r.Cluster.Namespace == "" || r.Cluster.Name == ""):
		return r, errors.New("witness needs a timeline and a cluster")
	case r.Timeline.ID != 0:
		return r, r.Timeline.Validate()
	}
	return r, nil
}
