package plan

import (
	"slices"
	"strings"
)

// issuer asks cert-manager for what is missing or differs, before anything that
// needs certificates. Where members have theirs, that is an object like any other.
func issuer(w *world) *Decision {
	if w.formed() && !w.Certificates.Incomplete {
		return nil
	}
	targets := objectNames(keep(w.broken(), func(o Object) bool { return o.Kind == kindCertificate }))
	if len(targets) == 0 {
		return nil
	}
	return act(Apply{Objects: targets}, ReasonCertificates, "Asking the issuer for "+strings.Join(targets, ", ")+".")
}

// kindCertificate is what cert-manager calls a certificate that it is to fill
// a Secret with.
const kindCertificate = "Certificate"

// requiredSecrets waits for certificates from elsewhere, without which no pod can start
// and the operator reaches none. A cluster that answers has them already: what
// else is to be done comes first.
func requiredSecrets(w *world) *Decision {
	if !w.Certificates.Incomplete || w.Etcd.Reached {
		return nil
	}
	return externalCertificates(w)
}

// externalCertificates says what is wrong with the Secrets that certificates come from. A
// Certificate that is not issued yet may be at any moment; all else takes a
// person.
func externalCertificates(w *world) *Decision {
	troubles := w.Certificates.Sources
	if len(troubles) == 0 {
		return nil
	}
	if i := slices.IndexFunc(troubles, func(t Source) bool { return t.Reason != ReasonNotIssued }); i >= 0 {
		return blocked(troubles[i].Reason, w.Certificates.SourcesMessage())
	}
	return wait(ReasonNotIssued, w.Certificates.SourcesMessage())
}

// SourcesMessage says what is wrong with each of the Sources.
func (c Certificates) SourcesMessage() string {
	return strings.Join(collect(c.Sources, func(t Source) string { return t.Message }), ". ") + "."
}
