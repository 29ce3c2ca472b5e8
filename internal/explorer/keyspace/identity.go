package keyspace

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/metadata"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// Identity tells which cluster a Client is connected to.
type Identity struct {
	ClusterID etcd.ClusterID
	// IsQuorate is true if Quorate runs the cluster, in any Kubernetes.
	IsQuorate bool
}

// Identify asks the active member for the identity of its cluster.
func (c *Client) Identify(ctx context.Context) (Identity, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	var header metadata.MD
	conn := c.members[c.activeIndex.Load()].ActiveConnection()
	status, err := etcdserverpb.NewMaintenanceClient(conn).Status(ctx, &etcdserverpb.StatusRequest{}, grpc.Header(&header))
	if err != nil {
		return Identity{}, fmt.Errorf("get etcd's status: %w", rpctypes.Error(err))
	}
	return Identity{etcd.ClusterID(status.Header.GetClusterId()), len(header.Get(etcd.QuorateMetadataKey)) > 0}, nil
}

// CommittedRevision returns a revision that includes every acknowledged write. It needs quorum.
func (c *Client) CommittedRevision(ctx context.Context) (int64, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	response, err := c.clusterClient.Get(ctx, "any", clientv3.WithCountOnly())
	if err != nil {
		return 0, fmt.Errorf("get etcd's revision: %w", err)
	}
	return response.Header.GetRevision(), nil
}

// HasKubernetesObject reports whether the cluster stores an object that was just written. path is /RESOURCE/NAMESPACE/NAME, and
// revision its resourceVersion. The write at that revision shows the object under any --etcd-prefix, and without a scan.
func (c *Client) HasKubernetesObject(ctx context.Context, path string, revision int64) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, 6*requestTimeout) // A watch begins with a batch of up to 1,000 revisions.
	defer cancel()
	usual, err := c.clusterClient.Get(ctx, "/registry"+path, clientv3.WithCountOnly())
	if err != nil {
		return false, fmt.Errorf("look for a Kubernetes object: %w", err)
	}
	if usual.Count > 0 || revision < 2 || revision > usual.Header.GetRevision() { // The first write has revision 2.
		return usual.Count > 0, nil
	}
	response := <-c.clusterClient.Watch(ctx, "", clientv3.WithPrefix(), clientv3.WithRev(revision))
	if len(response.Events) == 0 && response.CompactRevision == 0 {
		return false, fmt.Errorf("read the write at revision %d: %w", revision, cmp.Or(response.Err(), ctx.Err(), errors.New("the watch has ended")))
	}
	return slices.ContainsFunc(response.Events, func(e *clientv3.Event) bool { return bytes.HasSuffix(e.Kv.GetKey(), []byte(path)) }), nil
}
