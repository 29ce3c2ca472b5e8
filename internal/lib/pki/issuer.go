package pki

import (
	"bytes"
	"crypto/x509"
	"maps"
	"slices"
	"time"
)

// A cert-manager issuer signs only the members' server certificate, so its other certificates grant no access to any
// cluster. Clients trust the issuer's CA in addition to the cluster's own client CA. Members can therefore switch
// certificates without a restart, once clients have had time to load the new CA.

// These keys of the OperatorTLS Secret record the issuer CAs that clients trust in addition to the client CA. They are
// absent if the cluster never had an issuer.
const (
	keyIssuerCA         = "issuer-ca.crt"
	keyPreviousIssuerCA = "issuer-former-ca.crt"
	keyIssuerSince      = "issuer-since" // time of the last change, in RFC 3339
)

// secretPropagationDelay is how long a kubelet may take to update a mounted Secret.
const secretPropagationDelay = 5 * time.Minute

// issuerTrust holds the CAs of the current issuer and of previous issuers in PEM, and the time of the last change.
type issuerTrust struct {
	current, previous []byte
	changedAt         time.Time
}

// serverCertState describes which server certificate the members present to clients.
type serverCertState struct {
	issuerTrust
	// useIssuer is true if the members use the issuer's certificate, or keep their existing one.
	useIssuer bool
	// revertToOwnCA is true if the certificate is from an issuer and must be replaced by one from the client CA.
	revertToOwnCA bool
	// nextChange is the next time at which this state changes even if no Secret does.
	nextChange time.Time
}

// HasIssuer reports whether the server certificate, and no other, comes from an external issuer.
func (p Plan) HasIssuer() bool { return p.Sources[ServerSource] != "" && p.Sources[PeerSource] == "" }

// HadIssuer reports whether the Secrets record an issuer that clients still trust.
func HadIssuer(secrets map[Kind]Content) bool {
	return len(secrets[OperatorTLS][keyIssuerSince]) > 0
}

func readIssuerTrust(operator Content) issuerTrust {
	changedAt, _ := time.Parse(time.RFC3339, string(operator[keyIssuerSince]))
	return issuerTrust{operator[keyIssuerCA], operator[keyPreviousIssuerCA], changedAt}
}

// secretEntries returns the entries that record i in the OperatorTLS Secret.
func (i issuerTrust) secretEntries() Content {
	if i.changedAt.IsZero() {
		return nil
	}
	entries := Content{keyIssuerCA: i.current, keyPreviousIssuerCA: i.previous, keyIssuerSince: []byte(i.changedAt.UTC().Format(time.RFC3339))}
	maps.DeleteFunc(entries, func(_ string, value []byte) bool { return len(value) == 0 })
	return entries
}

func (i issuerTrust) isRecordedIn(operator Content) bool {
	want := i.secretEntries()
	return !slices.ContainsFunc([]string{keyIssuerCA, keyPreviousIssuerCA, keyIssuerSince}, func(key string) bool {
		return !bytes.Equal(want[key], operator[key])
	})
}

func (i issuerTrust) allCAs() []byte { return mergeBundles(i.current, i.previous) }

// applyIssuer makes the issuer's Secret the source of the server certificate, and adds the issuer's CAs to the
// clients' trust bundles.
func (p Plan) applyIssuer(l leafSpec) leafSpec {
	switch {
	case l.certKey == "server.crt" && p.serverCert.useIssuer:
		l.source = ServerSource
	case l.ca == ClientCA && l.certKey != "server.crt":
		l.extraCAs = p.serverCert.allCAs()
	}
	return l
}

