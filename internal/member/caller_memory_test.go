package member

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/gorilla/websocket"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/encoding/gzip"
	"google.golang.org/grpc/metadata"

	"github.com/quorate/quorate/internal/member/server"
)

// testShare is small, so that a few hundred streams fill it.
const (
	testShare   = 16 << 20
	shareIsFull = "whole share of the member's memory"
)

// clientPath is one way to a member's client port.
type clientPath struct {
	protocol  string // grpc, json or websocket
	plaintext bool
	alpn      []string
}

var clientPaths = map[string]clientPath{
	"gRPC":                {"grpc", false, []string{"h2"}},
	"gRPC plaintext":      {"grpc", true, nil},
	"gRPC behind HTTP":    {"grpc", false, []string{"h2", "http/1.1"}},
	"JSON":                {"json", false, []string{"http/1.1"}},
	"JSON over HTTP2":     {"json", false, []string{"h2", "http/1.1"}},
	"JSON plaintext":      {"json", true, nil},
	"WebSocket":           {"websocket", false, nil},
	"WebSocket plaintext": {"websocket", true, nil},
}

// TestCallerMemory verifies on each path that a caller holds only its share of a member's memory, and that others are still served.
func TestCallerMemory(t *testing.T) {
	t.Parallel()
	for name, path := range clientPaths {
		if testing.Short() && name != "gRPC" && name != "JSON" {
			continue
		}
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := newSharedMemberOver(t, path.plaintext, func(c *server.Config) { c.CallerMemory = testShare })
			m.testCallerWithoutUser(path)
			m.testStreamsOfUser(path)
			if path.protocol != "websocket" {
				m.testUnfinishedMessages(path)
			}
			if path.protocol == "grpc" {
				m.testWatchesOfOneStream(path)
				m.testUnreadResponses(path)
			}
		})
	}
	for name, test := range map[string]func(*sharedMember){
		"connections": (*sharedMember).testConnections, "streams without a user": (*sharedMember).testStreamsWithoutUser,
		"body behind HTTP": (*sharedMember).testBodyBehindHTTP, "compression": (*sharedMember).testCompression,
		"token headers": (*sharedMember).testTokenHeaders, "elements": (*sharedMember).testElementsAreCharged,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(newSharedMemberOver(t, false, func(c *server.Config) { c.CallerMemory = testShare }))
		})
	}
}

// pathClient is a client on one path, with a certificate for name unless the path is plaintext.
type pathClient struct {
	m     *sharedMember
	path  clientPath
	token string
	tls   *tls.Config
	http  *http.Client
	grpc  *grpc.ClientConn
	// header is added to each post.
	header http.Header
}

func (m *sharedMember) connect(path clientPath, name, token string) *pathClient {
	c := &pathClient{m: m, path: path, token: token, tls: m.tlsOf(name)}
	transport, security := &http.Transport{Protocols: &http.Protocols{}}, insecure.NewCredentials()
	if c.tls != nil {
		c.tls.NextProtos = path.alpn
		transport.TLSClientConfig, security = c.tls.Clone(), credentials.NewTLS(c.tls)
	}
	transport.Protocols.SetHTTP1(path.protocol != "grpc" || len(path.alpn) > 1)
	transport.Protocols.SetHTTP2(len(path.alpn) > 0 && path.alpn[0] == "h2")
	transport.Protocols.SetUnencryptedHTTP2(path.protocol == "grpc" && path.plaintext)
	var err error
	c.http = &http.Client{Transport: transport}
	c.grpc, err = grpc.NewClient(m.host+":2379", grpc.WithNoProxy(), grpc.WithTransportCredentials(security), grpc.WithStaticStreamWindowSize(64<<10))
	must(m.t, err)
	m.t.Cleanup(func() { _ = c.grpc.Close(); transport.CloseIdleConnections() })
	return c
}

// connectAs uses a token only where a certificate does not name the user.
func (m *sharedMember) connectAs(path clientPath, user string) *pathClient {
	if path.protocol == "grpc" && !path.plaintext {
		return m.connect(path, user, "")
	}
	return m.connect(path, "", m.logInOnce(user))
}

func (c *pathClient) withToken(ctx context.Context) context.Context {
	if c.token == "" {
		return ctx
	}
	return metadata.AppendToOutgoingContext(ctx, "token", c.token)
}

