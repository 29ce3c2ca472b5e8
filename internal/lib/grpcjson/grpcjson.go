// Package grpcjson serves the gRPC methods that Quorate adds to etcd's client port. They respond with JSON in a BytesValue, so they need
// no generated code, and work with the protobuf library of each etcd release.
package grpcjson

import (
	"context"
	"encoding/json"
	"strings"

	"google.golang.org/grpc"
	"google.golang.org/protobuf/types/known/wrapperspb"
)

// Register adds a service with one method, which runs behind the server's interceptors. method has the form /SERVICE/METHOD.
func Register[Request any](server *grpc.Server, method string, answer func(context.Context, *Request) (any, error)) {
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

	serviceName, methodName, _ := strings.Cut(method[1:], "/")
	server.RegisterService(&grpc.ServiceDesc{ServiceName: serviceName, Methods: []grpc.MethodDesc{{MethodName: methodName, Handler: handler}}}, nil)
}
