// Package memberclient is the operator's client of the control protocol. It imports
// internal/member/memberapi, whose types stay free of any network code.
package memberclient

import (
	"bytes"
	"context"
	"crypto/tls"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"strconv"
	"time"

	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/bulkconn"
	"github.com/quorate/quorate/internal/lib/fault"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// Client sends requests to one agent. If the agent rejects a request, the error is a *memberapi.Refusal.
type Client struct {
	baseURL  string
	http     *http.Client
	upload   *http.Client // has no timeout; only the call's context limits it
	download *http.Client // has neither a timeout nor a rate limit
}

// New returns a client for the agent at address (host or IP, without
// port). The server must present a certificate for serverName under the roots
// of tlsConfig. Calls are bounded by their context and by timeout.
func New(address, serverName string, tlsConfig *tls.Config, timeout time.Duration) *Client {
	config := tlsConfig.Clone()
	config.ServerName = serverName
	hostPort := net.JoinHostPort(address, strconv.Itoa(memberapi.Port))
	newTransport := func(dial func(context.Context) (net.Conn, error)) *http.Transport {
		return &http.Transport{
			DialContext:            func(ctx context.Context, _, _ string) (net.Conn, error) { return dial(ctx) },
			TLSClientConfig:        config,
			MaxIdleConnsPerHost:    1,
			MaxResponseHeaderBytes: bounds.MaxHeaderBytes,
			DisableCompression:     true,
			IdleConnTimeout:        time.Minute,
			TLSHandshakeTimeout:    timeout,
			ExpectContinueTimeout:  timeout,
		}
	}
	dialOnce := func(ctx context.Context) (net.Conn, error) { return bounds.Dial(ctx, hostPort) }
	dialWithRetry := func(ctx context.Context) (net.Conn, error) { return awaitConnection(ctx, dialOnce, connectTimeout) }
	dialUnlimited := func(ctx context.Context) (net.Conn, error) {
		return (&net.Dialer{Timeout: timeout}).DialContext(ctx, "tcp", hostPort)
	}

	upload := newTransport(dialWithRetry)
	upload.WriteBufferSize = bulkconn.BufferBytes
	upload.DialTLSContext = func(ctx context.Context, _, _ string) (net.Conn, error) {
		conn, err := dialWithRetry(ctx)
		if err != nil {
			return nil, err
		}
		ctx, cancel := context.WithTimeout(ctx, timeout)
		defer cancel()
		return bulkconn.Client(ctx, conn, config)
	}

	return &Client{
		baseURL:  "https://" + hostPort,
		http:     &http.Client{Timeout: timeout, Transport: fault.Agent(newTransport(dialOnce)), CheckRedirect: ignoreRedirect},
		upload:   &http.Client{Transport: fault.Agent(upload), CheckRedirect: ignoreRedirect},
		download: &http.Client{Transport: fault.Agent(newTransport(dialUnlimited)), CheckRedirect: ignoreRedirect},
	}
}

// ignoreRedirect stops the client from following a redirect, because a genuine agent never sends one.
func ignoreRedirect(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }

// Close drops the client's idle connections.
func (c *Client) Close() {
	c.http.CloseIdleConnections()
	c.upload.CloseIdleConnections()
	c.download.CloseIdleConnections()
}

// Report returns the agent's current report.
func (c *Client) Report(ctx context.Context) (memberapi.Report, error) {
	return c.call(ctx, http.MethodGet, memberapi.PathReport, nil)
}

// Authorize authorizes the agent's empty volume to take part in a bootstrap.
func (c *Client) Authorize(ctx context.Context, req memberapi.AuthorizeRequest) (memberapi.Report, error) {
	return c.call(ctx, http.MethodPost, memberapi.PathAuthorize, req)
}

// Formed confirms that the cluster is formed.
func (c *Client) Formed(ctx context.Context, req memberapi.FormedRequest) (memberapi.Report, error) {
	return c.call(ctx, http.MethodPost, memberapi.PathFormed, req)
}

// Discard aborts a bootstrap that never reached a quorum.
func (c *Client) Discard(ctx context.Context, req memberapi.DiscardRequest) (memberapi.Report, error) {
	return c.call(ctx, http.MethodPost, memberapi.PathDiscard, req)
}

// Join authorizes the agent's empty volume to join a formed cluster as a learner.
func (c *Client) Join(ctx context.Context, req memberapi.JoinRequest) (memberapi.Report, error) {
	return c.call(ctx, http.MethodPost, memberapi.PathJoin, req)
}

// Leave notifies the member that the cluster has removed it.
func (c *Client) Leave(ctx context.Context, req memberapi.LeaveRequest) (memberapi.Report, error) {
	return c.call(ctx, http.MethodPost, memberapi.PathLeave, req)
}

// Drain asks the member to make its clients reconnect.
func (c *Client) Drain(ctx context.Context, req memberapi.DrainRequest) (memberapi.Report, error) {
	return c.call(ctx, http.MethodPost, memberapi.PathDrain, req)
}

// AnnounceFullStop tells the member that all members are about to stop.
func (c *Client) AnnounceFullStop(ctx context.Context, req memberapi.FullStopRequest) (memberapi.Report, error) {
	return c.call(ctx, http.MethodPost, memberapi.PathFullStop, req)
}

// StopWrites asks the member to refuse writes for some time, or to accept them again.
func (c *Client) StopWrites(ctx context.Context, req memberapi.StopWritesRequest) (memberapi.Report, error) {
	return c.call(ctx, http.MethodPost, memberapi.PathStopWrites, req)
}

// Prepare asks the member to prepare for a change to another etcd release line.
func (c *Client) Prepare(ctx context.Context, req memberapi.PrepareRequest) (memberapi.Report, error) {
	return c.call(ctx, http.MethodPost, memberapi.PathPrepare, req)
}

// Compare asks the member to hash all its keys.
func (c *Client) Compare(ctx context.Context, req memberapi.CompareRequest) (memberapi.Report, error) {
	return c.call(ctx, http.MethodPost, memberapi.PathCompare, req)
}

// Defragment asks the member to defragment its database.
func (c *Client) Defragment(ctx context.Context, req memberapi.DefragmentRequest) (memberapi.Report, error) {
	return c.call(ctx, http.MethodPost, memberapi.PathDefragment, req)
}

// Open lifts the fence with which a moved cluster has started. Only the leader's agent accepts it.
func (c *Client) Open(ctx context.Context, req memberapi.OpenRequest) (memberapi.Report, error) {
	return c.call(ctx, http.MethodPost, memberapi.PathOpen, req)
}

// RecordProvenance replaces what the volume records about the age of its data.
func (c *Client) RecordProvenance(ctx context.Context, req memberapi.ProvenanceRequest) (memberapi.Report, error) {
	return c.call(ctx, http.MethodPost, memberapi.PathProvenance, req)
}

// AllowStart lets the member start etcd on a volume whose identity the operator has checked.
func (c *Client) AllowStart(ctx context.Context, req memberapi.AllowStartRequest) (memberapi.Report, error) {
	return c.call(ctx, http.MethodPost, memberapi.PathAllowStart, req)
}

// Admit lets the member serve clients after a cold start.
func (c *Client) Admit(ctx context.Context, req memberapi.AdmitRequest) (memberapi.Report, error) {
	return c.call(ctx, http.MethodPost, memberapi.PathAdmit, req)
}

// Halt stops etcd on the member, or ends the halt if req.Grant is empty.
func (c *Client) Halt(ctx context.Context, req memberapi.HaltRequest) (memberapi.Report, error) {
	return c.call(ctx, http.MethodPost, memberapi.PathHalt, req)
}

// ForceNewCluster turns the halted member into a single-member cluster.
func (c *Client) ForceNewCluster(ctx context.Context, req memberapi.ForceNewClusterRequest) (memberapi.Report, error) {
	return c.call(ctx, http.MethodPost, memberapi.PathForceNewCluster, req)
}

// UserSpace returns the space that the users with a space limit take. The error wraps ErrUnknownPath for an agent of an earlier release.
func (c *Client) UserSpace(ctx context.Context) (memberapi.UserSpace, error) {
	get, err := http.NewRequestWithContext(ctx, http.MethodGet, c.baseURL+memberapi.PathUserSpace, nil)
	if err != nil {
		return memberapi.UserSpace{}, fmt.Errorf("build request %s: %w", memberapi.PathUserSpace, err)
	}
	return send[memberapi.UserSpace](c.http, get)
}

// PutSnapshot uploads a snapshot to the agent's empty volume. Only ctx limits its duration. It does not read body if
// the agent rejects the request or already has the snapshot. It waits up to connectTimeout for an agent that is not
// reachable yet.
func (c *Client) PutSnapshot(ctx context.Context, req memberapi.SnapshotRequest, body io.Reader) (memberapi.Snapshot, error) {
	query := url.Values{"volume": {req.VolumeID}, "size": {strconv.FormatInt(req.Size, 10)}, "sha256": {req.SHA256}}
	put, err := http.NewRequestWithContext(ctx, http.MethodPut, c.baseURL+memberapi.PathSnapshot+"?"+query.Encode(), body)
	if err != nil {
		return memberapi.Snapshot{}, fmt.Errorf("build request %s: %w", memberapi.PathSnapshot, err)
	}
	if put.ContentLength = req.Size; req.IsCompressed {
		put.ContentLength = -1
		put.Header.Set("Content-Encoding", memberapi.EncodingZstd)
	}
	put.Header.Set("Content-Type", "application/octet-stream")
	put.Header.Set("Expect", "100-continue")
	return send[memberapi.Snapshot](c.upload, put)
}

// AcceptsZstd reports whether PutSnapshot may send a compressed snapshot. It waits for the agent as PutSnapshot does.
func (c *Client) AcceptsZstd(ctx context.Context) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, connectTimeout+2*c.http.Timeout)
	defer cancel()
	empty, err := http.NewRequestWithContext(ctx, http.MethodPut, c.baseURL+memberapi.PathSnapshot, nil) // Every agent refuses it.
	if err != nil {
		return false, fmt.Errorf("build request %s: %w", memberapi.PathSnapshot, err)
	}
	resp, err := c.upload.Do(empty)
	if err != nil {
		return false, fmt.Errorf("call agent: %w", bounds.SanitizeError(err))
	}
	_ = resp.Body.Close()
	return resp.Header.Get("Accept-Encoding") == memberapi.EncodingZstd, nil
}

