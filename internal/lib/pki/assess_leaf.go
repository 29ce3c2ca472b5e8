package pki

import (
	"bytes"
	"crypto/x509"
	"fmt"
	"net"
	"slices"
	"time"
)

// assessLeaf assesses one certificate. The checks run in order of severity, so the first that fails determines the finding.
func (p Plan) assessLeaf(l leafSpec, content, caContent Content, ca *signingCA, now time.Time) Report {
	if content == nil {
		return Report{Finding: Missing, Message: "the Secret does not exist"}
	}
	if err := content.requireKeys(l.certKey, l.privateKeyKey, l.bundleKey); err != nil {
		return Report{Finding: Malformed, Message: err.Error()}
	}
	pair, err := content.parseKeyPair(l.certKey, l.privateKeyKey)
	if err != nil {
		return Report{Finding: Malformed, Message: err.Error()}
	}
	trusted, err := content.parseCertificates(l.bundleKey)
	if err != nil {
		return Report{Finding: Malformed, Message: err.Error()}
	}
	r := Report{Finding: Current, NotAfter: pair.cert.NotAfter, RenewAt: p.leafRenewAt(pair.cert, ca)}
	wantBundle := desiredBundle(ca, caContent, content[l.bundleKey], l.extraCAs)
	switch {
	case l.certKey == "server.crt" && p.serverCert.revertToOwnCA:
		r.Finding, r.Message = Superseded, l.certKey+": was signed by an issuer that the spec no longer names"
	case !isSignedByCurrentCA(pair.cert, caContent, trusted) && !isSignedByTrustedCA(pair.cert, caContent):
		r.Finding, r.ExpectedCA = classifyUnknownSigner(pair.cert, trusted, ca != nil && bytes.Equal(content[l.bundleKey], wantBundle)), l.ca
		r.Message = l.certKey + ": was not signed by the CA in " + l.ca.SecretName(p.Cluster)
	case l.describeMismatch(pair.cert) != "":
		r.Finding, r.Message = WrongNames, l.certKey+": "+l.describeMismatch(pair.cert)
	case ca != nil && !isSignedByCurrentCA(pair.cert, caContent, trusted):
		r.Finding, r.Message = Superseded, l.certKey+": was signed by the CA that the one in "+l.ca.SecretName(p.Cluster)+" replaces"
	case !bytes.Equal(content[l.bundleKey], wantBundle):
		r.Finding, r.Message = StaleBundle, l.bundleKey+": is not the present bundle of "+l.ca.SecretName(p.Cluster)
	case now.Before(pair.cert.NotBefore): // the clock was ahead when it was issued
		r.Finding, r.Message = RenewDue, notYetValidMessage(l.certKey, pair.cert.NotBefore)
	case r.Expired(now):
		r.Finding, r.Message = RenewDue, expiredMessage(l.certKey, r.NotAfter)
	case !r.RenewAt.IsZero() && !now.Before(r.RenewAt):
		r.Finding, r.Message = RenewDue, renewalDueMessage(l.certKey, r.NotAfter)
	}
	return r
}

// classifyUnknownSigner returns the finding for a leaf that the current CA has not signed. The leaf's trust bundle
// shows whether the leaf was replaced (Untrusted) or the CA (ForeignIssuer).
func classifyUnknownSigner(cert *x509.Certificate, bundle []*x509.Certificate, bundleIsCurrent bool) Finding {
	if bundleIsCurrent && !isSignedByAny(cert, bundle) {
		return Untrusted
	}
	return ForeignIssuer
}

// isSignedByCurrentCA reports whether the signing CA issued cert. If the CA's certificate is lost too, it uses the
// leaf's trust bundle instead, so that losing a CA does not invalidate its leaves.
func isSignedByCurrentCA(cert *x509.Certificate, caContent Content, trusted []*x509.Certificate) bool {
	if signer, err := caContent.parseCertificates(KeyCert); err == nil {
		return isSignedByAny(cert, signer[:1])
	}
	return isSignedByAny(cert, trusted)
}

func isSignedByAny(cert *x509.Certificate, issuers []*x509.Certificate) bool {
	return slices.ContainsFunc(issuers, func(issuer *x509.Certificate) bool { return cert.CheckSignatureFrom(issuer) == nil })
}

