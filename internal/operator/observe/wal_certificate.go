package observe

import (
	"context"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// observeWALCertificate assesses the Secret for readers of the write-ahead log. The cluster does not need it, so it is
// kept apart from the other Secrets, and no problem with it fails the observation.
func (o *Observer) observeWALCertificate(ctx context.Context, c *v1alpha1.EtcdCluster, res *Result) state.WALCertificate {
	wal := state.WALCertificate{Secret: pki.WALTLS.SecretName(c.Name)}
	secret, err := o.getClusterSecret(ctx, c, pki.WALTLS)
	if err != nil {
		return wal // The next observation tries again.
	}
	var content pki.Content
	if secret != nil {
		switch ownership, detail := checkSecretOwnership(c, pki.WALTLS, secret); ownership {
		case state.ObjectCurrent:
			content = secret.Data
			if !resource.HasCommonMetadata(secret, c) {
				res.Observation.SecretsToLabel = append(res.Observation.SecretsToLabel, secret.Name)
			}
		case state.ObjectOrphaned: // Issuing it again adopts it.
		default:
			wal.Conflict = detail
			return wal
		}
	}
	wal.Due = res.PKI.IsWALCertificateDue(content, res.Secrets[pki.ControlCA], o.Now())
	return wal
}
