package plan

import "slices"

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
	{"deletion", skipDeletedCluster},
	// Record this operator as the cluster's manager, or leave the cluster to another one.
	{"ownership", acquireOwnership},
	// Protect PVCs and CAs from garbage collection if spec.storage.whenDeleted is Retain, even while paused.
	{"claimRetention", retainPVCs},
	// Record requests to restart all members, before a later rule can recreate the StatefulSet that holds one.
	{"restartRequest", recordRestartRequests},
	// Record the patch that was chosen for a line in spec.version.
	{"chosenPatch", recordChosenPatch},
	// Accept, refuse or end a request to defragment or to move leadership. This only writes the status.
	{"request", trackRequest},
	// Stop here while spec.paused is true.
	{"pause", stopIfPaused},
	// Compact the history before it fills the database. Clients keep writing while any later rule is blocked.
	{"compaction", compactHistory},
	// Start no pod with an etcd version that Quorate does not support.
	{"version", rejectUnsupportedVersion},
	// Stop if an object with a needed name has another owner. Adopt objects that have none.
	{"nameConflicts", resolveNameConflicts},
	// Write spec.commonMetadata to PVCs and Secrets. Until then, a policy may reject all other writes to them.
	{"commonMetadata", updateCommonMetadata},
}

// restoreRules come before the objects, because they choose which set of PVCs the StatefulSet uses.
var restoreRules = []rule{
	// Stop all members and switch to new PVCs for an EtcdRestore, or roll that back.
	{"restoreInPlace", restoreInPlace},
}

// certificateRules provide the Secrets that every pod mounts.
var certificateRules = []rule{
	// Create the cert-manager Certificates for spec.tls.issuerRef.
	{"issuer", requestCertificates},
	// Replace lost CAs on request while the cluster is hibernated.
	{"authorityReplacement", replaceLostCAs},
	// Complete an interrupted stage of a CA rotation, so that members restart only once for it.
	{"finishRotationStep", finishRotationStep},
	// Issue missing certificates, and renew those that are due.
	{"certificates", issueCertificates},
	// Check whether admission still changes an object, while that may be why a certificate or a member fails.
	{"readmission", readmitObjects},
	// Wait for the Secrets that the user or cert-manager must provide.
	{"requiredSecrets", awaitRequiredSecrets},
	// Issue the optional certificate for readers of the write-ahead log. It comes last, so that it takes no quota from the others.
	{"walCertificate", issueWALCertificate},
}

// workloadRules keep the Kubernetes objects and pods up to date. They need no quorum, and may be what brings it back.
var workloadRules = []rule{
	// Create missing objects, repair drift, and delete objects that are no longer needed.
	{"objects", applyObjects},
	// Validate the operator's member image, then write it to the pod template. This rule never waits.
	{"memberImage", updateMemberImage},
	// Validate a changed spec, then write it to the StatefulSet's pod template.
	{"templateUpdate", withRolloutSlot(withVersionPath(updateTemplate))},
	// Recreate pods that have an outdated spec and run no voter.
	{"outdatedPods", recreateOutdatedPods},
	// Restart a pod that found its data missing or corrupt. Only a second start confirms the loss.
	{"suspectedDataLoss", recheckSuspectedDataLoss},
	// Change labels, annotations and resources of running pods.
	{"podUpdate", updatePodsInPlace},
	// Force-delete pods whose Node no longer exists.
	{"orphanedPods", deleteOrphanedPods},
	// Copy the chosen patch to the PVCs, where it outlives the EtcdCluster.
	{"chosenPatchOnClaims", markChosenPatch},
}

