package pki

import (
	"bytes"
	"crypto/x509"
	"crypto/x509/pkix"
	"fmt"
	"maps"
	"time"
)

// Issue returns the new content of one leaf Secret, given the current contents of all the cluster's Secrets. It
// reissues each leaf whose CA can sign, and stores the CA's current bundle with it. A leaf whose CA cannot sign is
// kept unchanged. If that leaf is missing, Issue returns an error.
func Issue(p Plan, kind Kind, secrets map[Kind]Content, now time.Time) (Content, error) {
	p.serverCert = p.decideServerCert(secrets, now)
	leaves := p.leafSpecs(kind)
	if len(leaves) == 0 {
		return nil, fmt.Errorf("issue %s: holds no leaf certificate", kind.SecretName(p.Cluster))
	}
	if l, wanted := p.archiveLeaf(kind, secrets, now); wanted {
		leaves = append(leaves, l)
	}
	issued := Content{}
	for _, l := range leaves {
		entries, err := p.issueLeaf(l, secrets, secrets[kind], now)
		if err != nil {
			return nil, fmt.Errorf("issue %s in %s: %w", l.certKey, kind.SecretName(p.Cluster), err)
		}
		maps.Copy(issued, entries)
	}
	if kind == OperatorTLS {
		maps.Copy(issued, p.serverCert.secretEntries())
	}
	if kind == MemberTLS {
		issued[KeyTokenKey] = keepOrCreateTokenKey(secrets[kind][KeyTokenKey])
	}
	return issued, nil
}

func (p Plan) issueLeaf(l leafSpec, secrets map[Kind]Content, existing Content, now time.Time) (Content, error) {
	if l.source != "" {
		return p.copyLeaf(l, secrets, existing, now)
	}
	ca, caErr := parseCA(secrets[l.ca], now)
	if caErr != nil {
		if existing.requireKeys(l.certKey, l.privateKeyKey, l.bundleKey) != nil {
			return nil, fmt.Errorf("%s cannot sign: %w", l.ca.SecretName(p.Cluster), caErr)
		}
		return Content{
			l.certKey: existing[l.certKey], l.privateKeyKey: existing[l.privateKeyKey],
			l.bundleKey: bytes.Clone(desiredBundle(nil, secrets[l.ca], existing[l.bundleKey], l.extraCAs)),
		}, nil
	}
	certPEM, keyPEM, err := createCertificate(&x509.Certificate{
		Subject:               pkix.Name{CommonName: l.commonName},
		NotBefore:             now.Add(-Backdate),
		NotAfter:              p.leafNotAfter(ca.cert, now),
		DNSNames:              l.dnsNames,
		IPAddresses:           l.ips,
		KeyUsage:              x509.KeyUsageDigitalSignature,
		ExtKeyUsage:           l.usages,
		BasicConstraintsValid: true,
	}, &ca.keyPair)
	if err != nil {
		return nil, err
	}
	return Content{l.certKey: certPEM, l.privateKeyKey: keyPEM, l.bundleKey: bytes.Clone(mergeBundles(ca.bundle, l.extraCAs))}, nil
}

// leafNotAfter returns the expiry time for a new leaf. It is capped at the CA's expiry, because after that the leaf
// would be rejected although it looks valid.
func (p Plan) leafNotAfter(ca *x509.Certificate, now time.Time) time.Time {
	expiry := now.Add(p.validity())
	if expiry.After(ca.NotAfter) {
		return ca.NotAfter
	}
	return expiry
}
