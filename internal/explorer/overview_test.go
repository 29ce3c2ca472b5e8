package explorer

import (
	"context"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/explorer/clusterstatus"
	"github.com/quorate/quorate/internal/explorer/health"
	"github.com/quorate/quorate/internal/explorer/keyspace"
)

// TestHealthFindsNewMembers verifies that the explorer reconnects to an EtcdCluster whose member started after the
// first connection, and that requests share samples meanwhile.
func TestHealthFindsNewMembers(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("waits for minReconnectInterval")
	}
	target, etcd, _ := startCluster(t, "a", "b")
	running := 0
	target.Connect = func(ctx context.Context) (*keyspace.Client, error) {
		running = min(2, running+1)
		return keyspace.Open(ctx, keyspace.Target{Endpoints: etcd.Endpoints()[:running]})
	}
	target.ReadClusterStatus = func(context.Context) clusterstatus.Status { return clusterstatus.Status{} }
	b := startAndSignIn(t, &LocalServer{Targets: []ResolvedTarget{target}})
	start, sampleTimes := time.Now(), map[int64]bool{}
	for ; ; time.Sleep(100 * time.Millisecond) {
		sample := getJSON[HealthSample](b, "health")
		if sample.Members[1].State == health.Healthy {
			break
		}
		if sampleTimes[sample.Time.UnixNano()] = true; time.Since(start) > time.Minute {
			t.Fatalf("got %+v", sample)
		}
	}
	if limit := int(time.Since(start)/sampleLifetime) + 1; len(sampleTimes) > limit {
		t.Errorf("got %d samples, want at most %d", len(sampleTimes), limit)
	}
}
