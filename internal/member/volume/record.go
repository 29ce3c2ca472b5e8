package volume

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"uuid"

	"github.com/quorate/quorate/internal/lib/timeline"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// Record is the content of volume.json: the ID of the volume and the identity under which etcd may start on it. The
// file is stored outside etcd's data directory and is synced before the first start.
type Record struct {
	ID string `json:"id"`
	// Owner is the peer address (host:port) of the member that owns the volume. A copy of the volume in another pod
	// never starts.
	Owner string `json:"owner,omitempty"`
	// EmptyStarts counts the pod starts that found the volume empty and never authorized. FirstSeenEmpty is the time
	// of the first such start.
	EmptyStarts    int                      `json:"emptyStarts,omitempty"`
	FirstSeenEmpty Uptime                   `json:"firstSeenEmpty,omitzero"`
	Authorization  *memberapi.Authorization `json:"authorization,omitempty"`
	// HadData is true once data with a hard state was installed under this identity. From then on the member may have
	// voted, so it must never start again without its data, even if the cluster is not formed.
	HadData bool `json:"hadData,omitempty"`
	// SuspectedLoss is set while the data appears to be lost.
	SuspectedLoss *SuspectedLoss `json:"suspectedLoss,omitempty"`
	// Removed is true if the cluster removed this member. It is persisted because a removed ID can never rejoin.
	Removed bool `json:"removed,omitempty"`
	// Halted is the HaltRequest.Grant that keeps etcd from starting. It is empty if etcd may start.
	Halted string `json:"halted,omitempty"`
	// Survivor is set while the member must become a single-member cluster before etcd starts.
	Survivor *SurvivorGrant `json:"survivor,omitempty"`
	// Survived is the last completed SurvivorGrant.Grant, which must not run again.
	Survived string `json:"survived,omitempty"`
}

// SuspectedLoss records a data loss and the first of the consecutive pod starts that found one.
type SuspectedLoss struct {
	Reason  memberapi.Reason `json:"reason"`
	StartID string           `json:"startID"`
}

// SurvivorGrant is a memberapi.ForceNewClusterRequest that is accepted but not yet complete.
type SurvivorGrant struct {
	Grant  string                `json:"grant"`
	Log    memberapi.LogPosition `json:"log"`
	Origin timeline.Origin       `json:"origin"`
	Gate   *memberapi.UserGate   `json:"gate,omitempty"`
	// InPlace is the new identity of a survivor that has no room for a copy. Once it is set, the database has all
	// entries of the log, and may already have this identity.
	InPlace *memberapi.Authorization `json:"inPlace,omitempty"`
}

// errDamagedRecord means that volume.json exists but is invalid.
var errDamagedRecord = errors.New("volume.json is damaged")

// ReadRecord returns nil and no error when there is no volume.json. The error wraps ErrUnknownFormat if the volume
// has another format.
func ReadRecord(l Layout) (*Record, error) {
	content, err := os.ReadFile(l.RecordFile())
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read volume.json: %w", err)
	}
	if err := checkFormat(content); err != nil {
		return nil, err
	}
	var r Record
	if err := json.Unmarshal(content, &r); err != nil {
		return nil, fmt.Errorf("%w: %w", errDamagedRecord, err)
	}
	if err := r.validate(); err != nil {
		return nil, fmt.Errorf("%w: %w", errDamagedRecord, err)
	}
	return &r, nil
}

func (r Record) validate() error {
	if _, err := uuid.Parse(r.ID); err != nil {
		return fmt.Errorf("id %q: %w", r.ID, err)
	}
	a := r.Authorization
	switch {
	case a == nil:
		return nil
	case a.ClusterID == 0 || a.MemberID == 0:
		return errors.New("the authorization lacks its IDs")
	case a.Token == "" && !a.Formed: // a learner of a formed cluster has no token
		return errors.New("the authorization to bootstrap lacks its token")
	default:
		return CheckTimeline(*a)
	}
}

// CheckTimeline returns an error unless the authorization has a valid timeline record of its own cluster.
func CheckTimeline(a memberapi.Authorization) error {
	if a.Timeline.ID != a.ClusterID {
		return fmt.Errorf("timeline %s is not that of cluster %s", a.Timeline.ID, a.ClusterID)
	}
	return a.Timeline.Validate()
}

// Blank returns a record for the same volume without a member.
func (r Record) Blank() Record { return Record{ID: r.ID, Owner: r.Owner} }

// Write replaces volume.json and marks the volume with the current Format.
func (r Record) Write(l Layout) error {
	versioned := struct {
		Format int `json:"format"`
		Record
	}{Format, r}
	content, err := json.MarshalIndent(versioned, "", "  ")
	if err != nil {
		return fmt.Errorf("encode volume.json: %w", err)
	}
	return writeDurable(l.RecordFile(), append(content, '\n'))
}

// UpdateRecord persists the findings of this pod start and returns the new record. A new volume gets an ID, and so
// does the copy of a blank volume.
func (l Layout) UpdateRecord(d Disk, loss memberapi.Reason) (Record, error) {
	if d.HasError() {
		return d.Record, nil
	}
	next := d.Record
	if d.ID == "" || d.isBlank() && d.Owner != d.Host {
		next = Record{ID: uuid.New().String(), Owner: d.Host}
	}
	if d.isBlank() {
		next.countEmptyStart(CurrentUptime())
	}
	switch previous := next.SuspectedLoss; {
	case loss == "":
		next.SuspectedLoss = nil
	case previous == nil:
		next.SuspectedLoss = &SuspectedLoss{loss, d.StartID}
	case previous.Reason != loss:
		next.SuspectedLoss = &SuspectedLoss{loss, previous.StartID}
	}
	if next == d.Record {
		return next, nil
	}
	return next, next.Write(l)
}

// IsJoin reports whether an authorization is for a learner. Only the initial members of a cluster have a token.
func IsJoin(a memberapi.Authorization) bool { return a.Formed && a.Token == "" }
