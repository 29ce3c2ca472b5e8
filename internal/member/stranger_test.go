package member

import (
	"bytes"
	"compress/gzip"
	"context"
	"crypto/tls"
	"encoding/binary"
	"fmt"
	"io"
	"net/http"
	"reflect"
	"runtime"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"golang.org/x/net/http2"
	"golang.org/x/net/http2/hpack"
	"google.golang.org/grpc"
	"google.golang.org/grpc/health/grpc_health_v1"

	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/server"
)

// TestStrangerIsBounded verifies that a caller without a user takes little memory and CPU, and that others can log in meanwhile.
// It does not run in parallel, because it measures the heap of the process.
func TestStrangerIsBounded(t *testing.T) {
	m := newSharedMemberOver(t, false, withPlaintext(memberapi.PlaintextWithPassword), func(c *server.Config) { c.CallerMemory = testShare })
	for name, test := range map[string]func(*sharedMember){
		"unfinished logins": (*sharedMember).testUnfinishedLogins, "many certificates": (*sharedMember).testManyStrangers,
		"health": (*sharedMember).testHealthLeavesNothing, "unread refusals": (*sharedMember).testUnreadRefusals, "rate": (*sharedMember).testStrangerRate,
		"long deadlines": (*sharedMember).testLongDeadlines, "tiny frames": (*sharedMember).testTinyFrames,
	} {
		t.Run(name, func(t *testing.T) {
			m := m.viewFor(t)
			test(m)
			m.succeed(pb.NewAuthClient(m.connect(clientPaths["gRPC"], "another", "").grpc).Authenticate(m.ctx,
				&pb.AuthenticateRequest{Name: "green", Password: "secret"}, grpc.UseCompressor("gzip")))
		})
	}
}

// viewFor returns the member for a subtest, at whose end its calls and connections are closed.
func (m *sharedMember) viewFor(t *testing.T) *sharedMember {
	p := *m.pod
	p.t = t
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	t.Cleanup(cancel)
	return &sharedMember{pod: &p, ctx: ctx, root: m.root, blue: m.blue, green: m.green}
}

func measureHeap() int64 {
	var stats runtime.MemStats
	runtime.GC()
	runtime.GC() // The first one only ages the pools of buffers.
	runtime.ReadMemStats(&stats)
	return int64(stats.HeapAlloc + stats.StackInuse)
}

// requireHeapBound checks what the process holds after work, including the clients.
func (m *sharedMember) requireHeapBound(maxMiB int64, work func()) {
	m.t.Helper()
	putKey(m.t, m.green, "/green/k", "v") // The first write allocates the record of writers.
	before := measureHeap()
	work()
	putKey(m.t, m.green, "/green/k", "still served")
	growth := (measureHeap() - before) >> 20
	// A measurement includes the garbage that requests in flight leave during the collection. What the member retains is in each one.
	for i := 0; i < 3 && growth >= maxMiB; i++ {
		growth = (measureHeap() - before) >> 20
	}
	if growth >= maxMiB {
		m.t.Errorf("the heap has grown by %d MiB, want less than %d", growth, maxMiB)
	}
}

// compressedMessage returns a gRPC message of about size bytes, which every method can decode. It takes a thousandth on the wire.
func compressedMessage(size int) []byte {
	var compressed bytes.Buffer
	w := gzip.NewWriter(&compressed)
	_, _ = w.Write(rawField(1000, make([]byte, size)))
	_ = w.Close()
	return append(binary.BigEndian.AppendUint32([]byte{1}, uint32(compressed.Len())), compressed.Bytes()...)
}

// startUnfinished sends the start of a body that never ends.
func (c *pathClient) startUnfinished(path string, start io.Reader) {
	body, w := io.Pipe()
	context.AfterFunc(c.m.ctx, func() { _ = body.Close() })
	go func() { _, _ = c.post(c.m.ctx, path, body) }() //nolint:bodyclose // The end of the context closes it.
	_, _ = io.Copy(w, start)
}

var gzipHeader = http.Header{"Grpc-Encoding": {"gzip"}}

func (m *sharedMember) testUnfinishedLogins() {
	login := compressedMessage(1 << 20)
	m.requireHeapBound(32, func() {
		for _, path := range []clientPath{clientPaths["gRPC"], clientPaths["gRPC plaintext"], clientPaths["gRPC behind HTTP"]} {
			m.plaintext = path.plaintext
			for range 4 {
				c := m.connect(path, "deleted", "")
				c.header = gzipHeader
				for range 12 {
					c.startUnfinished("/etcdserverpb.Auth/Authenticate", bytes.NewReader(login))
				}
				c.callRaw("/etcdserverpb.KV/Put", login) // The member has read the logins before it.
			}
		}
	})
}

// fillStrangerMemory opens streams with a certificate until one is refused, and returns their number.
func (m *sharedMember) fillStrangerMemory(name string) (opened int) {
	health := grpc_health_v1.NewHealthClient(m.connect(clientPaths["gRPC"], name, "").grpc)
	for ; opened < testShare/(16<<10); opened++ {
		stream, err := health.Watch(m.t.Context(), &grpc_health_v1.HealthCheckRequest{})
		if err == nil {
			_, err = stream.Recv()
		}
		if err != nil {
			m.requireText("a stream", err.Error(), shareIsFull)
			break
		}
	}
	return opened
}

// testManyStrangers verifies that certificates do not each get a share.
func (m *sharedMember) testManyStrangers() {
	opened := 0
	for i := range 8 {
		opened += m.fillStrangerMemory(fmt.Sprint("deleted-", i))
	}
	if opened > testShare/(32<<10) {
		m.t.Errorf("eight strangers hold %d streams", opened)
	}
}

