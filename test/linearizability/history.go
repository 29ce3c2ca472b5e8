package main

import (
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"slices"
)

// History records all operations on a keyspace since its first revision.
type History struct {
	// Operations are the clients' requests and the responses to them.
	Operations []Operation `json:"operations"`
	// Events are all writes since revision 1 in order, as a member reported them after the test.
	Events []Event `json:"events"`
}

// Operation is one attempt of a client, as test/e2e/client records it.
type Operation struct {
	Kind  string `json:"kind"` // "put" or "get"
	Key   string `json:"key"`
	Value string `json:"value,omitempty"` // the value that a put wrote or a get returned
	// Call and Return are nanoseconds on one clock.
	Call   int64 `json:"call"`
	Return int64 `json:"return"`
	// Revision is the revision in the response header.
	Revision    int64 `json:"revision,omitempty"`
	ModRevision int64 `json:"modRevision,omitempty"`
	Version     int64 `json:"version,omitempty"` // for a get; zero if the key does not exist
	// Error is empty on success. A failed put may still have been applied.
	Error string `json:"error,omitempty"`
}

// Event is one write reported by a watch that starts at revision 1.
type Event struct {
	Key      string `json:"key"`
	Value    string `json:"value"`
	Revision int64  `json:"revision"`
}

const (
	kindPut = "put"
	kindGet = "get"
)

func loadHistory(path string) (History, error) {
	raw, err := os.ReadFile(path)
	if err != nil {
		return History{}, err
	}
	var h History
	if err := json.Unmarshal(raw, &h); err != nil {
		return History{}, fmt.Errorf("read %s: %w", path, err)
	}
	slices.SortStableFunc(h.Operations, func(a, b Operation) int { return cmp.Compare(a.Call, b.Call) })
	return h, nil
}

// checkAcknowledgedWrites returns an error if the events have a gap, or if an acknowledged write is not among them at
// its revision.
func (h History) checkAcknowledgedWrites() error {
	byRevision := map[int64]Event{}
	for i, e := range h.Events {
		if want := int64(i) + 2; e.Revision != want {
			return fmt.Errorf("the event after revision %d is at revision %d: there was another writer, or an event is missing", want-1, e.Revision)
		}
		byRevision[e.Revision] = e
	}
	for _, o := range h.Operations {
		if o.Kind != kindPut || o.Error != "" {
			continue
		}
		switch e, found := byRevision[o.Revision]; {
		case !found:
			return fmt.Errorf("the write of %s=%s was acknowledged at revision %d, and the cluster ends before", o.Key, o.Value, o.Revision)
		case e.Key != o.Key || e.Value != o.Value:
			return fmt.Errorf("the write of %s=%s was acknowledged at revision %d, where the cluster holds %s=%s", o.Key, o.Value, o.Revision, e.Key, e.Value)
		}
	}
	return nil
}
