package undo

import (
	"fmt"
	"maps"
	"strings"
	"sync"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/plugintest"
	"github.com/quorate/quorate/test/realetcd"
)

// TestRevertOfMostKeys deletes keys that take more than half of the quota, and follows both ways that the refusal names.
func TestRevertOfMostKeys(t *testing.T) {
	t.Parallel()
	for _, way := range []string{"spec.etcd.quotaBackend to 24Mi", "--force"} {
		t.Run(way, func(t *testing.T) {
			member, dir := realetcd.New(t, "a"), t.TempDir()
			start := func(quota int64) {
				member.Close()
				member.QuotaBytes = quota
				member.Start(t, dir, "new", "a="+member.PeerURL)
			}
			start(8 << 20)
			client, err := clientv3.New(clientv3.Config{Endpoints: []string{member.ClientURL}})
			plugintest.Must(t, err)
			defer client.Close()
			e := etcdUnderTest{client, t}
			for i := range 49 {
				e.do(clientv3.OpPut(fmt.Sprint("/o/", i), fmt.Sprint(i, strings.Repeat("v", 100_000))))
			}
			want, deletion := e.dump(), e.do(clientv3.OpDelete("/o/", clientv3.WithPrefix()))
			plugintest.Must(t, member.Server.Backend().Defrag()) // for sizes that do not depend on the timing of commits
			revert := fmt.Sprint("revert --prefix /o/ --revision ", deletion-1)
			e.run(exit.Stalled, revert, "nothing was written", way)
			e.requireKeys(map[string]string{})

			if way == "--force" {
				var operator sync.WaitGroup
				operator.Go(func() { e.recoverFromAlarm(deletion) })
				t.Cleanup(operator.Wait)
				e.run(exit.OK, revert+" --force", "Do not interrupt", "Wrote 49 keys.")
			} else {
				start(24 << 20)
				e.run(exit.OK, revert, "Wrote 49 keys.")
			}
			if got := e.dump(); !maps.Equal(got, want) {
				t.Errorf("%d of %d keys are back, or their values differ", len(got), len(want))
			}
		})
	}
}

// recoverFromAlarm plays the operator until the test ends. Whatever fails is repeated while the alarm lasts.
func (e etcdUnderTest) recoverFromAlarm(revision int64) {
	for ctx := e.t.Context(); ctx.Err() == nil; time.Sleep(20 * time.Millisecond) {
		if response, err := e.AlarmList(ctx); err == nil && len(response.Alarms) > 0 {
			_, _ = e.Compact(ctx, revision, clientv3.WithCompactPhysical())
			_, _ = e.Defragment(ctx, e.Endpoints()[0])
			_, _ = e.AlarmDisarm(ctx, &clientv3.AlarmMember{})
		}
	}
}
