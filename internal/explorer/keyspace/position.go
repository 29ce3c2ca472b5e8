package keyspace

import (
	"context"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// ReadPosition returns the timeline and the revision of the member that serves reads. It needs neither a quorum nor the
// permission to read a key.
func (c *Client) ReadPosition(ctx context.Context) (timeline etcd.ClusterID, revision int64, err error) {
	err = c.withFailover(ctx, func(ctx context.Context, m *member) error {
		ctx, cancel := context.WithTimeout(ctx, requestTimeout)
		defer cancel()

		status, err := pb.NewMaintenanceClient(m.ActiveConnection()).Status(ctx, &pb.StatusRequest{}, smallResponse)
		timeline, revision = etcd.ClusterID(status.GetHeader().GetClusterId()), status.GetHeader().GetRevision()
		return clientv3.ContextError(ctx, err)
	})
	return timeline, revision, err
}
