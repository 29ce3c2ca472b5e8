package fair

import (
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

const (
	// maxHold is how long an operation counts against the limit. It then continues without a slot, because a tenant can
	// keep it from ever ending.
	maxHold = 15 * time.Minute
	// maxOffer is how long a slot is reserved for an object that is not reconciled.
	maxOffer = time.Minute
)

// Slots limits the number of concurrent operations. A free slot goes to the namespace that runs the fewest, then to
// namespaces in turn, and within a namespace to the object that asked first.
//
// It is safe for concurrent use. A nil *Slots has no limit.
type Slots struct {
	limit int

	mu   sync.Mutex
	wake func(types.NamespacedName)
	// phases has each object that waits, has an offer, or runs.
	phases map[types.NamespacedName]phase
	// expiries has the objects that count against the limit.
	expiries map[types.NamespacedName]time.Time
	// active counts the offered and running operations of each namespace, even after maxHold.
	active map[string]int
	// lines has the waiting objects of each namespace. turns has its keys, in order.
	lines map[string][]string
	turns []string
}

type phase int

const (
	absent phase = iota
	waiting
	offered
	running
)

// NewSlots returns limit slots, or nil if limit is zero.
func NewSlots(limit int) *Slots {
	if limit <= 0 {
		return nil
	}
	return &Slots{
		limit: limit, wake: func(types.NamespacedName) {}, phases: map[types.NamespacedName]phase{},
		expiries: map[types.NamespacedName]time.Time{}, active: map[string]int{}, lines: map[string][]string{},
	}
}

// Limit returns the number of slots. s must not be nil.
func (s *Slots) Limit() int { return s.limit }

// OnOffer sets the function that tells a waiting object to call Acquire again. It must not call s, which must not be nil.
func (s *Slots) OnOffer(wake func(types.NamespacedName)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.wake = wake
}

// Acquire reports whether the object may run its operation. If not, the object keeps its place until Release. Waiting objects
// must repeat the call now and then, because slots expire only during a call.
func (s *Slots) Acquire(name types.NamespacedName) bool {
	if s == nil {
		return true
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.phases[name] == absent {
		if len(s.lines[name.Namespace]) == 0 {
			s.turns = append(s.turns, name.Namespace)
		}
		s.phases[name], s.lines[name.Namespace] = waiting, append(s.lines[name.Namespace], name.Name)
	}
	if s.phases[name] == waiting {
		s.offerFreeSlots(name)
	}
	if s.phases[name] == offered {
		s.assign(name, running, time.Now().Add(maxHold))
	}
	return s.phases[name] == running
}

// Adopt counts an operation that is already running, even beyond the limit.
func (s *Slots) Adopt(name types.NamespacedName, startedAt time.Time) {
	if s == nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.phases[name] != running {
		s.assign(name, running, time.Now().Add(maxHold-max(time.Since(startedAt), 0)))
	}
}

// IsRunning reports whether the object was admitted by Acquire or Adopt, and was not released since.
func (s *Slots) IsRunning(name types.NamespacedName) bool {
	if s == nil {
		return false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.phases[name] == running
}

// Vacate ends the hold of an operation that is known to be stuck, as if maxHold had passed.
func (s *Slots) Vacate(name types.NamespacedName) {
	if s == nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.phases[name] == running {
		delete(s.expiries, name)
		s.offerFreeSlots(name)
	}
}

// Release gives up the object's slot or its place, if it has one.
func (s *Slots) Release(name types.NamespacedName) {
	if s == nil {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.phases[name] != absent {
		s.remove(name)
		s.offerFreeSlots(name)
	}
}

func (s *Slots) assign(name types.NamespacedName, p phase, expiry time.Time) {
	s.remove(name)
	s.phases[name], s.expiries[name] = p, expiry
	s.active[name.Namespace]++
}

func (s *Slots) remove(name types.NamespacedName) {
	switch namespace := name.Namespace; s.phases[name] {
	case waiting:
		if s.lines[namespace] = without(s.lines[namespace], name.Name); len(s.lines[namespace]) == 0 {
			delete(s.lines, namespace)
			s.turns = without(s.turns, namespace)
		}
	case offered, running:
		if s.active[namespace]--; s.active[namespace] == 0 {
			delete(s.active, namespace)
		}
	}
	delete(s.phases, name)
	delete(s.expiries, name)
}

// offerFreeSlots expires slots, and reserves the free ones for waiting objects. It wakes these objects, except for the caller.
func (s *Slots) offerFreeSlots(caller types.NamespacedName) {
	now := time.Now()
	for name, expiry := range s.expiries {
		switch {
		case now.Before(expiry):
		case s.phases[name] == offered:
			s.remove(name)
		default:
			delete(s.expiries, name)
		}
	}
	for len(s.expiries) < s.limit && len(s.turns) > 0 {
		namespace := s.nextNamespace()
		s.turns = append(without(s.turns, namespace), namespace)
		name := types.NamespacedName{Namespace: namespace, Name: s.lines[namespace][0]}
		s.assign(name, offered, now.Add(maxOffer))
		if name != caller {
			s.wake(name)
		}
	}
}

// nextNamespace returns the first of the waiting namespaces that have the fewest operations.
func (s *Slots) nextNamespace() string {
	return slices.MinFunc(s.turns, func(a, b string) int { return s.active[a] - s.active[b] })
}

// without removes an element that the list contains.
func without(list []string, element string) []string {
	i := slices.Index(list, element)
	return slices.Delete(list, i, i+1)
}
