package state

import (
	"testing"

	"github.com/quorate/quorate/internal/member/memberapi"
)

// TestHasEntriesThrough verifies that a stopped member counts as having the entries of another database only if its
// own database or log proves it.
func TestHasEntriesThrough(t *testing.T) {
	t.Parallel()
	other := memberapi.DatabasePosition{Term: 5, Index: 100}
	for name, tc := range map[string]struct {
		applied uint64
		log     *memberapi.LogPosition
		want    bool
	}{
		"same applied index":             {100, nil, true},
		"log ends at the same entry":     {90, &memberapi.LogPosition{Term: 5, Index: 100}, true},
		"log ends at an earlier index":   {90, &memberapi.LogPosition{Term: 5, Index: 99}, false},
		"log ends in an earlier term":    {90, &memberapi.LogPosition{Term: 4, Index: 200}, false},
		"log ends in a later term":       {90, &memberapi.LogPosition{Term: 6, Index: 200}, false},
		"later term, same applied index": {100, &memberapi.LogPosition{Term: 6, Index: 200}, true},
		"unreadable log":                 {90, nil, false},
	} {
		m := Member{Agent: &memberapi.Report{Log: tc.log, Database: &memberapi.DatabasePosition{Index: tc.applied}}}
		if got := m.HasEntriesThrough(other); got != tc.want {
			t.Errorf("%s: got %t, want %t", name, got, tc.want)
		}
		if m.Agent.Database = nil; tc.applied < 100 && m.HasEntriesThrough(other) != tc.want {
			t.Errorf("%s, without a database position: got %t, want %t", name, !tc.want, tc.want)
		}
	}
}
