package sim

import "github.com/quorate/quorate/internal/operator/plan/state"

// caRotation is the state of a rotation of the cluster's CAs. Its stages correspond to the values of state.RotationStage.
type caRotation struct {
	requested bool
	stage     uint8
	// issuedStage is the stage for which the members' Secret was last issued.
	issuedStage uint8
}

const (
	stageNotBegun uint8 = iota
	stageAnnounced
	stageRetiring
	stageOver
)

var stageNames = [...]state.RotationStage{state.RotationNotStarted, state.RotationAnnounced, state.RotationRetiring, state.RotationComplete}

// trustBundle returns the CAs that the Secret of a stage trusts: 0 for the old CA, 1 for both, 2 for the new CA.
func trustBundle(stage uint8) uint8 { return (stage + 1) / 2 }

// isTrusted reports whether a member that loaded the Secret of one stage accepts a certificate from the Secret of
// another stage.
func isTrusted(loadedStage, presentedStage uint8) bool {
	if presentedStage >= stageRetiring { // The new CA signed the certificate.
		return loadedStage >= stageAnnounced
	}
	return loadedStage <= stageRetiring
}

// observeCertificates adds the state of the Secrets to the observation.
func (s *State) observeCertificates(o *state.Observation) {
	if s.rotation.issuedStage != s.rotation.stage {
		o.Certificates.SecretsToIssue = []string{"demo-member-tls"}
	}
	if s.rotation.requested && s.rotation.stage < stageOver {
		o.Certificates.Rotation = &state.Rotation{Name: "r1", Stage: stageNames[s.rotation.stage]}
	}
}

// observeTrust sets m.Trust as the operator derives it from the agent's report.
func (s *State) observeTrust(m *state.Member, n *node) {
	switch {
	case m.Agent == nil:
	case n.mountedStage != s.rotation.issuedStage:
		m.Trust = state.TrustPending
	case trustBundle(n.loadedStage) != trustBundle(n.mountedStage):
		m.Trust = state.TrustOnDisk
		if m.RestartChanges == "" {
			m.RestartChanges = "the certificate authorities that it trusts have changed"
		}
	default:
		m.Trust = state.TrustLoaded
	}
}

// hasOutdatedTrust reports whether the member must restart to load the mounted trust bundle.
func (n *node) hasOutdatedTrust() bool {
	return trustBundle(n.loadedStage) != trustBundle(n.mountedStage)
}

// addSecretPropagation adds the transition in which the kubelet updates the Secret in a running pod.
func (s *State) addSecretPropagation(out *transitions, i int) {
	if n := &s.nodes[i]; n.isAgentUp() && n.mountedStage != s.rotation.issuedStage {
		s.addTransition(out, secretPropagated, i, func(s *State) { s.nodes[i].mountedStage = s.rotation.issuedStage })
	}
}

// checkTrust records a violation if a running member presents a certificate that another running member does not trust.
func (s *State) checkTrust() {
	for i := range s.nodes {
		for k := range s.nodes {
			presenter, verifier := &s.nodes[i], &s.nodes[k]
			if i != k && presenter.id != 0 && verifier.id != 0 && presenter.isUp() && verifier.isUp() {
				s.recordViolationIf(!isTrusted(verifier.loadedStage, presenter.mountedStage), "a member shows a certificate that another one does not trust")
			}
		}
	}
}

// normalizeRotation marks the mounted Secret as loaded where etcd is not running, and resets a rotation that is
// complete on all members.
func (s *State) normalizeRotation() {
	complete := s.rotation.stage == stageOver && s.rotation.issuedStage == stageOver
	for i := range s.nodes {
		n := &s.nodes[i]
		switch {
		case n.pod != podRunning:
			n.mountedStage, n.loadedStage = 0, 0
		case !n.isAgentUp() || !n.hasData() || n.isStartRefused() || n.removed:
			n.loadedStage = n.mountedStage // etcd reads the Secret when it starts.
		}
		complete = complete && (n.pod != podRunning || n.mountedStage == stageOver && n.loadedStage == stageOver)
	}
	if !complete || s.staleCache.ordinal != 0 {
		return
	}
	s.rotation = caRotation{}
	for i := range s.nodes {
		s.nodes[i].mountedStage, s.nodes[i].loadedStage = 0, 0
	}
}
