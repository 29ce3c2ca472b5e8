package observe

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/lib/bounds"
)

// largeSecretReader returns a Secret with the given number of data bytes for every name.
type largeSecretReader struct {
	client.Reader
	bytes int
}

func (s largeSecretReader) Get(_ context.Context, _ client.ObjectKey, o client.Object, _ ...client.GetOption) error {
	o.(*corev1.Secret).Data = map[string][]byte{"x": make([]byte, s.bytes)}
	return nil
}

// countingSecretReader serves Secrets with the given resource versions, and counts requests.
type countingSecretReader struct {
	client.Reader
	versions map[string]string
	requests int
}

func (s *countingSecretReader) Get(_ context.Context, name client.ObjectKey, o client.Object, _ ...client.GetOption) error {
	s.requests++
	version, ok := s.versions[name.Name]
	if !ok {
		return apierrors.NewNotFound(corev1.Resource("secrets"), name.Name)
	}
	o.SetResourceVersion(version)
	return nil
}

// TestDeletedSecretsAreDetected verifies that one request for each observation is enough to detect at once that all
// Secrets were deleted. A changed Secret is detected when its turn for revalidation comes.
func TestDeletedSecretsAreDetected(t *testing.T) { synctest.Test(t, testDeletedSecretsAreDetected) }

func testDeletedSecretsAreDetected(t *testing.T) {
	server := &countingSecretReader{versions: map[string]string{"a": "1", "b": "1"}}
	s := NewSecretCache(server, time.Hour)
	names := []types.NamespacedName{{Namespace: "prod", Name: "a"}, {Namespace: "prod", Name: "b"}}
	observeSecrets := func() (found []string) {
		t.Helper()
		time.Sleep(10 * time.Second)
		server.requests = 0
		must(t, s.RevalidateOldest(t.Context(), names))
		for _, name := range names {
			secret, err := s.Get(t.Context(), name)
			must(t, err)
			if secret != nil {
				found = append(found, name.Name+secret.ResourceVersion)
			}
		}
		return found
	}
	observeSecrets()
	if found := observeSecrets(); len(found) != 2 || server.requests != 1 {
		t.Errorf("in steady state %v are found with %d requests", found, server.requests)
	}
	server.versions["b"] = "2"
	if found := append(observeSecrets(), observeSecrets()...); !slices.Contains(found, "b2") {
		t.Errorf("b has changed, and two observations found %v", found)
	}
	server.versions = nil
	if found := observeSecrets(); len(found) != 0 {
		t.Errorf("all are deleted, and the next observation finds %v", found)
	}
}

// TestSecretsAreForgotten verifies that the cache drops expired Secrets, the Secrets of a forgotten namespace, and the
// data of oversized Secrets.
func TestSecretsAreForgotten(t *testing.T) { synctest.Test(t, testSecretsAreForgotten) }

func testSecretsAreForgotten(t *testing.T) {
	s := NewSecretCache(largeSecretReader{bytes: bounds.MaxSecretBytes}, time.Minute)
	getSecret := func(namespace string, i int) *corev1.Secret {
		secret, err := s.Get(t.Context(), types.NamespacedName{Namespace: namespace, Name: fmt.Sprint(i)})
		must(t, err)
		return secret
	}
	for i := range 100 {
		getSecret("tenant", i)
	}
	time.Sleep(time.Minute)
	synctest.Wait()
	if secret := getSecret("other", 0); len(secret.Data) != 1 || len(s.namespaces) != 1 {
		t.Errorf("a minute later %d namespaces are kept; the one that was read has %d keys", len(s.namespaces), len(secret.Data))
	}
	getSecret("tenant", 0)
	s.forgetNamespace("other")
	if len(s.namespaces) != 1 {
		t.Errorf("of two namespaces one is gone, and %d namespaces are kept", len(s.namespaces))
	}
	s.live = largeSecretReader{bytes: bounds.MaxSecretBytes + 1}
	if secret := getSecret("tenant", 1); len(secret.Data) != 0 {
		t.Error("a Secret that is too large was kept")
	}
}

// largeAnnotationReader returns a Secret for every name, with no data and the largest annotations that Kubernetes accepts.
type largeAnnotationReader struct{ client.Reader }

func (largeAnnotationReader) Get(_ context.Context, _ client.ObjectKey, o client.Object, _ ...client.GetOption) error {
	o.SetAnnotations(map[string]string{"x": string(make([]byte, 256<<10))})
	return nil
}

// TestSecretsOfOneNamespaceAreBounded verifies that one namespace cannot exceed its share of the cache. A namespace
// can have any number of EtcdBackups, and each may name three Secrets.
func TestSecretsOfOneNamespaceAreBounded(t *testing.T) {
	for name, server := range map[string]client.Reader{"data": largeSecretReader{bytes: bounds.MaxSecretBytes}, "annotations": largeAnnotationReader{}} {
		s := NewSecretCache(server, time.Hour)
		for i := range 300 {
			if secret, err := s.Get(t.Context(), types.NamespacedName{Namespace: "tenant", Name: fmt.Sprint(i)}); secret == nil || err != nil {
				t.Fatalf("%s: Secret %d is not returned: %v", name, i, err)
			}
		}
		if cachedMiB := len(s.namespaces["tenant"].byName) / 4; cachedMiB > 16 {
			t.Errorf("%s: %d MiB of one namespace are kept", name, cachedMiB)
		}
		last := types.NamespacedName{Namespace: "tenant", Name: "299"}
		s.Forget(types.NamespacedName{Namespace: "tenant", Name: "0"})
		if _, err := s.Get(t.Context(), last); err != nil || s.find(last).secret == nil {
			t.Errorf("%s: an eviction makes no room: %v", name, err)
		}
		other := types.NamespacedName{Namespace: "other", Name: "a"}
		if _, err := s.Get(t.Context(), other); err != nil || s.find(other).secret == nil {
			t.Errorf("%s: the Secret of another namespace is not kept: %v", name, err)
		}
	}
}
