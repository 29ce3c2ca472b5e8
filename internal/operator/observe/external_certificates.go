package observe

import (
	"context"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/lib/usertext"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// observeSourceSecrets reads the Secrets with externally issued certificates into res.Secrets, regardless of their owner.
func (o *Observer) observeSourceSecrets(ctx context.Context, c *v1alpha1.EtcdCluster, res *Result) error {
	if len(res.PKI.Sources) == 0 {
		return nil
	}
	res.PKI.Members = max(int(c.Spec.Replicas), len(res.Observation.Members))
	res.PKI.CAsLoaded = mayHaveLoadedCAs(res)
	for _, kind := range res.PKI.Sources.Kinds() {
		name := types.NamespacedName{Namespace: c.Namespace, Name: res.PKI.Sources[kind]}
		if res.Observation.WasFormed() && len(res.Pods) == 0 {
			o.Secrets.Forget(name) // The next pods must get the current CA, because they keep trusting the one they start with.
		}
		secret, err := o.Secrets.Get(ctx, name)
		if err != nil {
			return err
		}
		if secret != nil {
			res.Secrets[kind] = usertext.DecodeSecret(secret.Data)
		}
	}
	return nil
}

// mayHaveLoadedCAs reports whether any member may have loaded the current CAs. A pending pod counts, because it can
// start at any moment.
func mayHaveLoadedCAs(res *Result) bool { return res.Observation.WasFormed() && len(res.Pods) > 0 }

// observeSourceProblems stores the problems of source Secrets in res.Observation.Certificates. It evicts those Secrets
// from the cache, so that the next reconcile sees a fix.
func (o *Observer) observeSourceProblems(c *v1alpha1.EtcdCluster, res *Result, assessment pki.Assessment) {
	certs := &res.Observation.Certificates
	certs.UsesSecretRefs = c.Spec.TLS.SecretRefs != nil
	for _, kind := range res.PKI.Sources.Kinds() {
		report := assessment.ReportFor(kind)
		if report.Finding == pki.AuthorityChanged && res.PKI.HasIssuer() {
			certs.IssuerSwitchTime = report.RenewAt.UTC().Format(time.RFC3339)
			continue
		}
		if report.Finding == pki.Current {
			continue
		}
		name := res.PKI.Sources[kind]
		o.Secrets.Forget(types.NamespacedName{Namespace: c.Namespace, Name: name})
		problem := state.SecretProblem{
			Name: name, Reason: reason.SecretInvalid, Advice: []advice.Advice{advice.CorrectTLSSecret},
			Message: fmt.Sprintf("Secret %q (%s): %s", name, describeSourceField(c, kind), report.Message),
		}
		if report.Finding == pki.AuthorityChanged {
			problem.Reason, problem.Advice = reason.AuthorityChanged, []advice.Advice{advice.PutBackOldAuthority, advice.RestartWithNewAuthority}
			problem.Message += ". The members keep their present certificates, because etcd loads its trusted authorities only when it starts"
		}
		certs.ExternalProblems = append(certs.ExternalProblems, problem)
	}
}

// describeSourceField names the spec field that configures a source Secret, for messages.
func describeSourceField(c *v1alpha1.EtcdCluster, kind pki.Kind) string {
	if c.Spec.TLS.IssuerRef != nil {
		return "filled by the Certificate of that name, for spec.tls.issuerRef"
	}
	return map[pki.Kind]string{
		pki.PeerSource: "spec.tls.secretRefs.peer", pki.ServerSource: "spec.tls.secretRefs.server", pki.ClientSource: "spec.tls.secretRefs.client",
	}[kind]
}