// isSignedByTrustedCA reports whether any CA in the CA Secret's bundle issued cert. The bundle includes CAs that no
// longer sign.
func isSignedByTrustedCA(cert *x509.Certificate, caContent Content) bool {
	trusted, err := caContent.parseCertificates(KeyBundle)
	return err == nil && isSignedByAny(cert, trusted)
}

// desiredBundle returns the trust bundle to store with a leaf: the bundle of its CA plus extraCAs. If the CA cannot
// sign (ca is nil), its bundle is used only if it contains every CA in existing, which means that the CA is being
// rotated. Otherwise the existing bundle is kept.
func desiredBundle(ca *signingCA, caContent Content, existing, extraCAs []byte) []byte {
	if ca != nil {
		return mergeBundles(ca.bundle, extraCAs)
	}
	bundle, err := parseBundle(mergeBundles(caContent[KeyBundle], extraCAs))
	trusted, existingErr := parseBundle(existing)
	if err != nil || existingErr != nil || len(caContent[KeyBundle]) == 0 {
		return mergeBundles(existing, extraCAs)
	}
	for _, c := range trusted {
		if !slices.ContainsFunc(bundle, c.Equal) {
			return mergeBundles(existing, extraCAs)
		}
	}
	return mergeBundles(caContent[KeyBundle], extraCAs)
}

// describeMismatch returns how cert differs from the planned names and usages, or "" if it matches.
func (l leafSpec) describeMismatch(cert *x509.Certificate) string {
	got := slices.Concat(cert.DNSNames, formatIPs(cert.IPAddresses))
	want := slices.Concat(l.dnsNames, formatIPs(l.ips))
	slices.Sort(got)
	slices.Sort(want)
	switch {
	case cert.Subject.CommonName != l.commonName:
		return fmt.Sprintf("is for %q, not for %q", cert.Subject.CommonName, l.commonName)
	case !slices.Equal(got, want):
		return fmt.Sprintf("is valid for %q, not for %q", got, want)
	case !slices.Equal(cert.ExtKeyUsage, l.usages):
		return "has other extended key usages than planned"
	}
	return ""
}

func formatIPs(ips []net.IP) []string {
	var text []string
	for _, ip := range ips {
		text = append(text, ip.String())
	}
	return text
}

// leafRenewAt returns the renewal time of a leaf, or zero for never. A leaf that expires together with its CA is never
// due, because renewal cannot extend it and would repeat forever.
func (p Plan) leafRenewAt(cert *x509.Certificate, ca *signingCA) time.Time {
	if ca != nil && !cert.NotAfter.Before(ca.cert.NotAfter) {
		return time.Time{}
	}
	return renewAt(cert, p.validity(), p.RenewBefore)
}

// renewAt returns the renewal time of a certificate: renewBefore before it expires, or by default after two thirds of
// its lifetime. The lifetime is capped at validity, so that a shorter validity also applies to existing certificates.
func renewAt(cert *x509.Certificate, validity, renewBefore time.Duration) time.Time {
	lifetime := min(cert.NotAfter.Sub(cert.NotBefore), validity+Backdate)
	if renewBefore <= 0 || renewBefore >= lifetime-Backdate { // Otherwise a new certificate could be due at once.
		renewBefore = lifetime / 3
	}
	return cert.NotBefore.Add(lifetime - renewBefore)
}

// earliestTime returns the earliest non-zero time, or zero if there is none.
func earliestTime(times ...time.Time) time.Time {
	var first time.Time
	for _, t := range times {
		if first.IsZero() || (!t.IsZero() && t.Before(first)) {
			first = t
		}
	}
	return first
}

// futureOrZero returns t if it is after now, and zero otherwise.
func futureOrZero(now, t time.Time) time.Time {
	if t.After(now) {
		return t
	}
	return time.Time{}
}

func expiredMessage(key string, notAfter time.Time) string {
	return key + ": expired at " + notAfter.UTC().Format(time.RFC3339)
}

func notYetValidMessage(key string, notBefore time.Time) string {
	return key + ": is not valid before " + notBefore.UTC().Format(time.RFC3339)
}

func renewalDueMessage(key string, notAfter time.Time) string {
	return key + ": is due for renewal, valid until " + notAfter.UTC().Format(time.RFC3339)
}
