package explorer

import (
	"fmt"
	"strings"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// TestUsageScanHasOneRevision changes etcd after the first report of a scan.
func TestUsageScanHasOneRevision(t *testing.T) {
	t.Parallel()
	target, etcd, _ := startCluster(t, "a")
	const keys = 4000
	for start := 0; start < keys; start += 100 {
		var puts []clientv3.Op
		for i := range 100 {
			puts = append(puts, clientv3.OpPut(fmt.Sprintf("a/%04d", start+i), "1234"))
		}
		_, err := etcd.Txn(t.Context()).Then(puts...).Commit()
		must(t, err)
	}
	client, err := target.Connect(t.Context())
	must(t, err)
	defer client.Close()
	scan := func(change func()) (last UsageReport, err error) {
		err = ScanUsage(t.Context(), client, "a/", func(report UsageReport) error {
			if last.Revision == 0 {
				change()
			}
			last = report
			return nil
		})
		return last, err
	}

	last, err := scan(func() {
		_, err := etcd.Compact(t.Context(), putKey(t, etcd, "b", ""))
		must(t, err)
	})
	want := fmt.Sprintf("only %d of 4000 keys. Nothing was written.", last.Keys)
	if err == nil || toAPIError(err).Code != CodeCompacted || !strings.Contains(err.Error(), want) || last.Complete || last.Keys == 0 {
		t.Errorf("after a compaction: got %+v, complete %t, and the error %v", last.Sum, last.Complete, err)
	}

	last, err = scan(func() { putKey(t, etcd, "a/3999", "a longer value"); putKey(t, etcd, "a/new", "") })
	if err != nil || !last.Complete || last.Keys != keys || last.Bytes != 10*keys {
		t.Errorf("after writes: got %+v, complete %t, and the error %v", last.Sum, last.Complete, err)
	}
}
