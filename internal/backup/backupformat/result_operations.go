package backupformat

import "github.com/quorate/quorate/internal/lib/etcd"

// SaveResult is the result of Save.
type SaveResult struct {
	// Manifest describes the stored backup. A decoded one lacks the recipients.
	Manifest *Manifest `json:"-"`
	// Existing is true if an earlier attempt had already completed the backup.
	Existing bool `json:"existing,omitempty"`
	// NameReused is true if the store has a backup that another EtcdBackup of the same name has made.
	NameReused bool `json:"nameReused,omitempty"`
	// Differing names a member whose keys differ from those of the backup, which two others have. It is empty if none was seen.
	Differing etcd.MemberName `json:"differing,omitempty"`
}

// FindResult is the result of Find.
type FindResult struct {
	// Manifest describes the backup that was found. A decoded one lacks the recipients.
	Manifest *Manifest `json:"-"`
}

// FetchResult is the result of Read and Send. It is empty after a move, and after the Send of a kept file.
type FetchResult struct {
	// Manifest describes the selected backup, and is nil for Selection.File. A decoded one lacks the recipients.
	Manifest *Manifest `json:"-"`
	// Key and Plain describe the object that was fetched.
	Key   string   `json:"key,omitempty"`
	Plain *Content `json:"plain,omitempty"`
	// Point is set if the archive was used. Manifest then describes the base, but has the timeline of Point. Plain describes the result.
	Point *Point `json:"point,omitempty"`
	// Kept is true if Read has left its snapshot to the second container of its pod.
	Kept bool `json:"kept,omitempty"`
	// VerifiedSegments counts the segments that Selection.VerifyArchive has merged.
	VerifiedSegments int `json:"verifiedSegments,omitempty"`

	// StoreEmpty is true if Send was allowed to find no backup of the cluster, and the store has none.
	StoreEmpty bool `json:"storeEmpty,omitempty"`
	// LookAlikes is set only if the store has no backup of the cluster.
	LookAlikes LookAlikes `json:"lookAlikes,omitzero"`
}

// CheckResult is the result of Check.
type CheckResult struct {
	// Lineages are those in the directory of the series.
	Lineages []Lineage `json:"lineages,omitempty"`
	// Recovery is set if the request has a selection.
	Recovery *Recovery `json:"recovery,omitempty"`
	// Missing holds the indexes in Check.Expected of the backups that are not in the store.
	Missing []int `json:"missing,omitempty"`

	// Unreadable counts the backups of the cluster for which the store has no identity.
	Unreadable int `json:"unreadable,omitempty"`
	// UnknownFormat counts the backups in a format that the Job cannot read, and UnknownSegments such segments that have expired.
	UnknownFormat   int `json:"unknownFormat,omitempty"`
	UnknownSegments int `json:"unknownSegments,omitempty"`

	// ExpiredSegments counts the segments that were deleted.
	ExpiredSegments int `json:"expiredSegments,omitempty"`
	// Cleaned counts the orphans and unfinished uploads that were removed.
	Cleaned int `json:"cleaned,omitempty"`
}

// WitnessResult is the result of Witness.
type WitnessResult struct {
	// Testimony is nil if the Job has no answer. An empty one is the answer that the store has no data of the timeline.
	Testimony *Testimony `json:"testimony,omitempty"`
	// IsDenied is true if the Job has failed, because the store has rejected its credentials or denied it access. It is false for a
	// Secret that is unusable, because the store was then not asked.
	IsDenied bool `json:"isDenied,omitempty"`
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

// PruneResult has indexes into Prune.Backups. The store has refused to delete a backup that is in neither set; see Result.Warning.
type PruneResult struct {
	Deleted Indexes `json:"deleted,omitempty"`
	Exempt  Indexes `json:"exempt,omitempty"`
}

// ConfirmResult has indexes into Confirm.Claims. A backup that is in neither set is not as claimed, and Find tells more.
type ConfirmResult struct {
	Confirmed Indexes `json:"confirmed,omitempty"`
	Missing   Indexes `json:"missing,omitempty"`
}

// Indexes is a set of positions in a list, with one bit for each.
type Indexes []byte

// Add inserts a position.
func (s *Indexes) Add(i int) {
	for len(*s) <= i/8 {
		*s = append(*s, 0)
	}
	(*s)[i/8] |= 1 << (i % 8)
}

// Has reports whether a position is in the set.
func (s Indexes) Has(i int) bool { return i/8 < len(s) && s[i/8]&(1<<(i%8)) != 0 }
