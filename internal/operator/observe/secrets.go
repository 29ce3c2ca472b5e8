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

// Secrets reads Secrets by name and never watches them: a right to watch them
// is a right to list them. What was read is kept for a while.
type Secrets struct {
	live client.Reader
	ttl  time.Duration
	now  func() time.Time

	mu   sync.Mutex
	read map[types.NamespacedName]readSecret
}

type readSecret struct {
	secret   *corev1.Secret
	at, seen time.Time // read, and last found unchanged
	bytes    int       // in memory
}

// glance is how long after one look at a Secret the next one is worth a request.
const glance = 8 * time.Second

// NewSecrets returns a reader that asks again after ttl.
func NewSecrets(live client.Reader, ttl time.Duration) *Secrets {
	return &Secrets{live: live, ttl: ttl, now: time.Now, read: map[types.NamespacedName]readSecret{}}
}

// Get returns the Secret, or nil when there is none. One that is larger than any
// that Quorate has a use for comes without its data.
func (s *Secrets) Get(ctx context.Context, name types.NamespacedName) (*corev1.Secret, error) {
	s.mu.Lock()
	have, ok := s.read[name]
	s.mu.Unlock()
	if ok && s.now().Sub(have.at) < s.ttl {
		return have.secret, nil
	}
	secret := &corev1.Secret{}
	err := s.live.Get(ctx, name, secret)
	if client.IgnoreNotFound(err) != nil {
		return nil, fmt.Errorf("read Secret %q: %w", name, err)
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.read, name)
	maps.DeleteFunc(s.read, func(_ types.NamespacedName, r readSecret) bool { return s.now().Sub(r.at) >= s.ttl })
	if apierrors.IsNotFound(err) {
		return nil, nil
	}
	secret.ManagedFields = nil
	if size(secret) > bounds.MaxSecret {
		secret.Data = nil
	}
	if bytes := memory(secret); s.kept(name.Namespace)+bytes <= bounds.MaxSecrets {
		s.read[name] = readSecret{secret, s.now(), s.now(), bytes}
	}
	return secret, nil
}

// kept is how many bytes the Secrets of a namespace take.
func (s *Secrets) kept(namespace string) (n int) {
	for name, r := range s.read {
		if name.Namespace == namespace {
			n += r.bytes
		}
	}
	return n
}

// memory estimates the bytes that a Secret takes: an entry of a map takes some even if it is empty.
func memory(s *corev1.Secret) int {
	const entry = 64
	return s.Size() + entry*(len(s.Data)+len(s.Labels)+len(s.Annotations))
}

// Glance asks for one of these Secrets, the one that was seen longest ago, and forgets it where it has
// changed. Where it is gone, so are others, most likely: all of the namespace are read again. A cluster at
// rest costs one request for each look, which the API server answers from memory.
func (s *Secrets) Glance(ctx context.Context, names []types.NamespacedName) error {
	name, was := s.unseen(names)
	if was.secret == nil || s.now().Sub(was.seen) < glance {
		return nil
	}
	is := &corev1.Secret{}
	err := s.live.Get(ctx, name, is, &client.GetOptions{Raw: &metav1.GetOptions{ResourceVersion: "0"}})
	switch {
	case apierrors.IsNotFound(err):
		s.forgetAll(name.Namespace)
	case err != nil:
		return fmt.Errorf("look for Secret %q: %w", name, err)
	case is.ResourceVersion != was.secret.ResourceVersion:
		s.Forget(name)
	default:
		s.mu.Lock()
		defer s.mu.Unlock()
		was.seen = s.now()
		s.read[name] = was
	}
	return nil
}

// unseen is the Secret among those that are kept that was seen longest ago.
func (s *Secrets) unseen(names []types.NamespacedName) (oldest types.NamespacedName, was readSecret) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, name := range names {
		if r, kept := s.read[name]; kept && (was.secret == nil || r.seen.Before(was.seen)) {
			oldest, was = name, r
		}
	}
	return oldest, was
}

func size(s *corev1.Secret) (n int) {
	for _, value := range s.Data {
		n += len(value)
	}
	return n
}

// Forget makes the next Get ask again.
func (s *Secrets) Forget(name types.NamespacedName) {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.read, name)
}

// forgetAll forgets the Secrets of a namespace.
func (s *Secrets) forgetAll(namespace string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	maps.DeleteFunc(s.read, func(name types.NamespacedName, _ readSecret) bool { return name.Namespace == namespace })
}
