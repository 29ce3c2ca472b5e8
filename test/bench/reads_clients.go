package main

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"net/http"
	"strings"
	"sync/atomic"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"golang.org/x/sync/errgroup"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/metadata"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/proto"
)

// readerConnections is the number of gRPC connections over which a reader spreads its streams.
const readerConnections = 50

// reader is a client of one protocol. Each watch has its own stream, which ends with its context.
type reader interface {
	// connect opens the connections for this many streams.
	connect(ctx context.Context, streams int) error
	list(context.Context, *pb.RangeRequest) (listedPage, error)
	// watch returns once the watch is created.
	watch(context.Context, *pb.WatchCreateRequest) (eventStream, error)
}

type listedPage struct {
	keys            int
	lastKey         []byte
	count, revision int64
}

// eventStream returns the number of events in the next response.
type eventStream func() (int, error)

func (next eventStream) read(events int) error {
	for events > 0 {
		count, err := next()
		if err != nil {
			return err
		}
		events -= count
	}
	if events < 0 {
		return fmt.Errorf("a watch has %d events too many", -events)
	}
	return nil
}

// withToken makes the requests in a context those of a user, unless the token is empty.
func withToken(ctx context.Context, token string) context.Context {
	if token == "" {
		return ctx
	}
	return metadata.AppendToOutgoingContext(ctx, rpctypes.TokenFieldNameGRPC, token)
}

func (c *servedCluster) newReader(protocol string) (_ reader, closeReader func(), _ error) {
	config, err := loadClientTLS(c.dir)
	if err != nil {
		return nil, nil, err
	}
	if protocol == "json" {
		config.NextProtos = nil
		client := &http.Client{Transport: &http.Transport{TLSClientConfig: config, MaxIdleConnsPerHost: prefixWatchers}}
		return jsonReader{client, c.httpURL}, client.CloseIdleConnections, nil
	}

	r := &grpcReader{}
	for range readerConnections {
		conn, err := grpc.NewClient(strings.TrimPrefix(c.Endpoints()[0], "https://"), grpc.WithNoProxy(),
			grpc.WithTransportCredentials(credentials.NewTLS(config)), grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(math.MaxInt32)))
		if err != nil {
			r.close()
			return nil, nil, err
		}
		r.conns = append(r.conns, conn)
	}
	return r, r.close, nil
}

type grpcReader struct {
	conns   []*grpc.ClientConn
	streams atomic.Int64
}

func (r *grpcReader) close() {
	for _, conn := range r.conns {
		_ = conn.Close()
	}
}

func (r *grpcReader) connect(ctx context.Context, _ int) error {
	for _, conn := range r.conns {
		if _, err := pb.NewKVClient(conn).Range(ctx, &pb.RangeRequest{Key: []byte("/")}); err != nil {
			return err
		}
	}
	return nil
}

func (r *grpcReader) list(ctx context.Context, read *pb.RangeRequest) (listedPage, error) {
	page, err := pb.NewKVClient(r.conns[0]).Range(ctx, read)
	if err != nil || len(page.Kvs) == 0 {
		return listedPage{}, err
	}
	return listedPage{keys: len(page.Kvs), lastKey: page.Kvs[len(page.Kvs)-1].Key, count: page.Count, revision: page.Header.Revision}, nil
}

func (r *grpcReader) watch(ctx context.Context, create *pb.WatchCreateRequest) (eventStream, error) {
	stream, err := pb.NewWatchClient(r.conns[r.streams.Add(1)%readerConnections]).Watch(ctx)
	if err != nil {
		return nil, err
	}
	if err := stream.Send(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: create}}); err != nil {
		return nil, err
	}

	next := func() (int, error) {
		response, err := stream.Recv()
		if response.GetCanceled() {
			return 0, errors.New("the watch is canceled: " + response.CancelReason)
		}
		return len(response.GetEvents()), err
	}
	_, err = next()
	return next, err
}

type jsonReader struct {
	*http.Client
	url string
}

type jsonKeyValue struct{ Key, Value []byte }

func (r jsonReader) post(ctx context.Context, path string, message proto.Message) (io.ReadCloser, error) {
	body, err := protojson.MarshalOptions{UseProtoNames: true}.Marshal(message)
	if err != nil {
		return nil, err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, r.url+path, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	if outgoing, _ := metadata.FromOutgoingContext(ctx); len(outgoing) > 0 {
		request.Header["Authorization"] = outgoing[rpctypes.TokenFieldNameGRPC]
	}

	response, err := r.Do(request)
	if err != nil {
		return nil, err
	}
	if response.StatusCode != http.StatusOK {
		return nil, errors.Join(errors.New(response.Status), response.Body.Close())
	}
	return response.Body, nil
}

// connect holds all responses at once, so that each needs a connection.
func (r jsonReader) connect(ctx context.Context, streams int) error {
	var bodies []io.ReadCloser
	for range streams {
		body, err := r.post(ctx, "/v3/kv/range", &pb.RangeRequest{Key: []byte("/")})
		if err != nil {
			return err
		}
		bodies = append(bodies, body)
	}

	var readers errgroup.Group
	for _, body := range bodies {
		readers.Go(func() error {
			_, err := io.Copy(io.Discard, body)
			return errors.Join(err, body.Close())
		})
	}
	return readers.Wait()
}

func (r jsonReader) list(ctx context.Context, read *pb.RangeRequest) (listedPage, error) {
	body, err := r.post(ctx, "/v3/kv/range", read)
	if err != nil {
		return listedPage{}, err
	}
	text, err := io.ReadAll(body)
	if err := errors.Join(err, body.Close()); err != nil {
		return listedPage{}, err
	}

	var page struct {
		Header struct {
			Revision int64 `json:",string"`
		}
		Kvs   []jsonKeyValue
		Count int64 `json:",string"`
	}
	if err := json.Unmarshal(text, &page); err != nil || len(page.Kvs) == 0 {
		return listedPage{}, err
	}
	return listedPage{keys: len(page.Kvs), lastKey: page.Kvs[len(page.Kvs)-1].Key, count: page.Count, revision: page.Header.Revision}, nil
}

func (r jsonReader) watch(ctx context.Context, create *pb.WatchCreateRequest) (eventStream, error) {
	body, err := r.post(ctx, "/v3/watch", &pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: create}})
	if err != nil {
		return nil, err
	}

	decoder := json.NewDecoder(body)
	next := func() (int, error) {
		var line struct {
			Result struct {
				Canceled bool
				Events   []struct{ Kv jsonKeyValue }
			}
		}
		err := decoder.Decode(&line)
		if line.Result.Canceled {
			return 0, errors.New("the watch is canceled")
		}
		return len(line.Result.Events), err
	}
	_, err = next()
	return next, err
}
