// Package memberclient is the operator's client of the control protocol. It imports
// internal/member/memberapi, whose types stay free of any network code.
package memberclient

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/fault"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// Client speaks to one agent.
type Client struct {
	base string
	http *http.Client
	long *http.Client // bounded by the call's context alone
}

// New returns a client for the agent at address (host or IP, without
// port). The server must present a certificate for serverName under the roots
// of tlsConfig. Calls are bounded by their context and by timeout.
func New(address, serverName string, tlsConfig *tls.Config, timeout time.Duration) *Client {
	config := tlsConfig.Clone()
	config.ServerName = serverName
	at := net.JoinHostPort(address, strconv.Itoa(memberapi.Port))
	transport := func(dial func(context.Context) (net.Conn, error)) http.RoundTripper {
		return fault.Agent(&http.Transport{
			DialContext:            func(ctx context.Context, _, _ string) (net.Conn, error) { return dial(ctx) },
			TLSClientConfig:        config,
			MaxIdleConnsPerHost:    1,
			MaxResponseHeaderBytes: bounds.MaxHeader,
			DisableCompression:     true,
			IdleConnTimeout:        time.Minute,
			TLSHandshakeTimeout:    timeout,
			ExpectContinueTimeout:  timeout,
		})
	}
	once := func(ctx context.Context) (net.Conn, error) { return bounds.Dial(ctx, at) }
	await := func(ctx context.Context) (net.Conn, error) { return awaitConnection(ctx, at, connectLimit) }
	return &Client{
		base: "https://" + at,
		http: &http.Client{Timeout: timeout, Transport: transport(once), CheckRedirect: stay},
		long: &http.Client{Transport: transport(await), CheckRedirect: stay},
	}
}

// stay makes a redirect an answer like any other: an agent has none to give.
func stay(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }

// Close drops the client's idle connections.
func (c *Client) Close() {
	c.http.CloseIdleConnections()
	c.long.CloseIdleConnections()
}

// Report asks what the agent sees.
func (c *Client) Report(ctx context.Context) (memberapi.Report, error) {
	return c.call(ctx, http.MethodGet, memberapi.PathReport, nil)
}

// Authorize authorizes the agent's empty volume to the bootstrap of a cluster.
func (c *Client) Authorize(ctx context.Context, req memberapi.AuthorizeRequest) (memberapi.Report, error) {
	return c.call(ctx, http.MethodPost, memberapi.PathAuthorize, req)
}

// Formed confirms that the cluster is formed.
func (c *Client) Formed(ctx context.Context, req memberapi.FormedRequest) (memberapi.Report, error) {
	return c.call(ctx, http.MethodPost, memberapi.PathFormed, req)
}

// Discard ends a bootstrap that never reached a quorum.
func (c *Client) Discard(ctx context.Context, req memberapi.DiscardRequest) (memberapi.Report, error) {
	return c.call(ctx, http.MethodPost, memberapi.PathDiscard, req)
}

// Join authorizes the agent's empty volume to a formed cluster, as a learner.
func (c *Client) Join(ctx context.Context, req memberapi.JoinRequest) (memberapi.Report, error) {
	return c.call(ctx, http.MethodPost, memberapi.PathJoin, req)
}

// Leave tells the agent's member that the cluster has removed it.
func (c *Client) Leave(ctx context.Context, req memberapi.LeaveRequest) (memberapi.Report, error) {
	return c.call(ctx, http.MethodPost, memberapi.PathLeave, req)
}

// Drain tells the agent's member to send its clients elsewhere.
func (c *Client) Drain(ctx context.Context, req memberapi.DrainRequest) (memberapi.Report, error) {
	return c.call(ctx, http.MethodPost, memberapi.PathDrain, req)
}

// Prepare tells the agent's member to prepare for a step to another release line.
func (c *Client) Prepare(ctx context.Context, req memberapi.PrepareRequest) (memberapi.Report, error) {
	return c.call(ctx, http.MethodPost, memberapi.PathPrepare, req)
}

// Compare has the agent's member hash all its keys.
func (c *Client) Compare(ctx context.Context, req memberapi.CompareRequest) (memberapi.Report, error) {
	return c.call(ctx, http.MethodPost, memberapi.PathCompare, req)
}

// Defragment tells the agent's member to copy its database.
func (c *Client) Defragment(ctx context.Context, req memberapi.DefragmentRequest) (memberapi.Report, error) {
	return c.call(ctx, http.MethodPost, memberapi.PathDefragment, req)
}

// Halt stops etcd on the agent's member, or ends that.
func (c *Client) Halt(ctx context.Context, req memberapi.HaltRequest) (memberapi.Report, error) {
	return c.call(ctx, http.MethodPost, memberapi.PathHalt, req)
}

// ForceNewCluster makes the agent's halted member a cluster of its own.
func (c *Client) ForceNewCluster(ctx context.Context, req memberapi.SurviveRequest) (memberapi.Report, error) {
	return c.call(ctx, http.MethodPost, memberapi.PathSurvive, req)
}

// PutSnapshot puts a snapshot onto the agent's empty volume. It takes as long as
// body does and is bounded by ctx alone; body is not read where the agent refuses,
// or has that very snapshot. An agent that cannot be reached yet is waited for.
func (c *Client) PutSnapshot(ctx context.Context, req memberapi.SnapshotRequest, body io.Reader) (memberapi.Snapshot, error) {
	query := url.Values{"volume": {req.VolumeID}, "size": {strconv.FormatInt(req.Size, 10)}, "sha256": {req.SHA256}}
	put, err := http.NewRequestWithContext(ctx, http.MethodPut, c.base+memberapi.PathSnapshot+"?"+query.Encode(), body)
	if err != nil {
		return memberapi.Snapshot{}, fmt.Errorf("build request %s: %w", memberapi.PathSnapshot, err)
	}
	put.ContentLength = req.Size
	put.Header.Set("Content-Type", "application/octet-stream")
	put.Header.Set("Expect", "100-continue")
	return send[memberapi.Snapshot](c.long, put)
}

// call returns the report of a success. A refusal of the agent is a *Refusal.
func (c *Client) call(ctx context.Context, method, path string, body any) (memberapi.Report, error) {
	var payload io.Reader
	if body != nil {
		encoded, err := json.Marshal(body)
		if err != nil {
			return memberapi.Report{}, fmt.Errorf("encode %s: %w", path, err)
		}
		payload = bytes.NewReader(encoded)
	}
	req, err := http.NewRequestWithContext(ctx, method, c.base+path, payload)
	if err != nil {
		return memberapi.Report{}, fmt.Errorf("build request %s: %w", path, err)
	}
	req.Header.Set("Content-Type", "application/json")
	return send[memberapi.Report](c.http, req)
}

// send returns the body of a success. What an agent says is bounded, also in errors.
func send[T any](client *http.Client, req *http.Request) (T, error) {
	var answer, none T
	resp, err := client.Do(req)
	if err != nil {
		return none, fmt.Errorf("call agent: %w", bounds.Error(err))
	}
	defer func() { _ = resp.Body.Close() }()
	if resp.StatusCode != http.StatusOK {
		refusal := &memberapi.Refusal{}
		if err := bounds.Decode(resp.Body, refusal); err != nil {
			return none, fmt.Errorf("agent answered %s: %s", req.URL.Path, bounds.Text(resp.Status))
		}
		return none, refusal
	}
	if err := bounds.Decode(resp.Body, &answer); err != nil {
		return none, fmt.Errorf("answer to %s: %w", req.URL.Path, bounds.Error(err))
	}
	return answer, nil
}
