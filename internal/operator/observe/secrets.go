package observe

import (
	"context"
	"fmt"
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

	mu         sync.Mutex
	namespaces map[string]namespaceSecrets
}

// namespaceSecrets holds the cached Secrets of one namespace.
type namespaceSecrets struct {
	byName      map[string]cachedSecret
	memoryBytes int
}

type cachedSecret struct {
	secret               *corev1.Secret
	expiresAt, checkedAt time.Time // checkedAt is when the Secret was last found unchanged.
	memoryBytes          int
	// eviction removes the Secret from memory when it expires, even if the cache is never used again.
	eviction *time.Timer
}

// minRevalidateInterval is the minimum time between two checks of the same cached Secret.
const minRevalidateInterval = 8 * time.Second

// NewSecretCache returns a cache whose entries expire after ttl.
func NewSecretCache(live client.Reader, ttl time.Duration) *SecretCache {
	return &SecretCache{live: live, ttl: ttl, namespaces: map[string]namespaceSecrets{}}
}

// Get returns the Secret, or nil if it does not exist. A Secret with more than bounds.MaxSecretBytes of data is
// returned without its data.
func (s *SecretCache) Get(ctx context.Context, name types.NamespacedName) (*corev1.Secret, error) {
	if entry := s.find(name); time.Now().Before(entry.expiresAt) {
		return entry.secret, nil
	}
	secret := &corev1.Secret{}
	err := s.live.Get(ctx, name, secret)
	if client.IgnoreNotFound(err) != nil {
		return nil, fmt.Errorf("read Secret %q: %w", name, err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.evictLocked(name)
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	secret.ManagedFields = nil
	if secretDataBytes(secret) > bounds.MaxSecretBytes {
		secret.Data = nil
	}
	if cached, bytes := s.namespaces[name.Namespace], estimateMemory(secret); cached.memoryBytes+bytes <= bounds.MaxSecretCacheBytes {
		if cached.byName == nil {
			cached.byName = map[string]cachedSecret{}
		}
		cached.byName[name.Name] = cachedSecret{secret, time.Now().Add(s.ttl), time.Now(), bytes, time.AfterFunc(s.ttl, func() { s.Forget(name) })}
		cached.memoryBytes += bytes
		s.namespaces[name.Namespace] = cached
	}
	return secret, nil
}

// find returns the entry of a Secret, which is zero if it is not cached.
func (s *SecretCache) find(name types.NamespacedName) cachedSecret {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.namespaces[name.Namespace].byName[name.Name]
}

// nextExpiry returns when the first of the named Secrets expires, or zero if none is cached.
func (s *SecretCache) nextExpiry(names []types.NamespacedName) (next time.Time) {
	for _, name := range names {
		next = earliest(next, s.find(name).expiresAt)
	}
	return next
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
	if entry.secret == nil || time.Since(entry.checkedAt) < minRevalidateInterval {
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
		if cached := s.namespaces[name.Namespace].byName; cached[name.Name].secret == entry.secret { // It may have been evicted meanwhile.
			entry.checkedAt = time.Now()
			cached[name.Name] = entry
		}
	}
	return nil
}

// findOldestEntry returns the least recently checked of the named Secrets. entry.secret is nil if none is cached.
func (s *SecretCache) findOldestEntry(names []types.NamespacedName) (oldest types.NamespacedName, entry cachedSecret) {
	for _, name := range names {
		if r := s.find(name); r.secret != nil && (entry.secret == nil || r.checkedAt.Before(entry.checkedAt)) {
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
	s.evictLocked(name)
}

// ForgetAll evicts the named Secrets.
func (s *SecretCache) ForgetAll(names []types.NamespacedName) {
	for _, name := range names {
		s.Forget(name)
	}
}

// forgetNamespace evicts all Secrets of a namespace.
func (s *SecretCache) forgetNamespace(namespace string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for name := range s.namespaces[namespace].byName {
		s.evictLocked(types.NamespacedName{Namespace: namespace, Name: name})
	}
}

func (s *SecretCache) evictLocked(name types.NamespacedName) {
	cached := s.namespaces[name.Namespace]
	entry, ok := cached.byName[name.Name]
	if !ok {
		return
	}
	entry.eviction.Stop()
	delete(cached.byName, name.Name)
	cached.memoryBytes -= entry.memoryBytes
	if s.namespaces[name.Namespace] = cached; len(cached.byName) == 0 {
		delete(s.namespaces, name.Namespace)
	}
}
