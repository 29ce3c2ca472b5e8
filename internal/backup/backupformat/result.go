package backupformat

import (
	"cmp"
	"encoding/json"
	"fmt"
	"unicode/utf8"
)

// MaxResultSize is the size to which Kubernetes truncates a termination message, in bytes.
const MaxResultSize = 4096

// maxMessageBytes limits Result.Message, to leave room for the other fields.
const maxMessageBytes = 1500

const truncatedWarning = "the cause is only in the log of the Job"

// Result is the outcome of a Job, which the Job writes as its termination message.
//
// For most operations, its JSON is one flat object; see flatResult. A reader uses only the field of the operation
// that it has requested.
type Result struct {
	// Reason and Message describe a failure. Both are empty on success.
	Reason  Reason `json:"reason,omitempty"`
	Message string `json:"message,omitempty"`
	// Advice names entries of package advice; see Advise. An older release has its advice in Message instead.
	Advice []string `json:"advice,omitempty"`
	// Histories is set if the failure is that a timeline has two: it has the end of the archive, and the backup with the other history.
	Histories *Point `json:"histories,omitempty"`
	// Choice has the other values for Advice, or is nil.
	Choice *Choice `json:"choice,omitempty"`
	// LostBackup is set if the failure is that the manifest or the data of this backup is missing or damaged.
	LostBackup Name `json:"lostBackup,omitempty"`

	// Warning explains why a successful Check, Prune or Probe could not delete objects.
	Warning string `json:"warning,omitempty"`
	// Location is the URL of the backup's data, or of the store.
	Location string `json:"location,omitempty"`
	// PeakBytes is the peak resident set size of the Job's process, including the pages of its binary.
	PeakBytes int64 `json:"peakBytes,omitempty"`

	// A Job sets at most one of these. Fetch belongs to Read and Send. The other operations have no result of their own.
	Save    SaveResult    `json:"-"`
	Find    FindResult    `json:"-"`
	Fetch   FetchResult   `json:"-"`
	Check   CheckResult   `json:"-"`
	Witness WitnessResult `json:"-"`
	Prune   PruneResult   `json:"prune,omitzero"`
	Confirm ConfirmResult `json:"confirm,omitzero"`
}

// sharedResult is a Result without its methods. Its JSON has the fields that all operations share.
type sharedResult Result

// flatResult is the JSON form of a Result. The operator reads the results of Jobs from other releases, so a key must keep its
// place and meaning. Two operations cannot declare the same key: encoding/json would drop it.
type flatResult struct {
	sharedResult
	// Manifest is the key that Save, Find and Fetch have in common.
	Manifest *Manifest `json:"manifest,omitempty"`
	SaveResult
	FetchResult
	CheckResult
	WitnessResult
}

// MarshalJSON implements json.Marshaler. It omits the recipients of the manifest, which may not fit into MaxResultSize.
func (r Result) MarshalJSON() ([]byte, error) {
	manifest := cmp.Or(r.Save.Manifest, r.Find.Manifest, r.Fetch.Manifest)
	if manifest != nil && manifest.Encryption != nil {
		manifest = new(*manifest)
		manifest.Encryption = &Encryption{Type: manifest.Encryption.Type}
	}

	return json.Marshal(flatResult{sharedResult(r), manifest, r.Save, r.Fetch, r.Check, r.Witness})
}

// UnmarshalJSON implements json.Unmarshaler. Save, Find and Fetch all receive the manifest.
func (r *Result) UnmarshalJSON(text []byte) error {
	var flat flatResult
	if err := json.Unmarshal(text, &flat); err != nil {
		return err
	}

	*r = Result(flat.sharedResult)
	r.Save, r.Fetch, r.Check, r.Witness = flat.SaveResult, flat.FetchResult, flat.CheckResult, flat.WitnessResult
	r.Save.Manifest, r.Find.Manifest, r.Fetch.Manifest = flat.Manifest, flat.Manifest, flat.Manifest
	return nil
}

// DecodeResult parses a termination message. It ignores unknown fields, because the Job's image may be newer than this
// build.
func DecodeResult(text []byte) (Result, error) {
	if len(text) > MaxResultSize {
		return Result{}, fmt.Errorf("decode the result of a Job: %d bytes are more than the %d that it can have", len(text), MaxResultSize)
	}
	var r Result
	if err := json.Unmarshal(text, &r); err != nil {
		return Result{}, fmt.Errorf("decode the result of a Job: %w", err)
	}
	return r, nil
}

// Encode returns JSON of at most MaxResultSize bytes. To fit, it truncates a long message.
func (r Result) Encode() []byte {
	r.Message, r.Warning = truncateMessage(r.Message), truncateMessage(r.Warning)
	if r.Check.Recovery != nil {
		r.Check.Recovery = new(*r.Check.Recovery)
		r.Check.Recovery.Problem = truncateMessage(r.Check.Recovery.Problem)
		r.Check.Recovery.Fork, r.Check.Recovery.Histories, r.Check.Recovery.Choice = nil, nil, nil // Only the plugin shows them.
	}
	for {
		text, err := json.Marshal(r)
		if err != nil {
			text = []byte(`{"reason":"Failed","message":"the result cannot be written"}`)
		}
		if len(text) <= MaxResultSize {
			return text
		}
		switch {
		case r.Warning != "" && r.Warning != truncatedWarning:
			r.Warning = truncatedWarning
		case utf8.RuneCountInString(r.Message) > 2*len(" ..."): // halving a shorter message and adding " ..." would not shorten it
			// JSON escaping can make even the truncated message too long.
			r.Message = string([]rune(r.Message)[:utf8.RuneCountInString(r.Message)/2]) + " ..."
		case r.Choice != nil:
			r.Choice = nil
		default:
			return []byte(`{"reason":"Failed","message":"the result is too long"}`)
		}
	}
}

func truncateMessage(message string) string {
	if len(message) <= maxMessageBytes {
		return message
	}
	end := maxMessageBytes
	for !utf8.RuneStart(message[end]) {
		end--
	}
	return message[:end] + " ..."
}
