package state

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
)

// Certificates is the assessment of the cluster's certificate Secrets.
type Certificates struct {
	// SecretsToIssue lists the Secrets to issue or renew, CAs first.
	SecretsToIssue []string
	// RenewalDue is true if one of SecretsToIssue is listed because of its age.
	RenewalDue bool
	// StillValid is true if SecretsToIssue lists only renewals of certificates that are still valid.
	StillValid bool
	// WAL describes an optional Secret, which the other fields ignore.
	WAL WALCertificate
	// CAsWithWrongOwner lists the CA Secrets whose owner reference must be added or removed, because
	// spec.storage.whenDeleted has changed.
	CAsWithWrongOwner []string
	// LostCAs lists the CA Secrets without a usable key. Missing ones are created automatically only until the cluster is formed.
	LostCAs []string
	// UnusableCAs lists those of LostCAs whose Secret exists. A user may have supplied them, so only a rotation replaces them.
	UnusableCAs []UnusableCA
	// OperatorLockedOut is true if the operator has no certificate to connect to the members, and none can be issued.
	OperatorLockedOut bool
	// MemberCertsLost is true if the members have no certificates to start with, and no CA can sign new ones.
	MemberCertsLost bool
	// MismatchedSecrets lists the leaf Secrets that the current CA did not sign. Until the cluster is formed, they are
	// reissued. After that, a mismatch suggests that the CA was replaced, and certificates from the new CA would
	// partition the members.
	MismatchedSecrets []string
	// MismatchedCA names the Secret of the CA that should have signed the first of MismatchedSecrets.
	MismatchedCA string
	// MismatchInUse is true if the members or the operator, and not only clients, use one of MismatchedSecrets.
	MismatchInUse bool
	// MemberSecretMismatched is true if MismatchedSecrets includes the members' own Secret.
	MemberSecretMismatched bool
	// Problems has a message for each existing Secret that has a problem.
	Problems []string
	// UsesSecretRefs is true if the client and peer certificates come from the Secrets in spec.tls.secretRefs.
	UsesSecretRefs bool
	// ExternalProblems lists the problems with the Secrets that the user or cert-manager provides.
	ExternalProblems []SecretProblem
	// IssuerSwitchTime is when the members start to present a certificate from a new issuer, in RFC 3339 format.
	// Clients have until then to load its CA. It is empty if no switch is pending.
	IssuerSwitchTime string
	// Incomplete is true if a Secret that is mounted or read cannot be created because of ExternalProblems.
	Incomplete bool
	// EarliestExpiry is when the first certificate expires, in RFC 3339 format. It is empty if no certificate is readable.
	EarliestExpiry string
	// TrustDigest identifies the CA bundles that the members should trust. See memberapi.TrustDigest.
	TrustDigest string
	// Rotation is the CA rotation that is due or in progress, or nil.
	Rotation *Rotation
}

// UnusableCA is a CA Secret that exists, but cannot sign.
type UnusableCA struct {
	Secret string
	// Cause names the key of the Secret and its problem. It has no final period.
	Cause string
}

// DescribeUnusableCAs returns a sentence for each of UnusableCAs.
func (c Certificates) DescribeUnusableCAs() (sentences []string) {
	for _, ca := range c.UnusableCAs {
		sentences = append(sentences, fmt.Sprintf("The CA in Secret %q cannot be used: %s", ca.Secret, ca.Cause))
	}
	return sentences
}

// ExternalProblemsMessage joins the messages of ExternalProblems.
func (c Certificates) ExternalProblemsMessage() (m message.Message) {
	for _, p := range c.ExternalProblems {
		m = m.Join(message.New(p.Message, p.Advice...))
	}
	return m
}

// SecretProblem is a problem with a certificate Secret that the user or cert-manager provides.
type SecretProblem struct {
	// Name is the name of the Secret. It is empty if the problem concerns all of these Secrets.
	Name   string
	Reason reason.Reason
	// Message names the object and the field. It has no final period.
	Message string
	Advice  []advice.Advice
}

// Rotation is the replacement of a cluster's CAs by new ones. Package observe determines when one is due, by age or by
// annotation.
type Rotation struct {
	// Name distinguishes the rotation from earlier ones.
	Name string
	// Stage is the latest stage that all CAs have reached.
	Stage RotationStage
	// StepInterrupted is true if a step was interrupted, so that some CAs are ahead of Stage.
	StepInterrupted bool
	// GracePeriodEnd is the time until which clients may load the changes of this stage, in RFC 3339 format. It is
	// empty once that time has passed.
	GracePeriodEnd string
}

// RotationStage is a stage of a CA rotation.
type RotationStage string

const (
	// RotationNotStarted means that only the old CAs exist.
	RotationNotStarted RotationStage = "NotBegun"
	// RotationAnnounced means that the new CAs are trusted, but the old ones still sign.
	RotationAnnounced RotationStage = "Announced"
	// RotationRetiring means that the new CAs sign, but the old ones are still trusted.
	RotationRetiring RotationStage = "Retiring"
	// RotationComplete means that only the new CAs are trusted.
	RotationComplete RotationStage = "Rotated"
)

// InProgress reports whether the rotation has started and is not complete. It is false for nil.
func (r *Rotation) InProgress() bool {
	return r != nil && (r.Stage == RotationAnnounced || r.Stage == RotationRetiring)
}

// TrustState shows how far the current CA bundles have propagated to a member.
type TrustState string

const (
	// TrustLoaded means that etcd uses the current bundles.
	TrustLoaded TrustState = "Loaded"
	// TrustOnDisk means that the bundles are in the pod, but etcd must restart to load them. See Member.RestartChanges.
	TrustOnDisk TrustState = "OnDisk"
	// TrustPending means that the kubelet has not updated the bundles in the pod yet.
	TrustPending TrustState = "Awaited"
)

// WALCertificate is the state of the certificate for readers of the write-ahead log.
type WALCertificate struct {
	Secret string
	// Due is true if the certificate is missing or outdated, and the control CA can sign.
	Due bool
	// Conflict says why a Secret of this name must not be overwritten, if there is one.
	Conflict string
}

// ExpiringClient is a client whose certificate is past its renewal.
type ExpiringClient struct {
	// User is empty if the certificate has no common name, and the client has not logged in.
	User, Address string
	// NotAfter is the expiry of the certificate, in Unix seconds.
	NotAfter int64
	Expired  bool
}
