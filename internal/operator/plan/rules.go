package plan

import "github.com/quorate/quorate/internal/operator/plan/state"

// rule looks at the world and decides, or returns nil for "not mine".
type rule struct {
	name   string
	decide func(*planner) *Decision
}

// rules is the priority ladder: the first rule that decides is the decision.
var rules = []rule{
	{"deletion", deletion},                               // what is being deleted is never repaired
	{"ownership", ownership},                             // one operator acts, and has said so
	{"claimRetention", claimRetention},                   // what is to outlive the EtcdCluster
	{"pause", pause},                                     // spec.paused stops every action below
	{"version", version},                                 // a version that cannot be run starts nothing
	{"nameConflicts", nameConflicts},                     // what others own is never touched
	{"restoreInPlace", restoreInPlace},                   // other data in place of the cluster's own
	{"issuer", issuer},                                   // what cert-manager is asked for
	{"authorityReplacement", authorityReplacement},       // new authorities while nobody runs
	{"finishRotationStep", finishRotationStep},           // no half of a step with authorities is told
	{"certificates", certificates},                       // no pod before its Secrets
	{"requiredSecrets", requiredSecrets},                 // nor before they can be copied from elsewhere
	{"objects", objects},                                 // create what is missing, repair what drifted
	{"templateUpdate", templateUpdate},                   // the pods' template follows the spec
	{"outdatedPods", outdatedPods},                       // pods of an old template that hold no voter
	{"suspectedDataLoss", suspectedDataLoss},             // data is lost once two starts have found so
	{"podUpdate", podUpdate},                             // what changes on pods as they run
	{"orphanedPods", orphanedPods},                       // pods of nodes that do not exist any more
	{"existingData", existingData},                       // volumes that were ever formed mean formed
	{"hibernation", hibernation},                         // no pods, or as many as there were
	{"volumeExpansion", volumeExpansion},                 // larger volumes disturb nobody
	{"bootstrap", bootstrap},                             // form a cluster, once
	{"confirmation", confirmation},                       // formed: serve clients, mark the volumes
	{"oldVolumeOwners", oldVolumeOwners},                 // and those from before a restore
	{"scaledByHand", scaledByHand},                       // pods of members that somebody stopped
	{"tlsMismatch", tlsMismatch},                         // members that cannot meet are not lost
	{"displacement", displacement},                       // an empty volume takes no node from one with data
	{"survivor", survivor},                               // one member's data becomes the cluster
	{"quorumLoss", quorumLoss},                           // without a quorum nothing else is decided
	{"wrongPeerURL", wrongPeerURL},                       // nor while a member is listed at another pod
	{"noOpEntry", noOpEntry},                             // what came whole is applied once another entry is
	{"lostMembers", lostMembers},                         // members whose data is gone leave first
	{"corruptAlarms", corruptAlarms},                     // and their alarms with them
	{"outvotedLeader", outvotedLeader},                   // nobody leads whose keys are others
	{"secondComparison", secondComparison},               // nor serves for longer than it must
	{"unknownMembers", unknownMembers},                   // members that are none of our pods
	{"missingCertificates", missingCertificates},         // no member could start: those that run stay
	{"claimTemplate", claimTemplate},                     // new volumes follow the spec
	{"staleClaims", staleClaims},                         // no new member on an old disk
	{"podCount", podCount},                               // pods to come, and pods to go
	{"learner", learner},                                 // see the one learner through
	{"removeMember", removeMember},                       // scale in, move, replace what is to be replaced
	{"addMember", addMember},                             // scale out, or come back
	{"fullDatabase", fullDatabase},                       // a full database is brought back to writing
	{"finishUpgrade", finishUpgrade},                     // end what was begun for another release line
	{"rollout", rollout},                                 // restart what does not run what the spec asks for
	{"podUpdateNotReady", podUpdateNotReady},             // a change to running pods may be why a member is down
	{"cordon", cordon},                                   // leadership leaves a node that may be drained
	{"noSpace", noSpace},                                 // or a person is told why not
	{"membersNotReady", membersNotReady},                 // absent members are waited for
	{"dailyComparison", dailyComparison},                 // nobody else would notice
	{"differentKeys", differentKeys},                     // members whose keys are others
	{"incompleteComparison", incompleteComparison},       // also where a new member took no part
	{"defragmentation", defragmentation},                 // give space back
	{"authorityRotation", authorityRotation},             // new authorities in place of the old
	{"certificatePropagation", certificatePropagation},   // nodes that have not brought certificates
	{"lostAuthorities", lostAuthorities},                 // a formed cluster never gets a new CA
	{"externalCertificates", externalCertificates},       // what is wrong with certificates from elsewhere
	{"renewalProgress", renewalProgress},                 // certificates that cannot be renewed
	{"podUpdateProgress", podUpdateProgress},             // changes to running pods that have not ended
	{"objectsProgress", objectsProgress},                 // objects that are refused
	{"volumeExpansionProgress", volumeExpansionProgress}, // volumes that have not grown
	{"claimTemplateProgress", claimTemplateProgress},     // new volumes that would not follow the spec
	{"formerVolumes", formerVolumes},                     // volumes from before a restore
	{"staleClaimProgress", staleClaimProgress},           // volumes that have not gone
	{"skippedRestore", skippedRestore},                   // old data in place of the backup that was asked for
}

// Next decides what is to be done next. It is pure: equal arguments, equal
// decision.
func Next(desired state.Desired, observation state.Observation) Decision {
	w := newPlanner(desired, observation)
	for _, r := range rules {
		if d := r.decide(w); d != nil && !w.deferred(d) {
			d.Rule = r.name
			return w.remark(*d)
		}
	}
	return w.remark(steady(w))
}

// planner is the receiver of the rules and their helpers. It adds decisions to the facts of state.Cluster.
type planner struct{ state.Cluster }

func newPlanner(desired state.Desired, observation state.Observation) *planner {
	return &planner{state.Cluster{Desired: desired, Observation: observation}}
}
