package v1alpha1

// Labels.
const (
	// LabelCluster, on every object of a cluster: the cluster's name.
	LabelCluster = GroupName + "/cluster"
	// LabelServing, on member pods: "true" while clients may be sent there.
	LabelServing = GroupName + "/serving"
	// LabelBackup, on the Jobs and pods of a backup: the EtcdBackup's name.
	LabelBackup = GroupName + "/backup"
	// LabelSchedule, on an EtcdBackup: the name of the EtcdBackupSchedule that made
	// it, and whose retention counts it.
	LabelSchedule = GroupName + "/schedule"
	// LabelDrill, on an EtcdCluster that a drill made to throw it away: the name of
	// the EtcdBackupSchedule that it belongs to, which also owns it.
	LabelDrill = GroupName + "/drill"
)

// Annotations.
const (
	// AnnotationReplace, set by a person on an EtcdCluster: the ID of a member
	// that counts as lost from now on.
	AnnotationReplace = GroupName + "/replace"
	// AnnotationRotateCA, set by a person on an EtcdCluster: new certificate
	// authorities in place of the present ones, once for each value.
	AnnotationRotateCA = GroupName + "/rotate-ca"
	// AnnotationApprove, set by a person on an EtcdCluster whose updates are
	// supervised: the restart that may happen, as the condition names it.
	AnnotationApprove = GroupName + "/approve"
	// AnnotationOperator, set by a person on an EtcdCluster: the operator that
	// shall act on it, as namespace/name.
	AnnotationOperator = GroupName + "/operator"
	// AnnotationBackups, set to "true" on a ServiceAccount: the Jobs of backups may run
	// under it. Whoever may make EtcdBackups could use any other identity otherwise.
	AnnotationBackups = GroupName + "/backups"
	// AnnotationDeleteData, set to "true" on an EtcdBackup by a person or by retention:
	// its data in the store is deleted, and then the EtcdBackup.
	AnnotationDeleteData = GroupName + "/delete-data"
	// AnnotationFormed, on a PVC: the ID of the cluster that its volume belongs to.
	AnnotationFormed = GroupName + "/formed"
	// AnnotationMember, on a PVC: the ID of the member whose data its volume holds.
	AnnotationMember = GroupName + "/member"
	// AnnotationJoining, on a PVC: the ID of the learner that its volume was given to.
	AnnotationJoining = GroupName + "/joining"
	// AnnotationSuperseded, on a PVC: the epoch of the volumes that have come in its
	// place, by a restore.
	AnnotationSuperseded = GroupName + "/superseded-by-epoch"
	// AnnotationSupersededBy, beside it: the UID of the EtcdRestore.
	AnnotationSupersededBy = GroupName + "/superseded-by"
	// AnnotationKeptUntil, on a PVC whose volume was superseded or whose restore was rolled back: until
	// when it is kept, in RFC 3339 form.
	AnnotationKeptUntil = GroupName + "/kept-until"
	// AnnotationForeign, on a PVC whose volume belongs to another pod: Quorate never deletes it.
	AnnotationForeign = GroupName + "/foreign"
	// AnnotationUniqueWrites, on a PVC: while quorum was lost, its database held writes that no member could
	// survive with. Until a quorum is there, only a person deletes it.
	AnnotationUniqueWrites = GroupName + "/unique-writes"
	// AnnotationRestored, on a PVC: the EtcdRestores that were carried out, each as its
	// name and a hash of what it asked for. Applied again they do nothing.
	AnnotationRestored = GroupName + "/restored"
	// AnnotationWithdrawn, on a member pod: since when it is out of the client
	// Service, in RFC 3339 form with fractions of a second.
	AnnotationWithdrawn = GroupName + "/withdrawn"
	// AnnotationFormerPods, on a StatefulSet: pods of an earlier StatefulSet that still have
	// the names of its own.
	AnnotationFormerPods = GroupName + "/former-pods"
	// AnnotationAppliedHash, on an owned object: a hash of what was applied.
	AnnotationAppliedHash = GroupName + "/applied-hash"
)
