package member

import (
	"testing"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
)

func putHugeValue(p *pod, size int) error {
	_, err := etcdserverpb.NewKVClient(p.etcd().ActiveConnection()).Put(p.t.Context(), &etcdserverpb.PutRequest{Key: []byte("huge"), Value: make([]byte, size)})
	return err
}

// TestLargestRequest verifies that a request at the API's limit, which exceeds a WAL segment, is replicated and replayed.
func TestLargestRequest(t *testing.T) {
	if testing.Short() {
		t.Skip("writes 64 MiB on three members")
	}
	pods := newFormedCluster(t, 3, withSettings("max-request-bytes=67108864", "election-timeout=5000"))
	must(t, putHugeValue(pods[0], 64<<20-1024))
	putKey(t, pods[2].etcd(), "k", "v")
	pods[2].restart()
	awaitReady(pods...)
	if got, err := pods[2].etcd().Get(t.Context(), "huge", clientv3.WithCountOnly()); err != nil || got.Count != 1 {
		t.Errorf("got %v, %v", got, err)
	}
}
