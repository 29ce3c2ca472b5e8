package filter

import (
	"go.etcd.io/etcd/server/v3/etcdserver"
	"google.golang.org/grpc"

	"github.com/quorate/quorate/internal/member/filter/catchup"
	"github.com/quorate/quorate/internal/member/filter/etcdrpc"
)

// Reads says who serves the later pages of a list, and the watches that are behind.
type Reads int

const (
	// ReadsByMember is the default. See the packages paging and catchup.
	ReadsByMember Reads = iota
	// ReadsByEtcd leaves both to etcd's own code.
	ReadsByEtcd
	// ReadsInTinySteps is ReadsByMember with catchup.TinyLimits. Only tests choose it.
	ReadsInTinySteps
)

// database implements catchup.Database and paging.Database.
type database struct {
	Member
	etcd *etcdserver.EtcdServer
}

func (db database) Bounds() (compacted, current int64) {
	kv := db.etcd.KV()
	return kv.FirstRev(), kv.Rev()
}

func (f *Filter) newHistory() *catchup.History {
	if f.reads == ReadsInTinySteps {
		return catchup.NewHistory(f.database, catchup.TinyLimits(f.maxMessageBytes()))
	}
	return catchup.NewHistory(f.database, catchup.DefaultLimits(f.maxMessageBytes()))
}

// catchUpWatches returns next, except that the member itself serves the watches that are behind.
func (f *Filter) catchUpWatches(opening *request, next grpc.StreamHandler) grpc.StreamHandler {
	if opening.method != etcdrpc.WatchMethod || f.reads == ReadsByEtcd {
		return next
	}
	return func(srv any, client grpc.ServerStream) error {
		return f.history.Serve(client, opening.load.catchingUp, func(s grpc.ServerStream) error { return next(srv, s) })
	}
}
