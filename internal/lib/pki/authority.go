package pki

import (
	"bytes"
	"crypto/x509"
	"slices"
)

// certificatesInUse returns the chain that the members or the operator currently use for a source, and the CAs with
// which the other end of the connection verifies it.
func (p Plan) certificatesInUse(kind Kind, secrets map[Kind]Content) (chain, trusted []*x509.Certificate, ok bool) {
	member, operator := secrets[MemberTLS], secrets[OperatorTLS]
	var err, trustErr error
	switch kind {
	case PeerSource:
		chain, err = member.parseCertificates("peer.crt")
		trusted, trustErr = member.parseCertificates("peer-ca.crt")
	case ServerSource:
		chain, err = member.parseCertificates("server.crt")
		trusted, trustErr = operator.parseCertificates("client-ca.crt")
	default:
		chain, err = operator.parseCertificates("client.crt")
		trusted, trustErr = member.parseCertificates("client-ca.crt")
	}
	return chain, trusted, err == nil && trustErr == nil
}

// chainsToLoadedCA reports whether a source still chains to a CA that the running processes have loaded. etcd reloads
// its certificate for each handshake, but loads its trusted CAs only at startup.
//
// No process needs to be queried, by induction: the CA that signed the certificate in use has been loaded since the
// first start, because a source is never adopted if another CA signed it or if its bundle drops that CA. A renewed CA
// certificate with the same subject and key counts as the same CA.
func (p Plan) chainsToLoadedCA(kind Kind, secrets map[Kind]Content) bool {
	chain, trusted, ok := p.certificatesInUse(kind, secrets)
	if !ok {
		return true // there is no readable certificate in use to compare with
	}
	sourceChain, bundle, err := secrets[kind].parseChain()
	if err != nil {
		return false
	}
	return slices.ContainsFunc(trusted, func(root *x509.Certificate) bool {
		roots := []*x509.Certificate{root}
		// Verify each chain at the start of its validity, because expiry is checked elsewhere.
		return verifyChain(chain, roots, chain[0].NotBefore, x509.ExtKeyUsageAny) == nil &&
			verifyChain(sourceChain, roots, sourceChain[0].NotBefore, x509.ExtKeyUsageAny) == nil &&
			slices.ContainsFunc(bundle, func(c *x509.Certificate) bool { return hasSameSubjectAndKey(c, root) })
	})
}

func hasSameSubjectAndKey(a, b *x509.Certificate) bool {
	return bytes.Equal(a.RawSubject, b.RawSubject) && bytes.Equal(a.RawSubjectPublicKeyInfo, b.RawSubjectPublicKeyInfo)
}
