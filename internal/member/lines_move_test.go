//go:build lines && !etcd35 && !etcd36

package member

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/test/promise"
	"github.com/quorate/quorate/test/realetcd"
)

// startPlainEtcd starts three members of a release line without Quorate. It returns a client of root, who has a password.
func startPlainEtcd(t *testing.T, line string) *clientv3.Client {
	config := clientv3.Config{Logger: zap.NewNop()}
	connect := func() *clientv3.Client {
		c, err := clientv3.New(config)
		must(t, err)
		t.Cleanup(func() { _ = c.Close() })
		return c
	}
	if line == "3.4" {
		c, _ := realetcd.StartCluster34(t, "a", "b", "c")
		config.Endpoints = c.Endpoints()
	} else {
		for _, p := range realetcd.StartProcessesOf(t, filepath.Join(os.Getenv(binariesDirEnv), line+".etcd"), "", "a", "b", "c") {
			config.Endpoints = append(config.Endpoints, p.ClientURL)
		}
	}
	realetcd.EnableAuthWithReader(t, connect(), "reader", "/")
	config.Username, config.Password = "root", realetcd.Password
	return connect()
}

// TestLinesMove moves a plain etcd of each release line with the program of the Job. Its history and its leases continue.
func TestLinesMove(t *testing.T) {
	for _, c := range []struct{ from, to, refusedBy string }{{"3.4", "3.5", "3.6"}, {"3.5", "3.5", "3.7"}, {"3.5", "3.6", ""}, {"3.6", "3.7", "3.5"}} {
		t.Run(c.from+" to "+c.to, func(t *testing.T) {
			source := startPlainEtcd(t, c.from)
			lease, err := source.Grant(t.Context(), 600)
			must(t, err)
			first, err := source.Put(t.Context(), "k", "first", clientv3.WithLease(lease.ID))
			must(t, err)
			newRequest := func(target *processCluster) backupformat.Request {
				r := target.newSendRequest(map[string][]byte{
					"endpoints": []byte(strings.Join(source.Endpoints(), ",")), "username": []byte("root"), "password": []byte(realetcd.Password),
				})
				r.Paths.Source, r.Source.SecretName, r.Send.Fence = r.Paths.Control, "old", ownFence
				return r
			}
			target := newProcessCluster(t, c.to)
			request := newRequest(target)
			var job sync.WaitGroup
			t.Cleanup(job.Wait)
			job.Go(func() {
				if result := runJob(t, request); result.Reason != "" {
					t.Errorf("the Job has failed: %+v", result)
				}
			})
			waitFor(t, "the rehearsal", func() bool {
				return !slices.ContainsFunc(target.pods, func(p *pod) bool { s := p.report().Snapshot; return s == nil || s.State != memberapi.SnapshotStaged })
			})
			last, err := source.Put(t.Context(), "k", "last", clientv3.WithLease(lease.ID))
			must(t, err)
			must(t, raiseFence(t, source, ownFence))
			job.Wait()
			startMoved(t, target.pods)
			requireFenced(t, ownFence, target.pods[0])
			openMoved(t, target.pods)

			moved := target.pods[0].etcd()
			if revision := putKey(t, moved, "other", "v"); revision != last.Header.Revision+1 {
				promise.Broken(t, "revision %d follows %d", revision, last.Header.Revision)
			}
			if old := <-moved.Watch(t.Context(), "k", clientv3.WithRev(first.Header.Revision)); len(old.Events) != 2 {
				promise.Broken(t, "a watch from the revision of the source got %+v", old)
			}
			if left, err := moved.TimeToLive(t.Context(), lease.ID, clientv3.WithAttachedKeys()); err != nil || left.TTL < 590 || len(left.Keys) != 1 {
				t.Errorf("the lease is %+v: %v", left, err)
			}
			if c.refusedBy != "" {
				if result := runJob(t, newRequest(newProcessCluster(t, c.refusedBy))); result.Reason != backupformat.SnapshotRefused {
					t.Errorf("etcd %s: %+v", c.refusedBy, result)
				}
			}
		})
	}
}
