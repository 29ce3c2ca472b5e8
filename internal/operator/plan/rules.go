package plan

import (
	"slices"

	"github.com/quorate/quorate/internal/operator/plan/certificates"
	"github.com/quorate/quorate/internal/operator/plan/coldstart"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/lifecycle"
	"github.com/quorate/quorate/internal/operator/plan/maintenance"
	"github.com/quorate/quorate/internal/operator/plan/membership"
	"github.com/quorate/quorate/internal/operator/plan/objects"
	"github.com/quorate/quorate/internal/operator/plan/recovery"
	"github.com/quorate/quorate/internal/operator/plan/rollout"
)

// rules lists all rules in order of priority. The first rule that returns a decision wins; see Next.
var rules = slices.Concat(
	preconditionRules,
	restoreRules,
	certificateRules,
	workloadRules,
	lifecycleRules,
	quorumRules,
	repairRules,
	membershipRules,
	disruptionRules,
	healthRules,
	maintenanceRules,
	followUpRules,
)

// preconditionRules decide whether this operator may act on the cluster at all.
var preconditionRules = []rule{
	// Change nothing while the EtcdCluster is being deleted.
	{"skipDeletedCluster", objects.SkipDeletedCluster},
	// Record this operator as the cluster's manager, or leave the cluster to another one.
	{"acquireOwnership", objects.AcquireOwnership},
	// Protect PVCs and CAs from garbage collection if spec.storage.whenDeleted is Retain, even while paused.
	{"retainPVCs", objects.RetainPVCs},
	// Remove the marks of a restore that was rolled back from the old volumes, so that their members start.
	{"liftSupersession", lifecycle.LiftSupersession},
	// Record requests to restart all members, before a later rule can recreate the StatefulSet that holds one.
	{"recordRestartRequests", maintenance.RecordRestartRequests},
	// Record the patch that was chosen for a line in spec.version.
	{"recordChosenPatch", rollout.RecordChosenPatch},
	// Accept, refuse or end a request to defragment or to move leadership. This only writes the status.
	{"trackRequest", maintenance.TrackRequest},
	// Accept the copies that the user has declared as a migration, before the next rule takes them for older data.
	{"recordMigration", coldstart.RecordMigration},
	// Write onto the volumes that they are copies, or lack the newest data. Unless the cluster serves, that stops etcd.
	{"recordFinding", coldstart.RecordFinding},
	// Let etcd start on original volumes, and keep copies from voting. A paused cluster restarts too.
	{"allowStart", coldstart.AllowStart},
	// Let clients in after a cold start whose check has passed. A paused cluster restarts too.
	{"admitClients", coldstart.AdmitClients},
	// Run the Job that asks the store at a cold start. A paused cluster restarts too. This rule never waits.
	{"askStore", coldstart.AskStore},
	// Stop here while spec.paused is true.
	{"stopIfPaused", objects.StopIfPaused},
	// Let clients write again if a hibernation or a restore has stopped their writes, and the members do not stop after all.
	{"resumeWrites", lifecycle.ResumeWrites},
	// Compact the history before it fills the database. Clients keep writing while any later rule is blocked.
	{"compactHistory", maintenance.CompactHistory},
	// Start no pod with an etcd version that Quorate does not support.
	{"rejectUnsupportedVersion", rollout.RejectUnsupportedVersion},
	// Stop if an object with a needed name has another owner. Adopt objects that have none.
	{"resolveNameConflicts", objects.ResolveNameConflicts},
	// Write spec.commonMetadata to PVCs and Secrets. Until then, a policy may reject all other writes to them.
	{"updateCommonMetadata", objects.UpdateCommonMetadata},
}

// restoreRules come before the objects, because they choose which set of PVCs the StatefulSet uses.
var restoreRules = []rule{
	// Stop all members and switch to new PVCs for an EtcdRestore, or roll that back.
	{"restoreInPlace", lifecycle.RestoreInPlace},
	// Record on the volumes which recoveries have found a quorum, so that they cannot run in a later outage.
	{"recordUnneededRestores", lifecycle.RecordUnneededRestores},
}

