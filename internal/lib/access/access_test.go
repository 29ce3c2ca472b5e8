package access

import (
	"context"
	"crypto/x509"
	"maps"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/pki"
)

// secrets are those of a namespace; who has none but forbidden is refused the rest.
type secrets struct {
	client.Reader
	has       map[string]pki.Content
	forbidden string
}

func (s secrets) Get(_ context.Context, key client.ObjectKey, into client.Object, _ ...client.GetOption) error {
	resource := schema.GroupResource{Resource: "secrets"}
	if key.Name == s.forbidden {
		return apierrors.NewForbidden(resource, key.Name, nil)
	}
	content, ok := s.has[key.Name]
	if !ok {
		return apierrors.NewNotFound(resource, key.Name)
	}
	into.(*corev1.Secret).Data = content
	return nil
}

// Whom people trust is who signed the members' certificates, wherever that is told.
func TestTLS(t *testing.T) {
	authority := func(cluster string) pki.Content {
		made, err := pki.NewCA(pki.Plan{Cluster: cluster}, pki.ClientCA, time.Now())
		if err != nil {
			t.Fatal(err)
		}
		return made
	}
	members, clients := authority("members"), authority("clients")
	alone := maps.Clone(clients)
	delete(alone, pki.KeyBundle)
	own := &v1alpha1.SecretReferences{Server: "server", Client: "client"}
	for name, test := range map[string]struct {
		tls       v1alpha1.TLS
		has       map[string]pki.Content
		forbidden string
		trusts    pki.Content
		fails     string
	}{
		"Quorate's own":                      {has: map[string]pki.Content{"demo-client-tls": clients}, trusts: clients},
		"not there yet":                      {fails: "demo-client-tls"},
		"from elsewhere":                     {tls: v1alpha1.TLS{SecretRefs: own}, has: map[string]pki.Content{"server": members, "client": clients}, trusts: members},
		"clients without an authority":       {tls: v1alpha1.TLS{SecretRefs: own}, has: map[string]pki.Content{"server": members, "client": alone}, trusts: members},
		"members' Secret is not for me":      {tls: v1alpha1.TLS{SecretRefs: own}, has: map[string]pki.Content{"client": clients}, forbidden: "server", trusts: clients},
		"nor is there an authority in mine":  {tls: v1alpha1.TLS{SecretRefs: own}, has: map[string]pki.Content{"client": alone}, forbidden: "server", fails: "add it as ca.crt to the Secret client"},
		"the clients' Secret is not for me":  {tls: v1alpha1.TLS{SecretRefs: own}, has: map[string]pki.Content{"server": members}, forbidden: "client", fails: "forbidden"},
		"without TLS, nothing is to be read": {tls: v1alpha1.TLS{Disabled: true}},
	} {
		c := &v1alpha1.EtcdCluster{}
		c.Name, c.Spec.TLS = "demo", test.tls
		config, err := TLS(t.Context(), secrets{has: test.has, forbidden: test.forbidden}, c)
		if (err != nil) != (test.fails != "") || err != nil && !strings.Contains(err.Error(), test.fails) {
			t.Errorf("%s: %v, want %q", name, err, test.fails)
			continue
		}
		if test.trusts == nil {
			if config != nil {
				t.Errorf("%s: there is a configuration", name)
			}
			continue
		}
		want := x509.NewCertPool()
		want.AppendCertsFromPEM(test.trusts[pki.KeyBundle])
		if !config.RootCAs.Equal(want) || len(config.Certificates) != 1 {
			t.Errorf("%s: others are trusted", name)
		}
	}
}
