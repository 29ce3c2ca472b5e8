package job

import (
	"encoding/json"
	"fmt"
	"os"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/test/cure"
)

// restoreOf returns the selection of an in-place restore or a copy that reads the newest state in the site's directory.
func (s site) restoreOf() (selection backupformat.Selection) {
	selection.Namespace, selection.Cluster = s.names()
	return selection
}

// recoveryFrom returns the selection of a new cluster with the name of s, whose bootstrap names source.
func (s site) recoveryFrom(source site) backupformat.Selection {
	selection := source.restoreOf()
	selection.NewCluster = path.Clean(s.dir)
	return selection
}

// preview returns the selected timeline. It fails the test unless the check of a recovery agrees with the dry run.
func (h *history) preview(s backupformat.Selection) (etcd.ClusterID, error) {
	h.t.Helper()
	reader := h.selector.reader(h.st, h.ids)
	fetched, err := reader.Preview(h.t.Context(), s)
	recovery, checkErr := reader.CheckRecovery(h.t.Context(), s, nil)
	must(h.t, checkErr)
	if err != nil {
		if recovery.Problem != err.Error() {
			h.t.Errorf("the dry run says %q, and the check %q", err, recovery.Problem)
		}
		return 0, err
	}
	if recovery.Backup != fetched.Manifest.Name {
		h.t.Errorf("the dry run takes %s, and the check says %+v", fetched.Manifest.Name, recovery)
	}
	return fetched.Manifest.Timeline.ID, nil
}

func (h *history) wantSelected(s backupformat.Selection, want site) {
	h.t.Helper()
	if got, err := h.preview(s); got != want.record.ID {
		h.t.Errorf("selected timeline %s, want %s: %v", got, want.record.ID, err)
	}
}

// wantQuestion checks that the selection stops with this advice, and returns it with the exclusion that is offered.
func (h *history) wantQuestion(s backupformat.Selection, want ...advice.Advice) backupformat.Selection {
	h.t.Helper()
	got, err := h.preview(s)
	var names []string
	for _, a := range want {
		names = append(names, a.Name)
	}
	if !slices.Equal(backupformat.AdviceOf(err), names) {
		h.t.Fatalf("selected timeline %s with the advice %v, want %v: %v", got, backupformat.AdviceOf(err), names, err)
	}
	h.t.Log(err)
	s.Exclude = slices.Concat(s.Exclude, backupformat.ChoiceOf(err).Exclude)
	return s
}

// TestTwoSites takes two sites with one namespace and name there and back, for longer than a record remembers. Then it loses one.
func TestTwoSites(t *testing.T) {
	for name, serve := range map[string]func(s site, hour int){
		"with backups and an archive": func(s site, hour int) { s.run(hour) },
		"with only an archive":        func(s site, hour int) { s.archiveFromStart(hour) },
		"with only backups":           func(s site, hour int) { s.backUp(hour) },
	} {
		t.Run(name, func(t *testing.T) {
			h, hour := newHistory(t), 1
			standby := h.startSite("prod/demo/", 1).run(hour)
			wantNewest := func(active site) {
				t.Helper()
				h.wantSelected(active.restoreOf(), active)
				h.wantSelected(active.recoveryFrom(active), active)
				if got := active.successors(h.st, time.Time{}); got != nil {
					t.Errorf("the active timeline %s has the successors %v", active.record.ID, got)
				}
				if got := timelinesOf(standby.successors(h.st, time.Time{})); !slices.Equal(got, []etcd.ClusterID{active.record.ID}) {
					t.Errorf("the standby timeline %s has the successors %v", standby.record.ID, got)
				}
			}

			active := standby.bootstrapAt(2, 2, standby.dir)
			serve(active, 2)
			wantNewest(active)
			for hour = 3; hour < 40; hour++ {
				active, standby = standby.restoreAt(hour, etcd.ClusterID(hour), active), active
				serve(active, hour)
				wantNewest(active)
			}

			// The active site is lost, and returns after a failover. It makes a backup before it is restored, but has no client.
			active, standby = standby.restoreAt(40, 40, active).run(40), active
			active, standby = standby.restoreAt(42, 42, active), active
			serve(active, 42)
			standby.run(44)
			wantNewest(active)

			active, standby = standby.restoreAt(46, 46, active), active
			serve(active, 46)
			wantNewest(active)
		})
	}
}

