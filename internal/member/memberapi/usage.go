package memberapi

// MaxCompactionSteps limits Usage.Steps.
const MaxCompactionSteps = 32

// Usage divides a database into live keys and history. The agent computes it from the records, because etcd's own
// sizes do not tell the two apart, and show a compaction only after later writes. Sizes are estimates for a
// defragmented database.
type Usage struct {
	// Revision is the last measured revision, or 0 until the first measurement is complete.
	Revision int64 `json:"revision"`
	// Compacted is the value of Etcd.Compacted for which the measurement is valid. It follows once a compaction is complete.
	Compacted int64 `json:"compacted"`
	// LiveBytes is the size of the current versions of all keys.
	LiveBytes int64 `json:"liveBytes"`
	// HistoryBytes is the size that a compaction at Revision frees.
	HistoryBytes int64 `json:"historyBytes"`
	// OverheadBytes is the rest of the size in use, mostly partly filled pages. It is 0 while etcd's size may be outdated.
	OverheadBytes int64 `json:"overheadBytes,omitempty"`
	// Steps divides the history into parts of similar size, oldest first.
	Steps []CompactionStep `json:"steps,omitempty"`
	// LiveIndexBytes and HistoryIndexBytes are the memory that etcd's key index needs.
	LiveIndexBytes    int64 `json:"liveIndexBytes,omitempty"`
	HistoryIndexBytes int64 `json:"historyIndexBytes,omitempty"`
	// MemoryLimitBytes is the member's memory limit, or 0 if it has none.
	MemoryLimitBytes int64 `json:"memoryLimitBytes,omitempty"`
	// BytesPerSecond is the recent growth by writes.
	BytesPerSecond int64 `json:"bytesPerSecond,omitempty"`
	// Hashing is true during and shortly after a hash of the keys. A compaction would make a backup or a comparison start again.
	Hashing bool `json:"hashing,omitempty"`
}

// CompactionStep is the size that a compaction at a revision frees.
type CompactionStep struct {
	Revision   int64 `json:"revision"`
	FreedBytes int64 `json:"freedBytes"`
}
