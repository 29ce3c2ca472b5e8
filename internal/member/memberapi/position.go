package memberapi

// Position is how far a member has applied the raft log. It may be stale, but within one process it never goes back.
type Position struct {
	// Term and Index identify the last applied entry. For a moment, Term may still be that of the entry before.
	Term  uint64 `json:"term"`
	Index uint64 `json:"index"`
	// TermStart is the lowest index that the process has seen in Term. The term began there or earlier.
	TermStart uint64 `json:"termStart"`
	Revision  int64  `json:"revision"`
	// Joined is true once the process has applied an entry of its own, and thus all that was committed before it started.
	Joined bool `json:"joined,omitempty"`
}

// Overwrites reports whether p's term began at an index that the other position has applied in an earlier term. Raft
// never does that, so the two belong to different histories, regardless of who reported them and when.
func (p Position) Overwrites(other Position) bool {
	return p.Term > other.Term && p.TermStart < other.Index
}

// Undoes reports whether p lacks entries that the same member has reported earlier. A member that has not joined may
// still be replaying its log.
func (p Position) Undoes(earlier Position) bool {
	return p.Overwrites(earlier) || p.Joined && (p.Term < earlier.Term || p.Index < earlier.Index || p.Revision < earlier.Revision)
}