func (c *pathClient) post(ctx context.Context, path string, body io.Reader) (*http.Response, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, c.m.clientURL()+path, body)
	must(c.m.t, err)
	maps.Copy(request.Header, c.header)
	if c.token != "" {
		request.Header.Set("Authorization", c.token)
	}
	if !strings.HasPrefix(path, "/v3/") {
		request.Header.Set("Content-Type", "application/grpc")
	}
	return c.http.Do(request)
}

// open starts a stream with one message, which it is given in both encodings. next returns the text of a response or of an error.
func (c *pathClient) open(ctx context.Context, method, path string, message, response any, text string) (next func() (string, error)) {
	switch c.path.protocol {
	case "grpc":
		stream, err := c.grpc.NewStream(c.withToken(ctx), &grpc.StreamDesc{ClientStreams: true, ServerStreams: true}, method)
		must(c.m.t, err)
		_, _ = stream.SendMsg(message), stream.CloseSend()
		return func() (string, error) { err := stream.RecvMsg(response); return fmt.Sprint(response, err), err }
	case "json":
		r, err := c.post(ctx, path, strings.NewReader(text))
		must(c.m.t, err)
		context.AfterFunc(ctx, func() { _ = r.Body.Close() })
		return func() (string, error) {
			line := make([]byte, 1024)
			n, err := io.ReadAtLeast(r.Body, line, 2) // A line's end may come alone.
			return string(line[:n]), err
		}
	default:
		socket := c.m.openWebSocket(c.tls, path, c.token)
		context.AfterFunc(ctx, func() { _ = socket.Close() })
		_ = socket.WriteMessage(websocket.TextMessage, []byte(text))
		return func() (string, error) { _, line, err := socket.ReadMessage(); return string(line), err }
	}
}

func newWatchRequest(key string) *pb.WatchRequest {
	return &pb.WatchRequest{RequestUnion: &pb.WatchRequest_CreateRequest{CreateRequest: &pb.WatchCreateRequest{Key: []byte(key)}}}
}

func (c *pathClient) watch(ctx context.Context, key string) (first string, next func() (string, error)) {
	text := `{"create_request":{"key":"` + base64.StdEncoding.EncodeToString([]byte(key)) + `"}}`
	next = c.open(ctx, "/etcdserverpb.Watch/Watch", "/v3/watch", newWatchRequest(key), &pb.WatchResponse{}, text)
	first, _ = next()
	return first, next
}

func (c *pathClient) canWatch(key string) bool {
	ctx, cancel := context.WithCancel(c.m.ctx)
	defer cancel()
	first, _ := c.watch(ctx, key)
	return strings.Contains(first, "created") && !strings.Contains(first, "canceled")
}

func (m *sharedMember) countRefusals(user string) float64 {
	return m.readMetric(`quorate_member_user_refusals_total{check="caller-memory",user="` + user + `"}`)
}

func (m *sharedMember) testCallerWithoutUser(path clientPath) {
	withoutToken := "user name is empty"
	if path.protocol == "grpc" && !path.plaintext {
		withoutToken = "permission denied"
	}
	for token, want := range map[string]string{"": withoutToken, "expired": "invalid auth token"} {
		first, next := m.connect(path, "deleted", token).watch(m.ctx, "/blue/k")
		if !strings.Contains(first, "canceled") || !strings.Contains(first, want) {
			m.t.Errorf("a watch without a user has %s, want %s", first, want)
		}
		if text, err := next(); err == nil || m.ctx.Err() != nil || path.protocol == "grpc" && !strings.Contains(text, want) {
			m.t.Errorf("the stream goes on with %s, %v", text, err)
		}
	}
}