// certificateRules provide the Secrets that every pod mounts.
var certificateRules = []rule{
	// Create the cert-manager Certificates for spec.tls.issuerRef.
	{"requestCertificates", certificates.RequestCertificates},
	// Replace lost CAs on request while the cluster is hibernated.
	{"replaceLostCAs", certificates.ReplaceLostCAs},
	// Complete an interrupted stage of a CA rotation, so that members restart only once for it.
	{"finishRotationStep", certificates.FinishRotationStep},
	// Issue missing certificates, and renew those that are due.
	{"issueCertificates", certificates.IssueCertificates},
	// Check whether admission still changes an object, while that may be why a certificate or a member fails.
	{"readmitObjects", objects.ReadmitObjects},
	// Wait for the Secrets that the user or cert-manager must provide.
	{"awaitRequiredSecrets", certificates.AwaitRequiredSecrets},
	// Issue the optional certificate for readers of the write-ahead log. It comes last, so that it takes no quota from the others.
	{"issueWALCertificate", certificates.IssueWALCertificate},
}

// workloadRules keep the Kubernetes objects and pods up to date. They need no quorum, and may be what brings it back.
var workloadRules = []rule{
	// Create missing objects, repair drift, and delete objects that are no longer needed.
	{"applyObjects", objects.ApplyObjects},
	// Validate the operator's member image, then write it to the pod template. This rule never waits.
	{"updateMemberImage", rollout.UpdateMemberImage},
	// Validate a changed spec, then write it to the StatefulSet's pod template.
	{"updateTemplate", rollout.WithRolloutSlot(rollout.WithVersionPath(rollout.UpdateTemplate))},
	// Recreate pods that have an outdated spec and run no voter.
	{"recreateOutdatedPods", rollout.RecreateOutdatedPods},
	// Restart a pod that found its data missing or corrupt. Only a second start confirms the loss.
	{"recheckSuspectedDataLoss", rollout.RecheckSuspectedDataLoss},
	// Change labels, annotations and resources of running pods.
	{"updatePodsInPlace", rollout.UpdatePodsInPlace},
	// Force-delete pods whose Node no longer exists.
	{"deleteOrphanedPods", objects.DeleteOrphanedPods},
	// Copy the chosen patch and the bootstrap's named state to the PVCs, where they outlive the EtcdCluster.
	{"updateVolumeMarks", lifecycle.UpdateVolumeMarks},
}

// lifecycleRules form the cluster exactly once, and stop and start it as a whole.
var lifecycleRules = []rule{
	// Stop here if all volumes were reverted to a timeline that a fork has ended.
	{"reportFormerTimeline", membership.ReportFormerTimeline},
	// Take the timeline from volumes that already have data. That prevents a second bootstrap, and follows a survivor.
	{"adoptExistingData", lifecycle.AdoptExistingData},
	// Scale to zero for spec.hibernated, and back to one pod for each PVC afterwards.
	{"hibernateOrWake", lifecycle.HibernateOrWake},
	// Expand PVCs to spec.storage.size. A full volume may be what keeps a member down.
	{"expandVolumes", objects.ExpandVolumes},
	// Apply a corrected spec.storage to PVCs that never got a volume, so that the cluster can form.
	{"recreateUnboundPVCs", inPhase(decision.PhaseBootstrap, objects.RecreateUnboundPVCs)},
	// Form a new cluster on empty volumes, from a backup, or from the copy of a running etcd.
	{"bootstrapCluster", inPhase(decision.PhaseBootstrap, lifecycle.BootstrapCluster)},
	// Annotate the PVCs with the cluster ID, then allow the members to serve clients.
	{"confirmBootstrap", lifecycle.ConfirmBootstrap},
	// Write onto each volume which PersistentVolume it is, so that a copy of it is recognized.
	{"recordIdentity", coldstart.RecordIdentity},
	// Apply spec.storage.whenDeleted: Delete to PVCs from before a restore.
	{"ownOldVolumes", objects.OwnOldVolumes},
}

