package v1alpha1

// Types of the conditions of an EtcdCluster.
const (
	// ConditionReady: True: all desired members are healthy, none is known to have diverged data, etcd responds, and
	// the client Service exists. False: the reason and the message describe the current step, or why Quorate is waiting.
	ConditionReady = "Ready"
	// ConditionQuorumAvailable: True: etcd answers linearizable reads. The reason is QuorumHealthy if a majority of the voters is also
	// ready for clients, and otherwise MemberNotReady. False: there is no quorum, or the check of a cold start keeps
	// clients out. Unknown: etcd does not answer the operator, but may serve clients.
	ConditionQuorumAvailable = "QuorumAvailable"
	// ConditionProgressing: True: Quorate is changing the cluster, or is waiting for an event that normally needs no
	// user action.
	ConditionProgressing = "Progressing"
	// ConditionStalled: True: user action is required. The message describes the action.
	ConditionStalled = "Stalled"
	// ConditionReconciling: True: the operation is still in progress. Only on EtcdBackup, EtcdBackupSchedule and EtcdRestore.
	ConditionReconciling = "Reconciling"
	// ConditionBackupHealthy: True: the last backup is verified and recent. False: it failed, is missing or is
	// overdue, the next one cannot start, or the last drill failed. Unknown: there is none yet.
	ConditionBackupHealthy = "BackupHealthy"
	// ConditionCertificatesValid: True: all certificates are valid. False: one is missing, invalid or expired.
	ConditionCertificatesValid = "CertificatesValid"
	// ConditionClientCertificateExpiring: True: a client still presents a certificate that is past its renewal. Absent otherwise.
	ConditionClientCertificateExpiring = "ClientCertificateExpiring"
	// ConditionSettingIneffective: True: a setting in the spec does not have its intended effect. It does not affect Ready. Absent otherwise.
	ConditionSettingIneffective = "SettingIneffective"
	// ConditionOldNamesBroken: True: after a move, the old StatefulSet runs again, or an old Service leads elsewhere. It does not affect Ready. Absent otherwise.
	ConditionOldNamesBroken = "OldNamesBroken"
	// ConditionSecured: True: all clients and members must use TLS, no vulnerability of this etcd release is known,
	// and each bucket for backups has `encryption` or `unencrypted`.
	ConditionSecured = "Secured"
	// ConditionMembersUpToDate: True: the members run the operator's member image. False does not affect Ready.
	ConditionMembersUpToDate = "MembersUpToDate"
	// ConditionAuthReady: True: authentication is on or off as spec.auth.mode says. If that is Unmanaged, it is absent unless a revocation fails.
	ConditionAuthReady = "AuthReady"
)
