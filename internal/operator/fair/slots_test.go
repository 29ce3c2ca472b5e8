package fair

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

func wantAcquire(t *testing.T, s *Slots, name types.NamespacedName, want bool) {
	t.Helper()
	if got := s.Acquire(name); got != want {
		t.Fatalf("Acquire(%s) = %t, want %t", name, got, want)
	}
}

// TestSlotsTakeTurns verifies that a namespace with a long line does not delay later ones, and that nothing is left afterwards.
func TestSlotsTakeTurns(t *testing.T) {
	s, order := NewSlots(1), []types.NamespacedName{object("a", 0)}
	s.OnOffer(func(name types.NamespacedName) { order = append(order, name) })
	for i, namespace := range "aaaaabbc" {
		wantAcquire(t, s, object(string(namespace), i), i == 0)
	}
	s.Release(object("a", 2)) // deleted while it waits
	for i := 0; i < len(order); i++ {
		wantAcquire(t, s, order[i], true)
		s.Release(order[i])
	}
	if got, want := fmt.Sprint(order), "[a/0 a/1 b/5 c/7 a/3 b/6 a/4]"; got != want {
		t.Errorf("the order is %s, want %s", got, want)
	}
	if len(s.phases)+len(s.expiries)+len(s.active)+len(s.lines)+len(s.turns) != 0 {
		t.Errorf("state is left: %+v", s)
	}
}

// TestStuckOperationsLoseTheirSlot verifies that no slot is held forever, and that a stuck namespace then comes last.
func TestStuckOperationsLoseTheirSlot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s, stuck, next, other, late := NewSlots(1), object("stuck", 0), object("stuck", 1), object("other", 0), object("late", 0)
		s.Adopt(stuck, time.Now().Add(time.Minute-maxHold))
		wantAcquire(t, s, next, false)
		wantAcquire(t, s, other, false)
		time.Sleep(time.Minute)
		s.Adopt(stuck, time.Now()) // A recreated Job gains no time.
		wantAcquire(t, s, next, false)
		wantAcquire(t, s, other, true)
		wantAcquire(t, s, stuck, true)

		s.Vacate(other) // next is offered the slot, but is not reconciled.
		wantAcquire(t, s, late, false)
		time.Sleep(maxOffer)
		wantAcquire(t, s, late, true)
		wantAcquire(t, s, next, false)
	})
}
