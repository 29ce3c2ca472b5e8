package source

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/etcdclient"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/session"
)

// Etcd is the connection to a source.
type Etcd struct {
	// Name stands for the source in messages and records.
	Name string
	// Version and SizeBytes are those of the last connection.
	Version   string
	SizeBytes int64
	// HasAuth is set by Check.
	HasAuth bool

	// client is nil, or connected only to the voter at endpoint. access has the dialer and the credentials of that connection.
	client   *keyspace.Client
	endpoint string
	access   keyspace.Target
	// identity is zero until it is known. No connection to another cluster is accepted after that.
	identity keyspace.Identity
	// connect opens or replaces the connection. It is nil in a Snapshot.
	connect func(context.Context) error
	// credentialAdvice tells how to name a user with the role root.
	credentialAdvice string

	isFenced bool
	retrier  session.Retrier
}

// Expect sets what the record says about the source. clusterID may be zero. retrier should be zero once the source is fenced:
// a pause would delay writes, and the user may be stopping the source.
func (e *Etcd) Expect(clusterID etcd.ClusterID, isFenced bool, retrier session.Retrier) {
	if clusterID != 0 {
		e.identity.ClusterID = clusterID
	}
	e.isFenced, e.retrier = isFenced, retrier
}

// ClusterID returns the ID of the connected cluster.
func (e *Etcd) ClusterID() etcd.ClusterID { return e.identity.ClusterID }

// Connect opens or replaces the connection. After an error, the previous connection remains.
func (e *Etcd) Connect(ctx context.Context) error { return e.connect(ctx) }

// IsConnected reports whether a connection is open. Its member may have stopped since.
func (e *Etcd) IsConnected() bool { return e.client != nil }

// Disconnect closes the connection, if there is one.
func (e *Etcd) Disconnect() {
	if e.client != nil {
		e.client.Close()
	}
	e.client = nil
}

// Snapshot returns a copy for another goroutine, which never connects again. It is valid until the original connects or disconnects.
func (e *Etcd) Snapshot() *Etcd {
	snapshot := *e
	snapshot.connect = nil
	return &snapshot
}

// UsesTLS reports whether the last connection was encrypted.
func (e *Etcd) UsesTLS() bool { return strings.HasPrefix(e.endpoint, "https://") }

// connectToVoter connects to the first endpoint at which a voter responds.
func (e *Etcd) connectToVoter(ctx context.Context, target keyspace.Target) (err error) {
	for _, endpoint := range target.Endpoints {
		single := target
		single.Endpoints = []string{endpoint}
		if err = e.connectToMember(ctx, single); err == nil || etcdclient.IsUnauthorized(err) || ctx.Err() != nil {
			break
		}
	}
	return err
}

func (e *Etcd) connectToMember(ctx context.Context, target keyspace.Target) error {
	conn, err := keyspace.Open(ctx, target)
	if err != nil {
		return err
	}

	m := conn.Members(ctx)[0]
	identity, err := conn.Identify(ctx)
	switch {
	case err != nil:
	case m.Err != nil:
		err = m.Err
	case m.Learner:
		err = errors.New("none of its running members is a voter")
	case e.identity.ClusterID != 0 && identity.ClusterID != e.identity.ClusterID:
		err = fmt.Errorf("%s belongs to etcd cluster %s, but the import began with cluster %s", m.Endpoint, identity.ClusterID, e.identity.ClusterID)
	}
	if err != nil {
		conn.Close()
		return err
	}

	e.Disconnect()
	e.client, e.endpoint, e.access, e.identity, e.SizeBytes = conn, m.Endpoint, target, identity, m.Size
	e.Version, _, _ = strings.Cut(bounds.SanitizeText(m.Version), "-") // Distributions add a suffix.
	return nil
}

// retry repeats a request after a temporary error, because the source may be under heavy load, or lose a member.
func (e *Etcd) retry(ctx context.Context, request func() error) error {
	isRepeated := false
	return e.explainDenial(bounds.SanitizeError(e.retrier.Do(ctx, e.Name, func() error {
		if isRepeated && e.connect != nil {
			if err := e.connect(ctx); err != nil && !etcdclient.IsRetryable(err) {
				return err
			}
		}
		isRepeated = true
		return request()
	})))
}

// explainDenial adds advice to an error of etcd's authentication. Other errors are returned unchanged.
func (e *Etcd) explainDenial(err error) error {
	if !etcdclient.IsUnauthorized(err) || exit.HasCode(err) {
		return err
	}
	return exit.Errorf(exit.Failed, "the old etcd requires a user with the role root (%w). %s", err, e.credentialAdvice)
}

// Check returns an error if the user lacks a permission that is needed after the fence, or if the source stores one of the objects.
// It is then the etcd of that Kubernetes, which the fence would stop.
func (e *Etcd) Check(ctx context.Context, objects map[string]client.Object) error {
	report, err := e.Inspect(ctx, 0)
	if err != nil {
		return err
	}
	isAuthUnreported := report.Auth.Revision == 0 && e.access.Username != "" // etcd 3.4
	e.HasAuth = report.Auth.Enabled || isAuthUnreported && e.deniesAnonymous(ctx)

	for resource, o := range objects {
		key := fmt.Sprintf("/%s/%s/%s", resource, o.GetNamespace(), o.GetName())
		revision, _ := strconv.ParseInt(o.GetResourceVersion(), 10, 64)

		var isStored bool
		if err := e.retry(ctx, func() (err error) { isStored, err = e.client.HasKubernetesObject(ctx, key, revision); return err }); err != nil {
			return err
		}
		if isStored {
			return exit.UsageErrorf("%s is the etcd of this Kubernetes, which stops working if writes are blocked. Import it into another Kubernetes", e.Name)
		}
	}
	return nil
}

func (e *Etcd) deniesAnonymous(ctx context.Context) bool {
	anonymous := e.access
	anonymous.Username, anonymous.Password = "", ""
	conn, err := keyspace.Open(ctx, anonymous)
	if err == nil {
		defer conn.Close()
		_, err = conn.CommittedRevision(ctx)
	}
	return err != nil
}
