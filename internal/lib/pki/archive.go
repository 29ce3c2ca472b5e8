package pki

import "time"

// The archiver's certificate is not in leafSpecs, because the cluster does not need it. It is added to a running cluster, and its
// absence must not make the operator's Secret count as damaged.

// archiveLeaf returns the archiver's certificate, and whether the Secret should and can have it.
func (p Plan) archiveLeaf(kind Kind, secrets map[Kind]Content, now time.Time) (leafSpec, bool) {
	if kind != OperatorTLS || !p.IssueArchiveCert {
		return leafSpec{}, false
	}
	_, err := parseCA(secrets[ControlCA], now)
	return clientLeaf(ControlCA, archiveCommonName, "control-ca.crt", KeyArchiveCert, KeyArchiveKey),
		err == nil || secrets[kind].requireKeys(KeyArchiveCert, KeyArchiveKey) == nil
}

// assessArchiveLeaf adds to the report of a Secret that the archiver's certificate must be added, replaced or removed. That counts
// as an early renewal.
func (p Plan) assessArchiveLeaf(r Report, secrets map[Kind]Content, now time.Time) Report {
	if r.Kind != OperatorTLS || r.Finding != Current {
		return r
	}
	isDue := len(secrets[r.Kind][KeyArchiveCert]) > 0
	if l, wanted := p.archiveLeaf(r.Kind, secrets, now); wanted {
		ca, err := parseCA(secrets[ControlCA], now)
		isDue = err == nil && p.assessLeaf(l, secrets[r.Kind], secrets[ControlCA], ca, now).Finding != Current
	}
	if isDue {
		r.Finding, r.Usable, r.Message = RenewDue, true, KeyArchiveCert+": does not match spec.archive of the cluster's schedules"
	}
	return r
}