// quorumRules handle a formed cluster without a usable member list. All later rules can rely on a quorum.
var quorumRules = []rule{
	// Start the members again if the StatefulSet was scaled below the quorum by hand.
	{"revertManualScaleDown", membership.RevertManualScaleDown},
	// Delete a new, empty PVC whose pod occupies the only node on which a member with data can run.
	{"freeNodeForMember", membership.FreeNodeForMember},
	// Stop here while a move has stopped all writes. Lift the fence once the other side has stopped.
	{"holdFencedCluster", lifecycle.HoldFencedCluster},
	// Stop here if an entry of the log crashes etcd. A survivor would crash on it too.
	{"reportApplyCrash", inPhase(decision.PhaseNoQuorum, recovery.ReportApplyCrash)},
	// Let a survivor serve clients, or stop here until its users are reconciled.
	{"openSurvivorGate", inPhase(decision.PhaseRecovery, certificates.OpenSurvivorGate)},
	// Rebuild the cluster from the member with the most complete log, on request.
	{"recoverFromSurvivor", inPhase(decision.PhaseRecovery, recovery.RecoverFromSurvivor)},
	// Stop here while the members are held, because their data may not be the newest.
	{"reportHeldCluster", inPhase(decision.PhaseHeld, coldstart.ReportHeldCluster)},
	// Stop here without a quorum, and explain how to get it back.
	{"reportQuorumLoss", inPhase(decision.PhaseNoQuorum, recovery.ReportQuorumLoss)},
	// Stop here until the check of a cold start has admitted clients.
	{"awaitCheck", coldstart.AwaitCheck},
	// Stop here if a peer URL was changed by hand. Later rules match members to pods by that URL.
	{"reportWrongPeerURL", membership.ReportWrongPeerURL},
}

// repairRules deal with members whose data is stuck, lost or corrupt.
var repairRules = []rule{
	// Commit a no-op so that a member applies the snapshot that it received.
	{"commitNoOpEntry", membership.CommitNoOpEntry},
	// Remove members whose data is proven lost. They raise the quorum for as long as they are listed.
	{"removeLostMembers", membership.RemoveLostMembers},
	// Disarm the CORRUPT alarms of removed members.
	{"disarmCorruptAlarms", membership.DisarmCorruptAlarms},
	// Move leadership off a member whose key hash differs from the majority.
	{"moveOutvotedLeader", membership.MoveOutvotedLeader},
	// Compare the key hashes again to confirm such a difference.
	{"repeatHashComparison", membership.RepeatHashComparison},
}

// membershipRules scale the cluster and replace members, one member at a time.
var membershipRules = []rule{
	// Stop here if etcd lists a member that is not one of the cluster's pods.
	{"reportUnknownMembers", membership.ReportUnknownMembers},
	// Stop here if a new or restarted pod would have no usable certificates.
	{"reportMissingCertificates", certificates.ReportMissingCertificates},
	// Recreate the StatefulSet when the spec asks for another volume size or StorageClass.
	{"updatePVCTemplate", objects.UpdatePVCTemplate},
	// Delete the PVCs of removed members, so that no new member starts on old data, and new PVCs on drained nodes.
	{"deleteStalePVCs", membership.DeleteStalePVCs},
	// Start the pod of the next member, and stop the pods of removed members.
	{"scaleStatefulSet", membership.ScaleStatefulSet},
	// Start the learner, wait until it has caught up, and promote it. Remove it if its node was drained.
	{"advanceLearner", membership.AdvanceLearner},
	// Remove an evicted voter whose local volume stays on a cordoned node.
	{"replaceEvictedMember", membership.ReplaceEvictedMember},
	// Send clients to drained voters again, except to the one that the rules below take out of service next.
	{"rejoinService", rejoinService},
	// Drain and remove a running voter, to scale in, replace it, or change its StorageClass.
	{"removeMember", membership.RemoveMember},
	// Add a learner for a pod that waits on an empty volume.
	{"addMember", membership.AddMember},
}

// disruptionRules take one member at a time out of service, for causes that cannot wait for maintenance.
var disruptionRules = []rule{
	// Defragment databases that have reached their quota, then disarm the NOSPACE alarm.
	{"clearNoSpaceAlarm", maintenance.ClearNoSpaceAlarm},
	// Clean up after a completed or abandoned change of etcd's minor version.
	{"finishUpgrade", rollout.FinishUpgrade},
	// Move leadership on request, even while a member is down or a rollout waits.
	{"moveLeaderOnRequest", maintenance.MoveLeaderOnRequest},
	// Restart members that run an outdated spec, the leader last.
	{"restartOutdatedMembers", rollout.WithRolloutSlot(rollout.WithVersionPath(rollout.RestartOutdatedMembers))},
	// Report an in-place pod update that may be why a member is unhealthy.
	{"reportUnhealthyPodUpdate", rollout.ReportUnhealthyPodUpdate},
	// Move leadership off a cordoned node before it is drained.
	{"moveLeaderOffCordonedNode", membership.MoveLeaderOffCordonedNode},
	// Move leadership off a member whose disk stays much slower than those of a quorum.
	{"moveLeaderOffSlowDisk", membership.MoveLeaderOffSlowDisk},
}

