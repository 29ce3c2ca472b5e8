package act

import (
	"context"

	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/lib/usertext"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/resource"
)

// issueWALCertificate signs a new certificate with the live control CA.
func (a *Actor) issueWALCertificate(ctx context.Context, s *Scope, step action.IssueWALCertificate) error {
	ca, err := a.readSecret(ctx, s, pki.ControlCA.SecretName(s.Cluster.Name))
	if err != nil || ca == nil {
		return err // The next observation finds that the CA is lost.
	}
	live, err := a.readSecret(ctx, s, step.Secret)
	if err != nil {
		return err
	}
	content, err := pki.Issue(s.PKI, pki.WALTLS, map[pki.Kind]pki.Content{pki.ControlCA: usertext.DecodeSecret(ca.Data)}, a.Now())
	if err != nil {
		return NotYetf("%w", err)
	}
	if live != nil && resource.IsOrphan(live, s.Cluster) {
		live.OwnerReferences = resource.OwnerRefs(s.Cluster) // The update adopts it.
	}
	return a.writeSecret(ctx, s.Cluster, pki.WALTLS, content, live)
}
