package observe

import (
	"context"
	"fmt"
	"maps"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/lib/bounds"
)

// SecretCache reads Secrets by name and caches them for a limited time. It never watches them, because the permission
// to watch Secrets is equivalent to the permission to list them. It is safe for concurrent use.
type SecretCache struct {
	live client.Reader
	ttl  time.Duration
	now  func() time.Time

	mu      sync.Mutex
	entries map[types.NamespacedName]cachedSecret
}

type cachedSecret struct {
	secret            *corev1.Secret
	readAt, checkedAt time.Time // checkedAt is when the Secret was last found unchanged.
	memoryBytes       int
}

// minRevalidateInterval is the minimum time between two checks of the same cached Secret.
const minRevalidateInterval = 8 * time.Second

// NewSecretCache returns a cache whose entries expire after ttl.
func NewSecretCache(live client.Reader, ttl time.Duration) *SecretCache {
	return &SecretCache{live: live, ttl: ttl, now: time.Now, entries: map[types.NamespacedName]cachedSecret{}}
}

// Get returns the Secret, or nil if it does not exist. A Secret with more than bounds.MaxSecretBytes of data is
// returned without its data.
func (s *SecretCache) Get(ctx context.Context, name types.NamespacedName) (*corev1.Secret, error) {
	s.mu.Lock()
	entry, ok := s.entries[name]
	s.mu.Unlock()
	if ok && s.now().Sub(entry.readAt) < s.ttl {
		return entry.secret, nil
	}
	secret := &corev1.Secret{}
	err := s.live.Get(ctx, name, secret)
	if client.IgnoreNotFound(err) != nil {
		return nil, fmt.Errorf("read Secret %q: %w", name, err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.entries, name)
	maps.DeleteFunc(s.entries, func(_ types.NamespacedName, r cachedSecret) bool { return s.now().Sub(r.readAt) >= s.ttl })
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	secret.ManagedFields = nil
	if secretDataBytes(secret) > bounds.MaxSecretBytes {
		secret.Data = nil
	}
	if bytes := estimateMemory(secret); s.namespaceBytes(name.Namespace)+bytes <= bounds.MaxSecretCacheBytes {
		s.entries[name] = cachedSecret{secret, s.now(), s.now(), bytes}
	}
	return secret, nil
}

// namespaceBytes returns the memory used by the cached Secrets of a namespace. The caller must hold s.mu.
func (s *SecretCache) namespaceBytes(namespace string) (n int) {
	for name, r := range s.entries {
		if name.Namespace == namespace {
			n += r.memoryBytes
		}
	}
	return n
}

// estimateMemory estimates the size of a Secret in memory, in bytes. Even an empty map entry has an overhead.
func estimateMemory(s *corev1.Secret) int {
	const mapEntryBytes = 64
	return s.Size() + mapEntryBytes*(len(s.Data)+len(s.Labels)+len(s.Annotations))
}

// RevalidateOldest checks the least recently checked of the named Secrets, and evicts it if it has changed. If it was
// deleted, other Secrets probably were too, so the whole namespace is evicted. In steady state this costs one request
// for each observation, which the API server answers from its watch cache.
func (s *SecretCache) RevalidateOldest(ctx context.Context, names []types.NamespacedName) error {
	name, entry := s.findOldestEntry(names)
	if entry.secret == nil || s.now().Sub(entry.checkedAt) < minRevalidateInterval {
		return nil
	}
	latest := &corev1.Secret{}
	err := s.live.Get(ctx, name, latest, &client.GetOptions{Raw: &metav1.GetOptions{ResourceVersion: "0"}})
	switch {
	case apierrors.IsNotFound(err):
		s.forgetNamespace(name.Namespace)
	case err != nil:
		return fmt.Errorf("look for Secret %q: %w", name, err)
	case latest.ResourceVersion != entry.secret.ResourceVersion:
		s.Forget(name)
	default:
		s.mu.Lock()
		defer s.mu.Unlock()
		entry.checkedAt = s.now()
		s.entries[name] = entry
	}
	return nil
}

// findOldestEntry returns the least recently checked of the named Secrets. entry.secret is nil if none is cached.
func (s *SecretCache) findOldestEntry(names []types.NamespacedName) (oldest types.NamespacedName, entry cachedSecret) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, name := range names {
		if r, ok := s.entries[name]; ok && (entry.secret == nil || r.checkedAt.Before(entry.checkedAt)) {
			oldest, entry = name, r
		}
	}
	return oldest, entry
}

func secretDataBytes(s *corev1.Secret) (n int) {
	for _, value := range s.Data {
		n += len(value)
	}
	return n
}

// Forget evicts a Secret, so that the next Get reads it from the API server.
func (s *SecretCache) Forget(name types.NamespacedName) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.entries, name)
}

// forgetNamespace evicts all Secrets of a namespace.
func (s *SecretCache) forgetNamespace(namespace string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	maps.DeleteFunc(s.entries, func(name types.NamespacedName, _ cachedSecret) bool { return name.Namespace == namespace })
}