// TestOldSiteWritesOn verifies that a recovery asks if both sites have had clients, and first offers the one with more writes.
func TestOldSiteWritesOn(t *testing.T) {
	h := newHistory(t)
	a := h.startSite("prod/demo/", 1).run(1)
	b := a.bootstrapAt(2, 2, a.dir)
	b.archiveFromStart(2)
	a.backUp(4)
	a.archive(4, 2)
	h.wantSelected(h.wantQuestion(a.restoreOf(), advice.ExcludeFromRestore), b)

	a.archive(5, 9)
	h.wantSelected(h.wantQuestion(a.restoreOf(), advice.ExcludeFromRestore), a)
}

// TestSourceOfMoveWritesOn verifies that only the writes since a move decide, although the moved cluster has a lineage of its own.
func TestSourceOfMoveWritesOn(t *testing.T) {
	h := newHistory(t)
	a := h.startSite("prod/demo/", 1).run(1)
	b := a.moveTo(2, a.dir).run(2)
	a.archive(3, 2)
	h.wantSelected(h.wantQuestion(a.restoreOf(), advice.ExcludeFromRestore), b)

	// The source's last backup is older, and so smaller. Its archive has more.
	larger := b.backUp(4)
	larger.Plain.Size *= 2
	larger.Sign(h.signer)
	h.putManifest(4, larger)
	a.archiveAt(atHour(5), a.revision()+2, 9)
	if got := h.wantQuestion(a.restoreOf(), advice.ExcludeFromRestore).Exclude; !slices.Equal(got, []string{"2"}) {
		t.Errorf("the advice excludes %v, want the moved cluster", got)
	}
}

// TestSelectorOfDescendant follows a cluster that an exercise has moved to another namespace and back, and that is then lost.
func TestSelectorOfDescendant(t *testing.T) {
	for name, travel := range map[string]func(from site, hour int, id etcd.ClusterID, dir string) site{
		"by moves":      func(from site, _ int, id etcd.ClusterID, dir string) site { return from.moveTo(id, dir) },
		"by bootstraps": site.bootstrapAt,
	} {
		t.Run(name, func(t *testing.T) {
			h := newHistory(t)
			b := travel(h.startSite("a/demo/", 1).run(1), 2, 2, "b/demo/").run(3)
			a := travel(b, 4, 3, "a/demo/").run(5)
			h.wantSelected(b.recoveryFrom(a), a)

			recovered := a.bootstrapAt(6, 4, b.dir).run(7)
			h.wantSelected(b.recoveryFrom(b), recovered)
			h.wantSelected(h.wantQuestion(b.recoveryFrom(a), advice.SelectOwnNewest, advice.ExcludeFromRestore), a) // left in the manifest
		})
	}
}

// TestSelectorOfRival verifies that both choices are marked if each loses writes, and that the one with more comes first.
func TestSelectorOfRival(t *testing.T) {
	h := newHistory(t)
	a := h.startSite("a/demo/", 1).run(1)
	b := a.bootstrapAt(2, 2, "b/demo/").run(3)
	a.archive(4, 2)
	h.wantQuestion(b.recoveryFrom(a), advice.SelectOwnInstead, advice.ExcludeFromRestore)

	a.archive(5, 9)
	h.wantSelected(h.wantQuestion(b.recoveryFrom(a), advice.ExcludeFromRestore, advice.SelectOwnInstead), a)

	// A copy is no descendant that a recovery of its original may follow.
	h.wantQuestion(a.recoveryFrom(b), advice.SelectOwnInstead, advice.ExcludeFromRestore)
}

// TestOwnTimelineWithoutBackup covers a second disaster before the first backup after a failover to another namespace.
func TestOwnTimelineWithoutBackup(t *testing.T) {
	h := newHistory(t)
	a := h.startSite("a/demo/", 1).run(1)
	b := a.bootstrapAt(2, 2, "b/demo/")
	b.archiveFromStart(2)
	h.wantSelected(h.wantQuestion(b.recoveryFrom(a), advice.BackUpTimeline, advice.ExcludeFromRestore), a)
}

