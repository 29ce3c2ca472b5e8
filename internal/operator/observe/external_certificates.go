package observe

import (
	"context"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// sources reads the Secrets that certificates come from, whoever owns them. One
// that is not in order is read anew at each look, so that its fixing is seen
// at once.
func (o *Observer) sources(ctx context.Context, c *v1alpha1.EtcdCluster, s *Result) error {
	if len(s.PKI.Sources) == 0 {
		return nil
	}
	s.PKI.Members = max(int(c.Spec.Replicas), len(s.Observation.Members))
	s.PKI.Bound = bound(s)
	for _, kind := range s.PKI.Sources.Kinds() {
		name := types.NamespacedName{Namespace: c.Namespace, Name: s.PKI.Sources[kind]}
		if s.Observation.WasFormed() && len(s.Pods) == 0 {
			o.Secrets.Forget(name) // the next pods load what is there now, and keep to its authority
		}
		secret, err := o.Secrets.Get(ctx, name)
		if err != nil {
			return err
		}
		if secret != nil {
			s.Secrets[kind] = pki.Content(secret.Data)
		}
	}
	return nil
}

// bound reports whether any process may have loaded the authorities in use. A
// pod that has not started may at any moment.
func bound(s *Result) bool { return s.Observation.WasFormed() && len(s.Pods) > 0 }

// sourceTroubles says what is wrong with the sources, and forgets these.
func (o *Observer) sourceTroubles(c *v1alpha1.EtcdCluster, s *Result, a pki.Assessment) {
	certs := &s.Observation.Certificates
	certs.Elsewhere = c.Spec.TLS.SecretRefs != nil
	for _, kind := range s.PKI.Sources.Kinds() {
		r := a.Of(kind)
		if r.Finding == pki.AuthorityChanged && s.PKI.HasIssuer() {
			certs.IssuerFrom = r.RenewAt.UTC().Format(time.RFC3339)
			continue
		}
		if r.Finding == pki.Current {
			continue
		}
		name := s.PKI.Sources[kind]
		o.Secrets.Forget(types.NamespacedName{Namespace: c.Namespace, Name: name})
		trouble := state.Source{Name: name, Reason: reason.SecretInvalid, Message: fmt.Sprintf(
			"Secret %q (%s): %s. Correct that Secret. Until then, the members keep their present certificates", name, field(c, kind), r.Message)}
		if r.Finding == pki.AuthorityChanged {
			trouble.Reason = reason.AuthorityChanged
			trouble.Message = fmt.Sprintf("Secret %q (%s): %s. The members keep their present certificates, because etcd loads its trusted authorities only when it starts. "+
				"Put back a certificate of the old authority, with that authority in ca.crt. Or set spec.hibernated to true, wait until no pod is left, and set it back to false: all members start with the new one",
				name, field(c, kind), r.Message)
		}
		certs.Sources = append(certs.Sources, trouble)
	}
}

// field names where the spec says that a Secret is a source.
func field(c *v1alpha1.EtcdCluster, kind pki.Kind) string {
	if c.Spec.TLS.IssuerRef != nil {
		return "filled by the Certificate of that name, for spec.tls.issuerRef"
	}
	return map[pki.Kind]string{
		pki.PeerSource: "spec.tls.secretRefs.peer", pki.ServerSource: "spec.tls.secretRefs.server", pki.ClientSource: "spec.tls.secretRefs.client",
	}[kind]
}