func (m *sharedMember) testHealthLeavesNothing() {
	web := m.webClient("deleted")
	for _, path := range []string{"/health", "/livez", "/readyz"} {
		web.requireOK(path, "", "")
	}
	provider := reflect.ValueOf(m.member.View().Server.Server.AuthStore()).Elem().FieldByName("tokenProvider").Elem().Elem()
	if tokens := provider.FieldByName("simpleTokenKeeper").Elem().FieldByName("tokens").Len(); tokens > 0 {
		m.t.Errorf("etcd keeps %d tokens", tokens)
	}
	health := grpc_health_v1.NewHealthClient(m.connect(clientPaths["gRPC"], "deleted", "").grpc)
	m.requireHeapBound(3, func() {
		for i := range 1500 {
			ctx, cancel := context.WithCancel(m.ctx)
			stream, err := health.Watch(ctx, &grpc_health_v1.HealthCheckRequest{Service: fmt.Sprintf("%04000d", i)})
			must(m.t, err)
			m.succeed(stream.Recv())
			cancel()
		}
	})
}

// rawConn is an HTTP/2 connection of a stranger, whose window for responses is zero.
type rawConn struct {
	*http2.Framer
	block   bytes.Buffer
	encoder *hpack.Encoder
}

func (m *sharedMember) dialRaw(path clientPath) *rawConn {
	config := m.tlsOf("deleted")
	config.NextProtos = path.alpn
	conn, err := tls.Dial("tcp", m.host+":2379", config)
	must(m.t, err)
	context.AfterFunc(m.ctx, func() { _ = conn.Close() })
	m.succeed(io.WriteString(conn, http2.ClientPreface))
	c := &rawConn{Framer: http2.NewFramer(conn, conn)}
	c.encoder = hpack.NewEncoder(&c.block)
	must(m.t, c.WriteSettings(http2.Setting{ID: http2.SettingInitialWindowSize}))
	return c
}

func (c *rawConn) writeRequest(stream uint32, path string, headers ...[2]string) error {
	c.block.Reset()
	for _, field := range append([][2]string{{":method", "POST"}, {":scheme", "https"}, {":authority", "etcd"}, {":path", path}}, headers...) {
		_ = c.encoder.WriteField(hpack.HeaderField{Name: field[0], Value: field[1]})
	}
	return c.WriteHeaders(http2.HeadersFrameParam{StreamID: stream, BlockFragment: c.block.Bytes(), EndHeaders: true})
}

var grpcContent = [2]string{"content-type", "application/grpc"}

// floodHeaders sends requests with an empty message. It returns the number of the responses that have begun, once that is all of them or
// the connection is closed.
func (m *sharedMember) floodHeaders(path clientPath, count int, headers ...[2]string) (responses int) {
	framer := m.dialRaw(path)
	go func() {
		for i := range count {
			stream := uint32(2*i + 1)
			if framer.writeRequest(stream, "/etcdserverpb.KV/Put", headers...) != nil || framer.WriteData(stream, true, make([]byte, 5)) != nil {
				return
			}
		}
	}()
	for responses < count {
		frame, err := framer.ReadFrame()
		if err != nil {
			break
		}
		if frame.Header().Type == http2.FrameHeaders {
			responses++
		}
	}
	return responses
}

func (m *sharedMember) testUnreadRefusals() {
	if held := m.floodHeaders(clientPaths["JSON over HTTP2"], 5000); held > 2*testShare/(64<<10) || m.ctx.Err() != nil {
		m.t.Errorf("the member holds %d responses that are never read", held)
	}
}

// testStrangerRate repeats a flood, because the member may close its connection.
func (m *sharedMember) testStrangerRate() {
	const count = 5500 // A second's worth of requests may come at once.
	start := time.Now()
	for refused := 0; refused < count && m.ctx.Err() == nil; {
		refused += m.floodHeaders(clientPaths["gRPC"], count-refused, grpcContent)
	}
	if time.Since(start) < time.Second || m.ctx.Err() != nil {
		m.t.Errorf("%d requests were answered in %s", count, time.Since(start))
	}
}

// testLongDeadlines has calls refused while the strangers' memory is full.
func (m *sharedMember) testLongDeadlines() {
	m.fillStrangerMemory("deleted")
	headers := append(repeated(500, [2]string{"a", "b"}), grpcContent, [2]string{"grpc-timeout", "99999H"})
	m.requireHeapBound(4, func() {
		for range 10 {
			m.floodHeaders(clientPaths["gRPC"], 100, headers...)
		}
	})
}

// testTinyFrames sends an incomplete login, one byte in each frame.
func (m *sharedMember) testTinyFrames() {
	conn, refused := m.dialRaw(clientPaths["gRPC"]), make(chan struct{})
	go func() {
		defer close(refused)
		for frame, err := conn.ReadFrame(); err == nil && frame.Header().Type != http2.FrameHeaders; {
			frame, err = conn.ReadFrame()
		}
	}()
	must(m.t, conn.writeRequest(1, "/etcdserverpb.Auth/Authenticate", grpcContent))
	must(m.t, conn.WriteData(1, false, binary.BigEndian.AppendUint32([]byte{0}, 1<<20)))
	for i := 0; i < 400_000 && conn.WriteData(1, false, []byte{0}) == nil; i++ {
	}
	select {
	case <-refused:
	case <-m.ctx.Done():
		m.t.Error("the member holds 400,000 frames")
	}
}