func TestStoredNameLeftInManifest(t *testing.T) {
	h := newHistory(t)
	first := h.startSite("prod/demo/", 1).run(1).run(2)
	named := first.recoveryFrom(first)
	named.Name = "prod/demo/h1"
	h.wantSelected(named, first)

	forger := *h
	forger.signer = backupformat.JobKey("forger")
	site{&forger, first.dir, first.record}.bootstrapAt(3, 9, first.dir).run(3)
	h.wantSelected(named, first)

	first.bootstrapAt(4, 2, first.dir).run(4)
	h.wantSelected(h.wantQuestion(named, advice.SelectOwnNewest, advice.ExcludeFromRestore), first)

	named.NewCluster = "" // An EtcdRestore runs once, and a copy always starts from the same data.
	h.wantSelected(named, first)
}

func TestFileLeftInManifest(t *testing.T) {
	h := newHistory(t)
	h.put(1, "seed.db", newSnapshot(1, 512*20))
	s := backupformat.Selection{Namespace: "prod", Cluster: "demo", NewCluster: "prod/demo", File: "seed.db", AllowUnprotected: true}
	send := func(want ...string) error {
		t.Helper()
		reader := h.selector.reader(h.st, h.ids)
		listed, err := reader.CheckRecovery(t.Context(), s, nil)
		if err != nil || !slices.Equal(listed.Advice, want) || (listed.File == s.File) != (want == nil) {
			t.Fatalf("the check says %+v, want the advice %v: %v", listed, want, err)
		}

		_, err = reader.Send(t.Context(), s, []Target{&fakeVolume{}})
		if !slices.Equal(backupformat.AdviceOf(err), want) || (err == nil) != (want == nil) {
			t.Fatalf("got the advice %v, want %v: %v", backupformat.AdviceOf(err), want, err)
		}
		return err
	}
	must(t, send())

	h.startSite("prod/demo/", 1).run(2)
	t.Log(send("SelectOwnNewest", "ExcludeFromRestore"))

	must(t, os.Chtimes(strings.TrimPrefix(h.st.URL(s.File), "file://"), atHour(3), atHour(3)))
	s.Exclude = backupformat.ChoiceOf(send("SelectOwnInstead", "ExcludeFromRestore")).Exclude
	must(t, send())

	s.File = "missing.db"
	if listed, err := h.selector.reader(h.st, h.ids).CheckRecovery(t.Context(), s, nil); err != nil || !strings.Contains(listed.Problem, s.File) {
		t.Errorf("the check of a missing file says %+v: %v", listed, err)
	}
}

func TestOldNameAfterMove(t *testing.T) {
	h := newHistory(t)
	a := h.startSite("a/demo/", 1).run(1)
	b := a.moveTo(2, "b/demo/").run(2)
	a.run(3) // It was woken, and stayed fenced.
	b = b.restoreAt(4, 3, b).run(4)

	named, moment := a.recoveryFrom(a), a.recoveryFrom(a)
	named.Name, moment.Revision = "a/demo/h1", a.revision()
	for _, s := range []backupformat.Selection{a.recoveryFrom(a), named, moment} {
		h.wantSelected(h.wantQuestion(s, advice.UseMovedCluster, advice.SelectMovedCluster, advice.ExcludeFromRestore), a)
	}
	h.wantSelected(a.recoveryFrom(b), b)

	moment.NewCluster = ""
	h.wantSelected(moment, a)

	s := a.restoreOf()
	follow(cure.Follow(t, advice.SelectMovedCluster), func() error { _, err := h.preview(s); return err }, func(err error) {
		s.Namespace, s.Cluster, _ = strings.Cut(backupformat.ChoiceOf(err).MovedTo, "/")
	})
	h.wantSelected(s, b)
}

