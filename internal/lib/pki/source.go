package pki

import (
	"bytes"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
)

// A source is an external Secret with a certificate. Either all three sources are set, or only the server's. Quorate
// copies the certificates into the Secrets that the members and the operator use. It always issues the control port's
// certificates itself.
const (
	PeerSource   Kind = "peer-cert"
	ServerSource Kind = "server-cert"
	ClientSource Kind = "operator-cert"
)

// Sources maps each kind of source to the name of its Secret. It is nil if Quorate issues all certificates.
type Sources map[Kind]string

// Kinds returns the kinds of the configured sources, in a fixed order.
func (s Sources) Kinds() []Kind {
	return slices.DeleteFunc([]Kind{PeerSource, ServerSource, ClientSource}, func(k Kind) bool { return s[k] == "" })
}

// applySources sets the Secrets that a leaf is copied from. Members verify clients with the CA in the client's Secret,
// and clients verify members with the CA in the server's Secret, so the two may have different CAs.
func (p Plan) applySources(l leafSpec) leafSpec {
	if p.Sources[PeerSource] == "" {
		return p.applyIssuer(l)
	}
	switch l.certKey {
	case "peer.crt":
		l.source, l.bundleSource = PeerSource, PeerSource
	case "server.crt":
		l.source, l.bundleSource = ServerSource, ClientSource
	case "client.crt":
		l.source, l.bundleSource = ClientSource, ServerSource
	}
	return l
}

// CertificateSpec lists the names and usages that a certificate must have.
type CertificateSpec struct {
	CommonName string
	DNS        []string
	IPs        []string
	// Usages are the extended key usages, with cert-manager's names.
	Usages []string
}

// ServerCertificateSpec returns the server certificate to request from an issuer.
func (p Plan) ServerCertificateSpec() CertificateSpec {
	l := p.serverLeaf()
	spec := CertificateSpec{CommonName: l.commonName, DNS: l.dnsNames, IPs: formatIPs(l.ips)}
	for _, usage := range l.usages {
		spec.Usages = append(spec.Usages, usageNames[usage])
	}
	return spec
}

func (p Plan) sourceLeaf(kind Kind) leafSpec {
	switch kind {
	case PeerSource:
		return p.peerLeaf()
	case ServerSource:
		return p.serverLeaf()
	default:
		return clientLeaf(ClientCA, rootCommonName, "client-ca.crt", "client.crt", "client.key")
	}
}

// requiredHosts returns the DNS names that a source's certificate must be valid for. They have no cluster domain,
// because members, operator and clients connect without one.
func (p Plan) requiredHosts(kind Kind) []string {
	if kind == ClientSource {
		return nil
	}
	var hosts []string
	for i := range p.Members {
		hosts = append(hosts, fmt.Sprintf("%s-%d.%s.%s.svc", p.Cluster, i, p.PeersService, p.Namespace))
	}
	if kind == ServerSource {
		hosts = append(hosts, p.ClientService+"."+p.Namespace+".svc")
	}
	return hosts
}

// assessSource assesses an external Secret in isolation. It reports the most severe problem, and names the affected key.
func (p Plan) assessSource(kind Kind, content Content, now time.Time) Report {
	r := Report{Kind: kind, Finding: Current}
	if content == nil {
		r.Finding, r.Message = Missing, "it does not exist"
		return r
	}
	chain, trusted, err := content.parseChain()
	if err != nil {
		r.Finding, r.Message = Malformed, err.Error()
		return r
	}
	leaf := chain[0]
	r.NotAfter = leaf.NotAfter
	switch {
	case now.After(leaf.NotAfter):
		r.Finding, r.Message = RenewDue, expiredMessage(KeyCert, leaf.NotAfter)
	case now.Before(leaf.NotBefore):
		r.Finding, r.Message = RenewDue, notYetValidMessage(KeyCert, leaf.NotBefore)
	default:
		r.Finding, r.Message = p.assessSourceChain(kind, chain, trusted, now)
	}
	return r
}

func (p Plan) assessSourceChain(kind Kind, chain, trusted []*x509.Certificate, now time.Time) (Finding, string) {
	if err := verifyChain(chain, trusted, now, x509.ExtKeyUsageAny); err != nil {
		if expired := slices.IndexFunc(trusted, func(c *x509.Certificate) bool { return now.After(c.NotAfter) }); expired >= 0 {
			return RenewDue, expiredMessage(KeyBundle, trusted[expired].NotAfter)
		}
		return ForeignIssuer, fmt.Sprintf("%s: was not signed by an authority in %s", KeyCert, KeyBundle)
	}
	var missing []string
	for _, host := range p.requiredHosts(kind) {
		if chain[0].VerifyHostname(host) != nil {
			missing = append(missing, host)
		}
	}
	if len(missing) > 0 {
		return WrongNames, fmt.Sprintf("%s: is not valid for %s", KeyCert, strings.Join(missing, ", "))
	}
	for _, usage := range p.sourceLeaf(kind).usages {
		if verifyChain(chain, trusted, now, usage) != nil {
			return WrongNames, fmt.Sprintf("%s: lacks the extended key usage %s", KeyCert, usageNames[usage])
		}
	}
	return Current, ""
}

var usageNames = map[x509.ExtKeyUsage]string{x509.ExtKeyUsageClientAuth: "client auth", x509.ExtKeyUsageServerAuth: "server auth"}

