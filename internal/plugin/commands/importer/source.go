package importer

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/etcdclient"
	"github.com/quorate/quorate/internal/plugin/session"
)

// source is the etcd to import. Its kinds differ in how they describe the new cluster and copy the data. All are fenced alike.
type source interface {
	connection() *oldEtcd
	// planCluster returns the new cluster, or an error if it could not start.
	planCluster(context.Context, *session.Session) (*v1alpha1.EtcdCluster, error)
	// describeImport returns the text of the confirmation prompt.
	describeImport(*v1alpha1.EtcdCluster) string
	takeTestCopy(context.Context, *session.Session, *v1alpha1.EtcdCluster) error
	// takeFinalCopy copies the fenced source within a timeout. Afterwards, the bootstrap of the cluster names that copy.
	takeFinalCopy(context.Context, *session.Session, *v1alpha1.EtcdCluster, time.Duration) error
	// finish is called once the cluster is ready, and returns the next steps for the user.
	finish(context.Context, *session.Session, *v1alpha1.EtcdCluster) string
	close(context.Context)
}

// oldEtcd is the connection to a source.
type oldEtcd struct {
	// name stands for the source in messages. undoCommand is the command line that removes all fences.
	name, undoCommand string
	// etcd is connected only to the voter at endpoint.
	etcd        *keyspace.Client
	endpoint    string
	identity    keyspace.Identity
	version     string
	dbSizeBytes int64
	// reconnect, unless it is nil, replaces the connection after a failed request.
	reconnect func(context.Context) error

	// fence identifies the alarm with which this import blocks writes. It is zero before that, so that it never equals the fence of an earlier import.
	fence keyspace.Fence
	// fencedRevision is the revision of the last write before the fence.
	fencedRevision int64
}

func (s *oldEtcd) connection() *oldEtcd { return s }

func (s *oldEtcd) close(context.Context) {
	if s.etcd != nil {
		s.etcd.Close()
	}
}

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
	client, err := keyspace.Open(ctx, target)
	if err != nil {
		return err
	}
	m := client.Members(ctx)[0]
	identity, err := client.Identify(ctx)
	switch {
	case err != nil:
	case m.Err != nil:
		err = m.Err
	case m.Learner:
		err = errors.New("none of its running members is a voter")
	case s.etcd != nil && identity != s.identity:
		err = fmt.Errorf("%s belongs to etcd cluster %s, but the import began with cluster %s", m.Endpoint, identity.ClusterID, s.identity.ClusterID)
	}
	if err != nil {
		client.Close()
		return err
	}
	s.close(ctx)
	s.etcd, s.endpoint, s.identity, s.dbSizeBytes = client, m.Endpoint, identity, m.Size
	s.version, _, _ = strings.Cut(bounds.SanitizeText(m.Version), "-") // Distributions add a suffix.
	return nil
}

// retry repeats a request after a temporary error, because the source may be under heavy load, or lose a member.
func (s *oldEtcd) retry(ctx context.Context, request func() error) error {
	const maxAttempts = 5
	for attempt := 1; ; attempt++ {
		err := request()
		if err == nil {
			return nil
		}
		if attempt == maxAttempts || ctx.Err() != nil || !etcdclient.IsRetryable(err) {
			return bounds.SanitizeError(err)
		}
		if s.reconnect == nil {
			continue
		}
		if err := s.reconnect(ctx); err != nil && !etcdclient.IsRetryable(err) {
			return bounds.SanitizeError(err)
		}
	}
}
