//go:build lines && !etcd35 && !etcd36

package member

import (
	"testing"

	"github.com/quorate/quorate/internal/member/memberapi"
)

// TestLinesRestore verifies that a snapshot can be restored on the same or the next release line, and that the
// restored cluster can be upgraded. A release line that cannot read the snapshot rejects the upload.
func TestLinesRestore(t *testing.T) {
	for from, c := range map[string]struct {
		upgradePaths map[string][]string // maps the release line of the restore to the later upgrades
		wantRefusals map[string]memberapi.Reason
	}{
		"3.5": {map[string][]string{"3.5": {"3.6", "3.7"}, "3.6": {"3.7"}}, map[string]memberapi.Reason{"3.7": memberapi.ReasonOlderData}},
		"3.6": {map[string][]string{"3.7": nil}, map[string]memberapi.Reason{"3.5": memberapi.ReasonNewerData}},
		"3.7": {nil, map[string]memberapi.Reason{"3.6": memberapi.ReasonNewerData, "3.5": memberapi.ReasonNewerData}},
	} {
		t.Run(from, func(t *testing.T) {
			t.Parallel()
			old := newFormedProcessCluster(t, from)
			putKeys(t, old.pods[0], 30, 10)
			s := takeSnapshot(t, old.pods[0])
			for line, reason := range c.wantRefusals {
				cluster := newProcessCluster(t, line)
				if err := cluster.pods[0].stage(s); !isRefusal(err, reason) {
					t.Errorf("on %s: %v", line, err)
				}
			}
			for line, upgrades := range c.upgradePaths {
				cluster := newProcessCluster(t, line)
				restoreInto(t, cluster.pods, cluster.pods, s, s.restoreOptions())
				cluster.rollingRestart(line)
				for _, next := range upgrades {
					cluster.upgrade(next)
				}
				if keys := getAllKeys(t, cluster.pods[0]); len(keys) < 30+3 {
					t.Errorf("from %s by %s: %v", from, line, keys)
				}
			}
		})
	}
}