// lifecycleRules form the cluster exactly once, and stop and start it as a whole.
var lifecycleRules = []rule{
	// Stop here if all volumes were reverted to a timeline that a fork has ended.
	{"formerTimeline", reportFormerTimeline},
	// Take the timeline from volumes that already have data. That prevents a second bootstrap, and follows a survivor.
	{"existingData", adoptExistingData},
	// Scale to zero for spec.hibernated, and back to one pod for each PVC afterwards.
	{"hibernation", hibernateOrWake},
	// Expand PVCs to spec.storage.size. A full volume may be what keeps a member down.
	{"volumeExpansion", expandVolumes},
	// Apply a corrected spec.storage to PVCs that never got a volume, so that the cluster can form.
	{"unboundClaims", inPhase(PhaseBootstrap, recreateUnboundPVCs)},
	// Form a new cluster on empty volumes, from a backup, or from the copy of a running etcd.
	{"bootstrap", inPhase(PhaseBootstrap, bootstrapCluster)},
	// Annotate the PVCs with the cluster ID, then allow the members to serve clients.
	{"confirmation", confirmBootstrap},
	// Apply spec.storage.whenDeleted: Delete to PVCs from before a restore.
	{"oldVolumeOwners", ownOldVolumes},
}

// quorumRules handle a formed cluster without a usable member list. All later rules can rely on a quorum.
var quorumRules = []rule{
	// Start the members again if the StatefulSet was scaled below the quorum by hand.
	{"scaledByHand", revertManualScaleDown},
	// Delete a new, empty PVC whose pod occupies the only node on which a member with data can run.
	{"displacement", freeNodeForMember},
	// Stop here while a move has stopped all writes. Lift the fence once the other side has stopped.
	{"move", holdFencedCluster},
	// Stop here if an entry of the log crashes etcd. A survivor would crash on it too.
	{"applyCrash", inPhase(PhaseNoQuorum, reportApplyCrash)},
	// Let a survivor serve clients, or stop here until its users are reconciled.
	{"survivorGate", inPhase(PhaseRecovery, openSurvivorGate)},
	// Rebuild the cluster from the member with the most complete log, on request.
	{"survivor", inPhase(PhaseRecovery, recoverFromSurvivor)},
	// Stop here without a quorum, and explain how to get it back.
	{"quorumLoss", inPhase(PhaseNoQuorum, reportQuorumLoss)},
	// Stop here if a peer URL was changed by hand. Later rules match members to pods by that URL.
	{"wrongPeerURL", reportWrongPeerURL},
}

// repairRules deal with members whose data is stuck, lost or corrupt.
var repairRules = []rule{
	// Commit a no-op so that a member applies the snapshot that it received.
	{"noOpEntry", commitNoOpEntry},
	// Remove members whose data is proven lost. They raise the quorum for as long as they are listed.
	{"lostMembers", removeLostMembers},
	// Disarm the CORRUPT alarms of removed members.
	{"corruptAlarms", disarmCorruptAlarms},
	// Move leadership off a member whose key hash differs from the majority.
	{"outvotedLeader", moveOutvotedLeader},
	// Compare the key hashes again to confirm such a difference.
	{"secondComparison", repeatHashComparison},
}

// membershipRules scale the cluster and replace members, one member at a time.
var membershipRules = []rule{
	// Stop here if etcd lists a member that is not one of the cluster's pods.
	{"unknownMembers", reportUnknownMembers},
	// Stop here if a new or restarted pod would have no usable certificates.
	{"missingCertificates", reportMissingCertificates},
	// Recreate the StatefulSet when the spec asks for another volume size or StorageClass.
	{"claimTemplate", updateClaimTemplate},
	// Delete the PVCs of removed members, so that no new member starts on old data, and new PVCs on drained nodes.
	{"staleClaims", deleteStalePVCs},
	// Start the pod of the next member, and stop the pods of removed members.
	{"podCount", scaleStatefulSet},
	// Start the learner, wait until it has caught up, and promote it. Remove it if its node was drained.
	{"learner", advanceLearner},
	// Remove an evicted voter whose local volume stays on a cordoned node.
	{"evictedMember", replaceEvictedMember},
	// Drain and remove a running voter, to scale in, replace it, or change its StorageClass.
	{"removeMember", removeMember},
	// Add a learner for a pod that waits on an empty volume.
	{"addMember", addMember},
}

