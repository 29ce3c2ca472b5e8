package plan

import (
	"slices"
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// requestCertificates asks cert-manager for what is missing or differs, before anything that
// needs certificates. Where members have theirs, that is an object like any other.
func requestCertificates(w *planner) *Decision {
	if w.IsFormed() && !w.Certificates.Incomplete {
		return nil
	}
	targets := objectNames(list.Filter(w.broken(), func(o state.Object) bool { return o.Kind == state.KindCertificate }))
	if len(targets) == 0 {
		return nil
	}
	return act(action.Apply{Objects: targets}, reason.IssuingCertificates, "Asking the issuer for "+strings.Join(targets, ", ")+".")
}

// awaitRequiredSecrets waits for certificates from elsewhere, without which no pod can start
// and the operator reaches none. A cluster that answers has them already: what
// else is to be done comes first.
func awaitRequiredSecrets(w *planner) *Decision {
	if !w.Certificates.Incomplete || w.Etcd.QuorumReadOK {
		return nil
	}
	return reportExternalCertificates(w)
}

// reportExternalCertificates says what is wrong with the Secrets that certificates come from. A
// Certificate that is not issued yet may be at any moment; all else takes a
// person.
func reportExternalCertificates(w *planner) *Decision {
	troubles := w.Certificates.Sources
	if len(troubles) == 0 {
		return nil
	}
	if i := slices.IndexFunc(troubles, func(t state.Source) bool { return t.Reason != reason.CertificateNotIssued }); i >= 0 {
		return blocked(troubles[i].Reason, w.Certificates.SourcesMessage())
	}
	return wait(reason.CertificateNotIssued, w.Certificates.SourcesMessage())
}
