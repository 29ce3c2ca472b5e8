package archived

import (
	"context"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/backup/query"
	"github.com/quorate/quorate/internal/plugin/plugintest"
	"github.com/quorate/quorate/test/realarchive"
	"github.com/quorate/quorate/test/realetcd"
)

// archiveNewCluster returns the archive of a new cluster, whose revision 2 wrote value.
func archiveNewCluster(t *testing.T, dir, value string) *realarchive.Archive {
	etcd, err := clientv3.New(clientv3.Config{Endpoints: []string{realetcd.StartCluster(t, "demo-0")[0].ClientURL}})
	plugintest.Must(t, err)
	t.Cleanup(func() { _ = etcd.Close() })

	stored := realarchive.New(t, etcd, dir, "prod", time.Now().Add(-time.Hour))
	stored.Begin(value)
	_, err = etcd.Put(t.Context(), "key", value)
	plugintest.Must(t, err)
	stored.Mark(time.Second)
	stored.StoreSegment()
	return stored
}

// TestFollowsTimeline replaces a cluster with one that has the same revisions. Its status changes later than etcd.
func TestFollowsTimeline(t *testing.T) {
	dir := t.TempDir()
	former, next := archiveNewCluster(t, dir, "former"), archiveNewCluster(t, dir, "next")
	inStatus, starts := former, 0
	archive := New(func(ctx context.Context) (*query.Client, error) {
		starts++
		return inStatus.StartQueries(ctx)
	})
	defer archive.Close()
	read := func() string {
		keys, err := archive.Open(t.Context(), 2, func(string) {})
		if err != nil {
			return err.Error()
		}
		kv, err := keys.Get(t.Context(), "key", 0)
		plugintest.Must(t, err)
		return kv.Value
	}

	for range 2 {
		archive.Follow(former.Timeline.ID)
		_, err := archive.Connect(t.Context())
		if got := read(); got != "former" || starts != 1 || err != nil {
			t.Errorf("on one timeline, got %q and %v after %d starts", got, err, starts)
		}
	}

	archive.Follow(next.Timeline.ID)
	if got := read(); !strings.Contains(got, "etcd serves the timeline "+next.Timeline.ID.String()) {
		t.Errorf("before the status has the new timeline, got %q", got)
	}

	inStatus = next
	if got := read(); got != "next" {
		t.Errorf("on the new timeline, got %q", got)
	}
}
