package pki

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"slices"
	"time"
)

// UserCA returns the client CA for the certificates of users. It has the operator's trust bundle, which includes the CAs of
// an issuer, and which lacks a client CA that was replaced by hand. Such a CA therefore cannot sign.
func UserCA(secrets map[Kind]Content) Content {
	ca := secrets[ClientCA]
	return Content{KeyCert: ca[KeyCert], KeyPrivateKey: ca[KeyPrivateKey], KeyBundle: secrets[OperatorTLS]["client-ca.crt"]}
}

// UserCAHash returns a value that changes whenever the signer or the bundle of UserCA does.
func UserCAHash(secrets map[Kind]Content) string {
	ca := UserCA(secrets)
	sum := sha256.Sum256(slices.Concat(ca[KeyCert], ca[KeyBundle]))
	return hex.EncodeToString(sum[:8])
}

// IssueForUser returns the certificate, key and bundle that a user's Secret should have. It keeps the existing certificate
// if that is current and has the plan's validity, or if it has not expired and userCA cannot sign. commonName may be empty.
func (p Plan) IssueForUser(commonName string, existing, userCA Content, now time.Time) (Content, error) {
	leaf := clientLeaf(ClientCA, commonName, KeyBundle, KeyCert, KeyPrivateKey)
	kept := Content{KeyCert: existing[KeyCert], KeyPrivateKey: existing[KeyPrivateKey], KeyBundle: userCA[KeyBundle]}
	ca, err := parseCA(userCA, now)
	switch report := p.assessLeaf(leaf, kept, userCA, ca, now); {
	case err == nil && (report.Finding != Current || !p.hasPlannedValidity(kept, ca)):
		return p.issueLeaf(leaf, map[Kind]Content{ClientCA: userCA}, nil, now)
	case err != nil && (report.Finding <= Malformed || report.Expired(now)):
		return nil, fmt.Errorf("%s cannot sign: %w", ClientCA.SecretName(p.Cluster), err)
	default:
		return kept, nil
	}
}

// hasPlannedValidity reports whether the plan would have given a certificate the same expiry at the time of its issue.
func (p Plan) hasPlannedValidity(content Content, ca *signingCA) bool {
	certs, err := content.parseCertificates(KeyCert)
	return err == nil && certs[0].NotAfter.Sub(p.leafNotAfter(ca.cert, certs[0].NotBefore.Add(Backdate))).Abs() <= time.Second
}

// SharedCommonName returns the common name in the ClientTLS Secret, or "" if the cluster has no such Secret.
func (p Plan) SharedCommonName() string {
	if !slices.Contains(p.Kinds(), ClientTLS) {
		return ""
	}
	return p.leafSpecs(ClientTLS)[0].commonName
}
