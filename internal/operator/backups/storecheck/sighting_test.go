package storecheck

import (
	"testing"
	"time"

	"github.com/quorate/quorate/api/reason"
)

// TestSighting verifies that the newer of a restore's finding and a backup's recorded state wins.
func TestSighting(t *testing.T) {
	t.Parallel()
	const intact, missing, damaged = reason.InStore, reason.MissingInStore, reason.DamagedInStore
	recordedAt := time.Date(2026, 11, 28, 3, 0, 0, 0, time.UTC)
	earlier, later := recordedAt.Add(-time.Second), recordedAt.Add(time.Second)
	for name, c := range map[string]struct {
		recorded, found reason.Reason
		startedAt       time.Time
		want            reason.Reason
	}{
		"gone":                       {intact, missing, later, missing},
		"damaged":                    {intact, damaged, later, damaged},
		"copied back":                {missing, intact, later, intact},
		"copied back damaged":        {missing, damaged, later, damaged},
		"repaired":                   {damaged, intact, later, intact},
		"damaged, and then gone":     {damaged, missing, later, ""},
		"never missed":               {intact, intact, later, ""},
		"known to be gone":           {missing, missing, later, ""},
		"gone before it came back":   {intact, missing, earlier, ""},
		"read before it was deleted": {missing, intact, earlier, ""},
	} {
		d := sighting{found: c.found, startedAt: c.startedAt, recorded: c.recorded, recordedAt: recordedAt}.next()
		if d.Reason != c.want || (d.Action == Mark) != (c.want != "") {
			t.Errorf("%s: got %+v, want the reason %q", name, d, c.want)
		}
	}
}
