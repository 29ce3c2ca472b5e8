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

// allocated counts for the whole process: its tests must not be parallel.
func allocated(by func()) int {
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	by()
	runtime.ReadMemStats(&after)
	return int(after.TotalAlloc - before.TotalAlloc)
}

func handlerOf(t *testing.T, place Place) http.Handler {
	server := &Server{Shared: true, IsHost: func(string) bool { return true },
		Authenticate: func(*http.Request) (Visitor, error) { return localVisitor{place}, nil }}
	t.Cleanup(server.connections.close)
	return server.Handler()
}

func TestInvalidBodyIsNotAmplified(t *testing.T) {
	place := Place{Target: Target{ID: "etcd"}, Connect: func(context.Context) (*keyspace.Client, error) { return nil, nil }}
	long := func(of string) string { return strings.Repeat(of, (maxBody-100)/len(of)) }
	for name, test := range map[string]struct{ body, want string }{
		"lease":             {`{"key":"YQ","lease":"` + long("\x7f") + `"}`, "hexadecimal"},
		"field name":        {`{"` + long("\x7f") + `":1}`, "too long"},
		"name after quotes": {`{"text":"\":\\","\":\"` + long("\x7f") + `":1}`, "too long"},
		"many fields":       {`{` + long(`"a":"",`) + `"a":1}`, "too long"},
		"number":            {`{"modified":` + long("9") + `}`, "too long"},
		"invalid UTF-8":     {`{"key":"YQ","text":"` + long("\xff") + `"}`, "UTF-8"},
		"misspelled field":  {`{"key":"YQ","test":"` + long("a") + `"}`, `unknown field \"test\"`},
	} {
		t.Run(name, func(t *testing.T) {
			handler, answer := handlerOf(t, place), httptest.NewRecorder()
			request := httptest.NewRequest("POST", at("preview"), strings.NewReader(test.body))
			if n := allocated(func() { handler.ServeHTTP(answer, request) }); n > 5*maxBody {
				t.Errorf("it allocates %d MiB", n>>20)
			}
			if text := answer.Body.String(); answer.Code != http.StatusBadRequest || len(text) > bounds.MaxText || !strings.Contains(text, test.want) {
				t.Errorf("status %d, %d bytes: %.100q", answer.Code, len(text), text)
			}
		})
	}
}

func TestMessagesAreBounded(t *testing.T) {
	long := strings.Repeat("\x7f", maxBody)
	cause := errors.New(long)
	for name, fails := range map[string]func() error{
		"quoted text":  func() error { return Refuse(Invalid, "%q", long) },
		"quoted error": func() error { return Refuse(Invalid, "%q", cause) },
		"other error":  func() error { return cause },
		"literal":      func() error { return &Error{Code: Invalid, Message: long} },
	} {
		var message string
		if n := allocated(func() { message = errorOf(fails()).Message }); n > maxBody/4 || len(message) > bounds.MaxText {
			t.Errorf("%s: %d bytes allocated for a message of %d", name, n, len(message))
		}
	}
	if refusal := registryRefusal(Value{Kind: "Pod", Text: "metadata:\n  name: " + strings.Repeat("a", maxShown)}); len(refusal) > bounds.MaxText {
		t.Errorf("a refusal has %d bytes", len(refusal))
	}
}

type longVersion struct {
	etcdserverpb.UnimplementedMaintenanceServer
}

func (*longVersion) Status(context.Context, *etcdserverpb.StatusRequest) (*etcdserverpb.StatusResponse, error) {
	return &etcdserverpb.StatusResponse{Header: &etcdserverpb.ResponseHeader{}, Leader: 1, Version: strings.Repeat("v", 1<<20)}, nil
}

func TestMemberVersionIsBounded(t *testing.T) {
	listener := listen(t)
	member := grpc.NewServer()
	etcdserverpb.RegisterMaintenanceServer(member, &longVersion{})
	go func() { _ = member.Serve(listener) }()
	t.Cleanup(member.Stop)
	answer := httptest.NewRecorder()
	handlerOf(t, placeAt(keyspace.Target{Endpoints: []string{listener.Addr().String()}})).ServeHTTP(answer, httptest.NewRequest("GET", "/api/v1/targets/etcd", nil))
	if text := answer.Body.String(); len(text) > 2*bounds.MaxText || !strings.Contains(text, "vvv") {
		t.Errorf("%d bytes: %.200s", len(text), text)
	}
}

func TestNoMemberAnswers(t *testing.T) {
	got := errorOf(status.Error(codes.Unavailable, "connection refused")).Message
	if !strings.Contains(got, "hibernated") || !strings.HasSuffix(got, "The cause: connection refused") {
		t.Errorf("it says %q", got)
	}
}
