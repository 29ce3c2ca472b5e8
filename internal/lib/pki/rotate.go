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

// These keys of a CA Secret hold the state of a rotation.
const (
	KeyNextCert = "next.crt"
	KeyNextKey  = "next.key"
	// KeyRotation holds the name of the rotation that is in progress or was last completed.
	KeyRotation = "rotation"
	// KeySigningSince holds the time at which the current CA started signing, in RFC 3339. It is absent for the first CA.
	KeySigningSince = "signing-since"
)

// Stage is the progress of one CA in a rotation. It is derived only from the CA's Secret, so a restarted operator can
// resume the rotation.
type Stage int

const (
	// NotBegun means that the rotation has not changed this CA yet.
	NotBegun Stage = iota
	// Announced means that the next CA is trusted in addition to the current one, but does not sign yet.
	Announced
	// Retiring means that the new CA signs, and the old one is still trusted.
	Retiring
	// Rotated means that only the new CA is trusted.
	Rotated
)

var stageNames = [...]string{"NotBegun", "Announced", "Retiring", "Rotated"}

// String returns the stage's name.
func (s Stage) String() string { return stageNames[s] }

// rotationStage returns the stage of a CA Secret in the named rotation.
func (c Content) rotationStage(rotation string) Stage {
	trusted, err := c.parseCertificates(KeyBundle)
	switch {
	case string(c[KeyRotation]) != rotation || err != nil:
		return NotBegun
	case len(c[KeyNextCert]) > 0:
		return Announced
	case len(trusted) > 1:
		return Retiring
	default:
		return Rotated
	}
}

// Stage returns the lowest stage among the cluster's CAs. CAs that are further ahead wait for the rest.
func (p Plan) Stage(secrets map[Kind]Content, rotation string) Stage {
	minStage := Rotated
	for _, kind := range p.CAs() {
		minStage = min(minStage, secrets[kind].rotationStage(rotation))
	}
	return minStage
}

// HasPartialStep reports whether a rotation step was interrupted: some CAs are ahead, and the members' Secret already
// has the current bundle of every CA that is behind.
func (p Plan) HasPartialStep(secrets map[Kind]Content, rotation string) bool {
	minStage, anyAhead := p.Stage(secrets, rotation), false
	for _, kind := range p.CAs() {
		switch {
		case secrets[kind].rotationStage(rotation) != minStage:
			anyAhead = true
		case !p.isBundleDistributed(kind, secrets):
			return false
		}
	}
	return anyAhead
}

// isBundleDistributed reports whether the members' Secret has the current bundle of a CA.
func (p Plan) isBundleDistributed(kind Kind, secrets map[Kind]Content) bool {
	for _, l := range p.leafSpecs(MemberTLS) {
		if l.ca == kind {
			bundle := secrets[kind][KeyBundle]
			return len(bundle) > 0 && bytes.Equal(bundle, secrets[MemberTLS][l.bundleKey])
		}
	}
	return false
}

// StageSince returns the time at which the last CA reached the cluster's current stage. It is zero for NotBegun and
// Rotated.
func (p Plan) StageSince(secrets map[Kind]Content, rotation string) time.Time {
	var since time.Time
	stage := p.Stage(secrets, rotation)
	for _, kind := range p.CAs() {
		if secrets[kind].rotationStage(rotation) != stage {
			continue
		}
		if start := secrets[kind].stageStartTime(stage); start.After(since) {
			since = start
		}
	}
	return since
}

// stageStartTime returns the time at which the CA reached stage, or zero if that is unknown.
func (c Content) stageStartTime(stage Stage) time.Time {
	switch stage {
	case Announced:
		if next, err := c.parseCertificates(KeyNextCert); err == nil {
			return next[0].NotBefore.Add(Backdate)
		}
	case Retiring:
		if start, err := time.Parse(time.RFC3339, string(c[KeySigningSince])); err == nil {
			return start
		}
	}
	return time.Time{}
}

// ActiveRotation returns the name of the rotation that is in progress for any CA, or "" if there is none. A missing CA
// Secret does not restart a rotation that the other CAs have completed.
func (p Plan) ActiveRotation(secrets map[Kind]Content) string {
	for _, kind := range p.CAs() {
		name := string(secrets[kind][KeyRotation])
		if stage := secrets[kind].rotationStage(name); stage == Announced || stage == Retiring {
			return name
		}
	}
	return ""
}

// expirySeparator separates the last user-requested name from the expiry date in the name of an automatic rotation.
const expirySeparator = " before "

