package sim

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// Story is one scripted execution of the model, as in internal/operator/plan/testdata. The model simulates etcd, the
// agents and Kubernetes. The Story blocks some of its transitions, and overlays the observation with details that
// explorations do not need: messages, sizes, versions and Secrets.
type Story struct {
	model State
	// desired and overlay hold the values from the story that the model does not represent.
	desired state.Desired
	overlay state.Observation
	members [maxPods]memberOverlay
	etcd    etcdOverlay
	// nextValidation is the result of the next spec validation. Nil means that it passes.
	nextValidation []string
	versions       versionState
	keys           keyspace
	restore        restoreOverlay
	move           moveOverlay
	store          storeOverlay
	fullStop       fullStopOverlay
	rotation       state.Rotation
	history        state.History
	requestCount   int
}

// NewStory returns a story that starts with a newly created EtcdCluster.
func NewStory(replicas int) *Story {
	s := &Story{desired: state.Desired{Version: defaultVersion, NewHibernationID: hibernationID, StoreDemandsSignature: true}, keys: keyspace{revision: 100}}
	s.model.coreState = coreState{scope: scopeStory, outagesPersist: true, leader: noOrdinal, sts: statefulSet{absent: true}}
	s.model.options = &Options{}
	s.model.spec = spec{replicas: int8(replicas), config: configCount}
	s.overlay.ThisOperator = operatorName
	s.overlay.Certificates.LostCAs = []string{"demo-peer-ca", "demo-client-ca"}
	s.overlay.Certificates.SecretsToIssue = []string{"demo-member-tls", "demo-client-tls"}
	for _, kind := range []string{"Service", "NetworkPolicy", "PodDisruptionBudget", "StatefulSet"} {
		s.overlay.Objects = append(s.overlay.Objects, state.Object{Kind: kind, Name: "demo", State: state.ObjectMissing})
	}
	return s
}

// Settle lets the environment make progress until only transitions that the story blocks are left. It panics if that
// takes more than maxSteps transitions.
func (s *Story) Settle() {
	var enabled transitions
	for range maxSteps {
		for i := range s.members {
			s.members[i].assignNumbers(&s.model.nodes[i])
			s.members[i].applyTo(&s.model.nodes[i])
		}
		s.model.normalize()
		enabled = enabled[:0]
		s.model.addProgress(&enabled)
		next := slices.IndexFunc(enabled, func(tr Transition) bool { return !s.isBlocked(tr) })
		if next < 0 {
			s.updateClusterVersion()
			s.followVersionPath()
			return
		}
		s.model = enabled[next].target
		s.syncOverlay(enabled[next].label, int(enabled[next].arg))
	}
	panic("the model does not become quiescent")
}

// isBlocked reports whether a transition must wait for a later line of the story.
func (s *Story) isBlocked(tr Transition) bool {
	if tr.label == clusterFormed { // The argument of this label is a token, not an ordinal.
		return false
	}
	switch member := &s.members[tr.arg]; tr.label {
	case podCreated:
		return member.pod.holdPhase && s.model.nodes[tr.arg].pod != podAbsent
	case podStarted, podScaledDown, podRemoved:
		return member.pod.holdPhase || member.pod.holdTermination
	case pvcRemoved:
		return member.pod.holdPhase || member.volume.holdDeletion
	case endpointRemoved:
		return member.pod.holdClients
	case logReplicated:
		return member.pod.holdReplication
	case defragFinished:
		return member.pod.holdDefrag
	default:
		return tr.label == replacedAsAdvised || tr.label == pvcDeletedAsAdvised // A story scripts the user's actions explicitly.
	}
}

// syncOverlay updates the overlay of ordinal i after a transition. An overlay ends with its pod or volume.
func (s *Story) syncOverlay(event label, i int) {
	switch event {
	case podRemoved:
		s.members[i].resetPod(&s.model.nodes[i])
	case podCreated:
		s.members[i].version, s.members[i].versionStep = s.overlay.Template.Version, nil
		s.members[i].volume.db.quota = cmp.Or(s.keys.quota, s.members[i].volume.db.quota)
	case pvcRemoved:
		s.members[i].volume = volumeOverlay{}
	case defragFinished:
		s.members[i].volume.db.defragment(s.keys.compacted)
	}
}

