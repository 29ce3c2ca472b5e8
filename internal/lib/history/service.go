package history

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"strings"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

const (
	// Method takes a RangeRequest, so that etcd's permissions for a range apply. It returns a Page as JSON in a BytesValue.
	Method = "/quorate.History/ListChanges"

	maxResponseBytes = 2 << 20
)

// Register makes server answer Method with list, behind the server's interceptors.
func Register(server *grpc.Server, list func(context.Context, *pb.RangeRequest) (Page, error)) {
	registerMethod(server, Method, func(ctx context.Context, request *pb.RangeRequest) (any, error) { return list(ctx, request) })
}

// registerMethod adds a service with one method, which responds with the result of answer as JSON in a BytesValue.
func registerMethod[Request any](server *grpc.Server, method string, answer func(context.Context, *Request) (any, error)) {
	serviceName, methodName, _ := strings.Cut(method[1:], "/")
	serve := func(ctx context.Context, request any) (any, error) {
		result, err := answer(ctx, request.(*Request))
		if err != nil {
			return nil, err
		}
		encoded, err := json.Marshal(result)
		return wrapperspb.Bytes(encoded), err
	}
	handler := func(_ any, ctx context.Context, decode func(any) error, intercept grpc.UnaryServerInterceptor) (any, error) {
		request := new(Request)
		if err := decode(request); err != nil {
			return nil, err
		}
		if intercept == nil {
			return serve(ctx, request)
		}
		return intercept(ctx, request, &grpc.UnaryServerInfo{FullMethod: method}, serve)
	}
	server.RegisterService(&grpc.ServiceDesc{ServiceName: serviceName, Methods: []grpc.MethodDesc{{MethodName: methodName, Handler: handler}}}, nil)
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
