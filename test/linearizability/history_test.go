package main

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

// newValidHistory returns a linearizable history of concurrent writers and a reader. Some attempts fail, and some of
// the failed ones are still applied.
func newValidHistory(writes int) History {
	r := rand.New(rand.NewPCG(1, 2))
	var h History
	h.Operations = append(h.Operations, Operation{Kind: kindGet, Key: "k0", Call: 1, Return: 2, Revision: 1})
	versions, revision, clock := map[string]int64{}, int64(1), int64(1000)
	for n := range writes {
		key, value := fmt.Sprintf("k%d", n%3), fmt.Sprintf("%d.1", n)
		o := Operation{Kind: kindPut, Key: key, Value: value, Call: clock - r.Int64N(30) - 1, Return: clock + r.Int64N(30) + 1}
		applied := true
		if n%7 == 0 {
			o.Error, applied = "deadline exceeded", n%14 == 0
		}
		if applied {
			revision++
			versions[key]++
			h.Events = append(h.Events, Event{Key: key, Value: value, Revision: revision})
			if o.Error == "" {
				o.Revision = revision
			}
			h.Operations = append(h.Operations, Operation{
				Kind: kindGet, Key: key, Value: value, Call: clock, Return: clock + 3, Revision: revision, ModRevision: revision, Version: versions[key],
			})
		}
		h.Operations = append(h.Operations, o)
		clock += 10
	}
	slices.SortStableFunc(h.Operations, func(a, b Operation) int { return cmp.Compare(a.Call, b.Call) })
	return h
}

func checkHistory(h History) error {
	result, err := h.validate()
	if err != nil {
		return err
	}
	return result.Error()
}

func TestGoodHistory(t *testing.T) {
	if err := checkHistory(newValidHistory(2000)); err != nil {
		t.Fatal(err)
	}
}

// TestOutage verifies that the search ends if many puts time out together, and are applied later in another order.
func TestOutage(t *testing.T) {
	h := newValidHistory(0)
	for i, n := range rand.New(rand.NewPCG(1, 2)).Perm(100) {
		key := fmt.Sprint("k", n)
		h.Operations = append(h.Operations, Operation{Kind: kindPut, Key: key, Value: "v", Call: int64(10 + n), Return: 200, Error: "deadline exceeded"})
		h.Events = append(h.Events, Event{Key: key, Value: "v", Revision: int64(2 + i)})
	}
	for _, e := range h.Events {
		h.Operations = append(h.Operations, Operation{
			Kind: kindGet, Key: e.Key, Value: "v", Call: 200 * e.Revision, Return: 200*e.Revision + 1, Revision: 101, ModRevision: e.Revision, Version: 1,
		})
	}
	slices.SortStableFunc(h.Operations, func(a, b Operation) int { return cmp.Compare(a.Call, b.Call) })
	if err := checkHistory(h); err != nil {
		t.Fatal(err)
	}
}

// TestBadHistories verifies that each kind of consistency violation is detected.
func TestBadHistories(t *testing.T) {
	findRead := func(h *History) *Operation {
		for i := range h.Operations {
			if o := &h.Operations[i]; o.Kind == kindGet && o.Revision > 50 {
				return o
			}
		}
		return nil
	}
	for name, c := range map[string]struct {
		corrupt func(*History)
		want    string
	}{
		"an acknowledged write is lost": {func(h *History) {
			h.Events = h.Events[:len(h.Events)-3]
		}, "acknowledged at revision"},
		"an acknowledged write was replaced": {func(h *History) {
			h.Events[60].Value = "other"
		}, "acknowledged at revision"},
		"an unrecorded client wrote": {func(h *History) {
			h.Events = slices.Delete(h.Events, 3, 4)
		}, "another writer"},
		"a read is stale": {func(h *History) {
			o := findRead(h)
			o.Call, o.Return = o.Call+400, o.Return+400
		}, "linearization"},
		"a read comes from the future": {func(h *History) {
			o := findRead(h)
			o.Call, o.Return = o.Call-400, o.Return-400
		}, "linearization"},
		"a read returns a value that was never written": {func(h *History) { findRead(h).Value = "never" }, "linearization"},
		"the key space was not empty":                   {func(h *History) { h.Operations = h.Operations[1:] }, "assumptions"},
	} {
		t.Run(name, func(t *testing.T) {
			h := newValidHistory(100)
			c.corrupt(&h)
			slices.SortStableFunc(h.Operations, func(a, b Operation) int { return cmp.Compare(a.Call, b.Call) })
			if err := checkHistory(h); err == nil || !strings.Contains(err.Error(), c.want) {
				t.Errorf("the verdict is %v", err)
			}
		})
	}
}
