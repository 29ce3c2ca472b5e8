package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// RecoveryPoint summarizes what the stores have of the cluster's current timeline. It changes with each
// backup and drill, but not with each write. The condition BackupHealthy says whether a restore would work.
type RecoveryPoint struct {
	// Whether an EtcdBackupSchedule names this cluster, even a suspended one.
	// +optional
	Scheduled bool `json:"scheduled,omitempty"`

	// Name of the newest verified EtcdBackup. Not set before the first one.
	// +kubebuilder:validation:MaxLength=253
	// +optional
	Backup string `json:"backup,omitempty"`

	// When that backup began to read the data.
	// +optional
	BackupTime *metav1.Time `json:"backupTime,omitempty"`

	// What the archive adds to the backups. Current: new writes are archived, and can be restored.
	// Interrupted: the archiver does not work, and the writes up to the end of the archive can be
	// restored. None: no archive is known to continue a backup.
	// +required
	Archive ArchiveCoverage `json:"archive"`

	// How often new writes are archived. Set only while `archive` is Current.
	// +kubebuilder:validation:XValidation:rule=`isDuration(self)`,message="must be a duration, such as 5s"
	// +optional
	ArchiveInterval *Duration `json:"archiveInterval,omitempty"`

	// Set if `backup` and `archive` do not tell what a disaster would leave. Pending: the store, its
	// keys or `spec.bootstrap` is not checked as it is now. Failed: a recovery would not reach the
	// newest state.
	// +optional
	Check RecoveryPointCheck `json:"check,omitempty"`

	// When a drill last restored the data that was backed up, with the present store, keys and `spec.bootstrap`.
	// +optional
	LastSuccessfulDrillTime *metav1.Time `json:"lastSuccessfulDrillTime,omitempty"`
}

// RecoveryPointCheck says why a recovery is not known to reach the recovery point.
// +kubebuilder:validation:Enum=Pending;Failed
type RecoveryPointCheck string

const (
	// RecoveryCheckPending means that no check covers the present settings.
	RecoveryCheckPending RecoveryPointCheck = "Pending"
	// RecoveryCheckFailed means that a recovery would stop, or would restore other data.
	RecoveryCheckFailed RecoveryPointCheck = "Failed"
)

// ArchiveCoverage says which writes after the newest backup can be restored.
// +kubebuilder:validation:Enum=Current;Interrupted;None
type ArchiveCoverage string

const (
	// ArchiveCurrent means that new writes are archived, and can be restored.
	ArchiveCurrent ArchiveCoverage = "Current"
	// ArchiveInterrupted means that the archiver does not work, and that the writes up to the end of the archive can be restored.
	ArchiveInterrupted ArchiveCoverage = "Interrupted"
	// ArchiveNone means that no archive is known to continue a backup.
	ArchiveNone ArchiveCoverage = "None"
)
