package storecheck

import (
	"testing"
	"time"

	"github.com/quorate/quorate/api/reason"
)

// TestSighting verifies that the newer of a restore's finding and a backup's recorded state wins.
func TestSighting(t *testing.T) {
	t.Parallel()
	recorded := time.Date(2026, 11, 28, 3, 0, 0, 0, time.UTC)
	earlier, later := recorded.Add(-time.Second), recorded.Add(time.Second)
	for name, c := range map[string]struct {
		sighting
		want reason.Reason
	}{
		"gone":                       {sighting{countsAsInStore: true, startedAt: later}, reason.MissingInStore},
		"copied back":                {sighting{inStore: true, startedAt: later}, reason.InStore},
		"never missed":               {sighting{inStore: true, countsAsInStore: true, startedAt: later}, ""},
		"known to be gone":           {sighting{startedAt: later}, ""},
		"gone before it came back":   {sighting{countsAsInStore: true, startedAt: earlier}, ""},
		"read before it was deleted": {sighting{inStore: true, startedAt: earlier}, ""},
	} {
		c.recordedAt = recorded
		if d := c.next(); d.Reason != c.want || (d.Action == Mark) != (c.want != "") {
			t.Errorf("%s: got %+v, want the reason %q", name, d, c.want)
		}
	}
}
