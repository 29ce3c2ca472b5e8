package certificates

import (
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// RequestCertificates applies missing or changed cert-manager Certificates before any rule that needs certificates.
// Once the members have theirs, objects.ApplyObjects treats Certificates like any other object.
func RequestCertificates(c *state.Cluster) *decision.Decision {
	if c.IsFormed() && !c.Certificates.Incomplete {
		return nil
	}
	targets := state.ObjectNames(list.Filter(c.ObjectsToApply(), func(o state.Object) bool { return o.Kind == state.KindCertificate }))
	if len(targets) == 0 {
		return nil
	}
	return decision.Act(action.Apply{Objects: targets}, reason.IssuingCertificates, "Asking the issuer for "+strings.Join(targets, ", ")+".")
}

// AwaitRequiredSecrets waits for the external certificates without which no pod can start and the operator cannot
// connect. A cluster that answers already has certificates, so its other work takes priority.
func AwaitRequiredSecrets(c *state.Cluster) *decision.Decision {
	if !c.Certificates.Incomplete || c.Etcd.QuorumReadOK {
		return nil
	}
	return ReportExternalCertificates(c)
}

// ReportExternalCertificates reports problems with the Secrets that the user or cert-manager provides. It waits for a
// Certificate that is not issued yet. Any other problem blocks, because the user must fix it.
func ReportExternalCertificates(c *state.Cluster) *decision.Decision {
	problems := c.Certificates.ExternalProblems
	if len(problems) == 0 {
		return nil
	}
	d := &decision.Decision{Outcome: decision.OutcomeWait, Reason: reason.CertificateNotIssued, Message: c.Certificates.ExternalProblemsMessage()}
	if problem, found := list.First(problems, func(p state.SecretProblem) bool { return p.Reason != reason.CertificateNotIssued }); found {
		d.Outcome, d.Reason = decision.OutcomeBlocked, problem.Reason
	}
	return d
}
