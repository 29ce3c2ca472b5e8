package pki

import (
	"bytes"
	"crypto/x509"
	"maps"
	"slices"
	"time"
)

// An issuer of cert-manager signs what members show to clients, and nothing else:
// whoever else it signs for is let into no cluster. Clients trust its authority
// beside the client authority, which is this cluster's alone. So members go from
// one certificate to another while they serve, once clients have had the time to
// take up the new authority.

// Keys of OperatorTLS: whose signature clients accept on the members' certificate,
// beside the client authority's. Absent where there never was an issuer.
const (
	keyIssuer      = "issuer-ca.crt"
	keyFormer      = "issuer-former-ca.crt"
	keyIssuerSince = "issuer-since" // of the last change, RFC 3339
)

// propagation is how long a node may take to bring members a changed Secret.
const propagation = 5 * time.Minute

// issuers are authorities, PEM, and when they changed.
type issuers struct {
	present, former []byte
	since           time.Time
}

// shown is what members show to clients.
type shown struct {
	issuers
	// issued: it is the issuer's certificate, or is to stay the one that was.
	issued bool
	// leaving: it is an issuer's, and is to be Quorate's own.
	leaving bool
	// next is when this changes by itself.
	next time.Time
}

// HasIssuer reports whether somebody else signs what members show to clients,
// and nothing else.
func (p Plan) HasIssuer() bool { return p.Sources[ServerSource] != "" && p.Sources[PeerSource] == "" }

// HadIssuer reports whether clients trust an issuer still, by what the Secrets
// hold.
func HadIssuer(secrets map[Kind]Content) bool {
	return len(secrets[OperatorTLS][keyIssuerSince]) > 0
}

func recordedIssuers(operator Content) issuers {
	since, _ := time.Parse(time.RFC3339, string(operator[keyIssuerSince]))
	return issuers{operator[keyIssuer], operator[keyFormer], since}
}

// record is what OperatorTLS is to say of them.
func (i issuers) record() Content {
	if i.since.IsZero() {
		return nil
	}
	record := Content{keyIssuer: i.present, keyFormer: i.former, keyIssuerSince: []byte(i.since.UTC().Format(time.RFC3339))}
	maps.DeleteFunc(record, func(_ string, value []byte) bool { return len(value) == 0 })
	return record
}

func (i issuers) recordedIn(operator Content) bool {
	want := i.record()
	return !slices.ContainsFunc([]string{keyIssuer, keyFormer, keyIssuerSince}, func(key string) bool {
		return !bytes.Equal(want[key], operator[key])
	})
}

func (i issuers) all() []byte { return join(i.present, i.former) }

// besideIssuer ties the members' certificate to the issuer's Secret, and tells
// clients of the issuer.
func (p Plan) besideIssuer(l leaf) leaf {
	switch {
	case l.certKey == "server.crt" && p.shown.issued:
		l.source = ServerSource
	case l.ca == ClientCA && l.certKey != "server.crt":
		l.also = p.shown.all()
	}
	return l
}

// show decides what members show to clients now.
func (p Plan) show(secrets map[Kind]Content, now time.Time) shown {
	s := shown{issuers: p.follow(secrets, now)}
	if s.since.IsZero() && !p.HasIssuer() {
		return s
	}
	chain, err := secrets[MemberTLS].certificates("server.crt")
	own := err == nil && signedByAny(chain, secrets[ClientCA][KeyBundle])
	if p.HasIssuer() {
		source := p.source(ServerSource, secrets, now)
		fresh := source.Finding == Current && now.Before(source.NotAfter.Add(-propagation))
		// Rather Quorate's own than one that is over: clients trust both.
		s.issued = fresh || err != nil || !own && now.Before(chain[0].NotAfter.Add(-propagation))
	}
	s.leaving = !s.issued && err == nil && !own && signedByAny(chain, s.all())
	if len(s.former) > 0 {
		s.next = after(now, p.forgotten(s.since))
	}
	if s.issued && err == nil {
		s.next = earliest(s.next, after(now, chain[0].NotAfter.Add(-propagation)))
	}
	return s
}

// follow takes up the authorities of the issuer, and forgets those of the ones
// before once no member shows their certificates.
func (p Plan) follow(secrets map[Kind]Content, now time.Time) issuers {
	i := recordedIssuers(secrets[OperatorTLS])
	var wanted []byte
	if p.HasIssuer() {
		wanted = i.present // until there is something better
		if p.assessSource(ServerSource, secrets[ServerSource], now).Finding == Current {
			if trusted, err := secrets[ServerSource].certificates(KeyBundle); err == nil {
				wanted = encode(trusted)
			}
		}
	}
	if !bytes.Equal(wanted, i.present) {
		return issuers{present: wanted, former: join(i.former, i.present), since: now}
	}
	if i.since.IsZero() || now.Before(p.forgotten(i.since)) {
		return i
	}
	chain, err := secrets[MemberTLS].certificates("server.crt")
	if _, lost := parseAuthority(secrets[ClientCA], now); lost != nil || err != nil || !signedByAny(chain, join(secrets[ClientCA][KeyBundle], i.present)) {
		return i // somebody needs them, or nobody could be told
	}
	if i.former = nil; len(i.present) == 0 {
		return issuers{}
	}
	return i
}

// forgotten is when former issuers are not trusted any more: clients have had
// their time before members changed, and again after.
func (p Plan) forgotten(since time.Time) time.Time { return since.Add(2*p.Grace + propagation) }

// awaitsClients is until when an issuer's certificate is not shown, because
// clients take up its authority; zero when it can be.
func (p Plan) awaitsClients(secrets map[Kind]Content, now time.Time) time.Time {
	chain, err := secrets[MemberTLS].certificates("server.crt")
	if err != nil || !now.Before(chain[0].NotAfter) || p.sameAuthority(ServerSource, secrets) {
		return time.Time{}
	}
	fresh, _, err := secrets[ServerSource].chain()
	if err != nil || !signedByAny(fresh, secrets[ClientTLS][KeyBundle]) {
		return now.Add(p.Grace) // they have not been told yet
	}
	return after(now, p.follow(secrets, now).since.Add(p.Grace))
}

// signedByAny reports whether a chain leads to one of the authorities, whatever
// has ended since.
func signedByAny(chain []*x509.Certificate, authorities []byte) bool {
	trusted, err := parseBundle(authorities)
	return err == nil && verify(chain, trusted, chain[0].NotBefore, x509.ExtKeyUsageAny) == nil
}

// join adds to a bundle what it lacks of another one.
func join(bundle, more []byte) []byte {
	have, _ := parseBundle(bundle)
	added, err := parseBundle(more)
	if err != nil {
		return bundle
	}
	added = slices.DeleteFunc(added, func(c *x509.Certificate) bool { return slices.ContainsFunc(have, c.Equal) })
	return slices.Concat(bundle, encode(added))
}
