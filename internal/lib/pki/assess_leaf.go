package pki

import (
	"bytes"
	"crypto/x509"
	"fmt"
	"net"
	"slices"
	"time"
)

// assessLeaf judges one certificate. The checks run from the worst finding to
// the least, so the first that fails is the finding.
func (p Plan) assessLeaf(l leaf, content, caContent Content, ca *authority, now time.Time) Report {
	if content == nil {
		return Report{Finding: Missing, Message: "the Secret does not exist"}
	}
	if err := content.require(l.certKey, l.keyKey, l.bundle); err != nil {
		return Report{Finding: Malformed, Message: err.Error()}
	}
	pair, err := content.pair(l.certKey, l.keyKey)
	if err != nil {
		return Report{Finding: Malformed, Message: err.Error()}
	}
	trusted, err := content.certificates(l.bundle)
	if err != nil {
		return Report{Finding: Malformed, Message: err.Error()}
	}
	r := Report{Finding: Current, NotAfter: pair.cert.NotAfter, RenewAt: p.leafRenewAt(pair.cert, ca)}
	present := presentBundle(ca, caContent, content[l.bundle], l.also)
	switch {
	case l.certKey == "server.crt" && p.shown.leaving:
		r.Finding, r.Message = Superseded, l.certKey+": is an issuer's, and is to be Quorate's own"
	case !signedByPresent(pair.cert, caContent, trusted) && !superseded(pair.cert, caContent):
		r.Finding, r.Authority = whichWasReplaced(pair.cert, trusted, ca != nil && bytes.Equal(content[l.bundle], present)), l.ca
		r.Message = l.certKey + ": was not signed by the CA in " + l.ca.SecretName(p.Cluster)
	case l.mismatch(pair.cert) != "":
		r.Finding, r.Message = WrongNames, l.certKey+": "+l.mismatch(pair.cert)
	case ca != nil && !signedByPresent(pair.cert, caContent, trusted):
		r.Finding, r.Message = Superseded, l.certKey+": was signed by the CA that the one in "+l.ca.SecretName(p.Cluster)+" replaces"
	case !bytes.Equal(content[l.bundle], present):
		r.Finding, r.Message = StaleBundle, l.bundle+": is not the present bundle of "+l.ca.SecretName(p.Cluster)
	case now.Before(pair.cert.NotBefore): // the clock was ahead when it was issued
		r.Finding, r.Message = RenewDue, earlyMessage(l.certKey, pair.cert.NotBefore)
	case r.Expired(now):
		r.Finding, r.Message = RenewDue, expiredMessage(l.certKey, r.NotAfter)
	case !r.RenewAt.IsZero() && !now.Before(r.RenewAt):
		r.Finding, r.Message = RenewDue, dueMessage(l.certKey, r.NotAfter)
	}
	return r
}

// whichWasReplaced judges a leaf that the present CA has not signed, by the bundle beside it.
func whichWasReplaced(cert *x509.Certificate, bundle []*x509.Certificate, ofPresentCA bool) Finding {
	if ofPresentCA && !signedBy(cert, bundle) {
		return Untrusted
	}
	return ForeignIssuer
}

// signedByPresent checks a leaf against the CA that signs now. When that cannot be
// read, its certificate lost with its key, the bundle beside the leaf stands
// in: a lost CA makes no leaf worse.
func signedByPresent(cert *x509.Certificate, caContent Content, trusted []*x509.Certificate) bool {
	if signer, err := caContent.certificates(KeyCert); err == nil {
		return signedBy(cert, signer[:1])
	}
	return signedBy(cert, trusted)
}

func signedBy(cert *x509.Certificate, issuers []*x509.Certificate) bool {
	return slices.ContainsFunc(issuers, func(issuer *x509.Certificate) bool { return cert.CheckSignatureFrom(issuer) == nil })
}

// superseded reports whether a leaf was signed by a CA that is still trusted, and
// does not sign any more.
func superseded(cert *x509.Certificate, caContent Content) bool {
	trusted, err := caContent.certificates(KeyBundle)
	return err == nil && signedBy(cert, trusted)
}

// presentBundle is what is to be trusted beside a leaf: the bundle of its CA, and
// others. Of a CA that cannot sign it counts where it has all that is trusted
// already: it is being replaced. Otherwise what there is stays.
func presentBundle(ca *authority, caContent Content, have, also []byte) []byte {
	if ca != nil {
		return join(ca.bundle, also)
	}
	bundle, err := parseBundle(join(caContent[KeyBundle], also))
	trusted, haveErr := parseBundle(have)
	if err != nil || haveErr != nil || len(caContent[KeyBundle]) == 0 {
		return join(have, also)
	}
	for _, c := range trusted {
		if !slices.ContainsFunc(bundle, c.Equal) {
			return join(have, also)
		}
	}
	return join(caContent[KeyBundle], also)
}

// mismatch says how a certificate differs from the plan; empty when it does not.
func (l leaf) mismatch(cert *x509.Certificate) string {
	have := slices.Concat(cert.DNSNames, addresses(cert.IPAddresses))
	want := slices.Concat(l.dns, addresses(l.ips))
	slices.Sort(have)
	slices.Sort(want)
	switch {
	case cert.Subject.CommonName != l.commonName:
		return fmt.Sprintf("is for %q, not for %q", cert.Subject.CommonName, l.commonName)
	case !slices.Equal(have, want):
		return fmt.Sprintf("is valid for %q, not for %q", have, want)
	case !slices.Equal(cert.ExtKeyUsage, l.usages):
		return "has other extended key usages than planned"
	}
	return ""
}

func addresses(ips []net.IP) []string {
	var text []string
	for _, ip := range ips {
		text = append(text, ip.String())
	}
	return text
}

// leafRenewAt returns when to renew; zero for never. A leaf that already ends
// with its CA is never due: renewing it would gain nothing and repeat for ever.
func (p Plan) leafRenewAt(cert *x509.Certificate, ca *authority) time.Time {
	if ca != nil && !cert.NotAfter.Before(ca.cert.NotAfter) {
		return time.Time{}
	}
	return renewAt(cert, p.validity(), p.RenewBefore)
}

// renewAt returns when a certificate is due: before its end by renewBefore, or
// at two thirds of its life. A life longer than the one that is planned now
// counts as that one, so a shortened validity takes effect on what exists.
func renewAt(cert *x509.Certificate, validity, renewBefore time.Duration) time.Time {
	life := min(cert.NotAfter.Sub(cert.NotBefore), validity+Backdate)
	if renewBefore <= 0 || renewBefore >= life {
		renewBefore = life / 3
	}
	return cert.NotBefore.Add(life - renewBefore)
}

// earliest returns the first of the times that are not zero.
func earliest(times ...time.Time) time.Time {
	var first time.Time
	for _, t := range times {
		if first.IsZero() || (!t.IsZero() && t.Before(first)) {
			first = t
		}
	}
	return first
}

// after returns t if it lies after now, else zero.
func after(now, t time.Time) time.Time {
	if t.After(now) {
		return t
	}
	return time.Time{}
}

func expiredMessage(key string, at time.Time) string {
	return key + ": expired at " + at.UTC().Format(time.RFC3339)
}

func earlyMessage(key string, at time.Time) string {
	return key + ": is not valid before " + at.UTC().Format(time.RFC3339)
}

func dueMessage(key string, at time.Time) string {
	return key + ": is due for renewal, valid until " + at.UTC().Format(time.RFC3339)
}
