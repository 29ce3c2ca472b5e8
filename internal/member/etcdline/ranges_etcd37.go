//go:build !etcd35 && !etcd36

package etcdline

import (
	"cmp"
	"context"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"go.etcd.io/etcd/server/v3/auth"
	"go.etcd.io/etcd/server/v3/etcdserver"
	"go.etcd.io/etcd/server/v3/etcdserver/txn"
)

// DeleteEvent is the type of an event that deletes its key.
const DeleteEvent = mvccpb.Event_DELETE

var requestDuration = FindMetric(prometheus.NewHistogramVec(prometheus.HistogramOpts{
	Name: "etcd_server_request_duration_seconds", Help: "Response latency distribution in seconds for each type.",
}, []string{"type", "success"}))

// RangeWithoutCount is a serializable EtcdServer.Range that stops at its limit, so Count is not valid. The header has only a
// revision. It is nil before etcd 3.7.
var RangeWithoutCount = func(ctx context.Context, s *etcdserver.EtcdServer, read *pb.RangeRequest) (*pb.RangeResponse, error) {
	start := time.Now()
	response, _, err := txn.Range(ctx, s.Logger(), s.KV(), read, false)
	if err != nil {
		return nil, err
	}

	// This comes last, so that a permission that was revoked before the read counts.
	caller, err := s.AuthInfoFromCtx(ctx)
	if err != nil {
		return nil, err
	}
	if err := s.AuthStore().IsRangePermitted(cmp.Or(caller, &auth.AuthInfo{}), read.Key, read.RangeEnd); err != nil {
		return nil, err
	}

	txn.WarnOfExpensiveReadOnlyRangeRequest(s.Logger(), s.Cfg.WarningApplyDuration, start, read, response, nil)
	requestDuration.WithLabelValues("Range", "true").Observe(time.Since(start).Seconds())
	return response, nil
}

// describeLoad returns how etcd loads the keys for a list, and whether it stops at the list's limit.
func describeLoad(read *pb.RangeRequest) (_ rangeOptions, stopsAtLimit bool) {
	options := rangeOptions{Rev: read.Revision, FastKeysOnly: read.KeysOnly && read.SortTarget != pb.RangeRequest_VALUE}
	return options, txn.IsDefaultOrdering(read.SortTarget, read.SortOrder) && !txn.HasRevisionFilters(read)
}

func keyValueAt(keys []*mvccpb.KeyValue, i int) *mvccpb.KeyValue { return keys[i] }
