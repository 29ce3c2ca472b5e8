package explorer

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"runtime"
	"strings"
	"testing"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/lib/bounds"
)

// measureAllocatedBytes returns the bytes that the process allocates while fn runs. Tests that use it must not run in
// parallel.
func measureAllocatedBytes(fn func()) int {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	fn()
	runtime.ReadMemStats(&after)
	return int(after.TotalAlloc - before.TotalAlloc)
}

func newSharedHandler(t *testing.T, target ResolvedTarget) http.Handler {
	server := &Server{Shared: true, IsAllowedHost: func(string) bool { return true },
		Authenticate: func(*http.Request) (User, error) { return localUser{target}, nil }}
	t.Cleanup(server.connections.close)
	return server.Handler()
}

func TestInvalidBodyIsNotAmplified(t *testing.T) {
	target := ResolvedTarget{Target: Target{ID: "etcd"}, Connect: func(context.Context) (*keyspace.Client, error) { return nil, nil }}
	fillBody := func(pattern string) string { return strings.Repeat(pattern, (maxBodyBytes-100)/len(pattern)) }
	for name, test := range map[string]struct{ body, want string }{
		"lease":             {`{"key":"YQ","lease":"` + fillBody("\x7f") + `"}`, "hexadecimal"},
		"field name":        {`{"` + fillBody("\x7f") + `":1}`, "too long"},
		"name after quotes": {`{"text":"\":\\","\":\"` + fillBody("\x7f") + `":1}`, "too long"},
		"many fields":       {`{` + fillBody(`"a":"",`) + `"a":1}`, "too long"},
		"number":            {`{"modified":` + fillBody("9") + `}`, "too long"},
		"invalid UTF-8":     {`{"key":"YQ","text":"` + fillBody("\xff") + `"}`, "UTF-8"},
		"misspelled field":  {`{"key":"YQ","test":"` + fillBody("a") + `"}`, `unknown field \"test\"`},
	} {
		t.Run(name, func(t *testing.T) {
			handler, recorder := newSharedHandler(t, target), httptest.NewRecorder()
			request := httptest.NewRequest("POST", apiPath("preview"), strings.NewReader(test.body))
			if n := measureAllocatedBytes(func() { handler.ServeHTTP(recorder, request) }); n > 5*maxBodyBytes {
				t.Errorf("it allocates %d MiB", n>>20)
			}
			if text := recorder.Body.String(); recorder.Code != http.StatusBadRequest || len(text) > bounds.MaxTextBytes || !strings.Contains(text, test.want) {
				t.Errorf("status %d, %d bytes: %.100q", recorder.Code, len(text), text)
			}
		})
	}
}

func TestMessagesAreBounded(t *testing.T) {
	longText := strings.Repeat("\x7f", maxBodyBytes)
	cause := errors.New(longText)
	for name, newError := range map[string]func() error{
		"quoted text":  func() error { return Errorf(CodeInvalid, "%q", longText) },
		"quoted error": func() error { return Errorf(CodeInvalid, "%q", cause) },
		"other error":  func() error { return cause },
		"literal":      func() error { return &Error{Code: CodeInvalid, Message: longText} },
	} {
		var message string
		if n := measureAllocatedBytes(func() { message = toAPIError(newError()).Message }); n > maxBodyBytes/4 || len(message) > bounds.MaxTextBytes {
			t.Errorf("%s: %d bytes allocated for a message of %d", name, n, len(message))
		}
	}
	reason := kubectlEditCommand(Value{Kind: "Pod", Text: "metadata:\n  name: " + strings.Repeat("a", maxDisplayBytes)})
	if len(reason) > bounds.MaxTextBytes {
		t.Errorf("the read-only reason has %d bytes", len(reason))
	}
}

type longVersionServer struct {
	etcdserverpb.UnimplementedMaintenanceServer
}

func (*longVersionServer) Status(context.Context, *etcdserverpb.StatusRequest) (*etcdserverpb.StatusResponse, error) {
	return &etcdserverpb.StatusResponse{Header: &etcdserverpb.ResponseHeader{}, Leader: 1, Version: strings.Repeat("v", bounds.MaxResponseBytes/2)}, nil
}

func TestMemberVersionIsBounded(t *testing.T) {
	listener := listen(t)
	member := grpc.NewServer()
	etcdserverpb.RegisterMaintenanceServer(member, &longVersionServer{})
	go func() { _ = member.Serve(listener) }()
	t.Cleanup(member.Stop)
	recorder := httptest.NewRecorder()
	handler := newSharedHandler(t, newTestTarget(keyspace.Target{Endpoints: []string{listener.Addr().String()}}))
	handler.ServeHTTP(recorder, httptest.NewRequest("GET", "/api/v1/targets/etcd/health", nil))
	if text := recorder.Body.String(); len(text) > 2*bounds.MaxTextBytes || !strings.Contains(text, "vvv") {
		t.Errorf("%d bytes: %.200s", len(text), text)
	}
}

func TestNoMemberAnswers(t *testing.T) {
	got := toAPIError(status.Error(codes.Unavailable, `connection error: desc = "transport: Error while dialing: connection refused"`)).Message
	if !strings.Contains(got, "hibernated") || !strings.HasPrefix(got, "No member of etcd answers: connection refused. ") {
		t.Errorf("message = %q", got)
	}
}
