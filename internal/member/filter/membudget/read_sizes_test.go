package membudget

import (
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
)

func TestReadEstimates(t *testing.T) {
	db := Database{BytesInUse: 1000 * mib, PutBytes: 5 * mib, MaxValueBytes: mib}
	all, written, received := 2*db.BytesInUse, db, db
	written.PutBytes += 100 * mib
	received.BytesInUse += 100 * mib

	list := func(key string, limit, revision int64) *pb.RangeRequest {
		return &pb.RangeRequest{Key: []byte(key), RangeEnd: []byte("z"), Limit: limit, Revision: revision}
	}
	sorted, keysOnly := list("a", 1, 0), list("a", 0, 0)
	sorted.SortTarget, keysOnly.KeysOnly = pb.RangeRequest_CREATE, true

	sizes, page := &ReadSizes{}, &pb.RangeResponse{Header: &pb.ResponseHeader{Revision: 7}, Kvs: []*mvccpb.KeyValue{{Key: []byte("m")}}, More: true, Count: 11}
	for name, c := range map[string]struct {
		remembered, read *pb.RangeRequest
		now              Database
		want             int64
	}{
		"an unknown list":                       {list("b", 0, 0), list("a", 0, 0), db, all},
		"an unknown page":                       {list("b", 0, 0), list("a", 10, 0), db, 20 * mib},
		"an unknown page that is sorted":        {list("b", 0, 0), sorted, db, all},
		"a known list":                          {list("a", 0, 0), list("a", 0, 0), db, 1000},
		"a list after puts":                     {list("a", 0, 0), list("a", 0, 0), written, 1000 + 200*mib},
		"a list after a snapshot":               {list("a", 0, 0), list("a", 0, 0), received, 1000 + 200*mib},
		"a list of the past":                    {list("a", 0, 0), list("a", 0, 3), db, all},
		"the next page":                         {list("a", 500, 0), list("m\x00", 500, 7), db, 1000},
		"a sorted page, which reads the others": {sorted, sorted, db, 1000 + 10*mib},
		"keys, whose values etcd reads too":     {keysOnly, keysOnly, db, 1000 + mib},
	} {
		*sizes = ReadSizes{}
		page.More = c.remembered.Limit > 0
		sizes.Remember(c.remembered, page, 1000, db)
		if got := sizes.Estimate(c.read, c.now); got != c.want {
			t.Errorf("%s: got %d, want %d", name, got, c.want)
		}
	}
}
