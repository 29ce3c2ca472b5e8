//go:build e2e

package e2e

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/operator/resource"
	"github.com/quorate/quorate/test/promise"
	"github.com/quorate/quorate/test/tier"
)

// TestRecoveryAfterMove moves a cluster between two namespaces that share a store, and then loses each in turn. Every recovery has
// all writes, by itself or after the first command that it prints.
func TestRecoveryAfterMove(t *testing.T) {
	tier.Declare(t, 210*tier.Seconds, tier.S3Server)
	t.Parallel()
	a := newSite(t)
	b := &site{&cluster{newNamespace(t), a.name}, a.server}
	b.create(a.copySecret(a.server.secretName()), a.copySecret("backup-keys"))

	store, schedule := a.storeManifest("main", protectedByKeys), scheduleManifest(archiveEverySecond)
	unchanged := clusterManifest("storeName: main", continueFromStore)
	selecting := func(fields string) string {
		return clusterManifest("storeName: main", "bootstrap: {restore: {"+fields+"}}")
	}

	var written []*keySet
	serve := func(s *site) {
		t.Helper()
		s.waitForReady()
		for _, keys := range written {
			keys.verifyWith(s.client())
		}
		s.waitForArchiveBase()
		written = append(written, s.writeKeys(fmt.Sprint("round", len(written)), 10))
		s.waitForSegmentWithin(longTimeout, s.revision())
	}

	a.apply(store, schedule, unchanged)
	serve(a)
	b.apply(store, schedule)
	b.runPlugin("import", "--from", a.namespace.name+"/demo", "-f", b.writeManifests(unchanged), "--yes")
	serve(b)
	old := resource.BackupName(b.backUp("old")).Base()

	// The old manifest is applied again while the moved cluster serves.
	moved := "has moved to " + b.namespace.name + "/demo"
	a.loseNamespace()
	assertContains(t, a.runPluginCombined("backups", "-f", a.writeManifests(store, unchanged)), "would stop", moved, "--from "+b.namespace.name+"/demo")
	a.apply(store, schedule, unchanged)
	command := a.waitForFirstCommand(moved, advice.RecoverMovedCluster)
	b.loseNamespace()
	a.runPrinted(command)
	serve(a)

	// A failover names a descendant of the timeline that b had.
	a.loseNamespace()
	b.apply(store, schedule, selecting("clusterNamespace: "+a.namespace.name))
	serve(b)

	b.loseNamespace()
	b.apply(store, schedule, selecting("storedName: "+old))
	b.runPrinted(b.waitForFirstCommand("storedName bypasses", advice.SelectOwnNewest))
	serve(b)
}

// runPluginCombined returns both outputs of a plugin command that must succeed.
func (s *site) runPluginCombined(args ...string) string {
	s.t.Helper()
	out, err := s.pluginCommand(longContext(s.t), args...).CombinedOutput()
	if err != nil {
		s.t.Fatalf("kubectl quorate %s: %v\n%s", strings.Join(args, " "), err, out)
	}
	return string(out)
}

// waitForFirstCommand waits until the bootstrap asks, and returns the first command. The last advice must be a complete, marked exclusion.
func (s *site) waitForFirstCommand(cause string, want advice.Advice) string {
	s.t.Helper()
	m := readMessage(s.waitForStalled(string(reason.RestoreFailed), cause), v1alpha1.ConditionStalled)
	s.t.Log(m)

	first, last := m.Advice[slices.IndexFunc(m.Advice, func(a advice.Advice) bool { return a.Command != "" })], m.Advice[len(m.Advice)-1]
	if first.Name != want.Name || first.DeletesData {
		promise.Broken(s.t, "the first command is not %s: %s", want.Name, m)
	}
	if last.Name != advice.ExcludeAtBootstrap.Name || !last.DeletesData || strings.Contains(last.Command, "ENTRY") {
		s.t.Errorf("the last advice is no complete and marked exclusion: %+v", last)
	}
	return first.Command
}
