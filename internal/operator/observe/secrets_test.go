package observe

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/lib/bounds"
)

// filled has a Secret of every name, as large as a tenant can make it.
type filled struct {
	client.Reader
	bytes int
}

func (s filled) Get(_ context.Context, _ client.ObjectKey, o client.Object, _ ...client.GetOption) error {
	o.(*corev1.Secret).Data = map[string][]byte{"x": make([]byte, s.bytes)}
	return nil
}

// secretsOf has some Secrets, and counts who asks.
type secretsOf struct {
	client.Reader
	versions map[string]string
	asked    int
}

func (s *secretsOf) Get(_ context.Context, name client.ObjectKey, o client.Object, _ ...client.GetOption) error {
	s.asked++
	version, there := s.versions[name.Name]
	if !there {
		return apierrors.NewNotFound(corev1.Resource("secrets"), name.Name)
	}
	o.SetResourceVersion(version)
	return nil
}

// Somebody deletes all Secrets of a cluster at rest: the next look finds out, at the cost of one request. One
// that is changed is found as soon as it is its turn.
func TestDeletedSecretsAreMissed(t *testing.T) {
	now, server := time.Now(), &secretsOf{versions: map[string]string{"a": "1", "b": "1"}}
	s := NewSecrets(server, time.Hour)
	s.now = func() time.Time { return now }
	names := []types.NamespacedName{{Namespace: "prod", Name: "a"}, {Namespace: "prod", Name: "b"}}
	look := func() (found []string) {
		t.Helper()
		now, server.asked = now.Add(10*time.Second), 0
		must(t, s.Glance(t.Context(), names))
		for _, name := range names {
			secret, err := s.Get(t.Context(), name)
			must(t, err)
			if secret != nil {
				found = append(found, name.Name+secret.ResourceVersion)
			}
		}
		return found
	}
	look()
	if found := look(); len(found) != 2 || server.asked != 1 {
		t.Errorf("at rest %v are found with %d requests", found, server.asked)
	}
	server.versions["b"] = "2"
	if found := append(look(), look()...); !slices.Contains(found, "b2") {
		t.Errorf("b has changed, and two looks found %v", found)
	}
	server.versions = nil
	if found := look(); len(found) != 0 {
		t.Errorf("all are deleted, and the next look finds %v", found)
	}
}

// Of Secrets that nobody asks for any more nothing is kept, nor of a namespace whose
// cluster is gone, and of large ones no data.
func TestSecretsAreForgotten(t *testing.T) {
	now := time.Now()
	s := NewSecrets(filled{bytes: bounds.MaxSecret}, time.Minute)
	s.now = func() time.Time { return now }
	read := func(namespace string, i int) *corev1.Secret {
		secret, err := s.Get(t.Context(), types.NamespacedName{Namespace: namespace, Name: fmt.Sprint(i)})
		must(t, err)
		return secret
	}
	for i := range 100 {
		read("tenant", i)
	}
	now = now.Add(time.Minute)
	if secret := read("other", 0); len(secret.Data) != 1 || len(s.read) != 1 {
		t.Errorf("a minute later %d Secrets are kept; the one that was read has %d keys", len(s.read), len(secret.Data))
	}
	read("tenant", 0)
	s.forgetAll("other")
	if len(s.read) != 1 {
		t.Errorf("of two namespaces one is gone, and %d Secrets are kept", len(s.read))
	}
	s.live = filled{bytes: bounds.MaxSecret + 1}
	if secret := read("tenant", 1); len(secret.Data) != 0 {
		t.Error("a Secret that is too large was kept")
	}
}

// annotated has a Secret of every name, with no data and with annotations as large as Kubernetes accepts.
type annotated struct{ client.Reader }

func (annotated) Get(_ context.Context, _ client.ObjectKey, o client.Object, _ ...client.GetOption) error {
	o.SetAnnotations(map[string]string{"x": string(make([]byte, 256<<10))})
	return nil
}

// Each EtcdBackup may name three Secrets. However many a namespace has, it fills only its own share of memory.
func TestSecretsOfOneNamespaceAreBounded(t *testing.T) {
	for name, server := range map[string]client.Reader{"data": filled{bytes: bounds.MaxSecret}, "annotations": annotated{}} {
		s := NewSecrets(server, time.Hour)
		for i := range 300 {
			if secret, err := s.Get(t.Context(), types.NamespacedName{Namespace: "tenant", Name: fmt.Sprint(i)}); secret == nil || err != nil {
				t.Fatalf("%s: Secret %d is not returned: %v", name, i, err)
			}
		}
		if kept := len(s.read) / 4; kept > 16 {
			t.Errorf("%s: %d MiB of one namespace are kept", name, kept)
		}
		other := types.NamespacedName{Namespace: "other", Name: "a"}
		if _, err := s.Get(t.Context(), other); err != nil || s.read[other].secret == nil {
			t.Errorf("%s: the Secret of another namespace is not kept: %v", name, err)
		}
	}
}
