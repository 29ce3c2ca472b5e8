//go:build faults

package fault

import (
	"cmp"
	"encoding/json"
	"net"
	"net/http"
	"slices"
	"strings"
	"syscall"
)

// transport counts write requests and injects faults into them. nameWrite returns "" for a request that is not counted.
type transport struct {
	next      http.RoundTripper
	nameWrite func(*http.Request) string
}

// Kubernetes adds fault injection to the transport to the API server.
func Kubernetes(next http.RoundTripper) http.RoundTripper {
	return &transport{next, nameKubernetesWrite}
}

// Agent adds fault injection to the transport to an agent.
func Agent(next http.RoundTripper) http.RoundTripper {
	return &transport{next, func(req *http.Request) string {
		if !isWrite(req) {
			return ""
		}
		return req.Method + " agent" + req.URL.Path
	}}
}

// RoundTrip implements http.RoundTripper.
func (t *transport) RoundTrip(req *http.Request) (*http.Response, error) {
	name := t.nameWrite(req)
	if name == "" {
		return t.next.RoundTrip(req)
	}
	var resp *http.Response
	var err error
	sent, replied := startWrite(name).send(func() (string, bool) {
		if resp, err = t.next.RoundTrip(req); err != nil {
			return err.Error(), false
		}
		return resp.Status, resp.StatusCode < http.StatusMultipleChoices
	})
	switch {
	case !sent:
		if req.Body != nil {
			_ = req.Body.Close()
		}
		return nil, &net.OpError{Op: "dial", Net: "tcp", Err: syscall.ECONNREFUSED}
	case !replied:
		_ = resp.Body.Close()
		return nil, &net.OpError{Op: "read", Net: "tcp", Err: syscall.ECONNRESET}
	}
	return resp, err
}

// CloseIdleConnections forwards http.Client.CloseIdleConnections to the underlying transport.
func (t *transport) CloseIdleConnections() {
	if next, ok := t.next.(interface{ CloseIdleConnections() }); ok {
		next.CloseIdleConnections()
	}
}

// WrappedRoundTripper returns the underlying transport, for client-go.
func (t *transport) WrappedRoundTripper() http.RoundTripper { return t.next }

func isWrite(req *http.Request) bool {
	return req.Method != http.MethodGet && req.Method != http.MethodHead && !req.URL.Query().Has("dryRun")
}

// ignoredResources do not hold cluster state. They serve leader election, Events, authentication and authorization.
var ignoredResources = []string{"leases", "events", "tokenreviews", "subjectaccessreviews"}

// nameKubernetesWrite builds the name of a write to the API server from the HTTP method and the object. For a status
// write, it appends the result of describeStatusWrite. It returns "" for requests that are not counted.
func nameKubernetesWrite(req *http.Request) string {
	parts := strings.Split(strings.Trim(req.URL.Path, "/"), "/")
	if i := slices.Index(parts, "namespaces"); i >= 0 && i+2 < len(parts) {
		parts = parts[i+2:]
	}
	if !isWrite(req) || slices.Contains(ignoredResources, parts[0]) || slices.Contains(ignoredResources, parts[len(parts)-1]) {
		return ""
	}
	name := req.Method + " " + strings.Join(parts, "/")
	if parts[len(parts)-1] == "status" {
		name += " " + describeStatusWrite(req)
	}
	return name
}

// describeStatusWrite returns status.record.intent.action from the patch, or the field manager if the patch has no action. A
// merge patch omits the action when it is unchanged.
func describeStatusWrite(req *http.Request) string {
	var patch struct {
		Status struct {
			Record struct{ Intent struct{ Action string } }
		}
	}
	if req.GetBody != nil {
		if body, err := req.GetBody(); err == nil {
			_ = json.NewDecoder(body).Decode(&patch)
			_ = body.Close()
		}
	}
	return cmp.Or(patch.Status.Record.Intent.Action, req.URL.Query().Get("fieldManager"))
}