// healthRules stop here while the cluster is degraded. All later rules can rely on healthy voters.
var healthRules = []rule{
	// Report a full database that needs a larger quota or fewer keys.
	{"reportNoSpace", maintenance.ReportNoSpace},
	// Report a finding that came when the cluster was already serving.
	{"reportLateFinding", coldstart.ReportLateFinding},
	// Report that the cluster went back in time, until a fork starts a new timeline.
	{"reportRewind", membership.ReportRewind},
	// Wait for unhealthy voters. An unreachable member never counts as lost.
	{"awaitUnhealthyMembers", inPhase(decision.PhaseDegraded, membership.AwaitUnhealthyMembers)},
}

// maintenanceRules do the periodic work on a healthy cluster.
var maintenanceRules = []rule{
	// Ask clients to reconnect after a renewal, to find those that keep their old certificate. This rule never waits.
	{"reconnectRenewedClients", certificates.ReconnectRenewedClients},
	// Compare the key hashes of all members, because etcd does not detect silent disk corruption.
	{"compareHashesDaily", membership.CompareHashesDaily},
	// Stop here while the key hashes differ.
	{"reportHashMismatch", membership.ReportHashMismatch},
	// Repeat a comparison that found a difference before a new member joined.
	{"completeHashComparison", membership.CompleteHashComparison},
	// Defragment on request, regardless of thresholds and schedule.
	{"defragmentOnRequest", maintenance.DefragmentOnRequest},
	// Defragment one member at a time, the leader last.
	{"defragmentMembers", maintenance.DefragmentMembers},
	// Advance a CA rotation once all members have loaded the previous stage.
	{"rotateCAs", certificates.RotateCAs},
}

// followUpRules report problems that must not delay other work, and clean up.
var followUpRules = []rule{
	// Report that etcd did not accept a compaction.
	{"reportFailedCompaction", maintenance.ReportFailedCompaction},
	// Report objects in which admission or another controller overrides an essential value.
	{"reportOverrides", objects.ReportOverrides},
	// Report members to which admission gave the image of another etcd version.
	{"reportOverriddenImage", objects.ReportOverriddenImage},
	// Wait until the kubelets have updated the certificates in the pods.
	{"awaitCertificatePropagation", certificates.AwaitCertificatePropagation},
	// Report a lost or replaced CA. A formed cluster gets a new one only on request.
	{"reportLostCAs", certificates.ReportLostCAs},
	// Report invalid Secrets of the user or of cert-manager.
	{"reportExternalCertificates", certificates.ReportExternalCertificates},
	// Report that the API server rejects renewed certificates.
	{"reportRejectedRenewal", certificates.ReportRejectedRenewal},
	// Report in-place pod updates that are rejected or incomplete.
	{"reportPendingPodUpdate", rollout.ReportPendingPodUpdate},
	// Report optional objects that cannot be applied.
	{"reportUnappliedObjects", objects.ReportUnappliedObjects},
	// Report PVCs and Secrets that cannot get spec.commonMetadata.
	{"reportOutdatedMetadata", objects.ReportOutdatedMetadata},
	// Report PVCs that cannot expand, or are still expanding.
	{"reportPendingExpansion", objects.ReportPendingExpansion},
	// Report that the StatefulSet cannot be recreated with a new volume claim template.
	{"reportOutdatedPVCTemplate", objects.ReportOutdatedPVCTemplate},
	// Delete PVCs from before a restore when their retention time has expired.
	{"deleteExpiredVolumes", lifecycle.DeleteExpiredVolumes},
	// Report volumes that have no room for large writes. On a shared disk, the previous rule may free space.
	{"reportNearlyFullVolumes", objects.ReportNearlyFullVolumes},
	// Report PVCs of removed members that still exist.
	{"reportStalePVCs", membership.ReportStalePVCs},
	// Report a rollout that waits for the operator's limit on concurrent rollouts.
	{"reportQueuedRollout", rollout.ReportQueuedRollout},
	// Report that authentication does not match spec.auth.
	{"awaitAuthentication", certificates.AwaitAuthentication},
	// Report an invalid defragmentation schedule.
	{"reportInvalidSchedule", maintenance.ReportInvalidSchedule},
}
