package observe

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/lib/usertext"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// observeCertificates reads the cluster's Secrets by name into res.Secrets, and stores their assessment in
// res.Observation.Certificates.
func (o *Observer) observeCertificates(ctx context.Context, c *v1alpha1.EtcdCluster, res *Result) error {
	res.PKI = resource.PKIPlan(c, o.Domains)
	res.PKI.IssueArchiveCert = res.archived
	res.Secrets = map[pki.Kind]pki.Content{}
	hasForeignSecret := false
	var secretsToOwn []string
	var names []types.NamespacedName
	for _, kind := range res.PKI.Kinds() {
		names = append(names, secretName(c, kind))
	}
	if o.isConfirming() { // Members are about to stop, or to start with these certificates.
		o.Secrets.Forget(secretName(c, pki.MemberTLS))
	}
	if err := o.Secrets.RevalidateOldest(ctx, names); err != nil {
		return err
	}
	for _, kind := range res.PKI.Kinds() {
		secret, err := o.getClusterSecret(ctx, c, kind)
		if err != nil {
			return err
		}
		if secret == nil {
			continue
		}
		if ownership, detail := checkSecretOwnership(c, kind, secret); ownership != state.ObjectCurrent {
			res.Observation.Objects = append(res.Observation.Objects, state.Object{Kind: "Secret", Name: secret.Name, State: ownership, Detail: detail})
			hasForeignSecret = true
			continue
		}
		res.Secrets[kind] = usertext.DecodeSecret(secret.Data)
		if !resource.HasCommonMetadata(secret, c) {
			res.Observation.SecretsToLabel = append(res.Observation.SecretsToLabel, secret.Name)
		}
		// The owner reference of a CA Secret is wrong after a change of spec.storage.whenDeleted.
		if owned, retained := metav1.GetControllerOf(secret) != nil, len(resource.VolumeOwnerRefs(c)) == 0; kind.IsCA() && owned == retained {
			if retained {
				res.Observation.OwnerRefsToRemove.Secrets = append(res.Observation.OwnerRefsToRemove.Secrets, secret.Name)
			} else {
				secretsToOwn = append(secretsToOwn, secret.Name)
			}
		}
	}
	if hasForeignSecret {
		return nil // A Secret that the cluster does not own must not be assessed as its certificate.
	}
	if err := o.observeSourceSecrets(ctx, c, res); err != nil {
		return err
	}
	assessment := o.assessments.assess(res.PKI, res.Secrets, o.Now())
	res.NextCheck = assessment.NextCheck
	res.Observation.Certificates = summarizeCertificates(assessment, res.PKI, o.Now())
	res.Observation.Certificates.UnusableCAs = findUnusableCAs(assessment, res.Secrets, c.Name)
	o.observeSourceProblems(c, res, assessment)
	res.Observation.Certificates.CAsWithWrongOwner = secretsToOwn
	res.Observation.Certificates.WAL = o.observeWALCertificate(ctx, c, res)
	o.observeCARotation(c, res, assessment)
	return nil
}

// SecretsOf returns the names of the Secrets that hold a cluster's certificates.
func SecretsOf(c *v1alpha1.EtcdCluster) (names []types.NamespacedName) {
	plan := resource.PKIPlan(c, nil)
	for _, kind := range append(plan.Kinds(), pki.WALTLS) {
		names = append(names, secretName(c, kind))
	}
	for _, name := range plan.Sources {
		names = append(names, types.NamespacedName{Namespace: c.Namespace, Name: name})
	}
	return names
}

func secretName(c *v1alpha1.EtcdCluster, kind pki.Kind) types.NamespacedName {
	return types.NamespacedName{Namespace: c.Namespace, Name: kind.SecretName(c.Name)}
}

// GetOwnedSecret returns one of the cluster's Secrets, or nil unless it exists and belongs to the cluster.
func (o *Observer) GetOwnedSecret(ctx context.Context, c *v1alpha1.EtcdCluster, kind pki.Kind) (*corev1.Secret, error) {
	secret, err := o.getClusterSecret(ctx, c, kind)
	if secret != nil {
		if ownership, _ := checkSecretOwnership(c, kind, secret); ownership != state.ObjectCurrent {
			return nil, nil
		}
	}
	return secret, err
}

