package memberapi

import (
	"time"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// ArchiveInspectInterval is how often the archiver updates ArchiveStatus.LacksBase and OtherTimeline.
const ArchiveInspectInterval = 30 * time.Second

// MaxArchiverIDBytes limits ArchiveStatus.Archiver.
const MaxArchiverIDBytes = 64

// ArchiveStatus is the state of the archiver. It has no access to Kubernetes, so it tells the agents, which repeat the
// latest status in their reports. Times are milliseconds since 1970, or 0 if there is none yet.
type ArchiveStatus struct {
	// Archiver is the ID in the archiver's request, of at most 64 characters.
	Archiver string `json:"archiver"`
	// Revision and UnixMilli are the end of the last segment that this archiver has stored and read back, or 0.
	Revision  int64 `json:"revision,omitempty"`
	UnixMilli int64 `json:"unixMilli,omitempty"`
	// Auth is the records.AuthChecksum of the users and roles at that end. An earlier release leaves it empty.
	Auth string `json:"auth,omitempty"`
	// CompleteAfter is the revision after which the archive has no gap. A base needs at least this revision.
	CompleteAfter int64 `json:"completeAfter,omitempty"`
	// GapUnixMilli is when this archiver last found that a compaction had passed it, or that a revision was too large.
	GapUnixMilli int64 `json:"gapUnixMilli,omitempty"`
	// LacksBase is true if the newest backup of the timeline is gone or unusable, or if segments after it are.
	LacksBase bool `json:"lacksBase,omitempty"`
	// OtherTimeline has stored a backup or a segment under the cluster's name in the last two minutes, or is 0.
	OtherTimeline etcd.ClusterID `json:"otherTimeline,omitempty"`
	// Reason is a backupformat.Reason while no segment can be stored or segments get no times, and otherwise empty.
	Reason string `json:"reason,omitempty"`
	// AgeMillis is the time since the agent has received the status. The agent sets it.
	AgeMillis int64 `json:"ageMillis,omitempty"`
}
