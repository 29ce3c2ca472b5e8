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

	"github.com/quorate/quorate/internal/backup/backupformat"
)

// TestFullStop verifies that in a hibernation and in a restore no member drains or hands over, and that the archive still gets the
// last write of clients that write until the end.
func TestFullStop(t *testing.T) {
	t.Parallel()
	s := newSite(t)
	s.apply(s.storeManifest("main", protectedByKeys), scheduleManifest("archive: {interval: 1m}"))
	s.createReadyCluster(s.name, 3, withStore("main"))
	s.waitForHealthy("archives every write")
	s.writeKeys("saved", 10)
	saved := s.backUp("saved")

	s.stopAllUnderLoad(func() { s.update(withHibernated(true)) })
	s.runPlugin("wake", s.name)
	s.waitForReady()
	s.waitForHealthy("archives every write")
	s.stopAllUnderLoad(func() { s.runPlugin("restore", s.name, "--backup", saved.Name, "--yes") })
}

// stopAllUnderLoad calls stop while a client of each member writes, and checks the members' logs and the archive.
func (s *site) stopAllUnderLoad(stop func()) {
	s.t.Helper()
	timeline := s.object().Status.ClusterID
	var members sync.WaitGroup
	var mu sync.Mutex
	var lastWrite int64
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
}
