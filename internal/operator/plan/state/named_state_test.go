package state

import (
	"testing"
	"time"

	"github.com/quorate/quorate/internal/lib/timeline"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// TestNamedStateOverRetainedVolumes verifies that a new EtcdCluster asks, unless its selector is left over from the restore that
// made the volumes.
func TestNamedStateOverRetainedVolumes(t *testing.T) {
	const id = 0xc1
	forkTime := time.Date(2026, time.June, 1, 12, 0, 0, 0, time.UTC)
	startedEmpty, moved := timeline.Origin{}.Begin(id, 0), timeline.Origin{}.Begin(id, 500)
	restored := timeline.Origin{MinRevision: timeline.MinRevision(forkTime, 0)}.Begin(id, 500)

	before := &NamedState{Text: "before", AtUnixMilli: forkTime.Add(-time.Second).UnixMilli()}
	after := &NamedState{Text: "after", AtUnixMilli: forkTime.Add(time.Second).UnixMilli()}
	forkRevision, ownRevision := &NamedState{Text: "500", Revision: 500}, &NamedState{Text: "own", Revision: restored.FirstRevision}
	backup := &NamedState{Text: "backup"}

	for name, test := range map[string]struct {
		named *NamedState
		// reported is zero if no agent answers. onPVC is empty for a PVC without the annotation.
		reported timeline.Record
		onPVC    string
		asks     bool
	}{
		"the newest state":                          {nil, restored, "before", false},
		"a moment of a cluster that started empty":  {before, startedEmpty, "{}", true},
		"a revision of a cluster that was moved in": {forkRevision, moved, "{}", true},
		"a moment since the restore":                {after, restored, "before", true},
		"a backup since a recovery":                 {backup, restored, "{}", true},
		"an earlier moment than the restored one":   {before, restored, "another", true},
		"the restored moment":                       {before, restored, "before", false},
		"the restored backup":                       {backup, restored, "backup", false},
		"the restored backup, without a report":     {backup, timeline.Record{}, "backup", false},
		"another backup, without a report":          {backup, timeline.Record{}, "{}", true},

		// A PVC from before the annotation gets it with the selector that the spec has then.
		"a later moment that was annotated":   {after, restored, "after", true},
		"a later revision that was annotated": {ownRevision, restored, "own", true},

		"no annotation, and a moment before the restore": {before, restored, "", false},
		"no annotation, and the restored revision":       {forkRevision, restored, "", false},
		"no annotation, and a moment since the restore":  {after, restored, "", true},
		"no annotation, and a backup":                    {backup, restored, "", true},
		"no annotation, and no report":                   {before, timeline.Record{}, "", true},
	} {
		m := Member{PVC: &PVC{ClusterID: id, BootstrapState: test.onPVC}}
		if test.reported.ID != 0 {
			m.Agent = &memberapi.Report{Volume: memberapi.Volume{Authorization: &memberapi.Authorization{ClusterID: id, Timeline: test.reported}}}
		}

		c := NewCluster(Desired{NamedState: test.named}, Observation{Members: []Member{m}})
		if got := c.AwaitsDataChoiceAs(id); got != test.asks {
			t.Errorf("%s: the cluster asks: %t", name, got)
		}

		c.Record.Bootstrap = &Bootstrap{}
		if c.AwaitsDataChoiceAs(id) {
			t.Errorf("%s: the EtcdCluster that has formed the cluster asks", name)
		}
	}
}
