package importer

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/etcdclient"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/session"
)

// oldEtcd is the connection to a source.
type oldEtcd struct {
	// name stands for the source in messages and records.
	name, undoCommand string
	// etcd is nil, or connected only to the voter at endpoint.
	etcd     *keyspace.Client
	endpoint string
	// access has the dialer and the credentials of that connection.
	access keyspace.Target
	// identity is zero until it is known. No connection to another cluster is accepted after that.
	identity    keyspace.Identity
	version     string
	dbSizeBytes int64
	// hasAuth is set by checkSource.
	hasAuth bool
	// reconnect opens or replaces the connection.
	reconnect func(context.Context) error
	// retrier is zero once the source is fenced: a pause would delay writes, and the user may be stopping the source.
	retrier session.Retrier
}

func (s *oldEtcd) close() {
	if s.etcd != nil {
		s.etcd.Close()
	}
	s.etcd = nil
}

func (s *oldEtcd) usesTLS() bool { return strings.HasPrefix(s.endpoint, "https://") }

// connectToVoter connects to the first endpoint at which a voter responds. After an error, the previous connection remains.
func (s *oldEtcd) connectToVoter(ctx context.Context, target keyspace.Target) (err error) {
	for _, endpoint := range target.Endpoints {
		single := target
		single.Endpoints = []string{endpoint}
		if err = s.connectToMember(ctx, single); err == nil || etcdclient.IsUnauthorized(err) || ctx.Err() != nil {
			break
		}
	}
	return err
}

func (s *oldEtcd) connectToMember(ctx context.Context, target keyspace.Target) error {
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
	case s.identity.ClusterID != 0 && identity.ClusterID != s.identity.ClusterID:
		err = fmt.Errorf("%s belongs to etcd cluster %s, but the import began with cluster %s", m.Endpoint, identity.ClusterID, s.identity.ClusterID)
	}
	if err != nil {
		conn.Close()
		return err
	}
	s.close()
	s.etcd, s.endpoint, s.access, s.identity, s.dbSizeBytes = conn, m.Endpoint, target, identity, m.Size
	s.version, _, _ = strings.Cut(bounds.SanitizeText(m.Version), "-") // Distributions add a suffix.
	return nil
}

// retry repeats a request after a temporary error, because the source may be under heavy load, or lose a member.
func (s *oldEtcd) retry(ctx context.Context, request func() error) error {
	isRepeated := false
	return bounds.SanitizeError(s.retrier.Do(ctx, s.name, func() error {
		if isRepeated && s.reconnect != nil {
			if err := s.reconnect(ctx); err != nil && !etcdclient.IsRetryable(err) {
				return err
			}
		}
		isRepeated = true
		return request()
	}))
}

// checkSource returns an error if the source must not be fenced, or its user lacks a permission that is needed after the fence.
func (m *move) checkSource(ctx context.Context) error {
	s := &m.old
	auth, err := s.readAuthVersion(ctx)
	if err == nil {
		_, err = s.readRevision(ctx)
	}
	if err == nil {
		err = m.checkNotControlPlane(ctx)
	}
	if err != nil {
		return m.explainDenial(err)
	}
	s.hasAuth = auth.Enabled || auth.Revision == 0 && s.access.Username != "" && s.deniesAnonymous(ctx) // etcd 3.4 does not report it.
	return s.checkAlarms(ctx, 0)
}

func (s *oldEtcd) deniesAnonymous(ctx context.Context) bool {
	anonymous := s.access
	anonymous.Username, anonymous.Password = "", ""
	conn, err := keyspace.Open(ctx, anonymous)
	if err == nil {
		defer conn.Close()
		_, err = conn.CommittedRevision(ctx)
	}
	return err != nil
}

// checkNotControlPlane returns an error if the source stores the objects of its own Kubernetes or of the target's, which the fence would stop.
func (m *move) checkNotControlPlane(ctx context.Context) error {
	objects := map[string]client.Object{}
	if m.workload != nil {
		objects["pods"] = m.workload.pod
	} else { // The relay's objects are new and have random names, so neither another Kubernetes nor a copy of this one has them.
		objects["pods"] = m.relay.job.Pod
		ofRelay := metav1.ListOptions{FieldSelector: "involvedObject.uid=" + string(m.relay.job.UID)}
		events, err := m.sess.Clientset.CoreV1().Events(m.sess.Namespace).List(ctx, ofRelay)
		if err == nil && len(events.Items) > 0 { // Events often have an etcd of their own.
			objects["events"] = &events.Items[0]
		}
	}
	if secret, err := m.getSecret(ctx); err != nil {
		return err
	} else if secret.ResourceVersion != "" {
		objects["secrets"] = secret
	}
	for resource, o := range objects {
		revision, _ := strconv.ParseInt(o.GetResourceVersion(), 10, 64)
		err := m.old.retry(ctx, func() error {
			found, err := m.old.etcd.HasKubernetesObject(ctx, fmt.Sprintf("/%s/%s/%s", resource, o.GetNamespace(), o.GetName()), revision)
			if found {
				return exit.UsageErrorf("%s is the etcd of this Kubernetes, which stops working if writes are blocked. Import it into another Kubernetes", m.old.name)
			}
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// explainDenial adds advice to an error of etcd's authentication. Other errors are returned unchanged.
func (m *move) explainDenial(err error) error {
	if !etcdclient.IsUnauthorized(err) {
		return err
	}
	advice := "Specify its password with --etcd-password-secret NAME/KEY, and its name with --etcd-user"
	if m.options.secret != "" {
		advice = "Set the keys username and password of Secret " + m.options.secret
	} else if m.options.from != "" {
		advice = "Specify the Secret of an EtcdUser that has admin: true with --tls-secret"
	}
	return exit.Errorf(exit.Failed, "the old etcd requires a user with the role root (%w). %s", err, advice)
}
