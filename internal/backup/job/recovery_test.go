package job

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/store"
	"github.com/quorate/quorate/internal/backup/stream"
	"github.com/quorate/quorate/internal/lib/timeline"
)

// TestCheckRecovery verifies that the check finds no problem exactly if a real recovery restores the cluster's newest backup.
func TestCheckRecovery(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*history)
		want   string
	}{
		"nothing is wrong":             {func(*history) {}, ""},
		"a forgotten at":               {func(h *history) { h.selector.At = atHour(1) }, "has at or revision"},
		"the newest is excluded":       {func(h *history) { h.selector.Exclude = []string{"h4"} }, "exclude has the latter"},
		"another name":                 {func(h *history) { h.selector.Cluster = "other" }, "has no manifest"},
		"a key that does not fit":      {func(h *history) { _, h.ids = newAgeKeyPair(h.t) }, "identit"},
		"a forged backup":              {func(h *history) { h.signer = backupformat.JobKey("forged"); h.save(5, firstTimeline) }, `exclude: ["h5"]`},
		"an outdated copy of the keys": {func(h *history) { h.selector.SignedBy[0] = make([]byte, 32) }, "other keys than those of that time"},
		"a copy since then":            {func(h *history) { h.save(6, forkAt(5, 0xa2, firstTimeline)) }, `exclude: ["a2"]`},
		"a copy before":                {func(h *history) { h.save(3, forkAt(2, 0xa2, firstTimeline)) }, "timelines compete"},
		"a copy before, with more data": {func(h *history) {
			m := h.save(3, forkAt(2, 0xa2, firstTimeline))
			m.Revision = m.Timeline.FirstRevision + 1_000_000
			m.HashKV.Revision = m.Revision
			m.Sign(h.signer)
			h.putManifest(3, m)
		}, "That gives up"},
		"an excluded copy":         {func(h *history) { h.save(6, forkAt(5, 0xa2, firstTimeline)); h.selector.Exclude = []string{"a2"} }, ""},
		"an older unsigned backup": {func(h *history) { h.signer = backupformat.JobKey("job"); h.save(0, firstTimeline) }, ""},
	} {
		t.Run(name, func(t *testing.T) {
			h := newHistory(t)
			h.save(1, firstTimeline)
			newest := h.save(4, firstTimeline)
			c.change(h)
			got, err := h.selector.reader(h.st, h.ids).CheckRecovery(t.Context(), h.selector.Selection, &newest)
			must(t, err)
			restored, _ := h.send(h.selector.Exclude...)
			if selected := got.Backup.Base(); selected != restored || (got.Problem == "") != (restored == "h4") || !strings.Contains(got.Problem, c.want) {
				t.Errorf("a recovery restores %q, and the check says %+v; want the problem %q", restored, got, c.want)
			}
		})
	}
}

// TestCheckRecoveryWithoutFault covers the cases in which a recovery would not restore the expected backup now, and nothing is wrong.
func TestCheckRecoveryWithoutFault(t *testing.T) {
	h := newHistory(t)
	reader := h.selector.reader(h.st, stream.Identities{})
	check := func(name string, want backupformat.Name, newest *backupformat.Manifest) {
		if got, err := reader.CheckRecovery(t.Context(), h.selector.Selection, newest); err != nil || !reflect.DeepEqual(got, backupformat.Recovery{Backup: want}) {
			t.Errorf("%s: got %+v, %v", name, got, err)
		}
	}
	check("the first day", "", nil)
	first := h.save(1, firstTimeline)
	reader.OfflineIdentities = true
	check("the private key is offline", first.Name, &first)
	reader = h.selector.reader(h.st, h.ids)
	check("a backup during the check", h.save(2, firstTimeline).Name, &first)
}

// TestCheckRecoveryFindsExcludedSegment verifies that the newest backup is not enough while exclude cuts off the writes after it.
func TestCheckRecoveryFindsExcludedSegment(t *testing.T) {
	a := newArchived(t)
	first := a.saveBase(10, 2, 10)
	a.putSegments(10, 15, 20, 25)
	a.selector.Exclude = []string{a.newSegment(15, 20, 20).Name.Base()}
	findProblem := func(newest *backupformat.Manifest) string {
		recovery, err := a.selector.reader(a.st, a.ids).CheckRecovery(t.Context(), a.selector.Selection, newest)
		must(t, err)
		return recovery.Problem
	}

	if got := findProblem(&first); !strings.Contains(got, "after revision 15 would be lost") {
		t.Errorf("for the running cluster, the problem is %q", got)
	}
	if got := findProblem(nil); got != "" {
		t.Errorf("after a disaster, the problem is %q", got)
	}
	if got := findProblem(new(a.saveBase(22, 22, 22))); got != "" {
		t.Errorf("after a new backup, the problem is %q", got)
	}
}

// TestRelatedTimelines verifies which timelines of its own lineage a running cluster is warned about.
func TestRelatedTimelines(t *testing.T) {
	h := newHistory(t)
	revision, child := h.save(1, firstTimeline).Revision, forkAt(2, 0xa2, firstTimeline)
	h.save(3, child)
	inv, err := Reader{Store: h.st}.ReadInventory(t.Context(), "")
	must(t, err)
	listing := inv.Listing()
	began := func(kind string, revision int64) timeline.Record {
		child.Request.Kind, child.ForkRevision = kind, revision
		return child
	}
	for name, c := range map[string]struct {
		running timeline.Record
		want    backupformat.Relation
	}{
		"the original still runs":     {firstTimeline, backupformat.Descendant},
		"recovered from this store":   {began("EtcdCluster", revision), ""},
		"recovered from older data":   {began("EtcdCluster", revision-1), backupformat.Skipped},
		"restored in place, as asked": {began("EtcdRestore", revision-1), ""},
		"an unknown timeline":         {timeline.Record{}, ""},
	} {
		if got := listing.Lineages(c.running, true); got[0].Relation != c.want {
			t.Errorf("%s: got %+v", name, got)
		}
	}
	if got := listing.Lineages(began("EtcdCluster", revision), false); got[0].Relation != "" {
		t.Errorf("a second store with the same data: got %+v", got)
	}
	listing.Backups = slices.Insert(listing.Backups, 1, backupformat.Manifest{Timeline: firstTimeline, Revision: revision + 1})
	if got := listing.Lineages(began("EtcdCluster", revision), false); got[0].Relation != backupformat.Skipped {
		t.Errorf("a second store with later data: got %+v", got)
	}
}

func TestProbe(t *testing.T) {
	denied := &store.Error{Reason: store.AccessDenied, Message: "denied"}
	for _, c := range []struct {
		deniedWrite, wantLeft int
		wantNote, wantErr     bool
	}{{}, {deniedWrite: 1, wantErr: true}, {deniedWrite: 2, wantLeft: 1, wantNote: true}} {
		st, writes, left := newStore(t), 0, 0
		note, err := Probe(t.Context(), &faultyStore{Store: st, beforeWrite: func(string, string) error {
			if writes++; writes == c.deniedWrite {
				return denied
			}
			return nil
		}}, "prod")
		must(t, st.List(t.Context(), "", func(store.Object) bool { left++; return true }))
		if (note != "") != c.wantNote || (err != nil) != c.wantErr || left != c.wantLeft {
			t.Errorf("%+v: got %q, %v and %d objects", c, note, err, left)
		}
	}
}
