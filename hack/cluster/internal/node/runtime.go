package node

import (
	"context"
	"os"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/quorate/quorate/hack/cluster/internal/config"
	"github.com/quorate/quorate/hack/cluster/internal/run"
	"github.com/quorate/quorate/hack/cluster/internal/state"
)

// checkCRI sends the CRI Version request that a kubelet sends at startup. containerd serves its other APIs before CRI
// has loaded its pods, and a kubelet exits if this request fails. An empty message is a valid request.
func checkCRI(ctx context.Context, socket string) error {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	connection, err := grpc.NewClient("unix://"+socket, grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		return err
	}
	defer connection.Close()
	return connection.Invoke(ctx, "/runtime.v1.RuntimeService/Version", &emptypb.Empty{}, &emptypb.Empty{})
}

// writeRuntimeSpec writes the spec from which the node's containerd derives that of each container.
func writeRuntimeSpec(ctx context.Context, l state.NodeLayout) error {
	defaultSpec, err := run.Output(ctx, "ctr", "oci", "spec")
	if err != nil {
		return err
	}
	spec, err := config.RenderRuntimeSpec([]byte(defaultSpec))
	if err != nil {
		return err
	}
	return os.WriteFile(l.Path(config.RuntimeSpecFile), spec, 0o600)
}
