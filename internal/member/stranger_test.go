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
	"strings"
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
	if growth := (measureHeap() - before) >> 20; growth >= maxMiB {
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

// startUnfinished sends the start of a body that never ends. The channel receives the response, with its headers.
func (c *pathClient) startUnfinished(path string, start io.Reader) <-chan string {
	body, w := io.Pipe()
	context.AfterFunc(c.m.ctx, func() { _ = body.Close() })
	ended := make(chan string, 1)
	go func() {
		defer func() { _ = body.Close() }()
		r, err := c.post(c.m.ctx, path, body)
		if err != nil {
			ended <- err.Error()
			return
		}
		text, _ := io.ReadAll(r.Body)
		_ = body.Close() // Closing the response waits for it.
		ended <- fmt.Sprint(string(text), r.Header, r.Trailer, r.Body.Close())
	}()
	_, _ = io.Copy(w, start)
	return ended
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
				<-c.startUnfinished("/etcdserverpb.KV/Put", http.NoBody) // The member has read the logins before it.
			}
		}
	})
}

// testManyStrangers verifies that certificates do not each get a share.
func (m *sharedMember) testManyStrangers() {
	const names = 8
	opened := 0
	for i := range names {
		health := grpc_health_v1.NewHealthClient(m.connect(clientPaths["gRPC"], fmt.Sprint("deleted-", i), "").grpc)
		for err := error(nil); !strings.Contains(fmt.Sprint(err), shareIsFull); opened++ {
			var stream grpc_health_v1.Health_WatchClient
			if stream, err = health.Watch(m.ctx, &grpc_health_v1.HealthCheckRequest{}); err == nil {
				_, err = stream.Recv()
			}
			if opened > (testShare+names<<20)/(32<<10) {
				m.t.Fatalf("%d strangers hold %d streams: %v", i+1, opened, err)
			}
		}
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

// floodHeaders sends requests without a body on one connection, whose window for responses is zero. It returns the number of the
// responses that have begun, once that is all of them or the connection is closed.
func (m *sharedMember) floodHeaders(path clientPath, contentType string, count int) (responses int) {
	config := m.tlsOf("deleted")
	config.NextProtos = path.alpn
	conn, err := tls.Dial("tcp", m.host+":2379", config)
	must(m.t, err)
	context.AfterFunc(m.ctx, func() { _ = conn.Close() })
	m.succeed(io.WriteString(conn, http2.ClientPreface))
	framer := http2.NewFramer(conn, conn)
	must(m.t, framer.WriteSettings(http2.Setting{ID: http2.SettingInitialWindowSize}))
	go func() {
		var block bytes.Buffer
		encoder := hpack.NewEncoder(&block)
		for i := range count {
			block.Reset()
			for _, field := range [][2]string{
				{":method", "POST"}, {":scheme", "https"}, {":authority", "etcd"}, {":path", "/etcdserverpb.KV/Put"}, {"content-type", contentType},
			} {
				_ = encoder.WriteField(hpack.HeaderField{Name: field[0], Value: field[1]})
			}
			if framer.WriteHeaders(http2.HeadersFrameParam{StreamID: uint32(2*i + 1), BlockFragment: block.Bytes(), EndHeaders: true, EndStream: true}) != nil {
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
	if held := m.floodHeaders(clientPaths["JSON over HTTP2"], "application/json", 5000); held > 2*testShare/(64<<10) || m.ctx.Err() != nil {
		m.t.Errorf("the member holds %d responses that are never read", held)
	}
}

func (m *sharedMember) testStrangerRate() {
	const count = 5500 // A second's worth of requests may come at once.
	start := time.Now()
	if refused := m.floodHeaders(clientPaths["gRPC"], "application/grpc", count); refused < count || time.Since(start) < time.Second {
		m.t.Errorf("%d of %d requests were answered, in %s", refused, count, time.Since(start))
	}
}