// Do applies all effects of an action. If member names are given, the action reaches only those members.
func (s *Story) Do(a action.Action, recipients ...string) {
	s.applyToObjects(a)
	s.applyToVersions(a)
	s.applyToKeys(a)
	s.applyToRequests(a)
	s.applyToImage(a)
	s.applyToStore(a)
	s.applyToNamedState(a)
	s.applyToIntent(a)
	s.applyToFullStop(a)
	if s.isModeled(a) {
		before, o := s.model.nodes, s.model.newOperation(a, true)
		if recipients != nil {
			o.members &= maskOf(recipients)
		}
		s.model.applyAllEffects(o)
		for i := range before {
			if s.model.nodes[i].pod != before[i].pod {
				s.members[i].pod.holdPhase = false // The operator has deleted the pod.
			}
		}
	}
	s.applyToRestore(a)
	s.applyToMove(a)
}

// isModeled reports whether an action changes the model's state.
func (s *Story) isModeled(a action.Action) bool {
	if apply, ok := a.(action.Apply); ok {
		return slices.Contains(apply.Objects, "StatefulSet/demo")
	}
	return slices.Contains(kindNames[:], action.Describe(a).Name)
}

// applyToObjects applies an action to the Kubernetes objects that the model omits.
func (s *Story) applyToObjects(a action.Action) {
	switch o := &s.overlay; a := a.(type) {
	case action.AcquireOwnership:
		o.Record.Operator = o.ThisOperator
	case action.IssueCertificates: // The operator cannot repair Secrets that the user provides.
		o.Certificates = state.Certificates{ExternalProblems: o.Certificates.ExternalProblems, Incomplete: o.Certificates.Incomplete}
	case action.IssueWALCertificate:
		o.Certificates.WAL.Due = false
	case action.RotateAuthorities:
		s.rotation.StepInterrupted, o.Certificates.LostCAs = false, nil
		o.Certificates.SecretsToIssue = []string{"demo-member-tls", "demo-operator-tls", "demo-client-tls"}
	case action.ReplaceAuthorities:
		o.Certificates, s.model.rotation = state.Certificates{}, caRotation{}
	case action.Apply:
		s.markApplied(a.Objects)
	case action.Adopt:
		s.markApplied(a.Objects)
	case action.DeleteObjects:
		o.Objects = slices.DeleteFunc(o.Objects, func(o state.Object) bool { return o.State == state.ObjectUnneeded })
	case action.Retain:
		o.OwnerRefsToRemove = state.Retention{}
	case action.OwnOldVolumes:
		o.OwnerRefsToAdd = nil
	case action.UpdateMetadata:
		o.PVCsToLabel = nil
	case action.ReconnectClients:
		s.members[ordinalOf(a.Name)].pod.renewalDrainID = ""
	case action.UpdatePod:
		s.members[ordinalOf(a.Name)].pod.inPlaceChanges = ""
	case action.DeleteEmptyClaim: // The model has no scheduler, so no pod in it displaces another.
		i := ordinalOf(a.Name)
		s.model.nodes[i].pvc, s.model.nodes[i].pod = pvcDeleting, podTerminating
		s.members[i].pvcCreated += 20
	case action.DeleteUnboundClaim: // In the model, every PVC is bound at once.
		i := ordinalOf(a.Name)
		s.model.nodes[i].pvc, s.model.nodes[i].pod, s.members[i].pod.holdPhase = pvcDeleting, podTerminating, false
	case action.ValidateSpec:
		s.validateSpec()
	}
}

func (s *Story) markApplied(objects []string) {
	for i, o := range s.overlay.Objects {
		if slices.Contains(objects, o.Kind+"/"+o.Name) {
			s.overlay.Objects[i].State = state.ObjectCurrent
		}
	}
}

func (s *Story) validateSpec() {
	switch t := &s.overlay.Template; {
	case s.nextValidation == nil:
	case s.nextValidation[0] == string(state.ValidationFailed):
		t.Validation, t.ValidationError = state.ValidationFailed, s.nextValidation[1]
	default:
		t.Validation, t.ValidationProblem = state.ValidationRunning, parseProblem(s.nextValidation[0])
	}
	s.nextValidation = nil
}
