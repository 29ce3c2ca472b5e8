package v1alpha1

// Labels.
const (
	// LabelCluster is set on every object of a cluster. Its value is the cluster's name.
	LabelCluster = GroupName + "/cluster"
	// LabelCA is "true" on the CA Secrets of a cluster. An admission policy rejects their deletion while the
	// EtcdCluster exists. Remove the label to delete one anyway.
	LabelCA = GroupName + "/ca"
	// LabelServing is "true" on a member pod while the pod may receive client traffic.
	LabelServing = GroupName + "/serving"
	// LabelBackup is set on the Jobs and pods of a backup. Its value is the EtcdBackup's name.
	LabelBackup = GroupName + "/backup"
	// LabelStore is set on the Job and the pod that check an EtcdBackupStore. Its value is the store's name.
	LabelStore = GroupName + "/store"
	// LabelConnectsTo on the pod of a Job names the cluster whose members it connects to. NetworkPolicies select it.
	LabelConnectsTo = GroupName + "/connects-to"
	// LabelArchives on the archiver's pod names its cluster. The NetworkPolicy of the members selects it.
	LabelArchives = GroupName + "/archives"
	// LabelStoreVolume on a pod identifies the PVC of the store that it mounts. Pods with the same value run on one node.
	LabelStoreVolume = GroupName + "/store-volume"
	// LabelSchedule on an EtcdBackup names the EtcdBackupSchedule that created it. That schedule's retention applies
	// to the backup if status.scheduleName agrees, or if it is adopted.
	LabelSchedule = GroupName + "/schedule"
	// LabelDrill on the temporary EtcdCluster of a drill names the EtcdBackupSchedule that owns it.
	LabelDrill = GroupName + "/drill"
	// LabelReplacedBy is set by `kubectl quorate import` on the StatefulSet that it stops, and on the Services that it redirects. Its value
	// is the new cluster's name. An admission policy rejects an update that starts that StatefulSet, or takes such a Service back.
	// Remove the label to allow that.
	LabelReplacedBy = GroupName + "/replaced-by"
	// LabelCreatedBy has the value CreatedByPlugin on the auxiliary objects that `kubectl quorate` creates.
	LabelCreatedBy = "app.kubernetes.io/created-by"
)

// CreatedByPlugin is a value of LabelCreatedBy.
const CreatedByPlugin = "kubectl-quorate"

