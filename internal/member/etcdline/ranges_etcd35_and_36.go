//go:build etcd35 || etcd36

package etcdline

import (
	"context"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/server/v3/etcdserver"
)

// DeleteEvent is the type of an event that deletes its key.
const DeleteEvent = mvccpb.DELETE

// RangeWithoutCount is nil, because these releases count every range to its end.
var RangeWithoutCount func(context.Context, *etcdserver.EtcdServer, *pb.RangeRequest) (*pb.RangeResponse, error)

// describeLoad returns how etcd loads the keys for a list, and whether it stops at the list's limit.
func describeLoad(read *pb.RangeRequest) (_ rangeOptions, stopsAtLimit bool) {
	isFiltered := read.MinModRevision|read.MaxModRevision|read.MinCreateRevision|read.MaxCreateRevision != 0
	return rangeOptions{Rev: read.Revision}, read.SortOrder == pb.RangeRequest_NONE && !isFiltered
}

func keyValueAt(keys []mvccpb.KeyValue, i int) *mvccpb.KeyValue { return &keys[i] }
