package observe

import (
	"context"
	"fmt"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// CertificateCache remembers which cert-manager Certificates were recently Ready and up to date. Certificates are read
// by name and never watched, because without cert-manager the CRD is missing, and a watch would block the operator. A
// nil cache stores nothing.
type CertificateCache struct {
	ttl           time.Duration
	appliedHashes *cache.Expiring // appliedHashes maps a Certificate's name to the hash of its desired state.
}

// NewCertificateCache returns a cache whose entries expire after ttl.
func NewCertificateCache(ttl time.Duration) *CertificateCache {
	return &CertificateCache{ttl: ttl, appliedHashes: cache.NewExpiring()}
}

func (c *CertificateCache) isCurrent(want client.Object) bool {
	if c == nil {
		return false
	}
	hash, ok := c.appliedHashes.Get(client.ObjectKeyFromObject(want))
	return ok && hash == want.GetAnnotations()[v1alpha1.AnnotationAppliedHash]
}

func (c *CertificateCache) setCurrent(want client.Object, current bool) {
	switch key := client.ObjectKeyFromObject(want); {
	case c == nil:
	case current:
		c.appliedHashes.Set(key, want.GetAnnotations()[v1alpha1.AnnotationAppliedHash], c.ttl)
	default:
		c.appliedHashes.Delete(key)
	}
}

// observeIssuerCertificate compares the desired cert-manager Certificate with the live one. It stores in res the state
// of the object and, if cert-manager has not issued it, the reason.
func (o *Observer) observeIssuerCertificate(ctx context.Context, c *v1alpha1.EtcdCluster, res *Result) error {
	want := resource.IssuedCertificate(c, res.PKI)
	if want == nil {
		return o.observeSurplusCertificate(ctx, c, res)
	}
	res.DesiredObjects = append(res.DesiredObjects, want)
	certs := &res.Observation.Certificates
	if len(certs.ExternalProblems) == 0 && o.Certificates.isCurrent(want) {
		return nil
	}
	have, err := o.getCertificate(ctx, client.ObjectKeyFromObject(want))
	if meta.IsNoMatchError(err) {
		certs.ExternalProblems = []state.SecretProblem{{
			Reason:  reason.CertManagerMissing,
			Message: "spec.tls.issuerRef needs cert-manager, which is not installed in this Kubernetes cluster",
			Advice:  []advice.Advice{advice.InstallCertManager},
		}}
		return nil
	}
	if err != nil {
		return err
	}
	object := o.compareObject(c, have, want)
	res.Observation.Objects = append(res.Observation.Objects, object)
	problem := diagnoseCertificate(c, have, object.State)
	if problem != nil {
		certs.ExternalProblems = slices.DeleteFunc(certs.ExternalProblems, func(t state.SecretProblem) bool {
			return t.Reason == reason.SecretInvalid // The Certificate's problem is the root cause and replaces this one.
		})
		certs.ExternalProblems = append(certs.ExternalProblems, *problem)
	}
	o.Certificates.setCurrent(want, object.State == state.ObjectCurrent && len(certs.ExternalProblems) == 0)
	return nil
}

// observeSurplusCertificate adds the Certificate to res as a surplus object after spec.tls.issuerRef was removed.
func (o *Observer) observeSurplusCertificate(ctx context.Context, c *v1alpha1.EtcdCluster, res *Result) error {
	if !pki.HadIssuer(res.Secrets) {
		return nil
	}
	have, err := o.getCertificate(ctx, secretName(c, pki.ServerSource))
	if meta.IsNoMatchError(err) {
		return nil
	}
	if have == nil {
		return err
	}
	if ownership, _ := checkOwnership(have, c); ownership == state.ObjectCurrent {
		res.Observation.Objects = append(res.Observation.Objects,
			state.Object{Kind: resource.CertificateKind.Kind, Name: have.GetName(), State: state.ObjectUnneeded})
	}
	return nil
}

// getCertificate reads a Certificate from the API server. It returns nil if the Certificate does not exist.
func (o *Observer) getCertificate(ctx context.Context, name types.NamespacedName) (client.Object, error) {
	have := &unstructured.Unstructured{}
	have.SetGroupVersionKind(resource.CertificateKind)
	switch err := o.Live.Get(ctx, name, have); {
	case apierrors.IsNotFound(err):
		return nil, nil
	case err != nil:
		return nil, fmt.Errorf("read Certificate %s: %w", name, err)
	}
	return have, nil
}

// diagnoseCertificate returns a problem that quotes why cert-manager has not made a Certificate Ready. It returns nil
// if the Certificate is Ready, missing, or not owned by the cluster.
func diagnoseCertificate(c *v1alpha1.EtcdCluster, have client.Object, objectState state.ObjectState) *state.SecretProblem {
	if objectState != state.ObjectCurrent && !objectState.Differs() {
		return nil
	}
	cause := "cert-manager has not reported anything yet"
	conditions, _, _ := unstructured.NestedSlice(have.(*unstructured.Unstructured).Object, "status", "conditions")
	for _, entry := range conditions {
		condition, _ := entry.(map[string]any)
		if condition["type"] != "Ready" {
			continue
		}
		if condition["status"] == "True" {
			return nil
		}
		cause = message.Clause(fmt.Sprint(condition["message"]))
	}
	ref := c.Spec.TLS.IssuerRef
	return &state.SecretProblem{
		Name: have.GetName(), Reason: reason.CertificateNotIssued, Message: fmt.Sprintf("Certificate %s is not Ready: %s", have.GetName(), cause),
		Advice: []advice.Advice{advice.CheckIssuer.With("kind", ref.Kind, "issuer", ref.Name, "group", ref.Group, "certificate", have.GetName())},
	}
}
