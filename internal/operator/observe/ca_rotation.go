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

// observeCARotation stores in res the CA rotation that is in progress, requested by annotation, or due because a CA is
// close to expiry. It ensures that res.NextCheck is no later than the end of the grace period of the current stage.
func (o *Observer) observeCARotation(c *v1alpha1.EtcdCluster, res *Result, assessment pki.Assessment) {
	requested := strings.TrimSpace(c.Annotations[v1alpha1.AnnotationRotateCA])
	res.recordCompletedRotation(requested)
	name := selectRotation(res, requested, assessment)
	if name == "" {
		return
	}
	stage := res.PKI.Stage(res.Secrets, name)
	r := &state.Rotation{Name: name, Stage: state.RotationStage(stage.String()), StepInterrupted: res.PKI.HasPartialStep(res.Secrets, name)}
	if since := res.PKI.StageSince(res.Secrets, name); !since.IsZero() {
		if until := since.Add(res.PKI.GracePeriod); until.After(o.Now()) {
			r.GracePeriodEnd = until.UTC().Format(time.RFC3339)
			if res.NextCheck.IsZero() || until.Before(res.NextCheck) {
				res.NextCheck = until
			}
		}
	}
	res.Observation.Certificates.Rotation = r
}

// maxRotationNameLength is the maximum length of status.completedCARotation.
const maxRotationNameLength = 253

// recordCompletedRotation records that the requested rotation has completed, for as long as the annotation keeps its
// value. The CA Secrets store the same fact, but they can be lost.
func (res *Result) recordCompletedRotation(requested string) {
	switch completed, name := &res.Observation.Record.CompletedRotation, bounds.Truncate(requested, maxRotationNameLength); {
	case res.PKI.ActiveRotation(res.Secrets) == "" && res.PKI.HasStartedRotation(res.Secrets, requested):
		*completed = name
	case *completed != name:
		*completed = ""
	}
}

// selectRotation returns the name of the rotation to continue or to start, or "" if there is none. A rotation in
// progress takes precedence, even if the annotation has changed. Each value of the annotation starts only one rotation.
func selectRotation(res *Result, requested string, assessment pki.Assessment) string {
	if active := res.PKI.ActiveRotation(res.Secrets); active != "" {
		return active
	}
	caLostAfterRotation := res.Observation.Record.CompletedRotation != "" && len(res.Observation.Certificates.LostCAs) > 0
	if requested != "" && !res.PKI.HasStartedRotation(res.Secrets, requested) && !caLostAfterRotation {
		return requested
	}
	for _, r := range assessment.ReportsWith(pki.RenewDue) {
		if r.Kind.IsCA() {
			return pki.ExpiryRotationName(requested, r.NotAfter)
		}
	}
	return ""
}

// observeTrust compares the CAs and certificates that each agent reports with the members' TLS Secret, and sets each
// member's Trust. A member that has new CAs on disk but has not loaded them is marked for a restart.
func (res *Result) observeTrust() {
	secret := res.Secrets[pki.MemberTLS]
	etcdCADigest := memberapi.TrustDigest(secret["peer-ca.crt"], secret["client-ca.crt"])
	controlCADigest := memberapi.TrustDigest(secret["control-ca.crt"])
	leafDigest := memberapi.TrustDigest(secret["peer.crt"], secret["server.crt"], secret["control.crt"])
	if secret != nil {
		res.Observation.Certificates.TrustDigest = etcdCADigest
	}
	for i := range res.Observation.Members {
		m := &res.Observation.Members[i]
		if secret == nil || m.Agent == nil || m.Agent.Trust == nil {
			continue
		}
		switch t := m.Agent.Trust; {
		case t.OnDisk != etcdCADigest || t.Control != controlCADigest || t.Leaves != leafDigest:
			m.Trust = state.TrustPending
		case t.Loaded != "" && t.Loaded != etcdCADigest:
			m.Trust = state.TrustOnDisk
			if m.RestartChanges == "" {
				m.RestartChanges = "the certificate authorities that it trusts have changed"
			}
		default:
			m.Trust = state.TrustLoaded
		}
	}
}