// Annotations.
const (
	// AnnotationReplace is set by a user on an EtcdCluster to declare a member lost. Its value is the member ID.
	AnnotationReplace = GroupName + "/replace"
	// AnnotationExclude is set by a user on an EtcdCluster whose spec cannot have bootstrap.restore.exclude. Its value is the IDs of
	// timelines, separated by commas. They do not count as successors of the cluster. `kubectl quorate import --undo` adds the one that
	// it gives up.
	AnnotationExclude = GroupName + "/exclude"
	// AnnotationVolumesMigrated is set by a user on an EtcdCluster to declare that its volumes were copied after a hibernation, and so
	// have all its data. Its value is status.hibernation.id, so it has no effect after the next hibernation.
	AnnotationVolumesMigrated = GroupName + "/volumes-migrated"
	// AnnotationAdmitClients is set by a user on an EtcdCluster to end the wait of one cold start for its check. The condition Ready has
	// the value.
	AnnotationAdmitClients = GroupName + "/admit-clients"
	// AnnotationStartEmpty is set by a user on an EtcdCluster to let it start empty if its store has no backup of it. Its value is the
	// UID of the EtcdCluster itself, so a copy in git or in a backup of the namespace has no effect.
	AnnotationStartEmpty = GroupName + "/start-empty"
	// AnnotationRotateCA is set by a user on an EtcdCluster to rotate its CAs. Each new value starts one rotation.
	AnnotationRotateCA = GroupName + "/rotate-ca"
	// AnnotationApprove is set by a user on an EtcdCluster to approve one restart of a supervised update. Its value is
	// status.pendingApproval.value.
	AnnotationApprove = GroupName + "/approve"
	// AnnotationRequest is set by a user on an EtcdCluster to request an Operation, as OPERATION[/MEMBER]@TIME with the
	// current time. Each value is carried out once, and status.request has the result. Removing it cancels the request.
	// On an EtcdBackupSchedule, Drill@TIME requests a drill. Removing it does not stop a drill that has begun.
	AnnotationRequest = GroupName + "/request"
	// AnnotationOperator is set by a user on an EtcdCluster to select the operator that manages it, as namespace/name.
	AnnotationOperator = GroupName + "/operator"
	// AnnotationSourceStopped is set by `kubectl quorate import` on the new EtcdCluster once no member of the source runs. Its
	// value is FENCE/REVISION. If both are those of the move, the operator lets the cluster accept writes.
	AnnotationSourceStopped = GroupName + "/source-stopped"
	// AnnotationTargetStopped is set by a user on the source of a move that `kubectl quorate import` cannot undo, once no member of the
	// new cluster runs. Its value is the fence. The operator then allows restores and recoveries, and lifts that fence.
	AnnotationTargetStopped = GroupName + "/target-stopped"
	// AnnotationMoveCommand on both EtcdClusters of a move is the command line that continues it. Messages quote it.
	AnnotationMoveCommand = GroupName + "/move-command"
	// AnnotationMovedTo is set by `kubectl quorate import` on the StatefulSet or EtcdCluster that it moves. Its value is JSON that names the
	// new cluster, and has what an undo needs.
	AnnotationMovedTo = GroupName + "/moved-to"
	// AnnotationMovedFrom is set by `kubectl quorate import` on a cluster that has replaced a StatefulSet. It lists that StatefulSet and
	// its Services, which the operator then watches. Remove it to end that.
	AnnotationMovedFrom = GroupName + "/moved-from"
	// AnnotationBackups is set to "true" on a ServiceAccount to let backup Jobs run under it. Without this opt-in,
	// permission to create EtcdBackups would give access to any identity in the namespace.
	AnnotationBackups = GroupName + "/backups"
	// AnnotationDeleteData is set to "true" on an EtcdBackup by a user. The operator then deletes the
	// data from the store, and the EtcdBackup afterwards.
	AnnotationDeleteData = GroupName + "/delete-data"
	// AnnotationStoredAs on an EtcdBackup is its name in the store, followed by @sha256:CHECKSUM once it is complete. An
	// EtcdBackup that is created with this annotation inherits that backup, and never saves a new one.
	AnnotationStoredAs = GroupName + "/stored-as"
	// AnnotationManifest on an EtcdBackup repeats the manifest of its backup, so that one Job can confirm many inherited backups.
	AnnotationManifest = GroupName + "/manifest"
	// AnnotationDeleteExpiredUntil is set by a user on an EtcdBackupSchedule, to a time in RFC 3339 format that is at most a day ahead.
	// Retention then deletes at once what it would delete until that time.
	AnnotationDeleteExpiredUntil = GroupName + "/delete-expired-until"
	// AnnotationAdopted is set by a user on an inherited EtcdBackup to allow the deletion of its data. Its value is the UID of
	// the EtcdBackup itself, so it needs permission to update that object, and has no effect in a copy of the namespace.
	AnnotationAdopted = GroupName + "/adopted"
	// AnnotationArchivePeriod on an EtcdBackup is status.record.archive.period of its schedule at the time of its creation.
	AnnotationArchivePeriod = GroupName + "/archive-period"

	// AnnotationFormed on a PVC is the ID of the cluster that the volume belongs to.
	AnnotationFormed = GroupName + "/formed"
	// AnnotationMember on a PVC is the ID of the member whose data the volume holds.
	AnnotationMember = GroupName + "/member"
	// AnnotationVersion on a PVC is the patch of etcd that Quorate chose, if spec.version names a line.
	AnnotationVersion = GroupName + "/version"
	// AnnotationBootstrapState on a PVC is the backup or moment that spec.bootstrap.restore named when the cluster formed on its
	// present set of volumes, or "{}". A later EtcdCluster that names the same does not ask for another restore.
	AnnotationBootstrapState = GroupName + "/bootstrap-state"
	// AnnotationUsersManaged on a PVC is "true" if Quorate has ever managed the users of its cluster.
	AnnotationUsersManaged = GroupName + "/users-managed"
	// AnnotationJoining on a PVC is the ID of the learner that the volume was assigned to.
	AnnotationJoining = GroupName + "/joining"
	// AnnotationSuperseded on a PVC is the epoch of the volumes that replaced it in a restore.
	AnnotationSuperseded = GroupName + "/superseded-by-epoch"
	// AnnotationKeptUntil is the time until which a PVC is kept, in RFC 3339 format. It is set if the volume was
	// superseded or its restore was rolled back.
	AnnotationKeptUntil = GroupName + "/kept-until"
	// AnnotationForeign marks a PVC whose volume belongs to another pod. Quorate never deletes such a PVC.
	AnnotationForeign = GroupName + "/foreign"
	// AnnotationUniqueWrites marks a PVC whose database, during a loss of quorum, held writes that every possible
	// survivor lacked. Until quorum returns, only a user can delete the PVC.
	AnnotationUniqueWrites = GroupName + "/unique-writes"
	// AnnotationAllowDeletion is set to "true" on a PVC by a user, because an admission policy protects each PVC with
	// data. The operator sets "if-unchanged", which allows only a delete request with a resourceVersion precondition.
	AnnotationAllowDeletion = GroupName + "/allow-deletion"
	// AnnotationPasswordFor is set by a user on the Secret of spec.passwordFrom. It names the EtcdUsers that may use the Secret,
	// separated by commas. Otherwise whoever may create an EtcdUser could test guesses of any Secret in the namespace.
	AnnotationPasswordFor = GroupName + "/password-for"
	// AnnotationWithdrawn on a member pod is the time at which it was removed from the client Service, in RFC 3339
	// format with fractional seconds.
	AnnotationWithdrawn = GroupName + "/withdrawn"
	// AnnotationFormerPods on a StatefulSet lists the pods of a previous StatefulSet that still occupy its pod names.
	AnnotationFormerPods = GroupName + "/former-pods"
	// AnnotationAppliedHash on an owned object is a hash of the configuration that the operator last applied.
	AnnotationAppliedHash = GroupName + "/applied-hash"
)
