package backupformat

// Step is a part of a Job's work that can take long.
type Step string

// These are the values of Step. Progress counts segments, unless a comment says otherwise.
const (
	StepList Step = "list"
	// StepManifests counts manifests, and StepBackup the stored bytes of one.
	StepManifests Step = "manifests"
	StepBackup    Step = "backup"
	StepSegments  Step = "segments"
	// StepMerge counts nothing.
	StepMerge Step = "merge"
)

// Progress is what a running Job does at the moment. It is only shown, and never decides anything.
type Progress struct {
	// Step is empty between two steps.
	Step Step  `json:"step,omitempty"`
	Done int64 `json:"done,omitempty"`
	// Total is zero if it is unknown.
	Total int64 `json:"total,omitempty"`
	// Trouble is a clause that says why the store delays the Job, or empty.
	Trouble string `json:"trouble,omitempty"`
}

// ProgressKey is the key under which a line of a Job's log, which is JSON, has its Progress. A Job logs it whenever it has changed.
const ProgressKey = "progress"
