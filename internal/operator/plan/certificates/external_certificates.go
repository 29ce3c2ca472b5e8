package plan

import (
	"slices"
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// requestCertificates applies missing or changed cert-manager Certificates before any rule that needs certificates.
// Once the members have theirs, applyObjects treats Certificates like any other object.
func requestCertificates(p *planner) *Decision {
	if p.IsFormed() && !p.Certificates.Incomplete {
		return nil
	}
	targets := objectNames(list.Filter(p.objectsToApply(), func(o state.Object) bool { return o.Kind == state.KindCertificate }))
	if len(targets) == 0 {
		return nil
	}
	return act(action.Apply{Objects: targets}, reason.IssuingCertificates, "Asking the issuer for "+strings.Join(targets, ", ")+".")
}

// awaitRequiredSecrets waits for the external certificates without which no pod can start and the operator cannot
// connect. A cluster that answers already has certificates, so its other work takes priority.
func awaitRequiredSecrets(p *planner) *Decision {
	if !p.Certificates.Incomplete || p.Etcd.QuorumReadOK {
		return nil
	}
	return reportExternalCertificates(p)
}

// reportExternalCertificates reports problems with the Secrets that the user or cert-manager provides. It waits for a
// Certificate that is not issued yet. Any other problem blocks, because the user must fix it.
func reportExternalCertificates(p *planner) *Decision {
	problems := p.Certificates.ExternalProblems
	if len(problems) == 0 {
		return nil
	}
	if i := slices.IndexFunc(problems, func(problem state.SecretProblem) bool { return problem.Reason != reason.CertificateNotIssued }); i >= 0 {
		return blocked(problems[i].Reason, p.Certificates.ExternalProblemsMessage())
	}
	return wait(reason.CertificateNotIssued, p.Certificates.ExternalProblemsMessage())
}
