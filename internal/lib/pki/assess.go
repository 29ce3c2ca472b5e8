package pki

import (
	"time"
)

// Finding classifies the state of a Secret. A lower value is a more severe problem.
type Finding int

const (
	// Missing means that the Secret does not exist.
	Missing Finding = iota
	// Malformed means that an entry is missing, cannot be parsed, or does not match another entry.
	Malformed
	// ForeignIssuer means that a leaf is not signed by the current CA. In a bootstrapped cluster, the CA was replaced
	// outside the operator. Running members trust the old CA, so issuing from the new one would disconnect them from
	// each other.
	ForeignIssuer
	// Untrusted means that a leaf is not signed by the current CA, although its trust bundle is that of the current
	// CA. The leaf was replaced, not the CA, so it is safe to reissue it.
	Untrusted
	// AuthorityChanged means that an external Secret is valid, but chains to a CA that the running members have not loaded.
	AuthorityChanged
	// WrongNames means that a leaf's names or usages differ from the plan.
	WrongNames
	// Superseded means that a leaf is signed by a CA that the current one is replacing.
	Superseded
	// StaleBundle means that the trust bundle stored with a leaf, or the copy of an external certificate, is out of date.
	StaleBundle
	// RenewDue means that a certificate is due for renewal, has expired, or is not valid yet.
	RenewDue
	// Current means that the Secret needs no change.
	Current
)

var findingNames = [...]string{
	"Missing", "Malformed", "ForeignIssuer", "Untrusted", "AuthorityChanged", "WrongNames", "Superseded", "StaleBundle", "RenewDue", "Current",
}

// String returns the finding's name in CamelCase, suitable as the reason of a condition.
func (f Finding) String() string { return findingNames[f] }

// Report is the assessment of one Secret.
type Report struct {
	Kind    Kind
	Finding Finding // the most severe finding among the Secret's certificates
	Message string  // names the key and the cause; empty when Current
	// Usable is true for a CA that can sign, and for a leaf Secret in which Issue would now fix at least one
	// certificate. If it is false for a leaf Secret with a problem, a CA must be fixed first.
	Usable bool
	// ExpectedCA is the CA that should have signed the leaf, if Finding is ForeignIssuer or Untrusted.
	ExpectedCA Kind
	// Fingerprint is the SHA-256 of a CA's certificate, in hexadecimal.
	Fingerprint string
	// RenewAt and NotAfter are the earliest renewal and expiry times among the Secret's certificates. They are zero if
	// no certificate could be parsed.
	RenewAt, NotAfter time.Time
	// NotBefore is the time from which a CA's certificate is valid. It is zero for other Secrets.
	NotBefore time.Time
}

// Expired reports whether any certificate in the Secret has expired.
func (r Report) Expired(now time.Time) bool { return !r.NotAfter.IsZero() && now.After(r.NotAfter) }

// Assessment holds the reports for all Secrets of a cluster: first the external sources, then the CAs, then the leaves.
type Assessment struct {
	Reports []Report
	// NextCheck is the next time at which the assessment changes even if no Secret does, or zero if there is none.
	NextCheck time.Time
	// EarliestExpiry is the earliest expiry time of any certificate, or zero if none could be parsed.
	EarliestExpiry time.Time
}

// ReportFor returns the report for one Secret. A Secret that is not in the plan is reported as Current.
func (a Assessment) ReportFor(kind Kind) Report {
	for _, r := range a.Reports {
		if r.Kind == kind {
			return r
		}
	}
	return Report{Kind: kind, Finding: Current}
}

// ReportsWith returns the reports that have the given finding.
func (a Assessment) ReportsWith(finding Finding) []Report {
	var found []Report
	for _, r := range a.Reports {
		if r.Finding == finding {
			found = append(found, r)
		}
	}
	return found
}