// parseChain parses a source: the leaf and its intermediates in tls.crt, and the CAs in ca.crt.
func (c Content) parseChain() (chain, trusted []*x509.Certificate, err error) {
	if err := c.requirePEM(KeyCert, KeyPrivateKey, KeyBundle); err != nil {
		return nil, nil, err
	}
	if chain, err = c.parseCertificates(KeyCert); err != nil {
		return nil, nil, err
	}
	if trusted, err = c.parseCertificates(KeyBundle); err != nil {
		return nil, nil, err
	}
	if _, err := c.parseKeyPair(KeyCert, KeyPrivateKey); err != nil {
		// Do not return the parser's error, which could quote the private key.
		return nil, nil, errors.New(KeyPrivateKey + ": is not the private key of the certificate in " + KeyCert)
	}
	return chain, trusted, nil
}

// verifyChain verifies a chain in the same way as crypto/tls.
func verifyChain(chain, trusted []*x509.Certificate, now time.Time, usage x509.ExtKeyUsage) error {
	_, err := chain[0].Verify(x509.VerifyOptions{
		Roots: newCertPool(trusted), Intermediates: newCertPool(chain[1:]), CurrentTime: now, KeyUsages: []x509.ExtKeyUsage{usage},
	})
	return err
}

func newCertPool(certs []*x509.Certificate) *x509.CertPool {
	pool := x509.NewCertPool()
	for _, c := range certs {
		pool.AddCert(c)
	}
	return pool
}

// assessCopy compares the members' or the operator's copy of a certificate with its source.
func (p Plan) assessCopy(l leafSpec, existing Content, secrets map[Kind]Content, now time.Time) Report {
	r := Report{Finding: Current}
	current := Content{KeyCert: existing[l.certKey], KeyPrivateKey: existing[l.privateKeyKey], KeyBundle: existing[l.bundleKey]}
	if chain, _, err := current.parseChain(); err == nil {
		r.NotAfter = chain[0].NotAfter
	}
	desired, err := p.copyLeaf(l, secrets, existing, now)
	r.Usable = err == nil
	switch {
	case existing == nil:
		r.Finding, r.Message = Missing, "the Secret does not exist"
	case err != nil:
		r.Finding, r.Message = Malformed, err.Error()
	case !bytes.Equal(desired[l.certKey], current[KeyCert]), !bytes.Equal(desired[l.privateKeyKey], current[KeyPrivateKey]):
		r.Finding, r.Message = StaleBundle, l.certKey+": is another one in Secret "+p.Sources[l.source]
	case !bytes.Equal(desired[l.bundleKey], current[KeyBundle]):
		r.Finding, r.Message = StaleBundle, l.bundleKey+": is another one in Secret "+p.bundleSecretName(l)
	default:
		r.Usable = false
	}
	return r
}

// copyLeaf returns a leaf's entries, copied from its sources. It keeps the existing entries if a source is invalid or
// chains to a CA that the members do not trust. It returns an error if there are none to keep.
func (p Plan) copyLeaf(l leafSpec, secrets map[Kind]Content, existing Content, now time.Time) (Content, error) {
	copied := Content{l.certKey: existing[l.certKey], l.privateKeyKey: existing[l.privateKeyKey], l.bundleKey: existing[l.bundleKey]}
	sourceReport := p.assessSourceForAdoption(l.source, secrets, now)
	if sourceReport.Finding == Current {
		copied[l.certKey], copied[l.privateKeyKey] = bytes.Clone(secrets[l.source][KeyCert]), bytes.Clone(secrets[l.source][KeyPrivateKey])
	}
	bundleReport := Report{Message: "it cannot sign"}
	if l.bundleSource == "" {
		ca, _ := parseCA(secrets[l.ca], now)
		copied[l.bundleKey] = bytes.Clone(desiredBundle(ca, secrets[l.ca], existing[l.bundleKey], l.extraCAs))
	} else if bundleReport = p.assessSourceForAdoption(l.bundleSource, secrets, now); bundleReport.Finding == Current {
		copied[l.bundleKey] = bytes.Clone(secrets[l.bundleSource][KeyBundle])
	}
	switch {
	case copied.requireKeys(l.certKey, l.privateKeyKey) != nil:
		return nil, fmt.Errorf("secret %s: %s", p.Sources[l.source], sourceReport.Message)
	case copied.requireKeys(l.bundleKey) != nil:
		return nil, fmt.Errorf("secret %s: %s", p.bundleSecretName(l), bundleReport.Message)
	}
	return copied, nil
}

// bundleSecretName returns the name of the Secret that provides the trust bundle of a copied leaf.
func (p Plan) bundleSecretName(l leafSpec) string {
	if l.bundleSource == "" {
		return l.ca.SecretName(p.Cluster)
	}
	return p.Sources[l.bundleSource]
}

// assessSourceForAdoption extends assessSource: it reports AuthorityChanged if the members or the clients have not
// loaded the source's CA.
func (p Plan) assessSourceForAdoption(kind Kind, secrets map[Kind]Content, now time.Time) Report {
	r := p.assessSource(kind, secrets[kind], now)
	switch {
	case r.Finding != Current:
	case p.HasIssuer():
		if deadline := p.clientGraceDeadline(secrets, now); !deadline.IsZero() {
			r.Finding, r.RenewAt = AuthorityChanged, deadline
			r.Message = "clients take up its authority first"
		}
	case p.CAsLoaded && !p.chainsToLoadedCA(kind, secrets):
		r.Finding = AuthorityChanged
		r.Message = fmt.Sprintf("%s: is not from the authority that members have loaded, or %s does not contain that one any more", KeyCert, KeyBundle)
	}
	return r
}
