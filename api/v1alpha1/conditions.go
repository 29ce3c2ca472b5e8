package v1alpha1

// Types of the conditions of an EtcdCluster.
const (
	// ConditionReady: True: the members that the spec asks for are healthy, none is known to have other data, etcd answers,
	// and the Service for clients exists. False: not yet, or no longer. Reason and message say what Quorate does or waits for.
	ConditionReady = "Ready"
	// ConditionQuorumAvailable: True: a quorum of voters answers linearizable reads. False: there is no quorum. Unknown: the
	// operator cannot reach the members.
	ConditionQuorumAvailable = "QuorumAvailable"
	// ConditionProgressing: True: Quorate is changing the cluster, or waits for something that normally needs no person.
	ConditionProgressing = "Progressing"
	// ConditionStalled: True: a person must act. The message says what to do.
	ConditionStalled = "Stalled"
	// ConditionReconciling: True: it is not finished yet. Only on EtcdBackup, EtcdBackupSchedule and EtcdRestore.
	ConditionReconciling = "Reconciling"
	// ConditionBackupHealthy: True: the last backup is verified and recent. False: it failed, is missing or is
	// overdue. Unknown: there is none yet.
	ConditionBackupHealthy = "BackupHealthy"
	// ConditionCertificatesValid: True: all certificates are valid. False: one is missing, invalid or expired.
	ConditionCertificatesValid = "CertificatesValid"
	// ConditionSecured: True: clients and members use TLS, and no vulnerability of this etcd release is known.
	ConditionSecured = "Secured"
)