// HasStartedRotation reports whether the rotation that the user requested was already started, even if an automatic
// rotation has followed it.
func (p Plan) HasStartedRotation(secrets map[Kind]Content, requested string) bool {
	return slices.ContainsFunc(p.CAs(), func(kind Kind) bool {
		name := string(secrets[kind][KeyRotation])
		return name == requested || strings.HasPrefix(name, requested+expirySeparator)
	})
}

// ExpiryRotationName returns the name of the automatic rotation for CAs whose earliest expiry is leafNotAfter. It includes
// the last name that the user requested, so that this request is not executed again.
func ExpiryRotationName(requested string, notAfter time.Time) string {
	return requested + expirySeparator + notAfter.UTC().Format(time.DateOnly)
}

// AdvanceRotation returns the content of a CA Secret for the stage after from. A CA at any other stage is returned
// unchanged. If the CA's Secret is missing or unreadable, the old CA certificate is recovered from the leaves' trust
// bundles.
func AdvanceRotation(p Plan, kind Kind, from Stage, rotation string, secrets map[Kind]Content, now time.Time) (Content, error) {
	content := secrets[kind]
	if content.rotationStage(rotation) != from {
		return content, nil
	}
	var updated Content
	var err error
	switch from {
	case NotBegun:
		updated, err = p.announceNextCA(kind, rotation, secrets, now)
	case Announced:
		if next, parseErr := content.parseKeyPair(KeyNextCert, KeyNextKey); parseErr == nil && !now.Before(next.cert.NotBefore) {
			return content.promoteNextCA(now), nil
		}
		updated, err = p.announceNextCA(kind, rotation, secrets, now) // the next CA cannot sign, so announce a new one
	case Retiring:
		updated, err = content.retireOldCAs()
	default:
		return content, nil
	}
	if err != nil {
		return nil, fmt.Errorf("rotate %s: %w", kind.SecretName(p.Cluster), err)
	}
	return updated, nil
}

// announceNextCA creates the next CA, and adds it to the CAs that are currently trusted.
func (p Plan) announceNextCA(kind Kind, rotation string, secrets map[Kind]Content, now time.Time) (Content, error) {
	next, err := NewCA(p, kind, now)
	if err != nil {
		return nil, err
	}
	trusted, err := p.findTrustedCAs(kind, secrets)
	if err != nil {
		return nil, err
	}
	updated := Content{KeyNextCert: next[KeyCert], KeyNextKey: next[KeyPrivateKey], KeyRotation: []byte(rotation)}
	for _, key := range []string{KeyCert, KeyPrivateKey, KeySigningSince} {
		if value := secrets[kind][key]; len(value) > 0 {
			updated[key] = value
		}
	}
	if len(updated[KeyCert]) == 0 {
		updated[KeyCert] = encodeCertificates(trusted[:1]) // a kubernetes.io/tls Secret must have both keys
		updated[KeyPrivateKey] = []byte("lost")
	}
	updated[KeyBundle] = slices.Concat(encodeCertificates(trusted), next[KeyCert])
	return updated, nil
}

// findTrustedCAs returns the currently trusted CAs of a kind, from the CA's Secret or else from the trust bundle of
// one of its leaves.
func (p Plan) findTrustedCAs(kind Kind, secrets map[Kind]Content) ([]*x509.Certificate, error) {
	if certs, err := secrets[kind].parseCertificates(KeyBundle); err == nil {
		return certs, nil
	}
	for _, leafSecret := range p.Kinds() {
		for _, l := range p.leafSpecs(leafSecret) {
			if l.ca != kind {
				continue
			}
			if certs, err := secrets[leafSecret].parseCertificates(l.bundleKey); err == nil {
				return certs, nil
			}
		}
	}
	return nil, errors.New("nobody tells any more which authority is trusted")
}

// promoteNextCA makes the next CA the signing CA.
func (c Content) promoteNextCA(now time.Time) Content {
	return Content{
		KeyCert: c[KeyNextCert], KeyPrivateKey: c[KeyNextKey], KeyBundle: c[KeyBundle], KeyRotation: c[KeyRotation],
		KeySigningSince: []byte(now.UTC().Format(time.RFC3339)),
	}
}

// retireOldCAs removes every CA from the bundle except the signing CA.
func (c Content) retireOldCAs() (Content, error) {
	if err := c.requireKeys(KeyCert, KeyPrivateKey); err != nil {
		return nil, err
	}
	return Content{
		KeyCert: c[KeyCert], KeyPrivateKey: c[KeyPrivateKey], KeyBundle: bytes.Clone(c[KeyCert]), KeyRotation: c[KeyRotation], KeySigningSince: c[KeySigningSince],
	}, nil
}
