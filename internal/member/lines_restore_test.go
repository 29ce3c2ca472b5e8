//go:build lines && !etcd35 && !etcd36

package member

import (
	"testing"

	"github.com/quorate/quorate/internal/member/memberapi"
)

// A snapshot of one line begins a cluster of the same or of the next, and that goes
// on from line to line as one that was bootstrapped there. A line that cannot read it says
// so before it is staged.
func TestLinesRestore(t *testing.T) {
	for from, c := range map[string]struct {
		into    map[string][]string // the line that restores, and those after it
		refused map[string]memberapi.Reason
	}{
		"3.5": {map[string][]string{"3.5": {"3.6", "3.7"}, "3.6": {"3.7"}}, map[string]memberapi.Reason{"3.7": memberapi.ReasonOlderData}},
		"3.6": {map[string][]string{"3.7": nil}, map[string]memberapi.Reason{"3.5": memberapi.ReasonNewerData}},
		"3.7": {nil, map[string]memberapi.Reason{"3.6": memberapi.ReasonNewerData, "3.5": memberapi.ReasonNewerData}},
	} {
		t.Run(from, func(t *testing.T) {
			t.Parallel()
			old := formedOn(t, from)
			fill(t, old.pods[0], 30, 10)
			s := take(t, old.pods[0])
			for line, reason := range c.refused {
				cluster := waitingOn(t, line)
				if err := cluster.pods[0].stage(s); !refusedFor(err, reason) {
					t.Errorf("on %s: %v", line, err)
				}
			}
			for line, later := range c.into {
				cluster := waitingOn(t, line)
				restoreInto(t, cluster.pods, cluster.pods, s, s.restore())
				cluster.roll(line)
				for _, next := range later {
					cluster.step(next)
				}
				if keys := everyKey(t, cluster.pods[0]); len(keys) < 30+3 {
					t.Errorf("from %s by %s: %v", from, line, keys)
				}
			}
		})
	}
}
