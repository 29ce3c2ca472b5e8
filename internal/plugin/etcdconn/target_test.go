package etcdconn

import (
	"context"
	"errors"
	"net"
	"slices"
	"strings"
	"testing"

	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/plugin/plugintest"
)

// TestMemberOnFailedNodeComesLast verifies that the first endpoint is reachable, because etcdctl uses only that one.
func TestMemberOnFailedNodeComesLast(t *testing.T) {
	dial := func(_ context.Context, address string) (net.Conn, error) {
		if address == "demo-0:2379" {
			return nil, errors.New("no route to host")
		}
		conn, _ := net.Pipe()
		return conn, nil
	}
	var progress strings.Builder
	target, err := moveReachableFirst(t.Context(), &progress, keyspace.Target{Endpoints: []string{"https://demo-0:2379", "https://demo-1:2379"}, Dial: dial})
	plugintest.Must(t, err)
	if want := []string{"https://demo-1:2379", "https://demo-0:2379"}; !slices.Equal(target.Endpoints, want) {
		t.Errorf("the endpoints are %v, want %v", target.Endpoints, want)
	}
	if want := "demo-0 does not answer. Trying the next member.\n"; progress.String() != want {
		t.Errorf("the progress is %q, want %q", progress.String(), want)
	}
}
