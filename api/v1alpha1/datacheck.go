package v1alpha1

// DataCheck says why the data of a cluster is not known to be its newest.
// +kubebuilder:validation:Enum=Pending;StoreSilent;Failed
type DataCheck string

const (
	// DataCheckPending means that all members have started again, and keep clients out until their data is checked.
	// Backups and retention wait.
	DataCheckPending DataCheck = "Pending"
	// DataCheckStoreSilent means that the cluster serves, and that its store has yet to answer. Retention waits.
	DataCheckStoreSilent DataCheck = "StoreSilent"
	// DataCheckFailed means that the volumes are copies, or that newer data exists. Schedules pause entirely.
	DataCheckFailed DataCheck = "Failed"
)