func (m *sharedMember) testStreamsOfUser(path clientPath) {
	ctx, cancel := context.WithCancel(m.ctx)
	defer cancel()
	clients, lease := []*pathClient{m.connectAs(path, "blue"), m.connectAs(path, "blue")}, m.grantLease(m.root)
	_, nextEvent := clients[0].watch(ctx, "/blue/first")
	for opened := 1; ; opened++ {
		first, _ := clients[opened%2].watch(ctx, "/blue/k")
		if strings.Contains(first, shareIsFull) && opened > testShare/(128<<10) {
			break
		}
		if !strings.Contains(first, "created") || opened > testShare/(32<<10) {
			m.t.Fatalf("stream %d has %s", opened, first)
		}
	}
	if m.countRefusals("blue") < 1 {
		m.t.Error("the refusal is not counted")
	}
	renewal, _ := m.connectAs(path, "blue").open(ctx, "/etcdserverpb.Lease/LeaseKeepAlive", "/v3/lease/keepalive",
		&pb.LeaseKeepAliveRequest{ID: lease}, &pb.LeaseKeepAliveResponse{}, fmt.Sprintf(`{"ID":"%d"}`, lease))()
	if !strings.Contains(renewal, "TTL") {
		m.t.Errorf("a user at its limit cannot renew a lease: %s", renewal)
	}
	if !m.connectAs(path, "green").canWatch("/green/k") || !m.connectAs(path, "root").canWatch("/blue/k") {
		m.t.Error("another user is refused")
	}
	putKey(m.t, m.root, "/blue/first", "v")
	if event, _ := nextEvent(); !strings.Contains(event, "events") {
		m.t.Errorf("an open watch has %s", event)
	}
	cancel()
	m.awaitEmptyShare(path)
}

// awaitEmptyShare waits until blue has room for a large request and for a watch.
func (m *sharedMember) awaitEmptyShare(path clientPath) {
	waitFor(m.t, "the release of blue's memory", func() bool {
		_, err := m.blue.Put(m.ctx, "/blue/large", strings.Repeat("v", 1<<20))
		return err == nil && m.connectAs(path, "blue").canWatch("/blue/k")
	})
}

func (m *sharedMember) testUnfinishedMessages(path clientPath) {
	ctx, cancel := context.WithCancel(m.ctx)
	defer cancel()
	method, start := "/v3/kv/put", []byte(`{"key":"`)
	if path.protocol == "grpc" {
		method, start = "/etcdserverpb.KV/Put", binary.BigEndian.AppendUint32([]byte{0}, 1<<20+1)
	}
	const calls = 2 * testShare >> 20
	c, part, ended := m.connectAs(path, "blue"), bytes.Repeat([]byte("A"), 1<<20), make(chan string, calls)
	for range calls {
		go func() {
			body, w := io.Pipe()
			context.AfterFunc(ctx, func() { _ = body.Close() })
			go func() { _, _ = io.Copy(w, io.MultiReader(bytes.NewReader(start), bytes.NewReader(part))) }()
			if r, err := c.post(ctx, method, body); err == nil {
				text, _ := io.ReadAll(r.Body)
				ended <- fmt.Sprint(string(text), r.Header, r.Trailer, r.Body.Close())
			}
		}()
	}
	select {
	case text := <-ended:
		if !strings.Contains(text, shareIsFull) {
			m.t.Errorf("an unfinished message ends with %s", text)
		}
	case <-m.ctx.Done():
		m.t.Fatalf("the member holds %d unfinished messages of 1 MiB", calls)
	}
	putKey(m.t, m.green, "/green/k", string(part))
	cancel()
	m.awaitEmptyShare(path)
}

func (m *sharedMember) testWatchesOfOneStream(path clientPath) {
	ctx, cancel := context.WithCancel(m.ctx)
	defer cancel()
	c, request := m.connectAs(path, "blue"), newWatchRequest("/blue/"+strings.Repeat("k", 32<<10))
	stream, err := pb.NewWatchClient(c.grpc).Watch(c.withToken(ctx))
	must(m.t, err)
	exchange := func(request *pb.WatchRequest) *pb.WatchResponse {
		must(m.t, stream.Send(request))
		response, err := stream.Recv()
		must(m.t, err)
		return response
	}
	for created := 0; !strings.Contains(exchange(request).CancelReason, shareIsFull); created++ {
		if created > testShare/(32<<10) {
			m.t.Fatalf("one stream has %d watches", created)
		}
	}
	exchange(&pb.WatchRequest{RequestUnion: &pb.WatchRequest_CancelRequest{CancelRequest: &pb.WatchCancelRequest{WatchId: 1}}})
	if response := exchange(request); response.Canceled {
		m.t.Errorf("a canceled watch leaves no room: %s", response.CancelReason)
	}
	cancel()
	m.awaitEmptyShare(path)
}