// getClusterSecret returns one of the cluster's Secrets, or nil if it does not exist. If the cached Secret does not
// belong to the cluster, it is read again, because the copy may be stale and reconciliation is blocked until that
// Secret is gone.
func (o *Observer) getClusterSecret(ctx context.Context, c *v1alpha1.EtcdCluster, kind pki.Kind) (*corev1.Secret, error) {
	name := secretName(c, kind)
	secret, err := o.Secrets.Get(ctx, name)
	if err != nil || secret == nil {
		return nil, err
	}
	if ownership, _ := checkSecretOwnership(c, kind, secret); ownership == state.ObjectCurrent {
		return secret, nil
	}
	o.Secrets.Forget(name)
	return o.Secrets.Get(ctx, name)
}

// isSecretLost reports whether a Secret has no usable content and cannot be reissued.
func isSecretLost(r pki.Report) bool { return r.Finding <= pki.Malformed && !r.Usable }

// summarizeCertificates sorts the findings of an assessment into lost CAs, Secrets to issue, and problems.
func summarizeCertificates(a pki.Assessment, p pki.Plan, now time.Time) state.Certificates {
	var out state.Certificates
	if !a.EarliestExpiry.IsZero() {
		out.EarliestExpiry = a.EarliestExpiry.UTC().Format(time.RFC3339)
	}
	for _, r := range a.Reports {
		name := r.Kind.SecretName(p.Cluster)
		switch {
		case r.Finding == pki.Current || p.Sources[r.Kind] != "":
			continue // observeSourceProblems reports the problems of source Secrets.
		case r.Kind == pki.OperatorTLS && isSecretLost(r):
			out.OperatorLockedOut = true
		case len(p.Sources) > 0 && !r.Kind.IsCA() && !r.Usable:
			out.Incomplete = true
			continue
		case r.Kind == pki.MemberTLS && isSecretLost(r):
			out.MemberCertsLost = true
		case r.Kind.IsCA() && !r.Usable:
			out.LostCAs = append(out.LostCAs, name)
		case r.Kind.IsCA():
			continue // The CA can still sign. It is renewed by a CA rotation.
		case r.Finding == pki.ForeignIssuer:
			addForeignSecret(&out, r, p.Cluster)
		case r.Usable:
			out.SecretsToIssue = append(out.SecretsToIssue, name)
		}
		if !slices.Contains([]pki.Finding{pki.Missing, pki.RenewDue}, r.Finding) {
			out.Problems = append(out.Problems, fmt.Sprintf("Secret %q: %s", name, r.Message))
		}
	}
	out.RenewalDue, out.StillValid = isRenewalDue(a.Reports, p, out.SecretsToIssue), hasOnlyEarlyRenewals(a.Reports, now)
	return out
}

// findUnusableCAs returns the CA Secrets that exist, but cannot sign. secrets has an entry for each Secret that exists.
func findUnusableCAs(a pki.Assessment, secrets map[pki.Kind]pki.Content, cluster string) (unusable []state.UnusableCA) {
	for _, r := range a.Reports {
		content, exists := secrets[r.Kind]
		if !r.Kind.IsCA() || r.Usable || !exists {
			continue
		}

		cause := message.Clause(bounds.SanitizeText(strings.ReplaceAll(r.Message, "\n", ", ")))
		if content == nil { // SecretCache drops the data of a Secret that is too large.
			cause = fmt.Sprintf("it is empty, or larger than %d KiB", bounds.MaxSecretBytes>>10)
		}
		unusable = append(unusable, state.UnusableCA{Secret: r.Kind.SecretName(cluster), Cause: cause})
	}
	return unusable
}

func addForeignSecret(certs *state.Certificates, r pki.Report, cluster string) {
	certs.MismatchedSecrets = append(certs.MismatchedSecrets, r.Kind.SecretName(cluster))
	certs.MismatchedCA = cmp.Or(certs.MismatchedCA, r.ExpectedCA.SecretName(cluster))
	certs.MismatchInUse = certs.MismatchInUse || r.Kind != pki.ClientTLS
	certs.MemberSecretMismatched = certs.MemberSecretMismatched || r.Kind == pki.MemberTLS
}

// isRenewalDue reports whether one of the Secrets in toIssue must be renewed because of its age.
func isRenewalDue(reports []pki.Report, p pki.Plan, toIssue []string) bool {
	return slices.ContainsFunc(reports, func(r pki.Report) bool {
		return r.Finding == pki.RenewDue && slices.Contains(toIssue, r.Kind.SecretName(p.Cluster))
	})
}

// hasOnlyEarlyRenewals reports whether every certificate to issue renews one that is still valid.
func hasOnlyEarlyRenewals(reports []pki.Report, now time.Time) bool {
	return !slices.ContainsFunc(reports, func(r pki.Report) bool {
		return !r.Kind.IsCA() && r.Usable && r.Finding != pki.Current && (r.Finding != pki.RenewDue || r.Expired(now))
	})
}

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