// call sends a JSON request and returns the report in the response.
func (c *Client) call(ctx context.Context, method, path string, body any) (memberapi.Report, error) {
	var payload io.Reader
	if body != nil {
		encoded, err := json.Marshal(body)
		if err != nil {
			return memberapi.Report{}, fmt.Errorf("encode %s: %w", path, err)
		}
		payload = bytes.NewReader(encoded)
	}
	req, err := http.NewRequestWithContext(ctx, method, c.baseURL+path, payload)
	if err != nil {
		return memberapi.Report{}, fmt.Errorf("build request %s: %w", path, err)
	}
	req.Header.Set("Content-Type", "application/json")
	return send[memberapi.Report](c.http, req)
}

// send performs a request and decodes the response. The agent is untrusted, so the sizes of responses and error texts
// are limited.
func send[T any](client *http.Client, req *http.Request) (T, error) {
	var result, zero T
	resp, err := sendForBody(client, req)
	if err != nil {
		return zero, err
	}
	defer func() { _ = resp.Body.Close() }()
	if err := bounds.Decode(resp.Body, &result); err != nil {
		return zero, fmt.Errorf("answer to %s: %w", req.URL.Path, bounds.SanitizeError(err))
	}
	return result, nil
}

// ErrUnknownPath means that the agent is of a release that does not have the request.
var ErrUnknownPath = errors.New("404 Not Found")

// sendForBody returns a response with status 200, whose body the caller must bound and close.
func sendForBody(client *http.Client, req *http.Request) (*http.Response, error) {
	resp, err := client.Do(req)
	if err != nil {
		return nil, fmt.Errorf("call agent: %w", bounds.SanitizeError(err))
	}
	if resp.StatusCode == http.StatusOK {
		return resp, nil
	}
	defer func() { _ = resp.Body.Close() }()
	if resp.StatusCode == http.StatusNotFound {
		return nil, fmt.Errorf("agent answered %s: %w", req.URL.Path, ErrUnknownPath)
	}
	refusal := &memberapi.Refusal{}
	if err := bounds.Decode(resp.Body, refusal); err != nil {
		return nil, fmt.Errorf("agent answered %s: %s", req.URL.Path, bounds.SanitizeText(resp.Status))
	}
	return nil, refusal
}
