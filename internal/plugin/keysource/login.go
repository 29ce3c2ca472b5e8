package keysource

import (
	"context"
	"errors"
	"fmt"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/plugin/etcdconn"
	"github.com/quorate/quorate/internal/plugin/session"
)

// openCluster connects to the members of a cluster. The caller must close the client.
func openCluster(ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster, login etcdconn.Login) (*keyspace.Client, error) {
	login, err := login.ForKeys(c)
	if err != nil {
		return nil, err
	}
	target, err := etcdconn.ResolveTarget(ctx, sess, c, login)
	if err != nil {
		return nil, err
	}
	return keyspace.Open(ctx, target)
}

// ConnectWithRetries returns a client for a command, which repeats the connection and each read while no member answers. The
// explorer's page reports an outage instead. The caller must close the client.
func ConnectWithRetries(ctx context.Context, sess *session.Session, connect func(context.Context) (*keyspace.Client, error)) (*keyspace.Client, error) {
	retry := func(ctx context.Context, request func() error) error {
		return sess.NewRetrier().Do(ctx, "etcd", request)
	}
	var etcd *keyspace.Client
	if err := retry(ctx, func() (err error) { etcd, err = connect(ctx); return err }); err != nil {
		return nil, ExplainEtcdError(err)
	}
	etcd.RetryReads = retry
	return etcd, nil
}

// findEtcdUser returns the user whose keys the explorer shows, or "" for the shared client.
func findEtcdUser(c *v1alpha1.EtcdCluster, login etcdconn.Login) string {
	login, _ = login.ForKeys(c) // openCluster reports the error.
	return login.User
}

// checkLogin connects once, and reports a wrong password or a missing --etcd-user. The latter is only a warning, because the
// overview and the log work without access to keys.
func checkLogin(ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster, login etcdconn.Login) error {
	etcd, err := ConnectWithRetries(ctx, sess, func(ctx context.Context) (*keyspace.Client, error) { return openCluster(ctx, sess, c, login) })
	if errors.Is(err, rpctypes.ErrAuthFailed) && login.Password == "" {
		return fmt.Errorf("%s rejects the password in the Secret of the EtcdUser. Check that it is Ready: kubectl get etcdusers", c.Name)
	}
	if errors.Is(err, rpctypes.ErrAuthFailed) {
		return fmt.Errorf("%s has no etcd user %s with this password. Check --etcd-user and the password", c.Name, login.User)
	}
	if err != nil {
		return err
	}
	defer etcd.Close()
	etcd.RetryReads = nil // The warning is not worth a delay.
	if _, err := etcd.Ping(ctx, ""); login.Password == "" && (errors.Is(err, rpctypes.ErrPermissionDenied) || errors.Is(err, rpctypes.ErrUserEmpty)) {
		fmt.Fprintf(sess.ErrOut, "Warning: %s has etcd authentication enabled, and these credentials may read no keys. Choose others with --etcd-user.\n", c.Name)
	}
	return nil
}
