package keysource

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/plugin/etcdconn"
	"github.com/quorate/quorate/internal/plugin/session"
)

// login holds --user and its password. With the zero value, the credentials come from a Secret.
type login struct{ user, password string }

// open connects to the members of a cluster. The caller must close the client.
func (l login) open(ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster) (*keyspace.Client, error) {
	etcdUser, err := etcdconn.SelectUser(sess, c, l.user != "")
	if err != nil {
		return nil, err
	}
	target, err := etcdconn.ResolveTarget(ctx, sess, c, etcdUser)
	if err != nil {
		return nil, err
	}
	if l.user != "" {
		target.Username, target.Password = l.user, l.password
	}
	return keyspace.Open(ctx, target)
}

// formatTitle names the cluster, and the user whose keys the explorer shows.
func (l login) formatTitle(sess *session.Session, c *v1alpha1.EtcdCluster) string {
	title := fmt.Sprintf("%s (%s)", c.Name, c.Namespace)
	etcdUser, _ := etcdconn.SelectUser(sess, c, l.user != "") // open reports the error.
	if user := cmp.Or(l.user, etcdUser); user != "" {
		title += " as " + user
	}
	return title
}

// check connects once, and reports a wrong password or a missing --user. The latter is only a warning, because the
// overview and the log work without access to keys.
func (l login) check(ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster) error {
	etcd, err := l.open(ctx, sess, c)
	if errors.Is(err, rpctypes.ErrAuthFailed) && l.user == "" {
		return fmt.Errorf("%s rejects the password in the Secret of the EtcdUser. Check that it is Ready: kubectl get etcdusers", c.Name)
	}
	if errors.Is(err, rpctypes.ErrAuthFailed) {
		return fmt.Errorf("%s has no etcd user %s with this password. Check --user and the password", c.Name, l.user)
	}
	if err != nil {
		return err
	}
	defer etcd.Close()
	if _, err := etcd.Ping(ctx, ""); l.user == "" && (errors.Is(err, rpctypes.ErrPermissionDenied) || errors.Is(err, rpctypes.ErrUserEmpty)) {
		fmt.Fprintf(sess.ErrOut, "Warning: %s has etcd authentication enabled, and these credentials may read no keys. Choose others with --etcd-user or --user.\n",
			c.Name)
	}
	return nil
}
