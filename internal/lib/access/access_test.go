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
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/test/savedtext"
)

// fakeSecretReader serves the Secrets of a namespace, and denies access to the one named in forbidden.
type fakeSecretReader struct {
	client.Reader
	contents  map[string]pki.Content
	forbidden string
}

func (s fakeSecretReader) Get(_ context.Context, key client.ObjectKey, obj client.Object, _ ...client.GetOption) error {
	resource := schema.GroupResource{Resource: "secrets"}
	if key.Name == s.forbidden {
		return apierrors.NewForbidden(resource, key.Name, nil)
	}
	content, ok := s.contents[key.Name]
	if !ok {
		return apierrors.NewNotFound(resource, key.Name)
	}
	obj.(*corev1.Secret).Data = content
	obj.SetOwnerReferences([]metav1.OwnerReference{{Kind: v1alpha1.KindEtcdUser, Name: "orders", Controller: new(true)}})
	return nil
}

// TestTLS verifies that clients trust the CA of the members' certificates, whichever Secret provides it.
func TestTLS(t *testing.T) {
	newCA := func(cluster string) pki.Content {
		ca, err := pki.NewCA(pki.Plan{Cluster: cluster}, pki.ClientCA, time.Now())
		if err != nil {
			t.Fatal(err)
		}
		return ca
	}
	serverData, clientData := newCA("members"), newCA("clients")
	withoutCA := maps.Clone(clientData)
	delete(withoutCA, pki.KeyBundle)
	refs := &v1alpha1.SecretReferences{Server: "server", Client: "client"}
	for name, test := range map[string]struct {
		tls       v1alpha1.TLS
		contents  map[string]pki.Content
		forbidden string
		wantCA    pki.Content
		wantErr   string
	}{
		"Quorate's own":  {contents: map[string]pki.Content{"demo-client-tls": clientData}, wantCA: clientData},
		"missing Secret": {wantErr: "demo-client-tls"},
		"user-provided Secrets": {
			tls: v1alpha1.TLS{SecretRefs: refs}, contents: map[string]pki.Content{"server": serverData, "client": clientData}, wantCA: serverData,
		},
		"client Secret without a CA": {
			tls: v1alpha1.TLS{SecretRefs: refs}, contents: map[string]pki.Content{"server": serverData, "client": withoutCA}, wantCA: serverData,
		},
		"server Secret is forbidden": {
			tls: v1alpha1.TLS{SecretRefs: refs}, contents: map[string]pki.Content{"client": clientData}, forbidden: "server", wantCA: clientData,
		},
		"server Secret is forbidden and client Secret has no CA": {
			tls: v1alpha1.TLS{SecretRefs: refs}, contents: map[string]pki.Content{"client": withoutCA}, forbidden: "server",
			wantErr: "add it as ca.crt to the Secret client",
		},
		"client Secret is forbidden": {
			tls: v1alpha1.TLS{SecretRefs: refs}, contents: map[string]pki.Content{"server": serverData}, forbidden: "client", wantErr: "forbidden",
		},
	} {
		c := &v1alpha1.EtcdCluster{}
		c.Name, c.Spec.TLS = "demo", test.tls
		config, err := TLS(t.Context(), fakeSecretReader{contents: test.contents, forbidden: test.forbidden}, c)
		if (err != nil) != (test.wantErr != "") || err != nil && !strings.Contains(err.Error(), test.wantErr) {
			t.Errorf("%s: %v, want %q", name, err, test.wantErr)
			continue
		}
		if err != nil {
			continue
		}
		want := x509.NewCertPool()
		want.AppendCertsFromPEM(test.wantCA[pki.KeyBundle])
		if !config.RootCAs.Equal(want) || len(config.Certificates) != 1 {
			t.Errorf("%s: wrong CAs or no client certificate", name)
		}
	}
}

// TestUserWithSecretRefs verifies that an EtcdUser gets the client certificate, which names root, only with a password.
func TestUserWithSecretRefs(t *testing.T) {
	certificate, err := pki.NewCA(pki.Plan{Cluster: "demo"}, pki.ClientCA, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	c := &v1alpha1.EtcdCluster{}
	c.Name, c.Spec.TLS.SecretRefs = "demo", &v1alpha1.SecretReferences{Server: "server", Client: "client"}
	for _, password := range []string{"secret", ""} {
		contents := map[string]pki.Content{"client": certificate, "demo-user-orders": {"username": []byte("name"), "password": []byte(password)}}
		got, err := ReadCredentials(t.Context(), fakeSecretReader{contents: contents}, c, "orders")
		if got.Password != password || (got.TLS != nil) != (password != "") {
			t.Errorf("with the password %q: %+v, %v", password, got, err)
		}
	}
}

func TestSavedText(t *testing.T) {
	texts, err := pki.NewCA(pki.Plan{Cluster: "demo"}, pki.ClientCA, time.Now())
	if err != nil {
		t.Fatal(err)
	}
	c := &v1alpha1.EtcdCluster{}
	c.Spec.TLS.SecretRefs = &v1alpha1.SecretReferences{Server: "saved", Client: "saved"}

	savedtext.Run(t, func(t *testing.T, save savedtext.Form) {
		if _, err := TLS(t.Context(), fakeSecretReader{contents: map[string]pki.Content{"saved": save.Secret(texts)}}, c); err != nil {
			t.Error(err)
		}
	})
}
