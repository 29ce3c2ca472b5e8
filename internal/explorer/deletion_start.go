package explorer

import (
	"bytes"
	"time"

	"github.com/quorate/quorate/internal/lib/history"
)

// A client that deletes key by key takes many revisions, and etcd does not record that they belong together. This file infers it.
const (
	// maxDeletionPause is the longest time between two requests of one deletion. If their times are unknown, maxUntimedGap limits the
	// revisions between them. maxTimedGap ends the search of a history that has no change to take a time from.
	maxDeletionPause = 15 * time.Second
	maxUntimedGap    = 100
	maxTimedGap      = 20_000
	// sizeFactor is the ratio from which two numbers of deleted keys have different causes.
	sizeFactor = 10
	// maxLostWrites is the number of keys that may be written among the deleted ones between two requests of one deletion.
	maxLostWrites = 10
	// maxIdleChanges ends the search under steady churn, where deletions never pause.
	maxIdleChanges = 5000
)

// DeletionStart tells whether keys were already being deleted at a moment.
type DeletionStart struct {
	// Best is the revision from which the whole deletion can be undone. It is the requested one, unless an earlier one has clearly more keys.
	Best int64 `json:"best"`
	// Keys is the number of related keys that were deleted without a pause from the revision after Earliest to the requested one.
	// It can include routine deletions, so Earliest can be before Best.
	Keys     int64 `json:"keys"`
	Earliest int64 `json:"earliest"`
}

// deletionSearch takes changes from the one after a moment backwards, for as long as deletions follow each other without a pause.
// Going back over a deletion gains its keys. Going back over a write among the deleted keys loses that value. The best moment is the
// one with the highest balance, so routine deletions, which are balanced by writes, do not move it.
type deletionSearch struct {
	DeletionStart
	moment int64
	// isNarrowed is true if the user has chosen a prefix. All deletions under it are related then.
	isNarrowed bool

	// next is the deletion that directly follows the moment, or zero.
	next history.Change
	// oldest and oldestAt are the revision and the time of the oldest deletion so far. The time is zero if it is unknown.
	oldest   int64
	oldestAt time.Time
	// deleted counts the keys up to the moment, and largest those of the largest deletion.
	deleted, largest int64

	balance, bestBalance int64
	// isSettled is true once Best is final.
	isSettled bool
	// idleChanges counts the changes since the last new bestBalance.
	idleChanges int
	// folders has those of the deletions. written has the writes that were counted, because a key has only one value to lose.
	folders, written map[string]bool
}

func newDeletionSearch(moment int64, prefix string) *deletionSearch {
	return &deletionSearch{
		DeletionStart: DeletionStart{Best: moment, Earliest: moment}, moment: moment, isNarrowed: prefix != "", oldest: moment + 1,
		folders: map[string]bool{}, written: map[string]bool{},
	}
}

// add takes the next older change, with its time or zero. It returns false if the search has ended.
func (s *deletionSearch) add(change history.Change, at time.Time) bool {
	switch {
	case change.Revision > s.moment:
		if s.oldestAt = at; change.Deleted {
			s.next, s.largest, s.folders[findFolder(change)] = change, change.Keys, true
		}
		return true
	case s.isAfterPause(change.Revision, at):
		return false
	case change.Deleted && change.Discarded: // A restore has already undone this deletion.
	case change.Deleted:
		s.addDeletion(change, at)
	default:
		s.addWrite(change)
	}

	s.idleChanges++
	return s.idleChanges < maxIdleChanges
}

func (s *deletionSearch) isAfterPause(revision int64, at time.Time) bool {
	if at.IsZero() || s.oldestAt.IsZero() {
		return s.oldest-revision > maxUntimedGap
	}
	return s.oldestAt.Sub(at) > maxDeletionPause
}

// canContinueAt reports whether a deletion at the revision could still belong to the others.
func (s *deletionSearch) canContinueAt(revision int64) bool {
	if s.oldestAt.IsZero() {
		return s.oldest-revision <= maxUntimedGap
	}
	return s.oldest-revision <= maxTimedGap
}

func (s *deletionSearch) addDeletion(change history.Change, at time.Time) {
	folder := findFolder(change)
	if isOtherOperation := s.largest > 0 && change.Keys > sizeFactor*max(s.largest, s.deleted); isOtherOperation {
		s.isSettled = true
	}
	s.oldest, s.oldestAt, s.folders[folder] = change.Revision, at, true
	s.deleted, s.balance, s.largest = s.deleted+change.Keys, s.balance+change.Keys, max(s.largest, change.Keys)

	isBetter := !s.isSettled && s.balance > s.bestBalance
	if isBetter {
		s.bestBalance, s.idleChanges = s.balance, 0
	}

	isClearlyBetter := isBetter && sizeFactor*s.balance >= s.next.Keys
	if isClearlyBetter {
		s.Best = change.Revision - 1
	}

	isInSameFolder := s.next.Deleted && folder == findFolder(s.next)
	if isClearlyBetter || isInSameFolder || s.isNarrowed {
		s.Earliest, s.Keys = change.Revision-1, s.deleted
	}
}

func (s *deletionSearch) addWrite(change history.Change) {
	keys := string(change.FirstKey) + "\x00" + string(change.LastKey)
	if s.written[keys] || !s.isAmongDeleted(change.FirstKey) {
		return
	}

	s.written[keys] = true
	s.balance -= change.Keys
	if s.bestBalance-s.balance > maxLostWrites {
		s.isSettled = true
	}
}

func (s *deletionSearch) isAmongDeleted(key []byte) bool {
	for i, b := range key {
		if b == '/' && s.folders[string(key[:i+1])] {
			return true
		}
	}
	return s.folders[""]
}

// findFolder returns the deepest folder that has all keys of a change, with its separator.
func findFolder(change history.Change) string {
	folder := change.FirstKey
	for {
		folder = folder[:bytes.LastIndexByte(folder, '/')+1]
		if len(change.LastKey) == 0 || bytes.HasPrefix(change.LastKey, folder) {
			return string(folder)
		}
		folder = folder[:len(folder)-1]
	}
}
