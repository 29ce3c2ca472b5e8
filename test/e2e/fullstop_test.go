//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"io"
	"strings"
	"sync"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/test/tier"
)

// TestFullStop verifies that in a hibernation and in a restore no member drains or hands over, and that the archive still gets the
// last write of clients that write until the end.
func TestFullStop(t *testing.T) {
	tier.Declare(t, 101*tier.Seconds, tier.S3Server)
	t.Parallel()
	s := newSite(t)
	s.apply(s.storeManifest("main", protectedByKeys), scheduleManifest("archive: {interval: 1m}"))
	s.createReadyCluster(s.name, 3, withStore("main"))
	s.waitForHealthy("archives every write")
	s.writeKeys("saved", 10)
	saved := s.backUp("saved")

	var printed string
	lastWrite := s.stopAllUnderLoad(func() { printed = s.runPlugin("hibernate", s.name, "--yes") })
	h := s.object().Status.Hibernation
	if h == nil || h.Archive != v1alpha1.ArchiveComplete || h.Revision < lastWrite || h.ArchivedRevision != h.Revision {
		t.Fatalf("the last write has revision %d, and the status says %+v", lastWrite, h)
	}
	assertContains(t, printed, fmt.Sprintf("hibernated at revision %d. The store has every write", h.Revision))

	s.runPlugin("wake", s.name)
	if kept := s.waitForReady().Status.Hibernation; kept == nil || kept.Revision != h.Revision || kept.Archive != "" {
		t.Errorf("after the hibernation at revision %d, the status says %+v", h.Revision, kept)
	}
	s.waitForHealthy("archives every write")
	s.stopAllUnderLoad(func() { s.runPlugin("restore", s.name, "--backup", saved.Name, "--yes") })
}

// stopAllUnderLoad calls stop while a client of each member writes, and checks the members' logs and the archive. It returns the
// revision of the last acknowledged write.
func (s *site) stopAllUnderLoad(stop func()) (lastWrite int64) {
	s.t.Helper()
	timeline := s.object().Status.ClusterID
	var members sync.WaitGroup
	var mu sync.Mutex
	for _, member := range s.memberNames() {
		fromNow := &corev1.PodLogOptions{Follow: true, TailLines: new(int64)}
		log, err := testEnv.clientset.CoreV1().Pods(s.namespace.name).GetLogs(member, fromNow).Stream(longContext(s.t))
		must(s.t, err)
		c := s.dial(member)
		running, exited := context.WithCancel(s.t.Context())
		members.Go(func() {
			defer exited()
			defer func() { _ = log.Close() }()
			if text, _ := io.ReadAll(log); !strings.Contains(string(text), "all members stop") || strings.Contains(string(text), "leadership transfer starting") {
				s.t.Errorf("%s has drained or handed over:\n%s", member, text)
			}
		})
		members.Go(func() {
			for ; running.Err() == nil; time.Sleep(10 * time.Millisecond) {
				if put, err := c.Put(running, "last", member); err == nil && fmt.Sprintf("%x", put.Header.ClusterId) == timeline {
					mu.Lock()
					lastWrite = max(lastWrite, put.Header.Revision)
					mu.Unlock()
				}
			}
		})
	}
	stop()
	members.Wait()
	eventually(s.t, mediumTimeout, "the last write is archived", func(context.Context) error {
		keys := s.server.listKeys("main/" + backupformat.ArchiveDir(s.namespace.name, s.name) + timeline + "/")
		for _, key := range keys {
			if name, ok := backupformat.ParseSegmentKey(strings.TrimPrefix(key, "main/")); ok && lastWrite > 0 && name.Last >= lastWrite {
				return nil
			}
		}
		return fmt.Errorf("want revision %d in %v", lastWrite, keys)
	})
	return lastWrite
}

// TestHibernateWithoutStore verifies that a hibernation which waits for a store can be called off, and otherwise ends with what is missing.
func TestHibernateWithoutStore(t *testing.T) {
	tier.Declare(t, 61*tier.Seconds, tier.S3Server)
	t.Parallel()
	s := newSite(t)
	s.apply(s.storeManifest("main", protectedByKeys), scheduleManifest(archiveEverySecond))
	s.createReadyCluster(s.name, 3, withStore("main"))
	s.waitForHealthy("archives every write")
	archived := s.revision()
	s.waitForSegment(archived)

	s.server.reconfigure(withStoreDown(true))
	keys, client, pods := s.writeKeys("unarchived", 10), s.client(), s.pods()
	s.update(withHibernated(true))
	eventually(t, mediumTimeout, "writes are stopped", func(ctx context.Context) error {
		if _, err := client.Put(ctx, "probe", ""); err == nil || !strings.Contains(err.Error(), "writes are stopped") {
			return fmt.Errorf("a write has the result: %w", err)
		}
		return nil
	})

	s.update(withHibernated(false))
	s.waitForReady()
	_, err := client.Put(callContext(t), "probe", "")
	must(t, err)
	for name, pod := range s.pods() {
		if pod.UID != pods[name].UID || pod.DeletionTimestamp != nil {
			t.Errorf("%s was stopped", name)
		}
	}

	last := s.revision()
	assertContains(t, s.runPlugin("hibernate", s.name, "--yes"), fmt.Sprintf("The store may lack the writes after revision %d, of at least %d", archived, last))
	if h := s.object().Status.Hibernation; h.Archive != v1alpha1.ArchiveIncomplete || h.Revision != last || h.ArchivedRevision != archived {
		t.Errorf("the store has revision %d of %d, and the status says %+v", archived, last, h)
	}

	s.server.reconfigure(withStoreDown(false))
	s.runPlugin("wake", s.name)
	keys.verify()
	s.runPlugin("hibernate", s.name, "--yes")
	if h := s.object().Status.Hibernation; h.Archive != v1alpha1.ArchiveComplete || h.ArchivedRevision != last {
		t.Errorf("after another hibernation at revision %d, the status says %+v", last, h)
	}
}
