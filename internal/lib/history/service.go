package history

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/types/known/wrapperspb"

	"github.com/quorate/quorate/internal/lib/grpcjson"
)

const (
	// Method takes a RangeRequest, so that etcd's permissions for a range apply. It returns a Page as JSON in a BytesValue.
	Method = "/quorate.History/ListChanges"

	maxResponseBytes = 2 << 20
)

// Register makes server answer Method with list, behind the server's interceptors.
func Register(server *grpc.Server, list func(context.Context, *pb.RangeRequest) (Page, error)) {
	grpcjson.Register(server, Method, func(ctx context.Context, request *pb.RangeRequest) (any, error) { return list(ctx, request) })
}

var errInvalidPage = errors.New("the member returned an invalid list of changes")

// List calls Method, and checks that the answer is bounded and makes progress. Plain etcd fails with codes.Unimplemented.
func List(ctx context.Context, conn grpc.ClientConnInterface, request *pb.RangeRequest) (Page, error) {
	response := &wrapperspb.BytesValue{}
	if err := conn.Invoke(ctx, Method, request, response, grpc.MaxCallRecvMsgSize(maxResponseBytes)); err != nil {
		return Page{}, err
	}
	const maxFieldsPerChange = 5
	var page Page
	if bytes.Count(response.Value, []byte(",")) > (maxChanges+1)*maxFieldsPerChange || json.Unmarshal(response.Value, &page) != nil ||
		request.Revision > 0 && page.Last != request.Revision || !page.IsComplete() && (page.First > page.Last || page.First <= 1) {
		return Page{}, errInvalidPage
	}
	return page, nil
}
