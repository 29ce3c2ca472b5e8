package act

import (
	"context"

	"github.com/quorate/quorate/internal/pki"
)

// readSources reads the Secrets that certificates are copied from, and asks
// once more whether anybody runs who has loaded the authorities in use.
func (a *Actor) readSources(ctx context.Context, s *Situation, contents map[pki.Kind]pki.Content) error {
	for _, kind := range s.PKI.Sources.Kinds() {
		secret, err := a.readSecret(ctx, s, s.PKI.Sources[kind])
		if err != nil {
			return err
		}
		if secret != nil {
			contents[kind] = secret.Data
		}
	}
	if len(s.PKI.Sources) == 0 || s.PKI.Bound || a.neverFormed(ctx, s.Cluster) == nil {
		return nil
	}
	pods, err := a.pods(ctx, s.Cluster)
	if err != nil {
		return err
	}
	s.PKI.Bound = len(pods) > 0
	return nil
}
