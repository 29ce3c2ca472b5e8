package backupformat

import (
	"encoding/json"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// AnnotationSelectedState on an EtcdRestore is the SelectedState that the plugin's Job has found for spec.backup. A dry run describes
// that state, and so needs no Job that lists the store again. A real restore ignores it.
const AnnotationSelectedState = "quorate.dev/selected-state"

// SelectedState is a state in an archive.
type SelectedState struct {
	Base Name `json:"base"`
	// Timeline is that of Point, which may be a later one than that of Base.
	Timeline etcd.ClusterID `json:"timeline"`
	Point    Point          `json:"point"`
}

// Encode returns the value of AnnotationSelectedState.
func (s SelectedState) Encode() string {
	text, _ := json.Marshal(s) // It fails only for a year above 9999, and the empty text is then no state.
	return string(text)
}

// DecodeSelectedState returns the Result with which a Job that only selects would have reported a state. It returns nil if the text
// is no valid SelectedState.
func DecodeSelectedState(text string) *Result {
	var s SelectedState
	if json.Unmarshal([]byte(text), &s) != nil || s.Base.Validate() != nil || s.Point.Revision < 1 {
		return nil
	}

	base := &Manifest{Name: s.Base}
	base.Timeline.ID = s.Timeline
	return &Result{Fetch: FetchResult{Manifest: base, Plain: &Content{}, Point: &s.Point}}
}
