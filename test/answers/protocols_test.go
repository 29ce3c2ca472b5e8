package answers

import (
	"bufio"
	"cmp"
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/gorilla/websocket"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/credentials/insecure"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/status"
	"google.golang.org/protobuf/encoding/protojson"
	"google.golang.org/protobuf/reflect/protoreflect"
	"google.golang.org/protobuf/reflect/protoregistry"
	"google.golang.org/protobuf/types/dynamicpb"
)

const answerTimeout = time.Minute

// connection is one caller's access to one server. Its methods describe the first message of an answer, and fail the test
// if there is none.
type connection struct {
	t       *testing.T
	address string
	tls     *tls.Config // nil for plaintext
	token   string
}

func (c *connection) dial() net.Conn {
	conn, err := net.Dial("tcp", c.address)
	must(c.t, err)
	must(c.t, conn.SetDeadline(time.Now().Add(answerTimeout)))
	if c.tls == nil {
		return conn
	}
	config := c.tls.Clone()
	config.ServerName, _, _ = net.SplitHostPort(c.address)
	return tls.Client(conn, config)
}

func (c *connection) header() http.Header {
	header := http.Header{"Origin": {"https://page.example"}}
	if c.token != "" {
		header.Set("Authorization", c.token)
	}
	return header
}

// withMethod does not use http.Client, which may lose an answer that arrives before a large body is sent.
func withMethod(method string) func(c *connection, path, body string) string {
	return func(c *connection, path, body string) string {
		request, err := http.NewRequest(method, "http://"+c.address+path, strings.NewReader(body))
		must(c.t, err)
		request.Header = c.header()
		conn := c.dial()
		defer conn.Close()
		go func() { _ = request.Write(conn) }()
		response, err := http.ReadResponse(bufio.NewReader(conn), request)
		if err != nil {
			c.t.Fatalf("%s %s: %v", method, path, err)
		}
		line, _ := bufio.NewReader(response.Body).ReadString('\n') // The last line may lack its end.
		if (path == "/metrics" || path == "/debug/vars") && response.StatusCode == http.StatusOK {
			line = "OK" // Both servers report on this process.
		}
		answer := shorten(fmt.Sprint(response.StatusCode, " ", describe(line)))
		if mediaType, _, _ := strings.Cut(response.Header.Get("Content-Type"), ";"); mediaType != "application/json" {
			answer += " (" + cmp.Or(mediaType, "no type") + ")"
		}
		if response.Header.Get("Access-Control-Allow-Origin") != "*" {
			answer += " (no CORS)"
		}
		return answer
	}
}

func (c *connection) sendWebSocket(path, body string) string {
	dialer := websocket.Dialer{NetDial: func(string, string) (net.Conn, error) { return c.dial(), nil }}
	header := http.Header{}
	if c.token != "" {
		header.Set("Sec-WebSocket-Protocol", "Bearer, "+c.token)
	}
	conn, response, err := dialer.Dial("ws://"+c.address+path+"?method=POST", header)
	if err != nil && response != nil {
		return fmt.Sprint(response.StatusCode, " no upgrade")
	}
	must(c.t, err)
	defer conn.Close()
	must(c.t, conn.SetReadDeadline(time.Now().Add(answerTimeout)))
	must(c.t, conn.WriteMessage(websocket.TextMessage, []byte(body)))
	_, message, err := conn.ReadMessage()
	must(c.t, err)
	return describe(string(message))
}

// sendGRPC takes the method's full name in protobuf.
func (c *connection) sendGRPC(name, body string) string {
	descriptor, err := protoregistry.GlobalFiles.FindDescriptorByName(protoreflect.FullName(name))
	must(c.t, err)
	method := descriptor.(protoreflect.MethodDescriptor)
	request, response := dynamicpb.NewMessage(method.Input()), dynamicpb.NewMessage(method.Output())
	must(c.t, protojson.Unmarshal([]byte(body), request))

	security := insecure.NewCredentials()
	if c.tls != nil {
		security = credentials.NewTLS(c.tls)
	}
	conn, err := grpc.NewClient(c.address, grpc.WithTransportCredentials(security), grpc.WithNoProxy())
	must(c.t, err)
	defer conn.Close()
	ctx, cancel := context.WithTimeout(c.t.Context(), answerTimeout)
	defer cancel()
	if c.token != "" {
		ctx = metadata.AppendToOutgoingContext(ctx, "token", c.token)
	}
	stream, err := conn.NewStream(ctx, &grpc.StreamDesc{ClientStreams: method.IsStreamingClient(), ServerStreams: method.IsStreamingServer()},
		fmt.Sprintf("/%s/%s", method.Parent().FullName(), method.Name()))
	must(c.t, err)
	_ = stream.SendMsg(request) // RecvMsg returns the cause of a failure.
	if s := status.Convert(stream.RecvMsg(response)); s.Code() != codes.OK {
		must(c.t, ctx.Err())
		if s.Code() == codes.Unavailable && !strings.HasPrefix(s.Message(), "etcdserver: ") {
			return "connection closed"
		}
		return fmt.Sprint(s.Code(), " ", shorten(s.Message()))
	}
	text, err := protojson.MarshalOptions{UseProtoNames: true}.Marshal(response)
	must(c.t, err)
	return describe(string(text))
}

// ownFields have values that differ between any two servers, or that are opaque. Only their presence is compared.
var ownFields = strings.Fields(`cluster_id member_id revision raft_term create_revision mod_revision ID TTL name peerURLs leader
	dbSize dbSizeInUse raftIndex raftTerm raftAppliedIndex hash hash_revision blob remaining_bytes token`)

var hostAndPort = regexp.MustCompile(`//[0-9.]+:[0-9]+`)

// describe returns a JSON message in a canonical form, and other text as it is.
func describe(text string) string {
	var message map[string]any
	if json.Unmarshal([]byte(text), &message) != nil {
		return shorten(text)
	}
	maskOwnFields(message)
	canonical, _ := json.Marshal(message) // It was just decoded.
	return shorten(hostAndPort.ReplaceAllString(string(canonical), "//HOST"))
}

func maskOwnFields(value any) {
	switch value := value.(type) {
	case []any:
		for _, element := range value {
			maskOwnFields(element)
		}
	case map[string]any:
		for name, field := range value {
			if maskOwnFields(field); slices.Contains(ownFields, name) {
				value[name] = "_"
			}
		}
	}
}

// shorten removes what only makes an answer longer. protobuf varies its spaces on purpose.
func shorten(text string) string {
	return strings.Join(strings.Fields(strings.NewReplacer(`"`, "", "etcdserver: ", "").Replace(text)), " ")
}
