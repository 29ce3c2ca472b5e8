// Package walclient reads the write-ahead logs of an EtcdCluster's members from their agents. It authenticates with the
// Secret NAME-wal-tls, which allows nothing else.
package walclient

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
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/names"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/lib/raftlog"
	"github.com/quorate/quorate/internal/member/memberapi"
)

const (
	connectTimeout = 10 * time.Second
	requestTimeout = 25 * time.Second
	// maxValues limits the JSON values of a response, because a short one can need much memory.
	maxValues = 1 << 15
)

// Client reads the logs of one cluster. It reads the members and the certificate anew for each request, so it survives
// scaling and a CA rotation.
type Client struct {
	kube    client.Reader
	cluster client.ObjectKey
	dial    func(ctx context.Context, address string) (net.Conn, error)
}

// New returns a Client. If dial is nil, it connects directly.
func New(kube client.Reader, cluster *v1alpha1.EtcdCluster, dial func(ctx context.Context, address string) (net.Conn, error)) *Client {
	if dial == nil {
		dial = func(ctx context.Context, address string) (net.Conn, error) {
			return (&net.Dialer{Timeout: connectTimeout}).DialContext(ctx, "tcp", address)
		}
	}
	return &Client{kube, client.ObjectKeyFromObject(cluster), dial}
}

// ListMembers returns the name of at least one member, the leader first.
func (c *Client) ListMembers(ctx context.Context) ([]string, error) {
	cluster := &v1alpha1.EtcdCluster{}
	if err := c.kube.Get(ctx, c.cluster, cluster); err != nil {
		return nil, err
	}
	var members []string
	for _, m := range cluster.Status.Members {
		if m.Name == cluster.Status.Leader {
			members = slices.Insert(members, 0, m.Name)
		} else {
			members = append(members, m.Name)
		}
	}
	if len(members) == 0 || cluster.Spec.Hibernated {
		return nil, fmt.Errorf("no member of %[1]s is running. `kubectl quorate status %[1]s` shows why", cluster.Name)
	}
	return members, nil
}

// Read returns a part of a member's log. The response is also written to meter while it arrives; an error from meter
// cancels the request.
func (c *Client) Read(ctx context.Context, member string, query raftlog.Query, meter io.Writer) (raftlog.Page, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	members, err := c.ListMembers(ctx)
	if err != nil {
		return raftlog.Page{}, err
	}
	if !slices.Contains(members, member) {
		return raftlog.Page{}, fmt.Errorf("there is no member %.100q. Choose one of %s", member, strings.Join(members, ", "))
	}
	config, err := c.loadTLS(ctx)
	if err != nil {
		return raftlog.Page{}, err
	}
	host := names.PodHost(c.cluster.Namespace, c.cluster.Name, etcd.PodName(member))
	url := fmt.Sprintf("https://%s:%d%s?%s", host, memberapi.Port, memberapi.PathWAL, query.Encode())
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return raftlog.Page{}, err
	}
	response, err := (&http.Transport{ // Unlike an http.Client, it follows no redirect.
		DialContext:     func(_ context.Context, _, address string) (net.Conn, error) { return c.dial(ctx, address) },
		TLSClientConfig: config, TLSHandshakeTimeout: connectTimeout,
		DisableKeepAlives: true, DisableCompression: true, MaxResponseHeaderBytes: bounds.MaxHeaderBytes,
	}).RoundTrip(request)
	if err != nil {
		return raftlog.Page{}, fmt.Errorf("the agent of %s does not answer on port %d: %w. Check that its pod runs, or choose another member",
			member, memberapi.Port, bounds.SanitizeError(err))
	}
	defer response.Body.Close()
	page, err := decodeResponse(response.StatusCode, io.TeeReader(response.Body, meter))
	if err != nil {
		return raftlog.Page{}, fmt.Errorf("the log of %s cannot be read: %w", member, bounds.SanitizeError(err))
	}
	return page, nil
}

func (c *Client) loadTLS(ctx context.Context) (*tls.Config, error) {
	name, secret := pki.WALTLS.SecretName(c.cluster.Name), &corev1.Secret{}
	switch err := c.kube.Get(ctx, client.ObjectKey{Namespace: c.cluster.Namespace, Name: name}, secret); {
	case apierrors.IsNotFound(err):
		return nil, fmt.Errorf("the operator has not issued the Secret %s. The EtcdCluster's condition Ready says why", name)
	case err != nil:
		return nil, fmt.Errorf("reading the log needs the verb get on the Secret %s, which is granted separately: %w", name, err)
	}
	config, err := pki.UserTLS(secret.Data)
	if err != nil {
		return nil, fmt.Errorf("the Secret %s has no usable certificate: %w", name, err)
	}
	return config, nil
}

// decodeResponse limits the size of an untrusted response. Its strings still need escaping for a terminal.
func decodeResponse(status int, body io.Reader) (page raftlog.Page, err error) {
	if status != http.StatusOK {
		refusal := memberapi.Refuse("", "The agent answered with status %d.", status)
		_ = bounds.Decode(body, refusal) // A malformed body leaves that message.
		return page, refusal
	}
	text, err := io.ReadAll(io.LimitReader(body, raftlog.MaxPageBytes+1))
	if err != nil {
		return page, err
	}
	if len(text) > raftlog.MaxPageBytes || bytes.Count(text, []byte{','}) > maxValues {
		return page, errors.New("the response is too large")
	}
	if err := json.Unmarshal(text, &page); err != nil {
		return page, err
	}
	if page.Entries == nil || len(page.Entries) > raftlog.MaxEntries {
		return page, errors.New("the response has no valid list of entries")
	}
	err = bounds.Sanitize(&page.Summary)
	return page, err
}
