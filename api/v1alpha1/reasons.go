package v1alpha1

// Reasons that the conditions of an EtcdCluster have of their own. Ready,
// Progressing and Stalled carry the reason of the decision that was taken:
// docs/conditions.md lists them all, with the next step for each.
const (
	// ReasonBackupFailed: the last EtcdBackup failed. The message says why, and names the last verified one.
	// Next: Fix the cause, then make another EtcdBackup, or wait for the next run of the schedule.
	ReasonBackupFailed = "BackupFailed"
	// ReasonBackupMissing: the data of the last verified backup is missing in the store, or its PVC is deleted.
	// Next: See the condition Available of the EtcdBackup that the message names, and make another one. If the PVC is
	// still there, keep its volume at once, as the message says.
	ReasonBackupMissing = "BackupMissing"
	// ReasonBackupOverdue: a schedule has missed two runs, or no schedule makes backups and the last one is a week
	// old.
	// Next: See the conditions of the EtcdBackupSchedule and of its newest EtcdBackup.
	ReasonBackupOverdue = "BackupOverdue"
	// ReasonBackupRecent: the last backup is verified and recent.
	ReasonBackupRecent = "BackupRecent"
	// ReasonCertificateAuthorityLost: the key of a certificate authority is missing or was replaced.
	// Next: See the condition Ready.
	ReasonCertificateAuthorityLost = "CertificateAuthorityLost"
	// ReasonCertificatesValid: all certificates are valid. The message says when the first one expires.
	ReasonCertificatesValid = "CertificatesValid"
	// ReasonDrillFailed: there is a recent verified backup, but the last drill failed to restore it.
	// Next: Fix the cause that the message gives, or wait for the schedule's next backup: docs/backup.md#drills.
	ReasonDrillFailed = "DrillFailed"
	// ReasonForbidden: the API server refuses a request of the operator.
	// Next: Fix what the message names: a policy, a right of the operator, or a missing object such as a PriorityClass.
	ReasonForbidden = "Forbidden"
	// ReasonForming: the cluster is not formed yet.
	ReasonForming = "Forming"
	// ReasonKnownVulnerabilities: members run a release of etcd with known vulnerabilities.
	// Next: Set spec.version to the release that the message names: docs/upgrade.md.
	ReasonKnownVulnerabilities = "KnownVulnerabilities"
	// ReasonMutualTLS: clients and members authenticate each other with certificates.
	ReasonMutualTLS = "MutualTLS"
	// ReasonNamespaceTooLarge: the objects of the namespace take more than its share of the operator's memory, and Quorate does
	// nothing in it.
	// Next: Delete what nobody needs, or make it smaller: docs/security.md. While the message still names an object, add any
	// annotation to that object, so that Quorate reads it again.
	ReasonNamespaceTooLarge = "NamespaceTooLarge"
	// ReasonNoBackup: this cluster has no verified backup.
	// Next: Apply an EtcdBackupSchedule, or wait for the run that the message names.
	ReasonNoBackup = "NoBackup"
	// ReasonQuorumHealthy: a quorum of voters is healthy.
	ReasonQuorumHealthy = "QuorumHealthy"
	// ReasonQuotaExceeded: a ResourceQuota of the namespace forbids what is needed.
	// Next: Raise the quota, or ask for less.
	ReasonQuotaExceeded = "QuotaExceeded"
	// ReasonSecretInvalid: a Secret lacks a key, or has unreadable content.
	// Next: Correct the Secret that the message names.
	ReasonSecretInvalid = "SecretInvalid"
	// ReasonTLSDisabled: spec.tls.disabled is true: whoever reaches the ports can read and change all data.
	// Next: Make a new cluster with TLS. This release cannot change it later.
	ReasonTLSDisabled = "TLSDisabled"
)
