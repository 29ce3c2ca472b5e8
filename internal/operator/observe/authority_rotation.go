package observe

import (
	"strings"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// rotation finds the replacement of authorities that is under way, or wanted: by
// a person, or because one of them becomes old.
func (o *Observer) rotation(c *v1alpha1.EtcdCluster, s *Result, a pki.Assessment) {
	asked := strings.TrimSpace(c.Annotations[v1alpha1.AnnotationRotateCA])
	s.recordRotation(asked)
	name := rotationName(s, asked, a)
	if name == "" {
		return
	}
	stage := s.PKI.Stage(s.Secrets, name)
	r := &state.Rotation{Name: name, Stage: state.RotationStage(stage.String()), Lagging: s.PKI.Lagging(s.Secrets, name)}
	if since := s.PKI.StageSince(s.Secrets, name); !since.IsZero() {
		if until := since.Add(s.PKI.Grace); until.After(o.Now()) {
			r.Until = until.UTC().Format(time.RFC3339)
			if s.NextCheck.IsZero() || until.Before(s.NextCheck) {
				s.NextCheck = until
			}
		}
	}
	s.Observation.Certificates.Rotation = r
}

// maxRotationName is what status.completedCARotation holds.
const maxRotationName = 253

// recordRotation keeps that the annotation was obeyed, for as long as it stays: the Secrets that say so can be lost.
func (s *Result) recordRotation(asked string) {
	switch done, word := &s.Observation.Record.CompletedRotation, bounds.Cut(asked, maxRotationName); {
	case s.PKI.Begun(s.Secrets) == "" && s.PKI.Obeyed(s.Secrets, asked):
		*done = word
	case *done != word:
		*done = ""
	}
}

// rotationName is the rotation to go on with or to begin, or else the last that
// was asked for; empty when there is none. One that has begun comes first, whatever has
// become of the annotation. An annotation that stays is obeyed once.
func rotationName(s *Result, asked string, a pki.Assessment) string {
	if begun := s.PKI.Begun(s.Secrets); begun != "" {
		return begun
	}
	lostSince := s.Observation.Record.CompletedRotation != "" && len(s.Observation.Certificates.LostAuthorities) > 0
	if asked != "" && !s.PKI.Obeyed(s.Secrets, asked) && !lostSince {
		return asked
	}
	for _, r := range a.With(pki.RenewDue) {
		if r.Kind.IsCA() {
			return pki.AgedRotation(asked, r.NotAfter)
		}
	}
	return ""
}

// trusts compares whom each member trusts with what its Secret says.
func (s *Result) trusts() {
	secret := s.Secrets[pki.MemberTLS]
	etcd := memberapi.TrustDigest(secret["peer-ca.crt"], secret["client-ca.crt"])
	port := memberapi.TrustDigest(secret["control-ca.crt"])
	leaves := memberapi.TrustDigest(secret["peer.crt"], secret["server.crt"], secret["control.crt"])
	if secret != nil {
		s.Observation.Certificates.Trust = etcd
	}
	for i := range s.Observation.Members {
		m := &s.Observation.Members[i]
		if secret == nil || m.Agent == nil || m.Agent.Trust == nil {
			continue
		}
		switch t := m.Agent.Trust; {
		case t.OnDisk != etcd || t.Control != port || t.Leaves != leaves:
			m.Trust = state.TrustAwaited
		case t.Loaded != "" && t.Loaded != etcd:
			m.Trust = state.TrustOnDisk
			if m.RestartChanges == "" {
				m.RestartChanges = "the certificate authorities that it trusts have changed"
			}
		default:
			m.Trust = state.TrustLoaded
		}
	}
}
