package backupformat

import (
	"encoding/json"
	"fmt"
	"unicode/utf8"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// MaxResultSize is the size to which Kubernetes truncates a termination message, in bytes.
const MaxResultSize = 4096

// maxMessageBytes limits Result.Message, to leave room for the other fields.
const maxMessageBytes = 1500

const truncatedWarning = "the cause is only in the log of the Job"

// Result is the outcome of a Job, which the Job writes as its termination message.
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
	// Warning explains why a successful Check or Probe could not delete objects.
	Warning string `json:"warning,omitempty"`
	// Location is the URL of the backup's data, or of the store.
	Location string `json:"location,omitempty"`
	// StoreEmpty is true if Send was allowed to find no backup of the cluster, and the store has none.
	StoreEmpty bool `json:"storeEmpty,omitempty"`
	// LookAlikes is set only with StoreEmpty.
	LookAlikes LookAlikes `json:"lookAlikes,omitzero"`
	// Existing is true if an earlier attempt had already completed the backup.
	Existing bool `json:"existing,omitempty"`
	// Manifest is the backup's manifest. Encode omits its recipients.
	Manifest *Manifest `json:"manifest,omitempty"`
	// NameReused is true if Save found a backup that another EtcdBackup of the same name has made.
	NameReused bool `json:"nameReused,omitempty"`
	// Lineages are those that Check found in the directory of its series.
	Lineages []Lineage `json:"lineages,omitempty"`
	// Recovery is set if Check was given a selection.
	Recovery *Recovery `json:"recovery,omitempty"`
	// Testimony is the result of Witness.
	Testimony *Testimony `json:"testimony,omitempty"`
	// Unreadable counts the backups of the cluster that Check found, and for which the store has no identity.
	Unreadable int `json:"unreadable,omitempty"`
	// PeakBytes is the peak resident set size of the Job's process, including the pages of its binary.
	PeakBytes int64 `json:"peakBytes,omitempty"`
	// Key and Plain describe the object that was fetched.
	Key   string   `json:"key,omitempty"`
	Plain *Content `json:"plain,omitempty"`
	// Point is set if the archive was used. Manifest then describes the base, but has the timeline of Point. Plain describes the result.
	Point *Point `json:"point,omitempty"`
	// Kept is true if Read has left the result of a merge to the second container of its pod.
	Kept bool `json:"kept,omitempty"`
	// VerifiedSegments counts the segments that Selection.VerifyArchive has merged, and ExpiredSegments those that Check has deleted.
	VerifiedSegments int `json:"verifiedSegments,omitempty"`
	ExpiredSegments  int `json:"expiredSegments,omitempty"`
	// Cleaned counts the orphans and unfinished uploads that Check has removed.
	Cleaned int `json:"cleaned,omitempty"`
	// UnknownFormat counts the backups in a format that the Job cannot read, and UnknownSegments such segments that have expired.
	UnknownFormat   int `json:"unknownFormat,omitempty"`
	UnknownSegments int `json:"unknownSegments,omitempty"`
	// Missing holds the indexes, in the list of expected backups, of those that are not in the store.
	Missing []int `json:"missing,omitempty"`
}

// Recovery is the outcome of selecting a backup without restoring it. All fields are empty if there is no backup to select.
type Recovery struct {
	// Backup is the name of the backup that a recovery would take.
	Backup Name `json:"backup,omitempty"`
	// File is set in place of Backup if the selection names a file.
	File string `json:"file,omitempty"`
	// Problem explains why a recovery would stop, or would not take the newest backup of the running cluster.
	Problem string `json:"problem,omitempty"`
	// Reason, Advice, Histories and Choice belong to Problem, as those of a Result belong to its Message.
	Reason    Reason   `json:"reason,omitempty"`
	Advice    []string `json:"advice,omitempty"`
	Histories *Point   `json:"histories,omitempty"`
	Choice    *Choice  `json:"choice,omitempty"`
	// Point is the state that the archive after Backup would reach, or nil if only Backup would be restored.
	Point *Point `json:"point,omitempty"`
	// Fork is set if Point is in a timeline that has no backup, and that the catalog therefore lacks.
	Fork *ForkPeriod `json:"fork,omitempty"`
}

// ForkPeriod is the period of a timeline that has continued an earlier one from Revision.
type ForkPeriod struct {
	Timeline etcd.ClusterID `json:"timeline"`
	Revision int64          `json:"revision"`
	Period   Period         `json:"period"`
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
	if r.Recovery != nil {
		r.Recovery = new(*r.Recovery)
		r.Recovery.Problem = truncateMessage(r.Recovery.Problem)
		r.Recovery.Fork, r.Recovery.Histories, r.Recovery.Choice = nil, nil, nil // Only the plugin shows them.
	}
	if r.Manifest != nil && r.Manifest.Encryption != nil {
		m := *r.Manifest
		m.Encryption = &Encryption{Type: m.Encryption.Type}
		r.Manifest = &m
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
