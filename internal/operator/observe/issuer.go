package observe

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// Issued remembers which Certificates were in order when. They are read by name
// from the API server, never watched: where cert-manager is not installed there
// is nothing to watch, and a watch on what does not exist holds everything up.
type Issued struct {
	ttl  time.Duration
	good *cache.Expiring // by name, the hash of what was wanted of it
}

// NewIssued returns a memory that lasts for ttl.
func NewIssued(ttl time.Duration) *Issued { return &Issued{ttl: ttl, good: cache.NewExpiring()} }

func (i *Issued) known(want client.Object) bool {
	if i == nil {
		return false
	}
	hash, ok := i.good.Get(client.ObjectKeyFromObject(want))
	return ok && hash == want.GetAnnotations()[v1alpha1.AnnotationAppliedHash]
}

func (i *Issued) remember(want client.Object, good bool) {
	switch key := client.ObjectKeyFromObject(want); {
	case i == nil:
	case good:
		i.good.Set(key, want.GetAnnotations()[v1alpha1.AnnotationAppliedHash], i.ttl)
	default:
		i.good.Delete(key)
	}
}

// issued compares the Certificate that cert-manager is asked for with the live
// one, and says why it has not filled its Secret. One that is not needed any more is
// surplus.
func (o *Observer) issued(ctx context.Context, c *v1alpha1.EtcdCluster, s *Result) error {
	want := resource.IssuedCertificate(c, s.PKI)
	if want == nil {
		return o.formerCertificate(ctx, c, s)
	}
	s.Wanted = append(s.Wanted, want)
	certs := &s.Observation.Certificates
	if len(certs.Sources) == 0 && o.Issued.known(want) {
		return nil
	}
	have, err := o.certificate(ctx, client.ObjectKeyFromObject(want))
	if meta.IsNoMatchError(err) {
		certs.Sources = []state.Source{{Reason: reason.CertManagerMissing, Message: "spec.tls.issuerRef needs cert-manager, which is not installed in this Kubernetes cluster. Install cert-manager"}}
		return nil
	}
	if err != nil {
		return err
	}
	object := compare(c, have, want)
	s.Observation.Objects = append(s.Observation.Objects, object)
	trouble := notIssued(c, have, object.State)
	if trouble != nil {
		certs.Sources = slices.DeleteFunc(certs.Sources, func(t state.Source) bool {
			return t.Reason == reason.SecretInvalid // the nearer cause takes its place
		})
		certs.Sources = append(certs.Sources, *trouble)
	}
	o.Issued.remember(want, object.State == state.ObjectCurrent && len(certs.Sources) == 0)
	return nil
}

// formerCertificate finds what cert-manager was asked for while there was an issuer.
func (o *Observer) formerCertificate(ctx context.Context, c *v1alpha1.EtcdCluster, s *Result) error {
	if !pki.HadIssuer(s.Secrets) {
		return nil
	}
	have, err := o.certificate(ctx, secretName(c, pki.ServerSource))
	if meta.IsNoMatchError(err) {
		return nil
	}
	if have == nil {
		return err
	}
	if stateName, _ := belonging(have, c); stateName == state.ObjectCurrent {
		s.Observation.Objects = append(s.Observation.Objects, state.Object{Kind: resource.CertificateKind.Kind, Name: have.GetName(), State: state.ObjectSurplus})
	}
	return nil
}

// certificate is the live one of a name, or nil.
func (o *Observer) certificate(ctx context.Context, name types.NamespacedName) (client.Object, error) {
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

// notIssued says in cert-manager's own words why a Certificate is not Ready;
// nil when it is, or is not there.
func notIssued(c *v1alpha1.EtcdCluster, have client.Object, stateName state.ObjectState) *state.Source {
	if stateName != state.ObjectCurrent && !stateName.Differs() {
		return nil
	}
	said := "cert-manager has not reported anything yet"
	conditions, _, _ := unstructured.NestedSlice(have.(*unstructured.Unstructured).Object, "status", "conditions")
	for _, entry := range conditions {
		condition, _ := entry.(map[string]any)
		if condition["type"] != "Ready" {
			continue
		}
		if condition["status"] == "True" {
			return nil
		}
		said = strings.TrimSuffix(fmt.Sprint(condition["message"]), ".")
	}
	ref := c.Spec.TLS.IssuerRef
	return &state.Source{Name: have.GetName(), Reason: reason.CertificateNotIssued, Message: fmt.Sprintf(
		"Certificate %s is not Ready: %s. If this lasts, check that the %s %s of spec.tls.issuerRef exists and is Ready: kubectl describe certificate %s",
		have.GetName(), said, ref.Kind, ref.Name, have.GetName())}
}
