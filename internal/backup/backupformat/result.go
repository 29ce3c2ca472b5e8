package backupformat

import (
	"encoding/json"
	"fmt"
	"time"
	"unicode/utf8"
)

// MaxResultSize is the size to which Kubernetes truncates a termination message, in bytes.
const MaxResultSize = 4096

// maxMessageBytes limits Result.Message, to leave room for the other fields.
const maxMessageBytes = 1500

// Result is the outcome of a Job, which the Job writes as its termination message.
type Result struct {
	// Command is the subcommand of cmd/backup.
	Command string `json:"command"`
	// Reason is empty on success. Message then explains why list or check could not remove leftovers, or is empty.
	Reason  Reason `json:"reason,omitempty"`
	Message string `json:"message,omitempty"`
	// Location is the URL of the backup's data, or of the store.
	Location string `json:"location,omitempty"`
	// StoreEmpty is true if send was allowed to find no backup of the cluster, and the store has none.
	StoreEmpty bool `json:"storeEmpty,omitempty"`
	// Existing is true if an earlier attempt had already completed the backup.
	Existing bool `json:"existing,omitempty"`
	// Manifest is the backup's manifest. Encode omits its recipients.
	Manifest *Manifest `json:"manifest,omitempty"`
	// NameReused is true if save found a backup that another EtcdBackup of the same name has made.
	NameReused bool `json:"nameReused,omitempty"`
	// Lineages are those that list found in the directory of its series.
	Lineages []Lineage `json:"lineages,omitempty"`
	// Recovery is set if list or catalog was given a selection.
	Recovery *Recovery `json:"recovery,omitempty"`
	// Unreadable counts the backups of the cluster that list found, and for which the store has no identity.
	Unreadable int `json:"unreadable,omitempty"`
	// Logged is the number of entries that catalog wrote to its log.
	Logged int `json:"logged,omitempty"`
	// PeakBytes is the peak resident set size of the Job's process, including the pages of its binary.
	PeakBytes int64 `json:"peakBytes,omitempty"`
	// Key and Plain describe the object that was fetched.
	Key   string   `json:"key,omitempty"`
	Plain *Content `json:"plain,omitempty"`
	// Point is set if the archive was used. Manifest then describes only the base, and Plain the merged snapshot.
	Point *Point `json:"point,omitempty"`
	// MergeMillis is the time that it took to download and merge the base and the segments.
	MergeMillis int64 `json:"mergeMillis,omitempty"`
	// VerifiedSegments counts the segments that --verify-archive has merged, and ExpiredSegments those that list has deleted.
	VerifiedSegments int `json:"verifiedSegments,omitempty"`
	ExpiredSegments  int `json:"expiredSegments,omitempty"`
	// Backups holds the newest backups that list found. Omitted counts the backups that did not fit into the result.
	Backups []Item `json:"backups,omitempty"`
	Omitted int    `json:"more,omitempty"`
	// Orphans and Broken count the corresponding entries of the Listing. Cleaned counts the orphans and unfinished
	// uploads that were removed.
	Orphans int `json:"orphans,omitempty"`
	Broken  int `json:"broken,omitempty"`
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
	Backup string `json:"backup,omitempty"`
	// Problem explains why a recovery would stop, or would not take the newest backup of the running cluster.
	Problem string `json:"problem,omitempty"`
	// Point is the state that the archive after Backup would reach, or nil if only Backup would be restored.
	Point *Point `json:"point,omitempty"`
}

// Item summarizes one backup in the result of list.
type Item struct {
	Name         string       `json:"name"`
	CreatedAt    time.Time    `json:"createdAt"`
	Revision     int64        `json:"revision"`
	Verification Verification `json:"verification"`
}

// AddListing adds the backups and the counts of l to the result.
func (r *Result) AddListing(l Listing) {
	r.Orphans, r.Broken, r.UnknownFormat = len(l.Orphans), len(l.Broken), len(l.UnknownFormat)
	for _, m := range l.Backups {
		r.Backups = append(r.Backups, Item{m.Name, m.CreatedAt, m.Revision, m.Verification})
	}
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

// Encode returns JSON of at most MaxResultSize bytes. To fit, it truncates a long message and omits the oldest backups.
func (r Result) Encode() []byte {
	r.Message = truncateMessage(r.Message)
	if r.Recovery != nil {
		r.Recovery = &Recovery{r.Recovery.Backup, truncateMessage(r.Recovery.Problem), r.Recovery.Point}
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
		case len(r.Backups) > 0:
			r.Backups, r.Omitted = r.Backups[:len(r.Backups)-1], r.Omitted+1
		case utf8.RuneCountInString(r.Message) > 2*len(" ..."): // halving a shorter message and adding " ..." would not shorten it
			// JSON escaping can make even the truncated message too long.
			r.Message = string([]rune(r.Message)[:utf8.RuneCountInString(r.Message)/2]) + " ..."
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