func (m *sharedMember) testUnreadResponses(path clientPath) {
	ctx, cancel := context.WithCancel(m.ctx)
	defer cancel()
	c, read := m.connectAs(path, "blue"), &pb.RangeRequest{Key: []byte("/blue/large")}
	for range 3 * testShare >> 20 { // Responses that are read do not add up.
		m.succeed(pb.NewKVClient(c.grpc).Range(c.withToken(ctx), read))
	}
	for range 3 * testShare >> 20 {
		c.open(ctx, "/etcdserverpb.KV/Range", "", read, nil, "")
	}
	waitFor(m.t, "the refusal of a read", func() bool {
		ctx, cancel := context.WithTimeout(ctx, time.Second)
		defer cancel()
		_, err := m.blue.Get(ctx, "/blue/k")
		return strings.Contains(fmt.Sprint(err), "has not read")
	})
	m.succeed(m.green.Get(ctx, "/green/k"))
	cancel()
	m.awaitEmptyShare(path)
}

// testCompression uses gzip, which etcd accepts because one of its dependencies registers it.
func (m *sharedMember) testCompression() {
	ctx, cancel := context.WithCancel(m.ctx)
	defer cancel()
	compress := grpc.WithDefaultCallOptions(grpc.UseCompressor(gzip.Name))
	c := newEtcdClient(m.t, clientv3.Config{TLS: m.tlsOf("blue"), DialOptions: []grpc.DialOption{compress}}, m.pod)
	var streams []pb.Watch_WatchClient
	for range 5 {
		streams = append(streams, startRawWatch(ctx, m.t, c.ActiveConnection(), "/blue/k"))
		m.succeed(streams[len(streams)-1].Recv())
	}
	for range 40 { // Events that are read do not add up.
		putKey(m.t, m.root, "/blue/k", strings.Repeat("v", 128<<10))
		for _, stream := range streams {
			m.succeed(stream.Recv())
		}
	}
	m.succeed(c.Get(ctx, "/blue/k"))

	for range 2 * testShare >> 20 { // A stream stays charged for its largest message.
		response, err := startRawWatch(ctx, m.t, c.ActiveConnection(), "/green/"+strings.Repeat("k", 1<<20)).Recv()
		if strings.Contains(fmt.Sprint(response, err), shareIsFull) {
			return
		}
	}
	m.t.Error("compressed messages are not charged with their full size")
}

// testTokenHeaders verifies that each header from which etcd's gateway takes a token leads to the share of its user.
func (m *sharedMember) testTokenHeaders() {
	for _, header := range []string{"Grpc-Metadata-Token", "Grpc-Metadata-Authorization"} {
		ctx, cancel := context.WithCancel(m.ctx)
		c := m.connect(clientPaths["JSON over HTTP2"], "", "")
		c.header = http.Header{header: {m.logInOnce("blue")}}
		for first, opened := "", 0; !strings.Contains(first, shareIsFull); opened++ {
			if first, _ = c.watch(ctx, "/blue/k"); opened > testShare/(32<<10) || strings.Contains(first, "canceled") {
				m.t.Fatalf("%s: stream %d has %s", header, opened, first)
			}
		}
		if m.connectAs(clientPaths["JSON"], "blue").canWatch("/blue/k") {
			m.t.Errorf("%s has a share of its own", header)
		}
		cancel()
		m.awaitEmptyShare(clientPaths["JSON"])
	}
}

// testElementsAreCharged sends transactions that are small only until they are decoded.
func (m *sharedMember) testElementsAreCharged() {
	const elements = 100_000
	m.requireRefused(shareIsFull, m.invoke(m.blue, "/etcdserverpb.KV/Txn", rawMessage(repeated(elements, rawField(1))...)))
	web := m.webClient("blue")
	web.logIn("blue")
	web.requireRefusal("/v3/kv/txn", `{"compare":[`+strings.Repeat("{},", elements)+`{"target":"not decoded"}]}`, shareIsFull)
}

