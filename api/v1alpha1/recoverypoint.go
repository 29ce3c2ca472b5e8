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

	// When a drill last restored the data that was backed up.
	// +optional
	LastSuccessfulDrillTime *metav1.Time `json:"lastSuccessfulDrillTime,omitempty"`
}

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