// disruptionRules take one member at a time out of service, for causes that cannot wait for maintenance.
var disruptionRules = []rule{
	// Defragment databases that have reached their quota, then disarm the NOSPACE alarm.
	{"fullDatabase", clearNoSpaceAlarm},
	// Clean up after a completed or abandoned change of etcd's minor version.
	{"finishUpgrade", finishUpgrade},
	// Move leadership on request, even while a member is down or a rollout waits.
	{"requestedLeader", moveLeaderOnRequest},
	// Restart members that run an outdated spec, the leader last.
	{"rollout", withRolloutSlot(withVersionPath(restartOutdatedMembers))},
	// Report an in-place pod update that may be why a member is unhealthy.
	{"podUpdateNotReady", reportUnhealthyPodUpdate},
	// Move leadership off a cordoned node before it is drained.
	{"cordon", moveLeaderOffCordonedNode},
	// Move leadership off a member whose disk stays much slower than those of a quorum.
	{"slowDisk", moveLeaderOffSlowDisk},
}

// healthRules stop here while the cluster is degraded. All later rules can rely on healthy voters.
var healthRules = []rule{
	// Report a full database that needs a larger quota or fewer keys.
	{"noSpace", reportNoSpace},
	// Report that the cluster went back in time, until a fork starts a new timeline.
	{"rewind", reportRewind},
	// Wait for unhealthy voters. An unreachable member never counts as lost.
	{"membersNotReady", inPhase(PhaseDegraded, awaitUnhealthyMembers)},
}

// maintenanceRules do the periodic work on a healthy cluster.
var maintenanceRules = []rule{
	// Ask clients to reconnect after a renewal, to find those that keep their old certificate. This rule never waits.
	{"clientCertificates", reconnectRenewedClients},
	// Compare the key hashes of all members, because etcd does not detect silent disk corruption.
	{"dailyComparison", compareHashesDaily},
	// Stop here while the key hashes differ.
	{"differentKeys", reportHashMismatch},
	// Repeat a comparison that found a difference before a new member joined.
	{"incompleteComparison", completeHashComparison},
	// Defragment on request, regardless of thresholds and schedule.
	{"requestedDefragmentation", defragmentOnRequest},
	// Defragment one member at a time, the leader last.
	{"defragmentation", defragmentMembers},
	// Advance a CA rotation once all members have loaded the previous stage.
	{"authorityRotation", rotateCAs},
}

// followUpRules report problems that must not delay other work, and clean up.
var followUpRules = []rule{
	// Report that etcd did not accept a compaction.
	{"compactionProgress", reportFailedCompaction},
	// Report objects in which admission or another controller overrides an essential value.
	{"overrides", reportOverrides},
	// Report members to which admission gave the image of another etcd version.
	{"overriddenImage", reportOverriddenImage},
	// Wait until the kubelets have updated the certificates in the pods.
	{"certificatePropagation", awaitCertificatePropagation},
	// Report a lost or replaced CA. A formed cluster gets a new one only on request.
	{"lostAuthorities", reportLostCAs},
	// Report invalid Secrets of the user or of cert-manager.
	{"externalCertificates", reportExternalCertificates},
	// Report that the API server rejects renewed certificates.
	{"renewalProgress", reportRejectedRenewal},
	// Report in-place pod updates that are rejected or incomplete.
	{"podUpdateProgress", reportPendingPodUpdate},
	// Report optional objects that cannot be applied.
	{"objectsProgress", reportUnappliedObjects},
	// Report PVCs and Secrets that cannot get spec.commonMetadata.
	{"commonMetadataProgress", reportOutdatedMetadata},
	// Report PVCs that cannot expand, or are still expanding.
	{"volumeExpansionProgress", reportPendingExpansion},
	// Report that the StatefulSet cannot be recreated with a new volume claim template.
	{"claimTemplateProgress", reportOutdatedClaimTemplate},
	// Delete PVCs from before a restore when their retention time has expired.
	{"formerVolumes", deleteExpiredVolumes},
	// Report volumes that have no room for large writes. On a shared disk, the previous rule may free space.
	{"fullVolume", reportNearlyFullVolumes},
	// Report PVCs of removed members that still exist.
	{"staleClaimProgress", reportStalePVCs},
	// Report a rollout that waits for the operator's limit on concurrent rollouts.
	{"rolloutQueue", reportQueuedRollout},
	// Report that authentication does not match spec.auth.
	{"authentication", awaitAuthentication},
	// Report an invalid defragmentation schedule.
	{"defragmentationSchedule", reportInvalidSchedule},
}