// Assess compares the contents of the Secrets with the plan. A nil or absent entry means that the Secret does not
// exist. The caller decides whether to create a missing CA or to accept a foreign issuer, because that depends on
// whether the cluster has been bootstrapped.
func Assess(p Plan, secrets map[Kind]Content, now time.Time) Assessment {
	p.serverCert = p.decideServerCert(secrets, now)
	a := Assessment{NextCheck: p.serverCert.nextChange}
	for _, kind := range p.Sources.Kinds() {
		r := p.assessSourceForAdoption(kind, secrets, now)
		a.Reports = append(a.Reports, r)
		a.NextCheck = earliestTime(a.NextCheck, futureOrZero(now, r.RenewAt), futureOrZero(now, r.NotAfter))
	}
	for _, kind := range p.Kinds() {
		var r Report
		if kind.IsCA() {
			r = assessCA(kind, secrets[kind], now)
		} else {
			r = p.assessArchiveLeaf(p.assessLeaves(kind, secrets, now), secrets, now)
		}
		a.Reports = append(a.Reports, r)
		a.EarliestExpiry = earliestTime(a.EarliestExpiry, r.NotAfter)
		a.NextCheck = earliestTime(a.NextCheck, futureOrZero(now, r.NotBefore), futureOrZero(now, r.RenewAt), futureOrZero(now, r.NotAfter))
	}
	return a
}

// IsWALCertificateDue reports whether the WALTLS Secret should be issued now, and can be. No process loads this
// certificate, so it is safe to replace for any finding.
func (p Plan) IsWALCertificateDue(content, controlCA Content, now time.Time) bool {
	ca, err := parseCA(controlCA, now)
	return err == nil && p.assessLeaf(p.leafSpecs(WALTLS)[0], content, controlCA, ca, now).Finding != Current
}

func assessCA(kind Kind, content Content, now time.Time) Report {
	r := Report{Kind: kind, Finding: Current}
	if content == nil {
		r.Finding, r.Message = Missing, "the Secret does not exist"
		return r
	}
	// Report the certificate even if the CA cannot sign, because its expiry still matters when its key is lost.
	if certs, err := content.parseCertificates(KeyCert); err == nil {
		r.Fingerprint = fingerprint(certs[0])
		r.NotBefore, r.NotAfter = certs[0].NotBefore, certs[0].NotAfter
		r.RenewAt = renewAt(certs[0], CAValidity, 0)
	}
	_, err := parseCA(content, now)
	r.Usable = err == nil
	switch {
	case r.Expired(now):
		r.Finding, r.Message = RenewDue, expiredMessage(KeyCert, r.NotAfter)
	case err != nil:
		r.Finding, r.Message = Malformed, err.Error()
	case !now.Before(r.RenewAt):
		r.Finding, r.Message = RenewDue, renewalDueMessage(KeyCert, r.NotAfter)
	}
	return r
}

// assessLeaves reports the worst finding of a Secret's leaves.
func (p Plan) assessLeaves(kind Kind, secrets map[Kind]Content, now time.Time) Report {
	r := Report{Kind: kind, Finding: Current}
	content := secrets[kind]
	blocked := false
	for _, l := range p.leafSpecs(kind) {
		if l.source != "" {
			leafReport := p.assessCopy(l, content, secrets, now)
			r = r.merge(leafReport)
			r.Usable = r.Usable || leafReport.Usable
			blocked = blocked || (leafReport.Finding != Current && !leafReport.Usable)
			continue
		}
		ca, caErr := parseCA(secrets[l.ca], now)
		leafReport := p.assessLeaf(l, content, secrets[l.ca], ca, now)
		r = r.merge(leafReport)
		r.Usable = r.Usable || leafReport.Finding != Current && (caErr == nil || leafReport.Finding == StaleBundle)
		blocked = blocked || (caErr != nil && content.requireKeys(l.certKey, l.privateKeyKey, l.bundleKey) != nil)
	}
	if message := p.describeStaleEntry(kind, content); message != "" {
		r = r.merge(Report{Finding: StaleBundle, Message: message})
		r.Usable = true
	}
	r.Usable = r.Usable && !blocked // Issue would fail
	return r
}

// describeStaleEntry checks the entries of a Secret that belong to no leaf. It returns "" if they are current.
func (p Plan) describeStaleEntry(kind Kind, content Content) string {
	switch {
	case content == nil:
	case kind == OperatorTLS && !p.serverCert.isRecordedIn(content):
		return keyIssuerCA + ": the issuer that clients trust has changed"
	case kind == MemberTLS && !IsTokenKey(content[KeyTokenKey]):
		return KeyTokenKey + ": is missing or too short"
	}
	return ""
}

// merge adds the report of one more certificate. It keeps the more severe finding and the earlier times.
func (r Report) merge(other Report) Report {
	if other.Finding < r.Finding {
		r.Finding, r.Message, r.ExpectedCA = other.Finding, other.Message, other.ExpectedCA
	}
	r.RenewAt, r.NotAfter = earliestTime(r.RenewAt, other.RenewAt), earliestTime(r.NotAfter, other.NotAfter)
	return r
}
