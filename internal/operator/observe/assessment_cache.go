package observe

import (
	"crypto/sha256"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"time"

	"github.com/quorate/quorate/internal/lib/pki"
)

// AssessmentCache holds the last assessment of one cluster's certificates, because verifying their signatures is the
// most expensive part of an observation. It holds no content of a Secret. A nil cache stores nothing.
type AssessmentCache struct {
	// inputs is a hash of the plan and the Secrets. Unlike resourceVersions, it stays unique when the API server is restored.
	inputs                [sha256.Size]byte
	validFrom, validUntil time.Time
	assessment            pki.Assessment
}

// WithAssessmentCache returns a copy of the observer for one cluster and one goroutine.
func (o *Observer) WithAssessmentCache(c *AssessmentCache) *Observer {
	caching := *o
	caching.assessments = c
	return &caching
}

// assess returns the result of pki.Assess, which the caller must not modify. A result with a problem is not cached.
func (c *AssessmentCache) assess(plan pki.Plan, secrets map[pki.Kind]pki.Content, now time.Time) pki.Assessment {
	hash := sha256.New()
	if c == nil || json.NewEncoder(hash).Encode([]any{plan, secrets}) != nil {
		return pki.Assess(plan, secrets, now)
	}
	inputs := [sha256.Size]byte(hash.Sum(nil))
	if inputs == c.inputs && !now.Before(c.validFrom) && now.Before(c.validUntil) {
		return c.assessment
	}
	a := pki.Assess(plan, secrets, now)
	if len(a.ReportsWith(pki.Current)) == len(a.Reports) {
		// Round drops the monotonic reading, so that a clock that is set back ends the validity.
		*c = AssessmentCache{inputs: inputs, validFrom: now.Round(0), validUntil: earliest(a.NextCheck, nextExpiry(secrets, now)), assessment: a}
	}
	return a
}

// nextExpiry returns when the next certificate in the Secrets expires. NextCheck does not cover the chain of an external issuer.
func nextExpiry(secrets map[pki.Kind]pki.Content, now time.Time) (next time.Time) {
	for _, content := range secrets {
		for _, value := range content {
			for block, rest := pem.Decode(value); block != nil; block, rest = pem.Decode(rest) {
				if cert, err := x509.ParseCertificate(block.Bytes); err == nil && !cert.NotAfter.Before(now) {
					next = earliest(next, cert.NotAfter)
				}
			}
		}
	}
	return next
}