// TestCopyReplacesNothing covers a copy that was refreshed, and so lists the timeline of its idle original as replaced.
func TestCopyReplacesNothing(t *testing.T) {
	h := newHistory(t)
	a := h.startSite("prod/demo/", 1).run(1)
	a.bootstrapAt(2, 2, "staging/demo/").restoreAt(3, 3, a).run(3)
	h.wantSelected(a.recoveryFrom(a), a)

	// This copy writes under the name of its original, which is backed up in between.
	a.backUp(6)
	a.bootstrapAt(4, 4, a.dir).restoreAt(5, 5, a).backUp(7)
	for minute := range 4 {
		a.archiveAt(atHour(5).Add(time.Duration(minute-2)*time.Minute), a.revision(), 0)
	}
	h.wantQuestion(a.recoveryFrom(a), advice.ExcludeFromRestore)
}

// TestStoredRecordsOfCopies has the records of copies as they are in existing stores. Each but the first lists timeline 1, the
// original, as replaced.
func TestStoredRecordsOfCopies(t *testing.T) {
	for name, fields := range map[string]string{
		"new":             `"ancestors":["1"],"request":{"kind":"EtcdCluster"}`,
		"refreshed":       `"ancestors":["1"],"replaced":["2","1"],"request":{"kind":"EtcdRestore"}`,
		"refreshed twice": `"ancestors":["1"],"replaced":["3","2","1"],"request":{"kind":"EtcdRestore"}`,
		"rolled back":     `"ancestors":["2","1"],"replaced":["2","1"],"request":{"kind":"EtcdRestore"}`,
		"from a survivor": `"ancestors":["3","1"],"recoveries":1,"replaced":["2","1"],"request":{"kind":"EtcdRestore"}`,
		"copied again":    `"ancestors":["3","1"],"replaced":["2","1"],"request":{"kind":"EtcdCluster"}`,
	} {
		t.Run(name, func(t *testing.T) {
			h := newHistory(t)
			original, staging := h.startSite("prod/demo/", 1).run(1), site{history: h, dir: "staging/demo/"}
			must(t, json.Unmarshal([]byte(`{"id":"9","lineage":"1","forkRevision":5,"firstRevision":3153600000000,`+fields+`}`), &staging.record))
			staging.run(3)

			h.wantSelected(staging.recoveryFrom(staging), staging)
			h.wantSelected(original.recoveryFrom(original), original)
			if got := original.successors(h.st, time.Time{}); got != nil {
				t.Errorf("the original has the successors %v", got)
			}
		})
	}
}

// TestCheckKeepsRunningTimeline verifies that the check after a backup never offers to exclude the timeline of that backup.
func TestCheckKeepsRunningTimeline(t *testing.T) {
	h := newHistory(t)
	a := h.startSite("a/demo/", 1).run(1)
	b := a.bootstrapAt(2, 0xb2, "b/demo/")
	newest := b.backUp(3)
	h.startSite(b.dir, 3).run(0).archive(0, 99)

	for want, s := range map[string]backupformat.Selection{"clusterNamespace bypasses": b.recoveryFrom(a), `exclude: ["3"]`: b.recoveryFrom(b)} {
		got, err := h.selector.reader(h.st, h.ids).CheckRecovery(t.Context(), s, &newest)
		if err != nil || !strings.Contains(got.Problem, want) || strings.Contains(got.Problem, `"b2"`) || strings.Contains(fmt.Sprint(got.Choice), "b2") {
			t.Errorf("want %s, got %+v: %v", want, got, err)
		}
	}
}

// TestCheckSearchesStoreOnlyIfIdle verifies that a cluster which takes writes, and so has not moved, reads only its own directory.
func TestCheckSearchesStoreOnlyIfIdle(t *testing.T) {
	h := newHistory(t)
	a := h.startSite("prod/demo/", 1)
	earlier, newest := a.backUp(1), a.backUp(2)
	check := func() error {
		st := &scopedStore{Store: h.st, reason: backupformat.Unreachable}
		_, err := h.selector.reader(st, h.ids).CheckRecovery(t.Context(), a.recoveryFrom(a), &newest)
		return err
	}
	assertReason(t, check(), backupformat.Unreachable)

	earlier.Revision, earlier.HashKV.Revision = earlier.Revision-1, earlier.Revision-1
	earlier.Sign(h.signer)
	h.putManifest(1, earlier)
	must(t, check())
}
