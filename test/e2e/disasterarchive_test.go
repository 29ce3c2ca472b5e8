//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/test/tier"
)

// archiveEverySecond is a field of the spec of a schedule.
const archiveEverySecond = "archive: {interval: 1s}"

// TestDisasterLosesSeconds verifies that the same manifests bring back writes that only the encrypted and signed archive has,
// each time that the namespace is lost.
func TestDisasterLosesSeconds(t *testing.T) {
	tier.Declare(t, 128*tier.Seconds, tier.S3Server)
	t.Parallel()
	s := newSite(t)
	manifests := []string{s.storeManifest("main", protectedByKeys), clusterManifest("storeName: main", continueFromStore), scheduleManifest(archiveEverySecond)}
	s.apply(manifests...)
	s.waitForReady()
	var earlier *keySet
	for _, name := range []string{"first", "second"} {
		s.waitForArchiveBase()
		keys := s.writeKeys(name, 10)
		revision := s.revision()
		s.waitForSegment(revision) // A real disaster gives the archiver no SIGTERM, so the test must not rely on its last segment.
		s.loseNamespace()
		s.apply(manifests...)
		restored := s.waitForReady().Status.Record.Bootstrap.Restore
		if restored == nil || restored.OriginUnchecked || restored.Reached == nil || !restored.Reached.FromArchive || restored.Reached.Revision != revision {
			t.Errorf("the %s recovery is %+v, want revision %d from the archive", name, restored, revision)
		}
		s.waitForEvent("BeginBootstrap", fmt.Sprintf("(revision %d)", revision))
		s.assertRestored(keys, revision)
		if earlier != nil {
			earlier.verifyWith(s.client())
		}
		earlier = keys
	}
}

// TestDisasterAfterRestore verifies that a disaster between a restore and its first backup neither loses the later writes nor
// brings back the mistake that the restore has undone. A quota stands in for a first backup that takes long.
func TestDisasterAfterRestore(t *testing.T) {
	tier.Declare(t, 130*tier.Seconds, tier.S3Server)
	t.Parallel()
	s := newSite(t)
	manifests := []string{s.storeManifest("main", protectedByKeys), clusterManifest("storeName: main", continueFromStore), scheduleManifest(archiveEverySecond)}
	s.apply(manifests...)
	s.waitForReady()
	s.waitForArchiveBase()
	precious := s.writeKeys("precious", 10)
	good := s.revision()
	s.writeKeys("mistake", 3)
	s.waitForSegment(s.revision())
	s.backUp("with-mistake")

	s.runKubectl("create", "quota", "no-backups", "--hard=count/etcdbackups.etcd.quorate.dev=0")
	s.waitForField("0", "quota/no-backups", `{.status.hard.count/etcdbackups\.etcd\.quorate\.dev}`)
	s.runPlugin("restore", "demo", "--revision", strconv.FormatInt(good, 10), "--yes")
	fork := s.waitForReady().Status.ClusterID
	later := s.writeKeys("later", 10)
	revision := s.revision()
	s.waitForSegmentWithin(longTimeout, revision) // The archiver of the new timeline may not have started yet.

	s.loseNamespace()
	listing := s.runPlugin("backups", "-f", s.writeManifests(manifests...))
	if assertContains(t, listing, fmt.Sprintf("revision %d)", revision)); strings.Contains(listing, "No operator has reported") {
		t.Errorf("the Job lacks the operator's settings:\n%s", listing)
	}
	s.apply(manifests...)
	if got := s.waitForReady().Status.Timeline; got.Ancestors[0] != fork || got.ForkRevision != revision {
		t.Errorf("the recovery has the timeline %+v, want one that continues revision %d of %s", got, revision, fork)
	}
	s.assertData(precious, "mistake")
	later.verifyWith(s.client())
	s.waitForHealthy()
}

// waitForArchiveBase waits until the archiver runs, and has a backup to which its segments apply.
func (s *site) waitForArchiveBase() {
	s.t.Helper()
	s.waitForField("True", "etcdbackupschedule/rare", `{.status.conditions[?(@.type=="Archiving")].status}`)
}

// waitForField waits until a JSONPath of the object KIND/NAME has the wanted value.
func (s *site) waitForField(want, object, jsonPath string) {
	s.t.Helper()
	eventually(s.t, longTimeout, object+" reports "+want, func(context.Context) error {
		got, status, _ := strings.Cut(s.runKubectl("get", object, "-o", "jsonpath="+jsonPath+"|{.status}"), "|")
		if got != want {
			return fmt.Errorf("its status is %s", status)
		}
		return nil
	})
}

// waitForSegment waits until the store main has a segment with the revision. Its timeout allows for a busy machine, but not for the
// minute after which an idle cluster gets a segment anyway.
func (s *site) waitForSegment(revision int64) {
	s.t.Helper()
	s.waitForSegmentWithin(20*time.Second, revision)
}

func (s *site) waitForSegmentWithin(timeout time.Duration, revision int64) {
	s.t.Helper()
	eventually(s.t, timeout, "the write is archived", func(context.Context) error {
		keys := s.server.listKeys("main/" + backupformat.ArchiveDir(s.namespace.name, s.name))
		for _, key := range keys {
			if name, ok := backupformat.ParseSegmentKey(strings.TrimPrefix(key, "main/")); ok && name.Last >= revision {
				return nil
			}
		}
		return fmt.Errorf("want revision %d in %v", revision, keys)
	})
}
