package volume

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/google/uuid"

	"github.com/quorate/quorate/internal/member/memberapi"
)

// Record is the content of volume.json: who this volume is and under
// which identity it may start. It lies beside the data, never in it, and is
// synced before the first start.
type Record struct {
	ID string `json:"id"`
	// Owner is where peers find the member that the volume belongs to. A copy of the
	// volume, in another pod, never starts.
	Owner string `json:"host,omitempty"`
	// Starts counts the starts of the pod that found it empty and never authorized, Empty is when
	// the first did.
	Starts     int                      `json:"starts,omitempty"`
	Empty      Uptime                   `json:"empty,omitzero"`
	Authorized *memberapi.Authorization `json:"admission,omitempty"`
	// HadData says that data with a hard state was put in place under this
	// identity. From then on the member may have voted: without its data it
	// must never begin anew, formed or not.
	HadData bool `json:"born,omitempty"`
	// Found is what a start of the pod has found of the data where that seems lost.
	Found *SuspectedLoss `json:"found,omitempty"`
	// Removed says that the cluster removed this member. A removed ID never
	// comes back, so this outlives every restart.
	Removed bool `json:"removed,omitempty"`
	// Halted is the grant under which etcd must not start; empty when it may.
	Halted string `json:"halted,omitempty"`
	// Survivor is under way: the member becomes a cluster of its own before etcd starts.
	Survivor *SurvivorGrant `json:"survival,omitempty"`
	// Survived is the last grant of that kind that is done, and must not be again.
	Survived string `json:"survived,omitempty"`
}

// SuspectedLoss is a loss, and the first start of the pod in a row that has found one.
type SuspectedLoss struct {
	Reason memberapi.Reason `json:"reason"`
	Start  string           `json:"start"`
}

// SurvivorGrant is a memberapi.SurviveRequest that was granted and is not done.
type SurvivorGrant struct {
	Grant string                `json:"grant"`
	Log   memberapi.LogPosition `json:"log"`
}

// errRecord marks a volume.json that is there and cannot be understood.
var errRecord = errors.New("volume.json is damaged")

// ReadRecord returns nil and no error when there is no volume.json.
func ReadRecord(l Layout) (*Record, error) {
	content, err := os.ReadFile(l.RecordFile())
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("read volume.json: %w", err)
	}
	var r Record
	if err := json.Unmarshal(content, &r); err != nil {
		return nil, fmt.Errorf("%w: %w", errRecord, err)
	}
	if err := r.check(); err != nil {
		return nil, fmt.Errorf("%w: %w", errRecord, err)
	}
	return &r, nil
}

func (r Record) check() error {
	if _, err := uuid.Parse(r.ID); err != nil {
		return fmt.Errorf("id %q: %w", r.ID, err)
	}
	a := r.Authorized
	switch {
	case a == nil:
		return nil
	case a.ClusterID == 0 || a.MemberID == 0:
		return errors.New("the authorization lacks its IDs")
	case a.Token == "" && !a.Formed: // a formed cluster's learner has none
		return errors.New("the authorization to bootstrap lacks its token")
	default:
		return nil
	}
}

// Blank is the record of the same volume without a member.
func (r Record) Blank() Record { return Record{ID: r.ID, Owner: r.Owner} }

// Write replaces volume.json.
func (r Record) Write(l Layout) error {
	content, err := json.MarshalIndent(r, "", "  ")
	if err != nil {
		return fmt.Errorf("encode volume.json: %w", err)
	}
	return writeDurable(l.RecordFile(), append(content, '\n'))
}

// UpdateRecord brings the record up to what this start has found, and makes that last. A volume
// that was never seen gets its identity, and so does the copy of one that holds nothing.
func (l Layout) UpdateRecord(d Disk, loss memberapi.Reason) (Record, error) {
	if d.Unusable != "" || d.Damaged != "" {
		return d.Record, nil
	}
	ours, next := d.Owner() == d.Host, Record{ID: uuid.NewString()}
	if d.Record.ID != "" && (ours || !d.isBlank()) {
		next = d.Record
	}
	if ours || d.isBlank() {
		next.Owner = d.Host
	}
	if d.isBlank() {
		next.seenEmpty(SinceBoot())
	}
	switch was := next.Found; {
	case loss == "":
		next.Found = nil
	case was == nil:
		next.Found = &SuspectedLoss{loss, d.Start}
	case was.Reason != loss:
		next.Found = &SuspectedLoss{loss, was.Start}
	}
	if next == d.Record {
		return next, nil
	}
	return next, next.Write(l)
}

// Joins tells the authorization of a learner from that to bootstrap: only the latter
// has a token.
func Joins(a memberapi.Authorization) bool { return a.Formed && a.Token == "" }
