package observe

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// certificates reads the cluster's Secrets by name and assesses them.
func (o *Observer) certificates(ctx context.Context, c *v1alpha1.EtcdCluster, s *Result) error {
	s.PKI = resource.PKIPlan(c, o.Domains)
	s.Secrets = map[pki.Kind]pki.Content{}
	foreign := false
	var misowned []string
	var names []types.NamespacedName
	for _, kind := range s.PKI.Kinds() {
		names = append(names, secretName(c, kind))
	}
	if o.confirms() { // members are about to stop, or to start with them
		o.Secrets.Forget(secretName(c, pki.MemberTLS))
	}
	if err := o.Secrets.Glance(ctx, names); err != nil {
		return err
	}
	for _, kind := range s.PKI.Kinds() {
		secret, err := o.secret(ctx, c, kind)
		if err != nil {
			return err
		}
		if secret == nil {
			continue
		}
		if stateName, detail := secretState(c, kind, secret); stateName != state.ObjectCurrent {
			s.Observation.Objects = append(s.Observation.Objects, state.Object{Kind: "Secret", Name: secret.Name, State: stateName, Detail: detail})
			foreign = true
			continue
		}
		s.Secrets[kind] = pki.Content(secret.Data)
		if owned, retained := metav1.GetControllerOf(secret) != nil, len(resource.RetainedOwners(c)) == 0; kind.IsCA() && owned == retained { // spec.storage.whenDeleted was changed
			if retained {
				s.Observation.OwnerRefsToRemove.Secrets = append(s.Observation.OwnerRefsToRemove.Secrets, secret.Name)
			} else {
				misowned = append(misowned, secret.Name)
			}
		}
	}
	if foreign {
		return nil // somebody else's Secret says nothing about our certificates
	}
	if err := o.sources(ctx, c, s); err != nil {
		return err
	}
	assessment := pki.Assess(s.PKI, s.Secrets, o.Now())
	s.NextCheck = assessment.NextCheck
	s.Observation.Certificates = assess(assessment, s.PKI, o.Now())
	o.sourceTroubles(c, s, assessment)
	s.Observation.Certificates.Misowned = misowned
	o.rotation(c, s, assessment)
	return nil
}

func secretName(c *v1alpha1.EtcdCluster, kind pki.Kind) types.NamespacedName {
	return types.NamespacedName{Namespace: c.Namespace, Name: kind.SecretName(c.Name)}
}

// secret reads one Secret. What is kept of a Secret that is not this cluster's
// may be out of date, and everything waits for that one to go: it is read anew.
func (o *Observer) secret(ctx context.Context, c *v1alpha1.EtcdCluster, kind pki.Kind) (*corev1.Secret, error) {
	name := secretName(c, kind)
	secret, err := o.Secrets.Get(ctx, name)
	if err != nil || secret == nil {
		return nil, err
	}
	if stateName, _ := secretState(c, kind, secret); stateName == state.ObjectCurrent {
		return secret, nil
	}
	o.Secrets.Forget(name)
	return o.Secrets.Get(ctx, name)
}

// gone reports whether a Secret has nothing that could be used, and cannot be issued.
func gone(r pki.Report) bool { return r.Finding <= pki.Malformed && !r.Usable }

// assess sorts the findings into what is lost, wanted, and wrong.
func assess(a pki.Assessment, p pki.Plan, now time.Time) state.Certificates {
	var out state.Certificates
	if !a.EarliestExpiry.IsZero() {
		out.Expiry = a.EarliestExpiry.UTC().Format(time.RFC3339)
	}
	for _, r := range a.Reports {
		name := r.Kind.SecretName(p.Cluster)
		switch {
		case r.Finding == pki.Current || p.Sources[r.Kind] != "":
			continue // what is wrong with sources is told apart
		case r.Kind == pki.OperatorTLS && gone(r):
			out.OperatorLockedOut = true
		case len(p.Sources) > 0 && !r.Kind.IsCA() && !r.Usable:
			out.Incomplete = true
			continue
		case r.Kind == pki.MemberTLS && gone(r):
			out.Unsigned = true
		case r.Kind.IsCA() && !r.Usable:
			out.LostAuthorities = append(out.LostAuthorities, name)
		case r.Kind.IsCA():
			continue // it still signs; its rotation is a bundle rotation
		case r.Finding == pki.ForeignIssuer:
			addForeign(&out, r, p.Cluster)
		case r.Usable:
			out.SecretsToIssue = append(out.SecretsToIssue, name)
		}
		if !slices.Contains([]pki.Finding{pki.Missing, pki.RenewDue}, r.Finding) {
			out.Problems = append(out.Problems, fmt.Sprintf("Secret %q: %s", name, r.Message))
		}
	}
	out.Due, out.Early = due(a.Reports, p, out.SecretsToIssue), early(a.Reports, now)
	return out
}

func addForeign(to *state.Certificates, r pki.Report, cluster string) {
	to.Foreign = append(to.Foreign, r.Kind.SecretName(cluster))
	to.ForeignTo = cmp.Or(to.ForeignTo, r.Authority.SecretName(cluster))
	to.ForeignInUse = to.ForeignInUse || r.Kind != pki.ClientTLS
	to.ForeignToMembers = to.ForeignToMembers || r.Kind == pki.MemberTLS
}

// due reports whether one of the wanted Secrets is wanted because of its age.
func due(reports []pki.Report, p pki.Plan, wanted []string) bool {
	return slices.ContainsFunc(reports, func(r pki.Report) bool {
		return r.Finding == pki.RenewDue && slices.Contains(wanted, r.Kind.SecretName(p.Cluster))
	})
}

// early reports whether all that is to be issued renews what is valid still.
func early(reports []pki.Report, now time.Time) bool {
	return !slices.ContainsFunc(reports, func(r pki.Report) bool {
		return !r.Kind.IsCA() && r.Usable && r.Finding != pki.Current && (r.Finding != pki.RenewDue || r.Expired(now))
	})
}
