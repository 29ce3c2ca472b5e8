package memberapi

import (
	"time"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// PathSnapshot accepts an etcd snapshot by PUT and responds with a Snapshot. The query holds the SnapshotRequest
// (volume, size, sha256) and the body holds the complete file. The request is idempotent. It is the only request
// that RestoreCommonName may send.
const PathSnapshot = "/v1/snapshot"

// EncodingZstd is the Content-Encoding of a compressed upload. An agent that supports it names it in the header Accept-Encoding of
// every response to PathSnapshot, as in RFC 7694. An earlier agent would take the body for the plain file.
const EncodingZstd = "zstd"

// RestoreCommonName is the common name of a restore Job's client certificate, signed by the cluster's control CA. The
// agent allows this client only PathSnapshot: it can upload a file to an empty, waiting volume, but cannot read a
// report or start a restore.
const RestoreCommonName = "quorate-restore"

// ReasonNoRoom means that the volume has too little free space for the snapshot or the WAL.
const ReasonNoRoom Reason = "NoRoom"

// ReasonCorruptSnapshot means that the file does not match the request or is not an etcd snapshot.
const ReasonCorruptSnapshot Reason = "CorruptSnapshot"

// Reasons that only the verification of a backup reports.
const (
	ReasonDifferent     Reason = "Different"     // the snapshot's data differs from the cluster's
	ReasonDoesNotStart  Reason = "DoesNotStart"  // etcd does not start on the restored data
	ReasonNotComparable Reason = "NotComparable" // HashKV was not compared because of a later compaction
)

// SnapshotRequest describes a snapshot upload. The agent accepts it only while it waits with an empty volume. It
// rejects a snapshot that its etcd release cannot read or that does not fit. An interrupted upload leaves no file.
// Uploading the same snapshot again has no effect, and a different snapshot replaces the staged one.
type SnapshotRequest struct {
	VolumeID string
	Size     int64 // file size in bytes, as `etcdctl snapshot save` writes it
	// SHA256 is the checksum of the entire file, in lowercase hex. It is empty for a stream from a running etcd, which only the
	// checksum at its end protects.
	SHA256 string
	// IsCompressed is true if the body has EncodingZstd. Size and SHA256 still describe the plain file.
	IsCompressed bool
}

// Snapshot describes a snapshot that is stored on a volume or being received.
type Snapshot struct {
	SHA256 string        `json:"sha256"` // checksum of the entire file, in lowercase hex
	Size   int64         `json:"size"`   // file size in bytes
	State  SnapshotState `json:"state"`
	// Received is the number of bytes received so far.
	Received int64 `json:"received"`
	// BytesPerSecond is as in Transfer, while the upload is in progress.
	BytesPerSecond int64 `json:"bytesPerSecond,omitempty"`
	// Revision is the last revision in the snapshot, and Etcd is the release line that wrote it. Both are unset until
	// the snapshot is staged, or if it does not record them.
	Revision int64  `json:"revision,omitempty"`
	Etcd     string `json:"etcd,omitempty"`
	// Fences lists the fences among the alarms of a staged snapshot.
	Fences []etcd.Fence `json:"fences,omitempty"`
	// ReceiveMillis is how long the upload took. It is zero if an earlier process received the snapshot.
	ReceiveMillis int64 `json:"receiveMillis,omitempty"`
}

// SnapshotState is a state of a snapshot on a volume.
type SnapshotState string

const (
	// SnapshotReceiving means that the upload is in progress.
	SnapshotReceiving SnapshotState = "Receiving"
	// SnapshotStaged means that the file is complete, is synced and has the expected SHA-256. It is not used until an
	// authorization names it.
	SnapshotStaged SnapshotState = "Staged"
	// SnapshotRestoring means that an authorized restore of the snapshot is in progress.
	SnapshotRestoring SnapshotState = "Restoring"
)

// Restore makes a bootstrap start from the data of a snapshot. All members of the bootstrap get the same value.
type Restore struct {
	// SHA256 is the checksum of the snapshot that is staged on every volume.
	SHA256 string `json:"sha256"`
}

// Transfer is a running copy of a database. Zero values are unknown.
type Transfer struct {
	Bytes      int64 `json:"bytes"`
	TotalBytes int64 `json:"totalBytes,omitempty"`
	// BytesPerSecond is the mean rate so far.
	BytesPerSecond int64 `json:"bytesPerSecond,omitempty"`
}

// Rate returns the value for Transfer.BytesPerSecond. It is zero for less than a second, in which buffers distort it.
func Rate(bytes int64, elapsed time.Duration) int64 {
	if elapsed < time.Second {
		return 0
	}
	return int64(float64(bytes) / elapsed.Seconds())
}