// dialIdle opens a connection that has been served once. It returns nil if the member closes it.
func (m *sharedMember) dialIdle(name string) net.Conn {
	conn, err := tls.Dial("tcp", m.host+":2379", m.tlsOf(name))
	must(m.t, err)
	m.t.Cleanup(func() { _ = conn.Close() })
	_, _ = io.WriteString(conn, "GET /version HTTP/1.1\r\nHost: etcd\r\n\r\n")
	if _, err := conn.Read(make([]byte, 1024)); err != nil {
		return nil
	}
	return conn
}

func (m *sharedMember) testConnections() {
	for _, name := range []string{"blue", "deleted"} {
		var conns []net.Conn
		for conn := m.dialIdle(name); conn != nil; conn = m.dialIdle(name) {
			if conns = append(conns, conn); len(conns) > (testShare+1<<20)/(64<<10) { // A stranger also has a few of its own.
				m.t.Fatalf("%s has %d connections", name, len(conns))
			}
		}
		if len(conns) < testShare/(128<<10) || m.dialIdle("green") == nil || m.dialIdle("root") == nil || m.dialIdle("another") == nil {
			m.t.Fatalf("a connection is closed after %d of %s", len(conns), name)
		}
		must(m.t, conns[0].Close())
		waitFor(m.t, "room for a connection", func() bool { return m.dialIdle(name) != nil })
	}
}

// testStreamsWithoutUser opens streams that request no watch. It also verifies that etcd's client does not keep reopening a refused stream.
func (m *sharedMember) testStreamsWithoutUser() {
	const streams = 2 * testShare / (32 << 10)
	c, ended := m.connect(clientPaths["gRPC"], "deleted", ""), make(chan error, streams)
	for range streams {
		stream, err := pb.NewWatchClient(c.grpc).Watch(m.t.Context()) // With a deadline, the member would close the connection.
		must(m.t, err)
		go func() { ended <- stream.RecvMsg(&pb.WatchResponse{}) }()
	}
	var errs []error
	for range streams {
		errs = append(errs, <-ended)
	}
	if all := errors.Join(errs...).Error(); m.ctx.Err() != nil || !strings.Contains(all, shareIsFull) || !strings.Contains(all, "permission denied") {
		m.t.Errorf("idle streams end with %v and %v", errs[0], errs[streams-1])
	}

	var opened atomic.Int32
	count := func(ctx context.Context, d *grpc.StreamDesc, c *grpc.ClientConn, name string, next grpc.Streamer, o ...grpc.CallOption) (grpc.ClientStream, error) {
		opened.Add(1)
		return next(ctx, d, c, name, o...)
	}
	client := newEtcdClient(m.t, clientv3.Config{TLS: m.tlsOf("deleted"), DialOptions: []grpc.DialOption{grpc.WithChainStreamInterceptor(count)}}, m.pod)
	if response := <-client.Watch(m.ctx, "/blue/k"); !strings.Contains(fmt.Sprint(response.Err()), "permission denied") || opened.Load() > 2 {
		m.t.Errorf("a watch has %v after %d streams", response.Err(), opened.Load())
	}
}

// testBodyBehindHTTP sends small requests faster than etcd answers them. It uses root, whom only flow control holds back.
func (m *sharedMember) testBodyBehindHTTP() {
	const emptyRange = "\x00\x00\x00\x00\x08\x0a\x06\x0a\x01z\x12\x01a" // a request for a watch from z to a
	ctx, cancel := context.WithCancel(m.ctx)
	defer cancel()
	body, w := io.Pipe()
	context.AfterFunc(ctx, func() { _ = body.Close() })
	var sent atomic.Int64
	go func() {
		for requests := bytes.Repeat([]byte(emptyRange), 5000); sent.Load() < 32<<20; sent.Add(int64(len(requests))) {
			if _, err := w.Write(requests); err != nil {
				return
			}
		}
	}()
	response, err := m.connect(clientPaths["gRPC behind HTTP"], "root", "").post(ctx, "/etcdserverpb.Watch/Watch", body)
	must(m.t, err)
	defer func() { _ = response.Body.Close() }()
	m.succeed(io.CopyN(io.Discard, response.Body, 1<<20))
	// Each response is five times as large as its request, and the client accepts 4 MiB ahead.
	if sent.Load() > 2<<20 {
		m.t.Errorf("the member has read %d MiB that etcd did not ask for", sent.Load()>>20)
	}
}
