package keyspace

import (
	"context"
	"crypto/tls"
	"fmt"
	"time"

	"github.com/quorate/quorate/internal/lib/tlsprobe"
)

// checkCertificateExpiry returns an error if a client certificate has expired. A member would only close the connection.
func checkCertificateExpiry(config *tls.Config, now time.Time) error {
	if config == nil {
		return nil
	}
	for _, c := range config.Certificates {
		if c.Leaf != nil && now.After(c.Leaf.NotAfter) {
			return fmt.Errorf("the client certificate of %s expired on %s: renew it and try again",
				c.Leaf.Subject.CommonName, c.Leaf.NotAfter.UTC().Format(time.DateTime))
		}
	}
	return nil
}

// findTLSMistake returns an error of package tlsprobe, or nil. Call it only if no member answers, because it can take seconds.
func findTLSMistake(ctx context.Context, target Target) error {
	return tlsprobe.Client{TLS: target.TLS, Dial: target.dial}.FindMistake(ctx, target.Endpoints)
}