// decideServerCert decides which server certificate the members should present now.
func (p Plan) decideServerCert(secrets map[Kind]Content, now time.Time) serverCertState {
	s := serverCertState{issuerTrust: p.updateIssuerTrust(secrets, now)}
	if s.changedAt.IsZero() && !p.HasIssuer() {
		return s
	}
	chain, err := secrets[MemberTLS].parseCertificates("server.crt")
	signedByOwnCA := err == nil && chainsToBundle(chain, secrets[ClientCA][KeyBundle])
	if p.HasIssuer() {
		source := p.assessSourceForAdoption(ServerSource, secrets, now)
		sourceUsable := source.Finding == Current && now.Before(source.NotAfter.Add(-secretPropagationDelay))
		// Fall back to the client CA before the issuer's certificate expires. Clients trust both CAs.
		s.useIssuer = sourceUsable || err != nil || !signedByOwnCA && now.Before(chain[0].NotAfter.Add(-secretPropagationDelay))
	}
	s.revertToOwnCA = !s.useIssuer && err == nil && !signedByOwnCA && chainsToBundle(chain, s.allCAs())
	if len(s.previous) > 0 {
		s.nextChange = futureOrZero(now, p.previousIssuerDeadline(s.changedAt))
	}
	if s.useIssuer && err == nil {
		s.nextChange = earliestTime(s.nextChange, futureOrZero(now, chain[0].NotAfter.Add(-secretPropagationDelay)))
	}
	return s
}

// updateIssuerTrust adds the CAs of the current issuer. It drops the CAs of previous issuers once no member presents
// their certificates.
func (p Plan) updateIssuerTrust(secrets map[Kind]Content, now time.Time) issuerTrust {
	trust := readIssuerTrust(secrets[OperatorTLS])
	var desiredCAs []byte
	if p.HasIssuer() {
		desiredCAs = trust.current // keep the recorded CAs until the source is valid
		if p.assessSource(ServerSource, secrets[ServerSource], now).Finding == Current {
			if trusted, err := secrets[ServerSource].parseCertificates(KeyBundle); err == nil {
				desiredCAs = encodeCertificates(trusted)
			}
		}
	}
	if !bytes.Equal(desiredCAs, trust.current) {
		return issuerTrust{current: desiredCAs, previous: mergeBundles(trust.previous, trust.current), changedAt: now}
	}
	if trust.changedAt.IsZero() || now.Before(p.previousIssuerDeadline(trust.changedAt)) {
		return trust
	}
	chain, err := secrets[MemberTLS].parseCertificates("server.crt")
	_, caErr := parseCA(secrets[ClientCA], now)
	if caErr != nil || err != nil || !chainsToBundle(chain, mergeBundles(secrets[ClientCA][KeyBundle], trust.current)) {
		return trust // the previous CAs are still needed, or the clients' bundles cannot be updated
	}
	if trust.previous = nil; len(trust.current) == 0 {
		return issuerTrust{}
	}
	return trust
}

// previousIssuerDeadline returns the time at which previous issuers are no longer trusted. Clients get one grace
// period before the members switch, and another one after.
func (p Plan) previousIssuerDeadline(changedAt time.Time) time.Time {
	return changedAt.Add(2*p.GracePeriod + secretPropagationDelay)
}

// clientGraceDeadline returns the time until which members must not present the issuer's certificate, so that clients
// can load its CA first. It returns zero if there is no need to wait.
func (p Plan) clientGraceDeadline(secrets map[Kind]Content, now time.Time) time.Time {
	chain, err := secrets[MemberTLS].parseCertificates("server.crt")
	if err != nil || !now.Before(chain[0].NotAfter) || p.chainsToLoadedCA(ServerSource, secrets) {
		return time.Time{}
	}
	sourceChain, _, err := secrets[ServerSource].parseChain()
	if err != nil || !chainsToBundle(sourceChain, secrets[ClientTLS][KeyBundle]) {
		return now.Add(p.GracePeriod) // the clients' bundle does not contain the CA yet
	}
	return futureOrZero(now, p.updateIssuerTrust(secrets, now).changedAt.Add(p.GracePeriod))
}

// chainsToBundle reports whether chain leads to a CA in the PEM bundle. It ignores whether a certificate has expired
// since the leaf was issued.
func chainsToBundle(chain []*x509.Certificate, bundle []byte) bool {
	trusted, err := parseBundle(bundle)
	return err == nil && verifyChain(chain, trusted, chain[0].NotBefore, x509.ExtKeyUsageAny) == nil
}

// mergeBundles appends the certificates of extra that bundle does not contain yet.
func mergeBundles(bundle, extra []byte) []byte {
	existing, _ := parseBundle(bundle)
	added, err := parseBundle(extra)
	if err != nil {
		return bundle
	}
	added = slices.DeleteFunc(added, func(c *x509.Certificate) bool { return slices.ContainsFunc(existing, c.Equal) })
	return slices.Concat(bundle, encodeCertificates(added))
}
