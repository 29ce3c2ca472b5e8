package ui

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

// login holds the credentials for etcd's authentication. With the zero value, the client certificate names the user.
type login struct{ user, password string }

// open connects to the members of a cluster. The caller must close the client.
func (l login) open(ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster) (*keyspace.Client, error) {
	target, err := etcdconn.ResolveTarget(ctx, sess, c)
	if err != nil {
		return nil, err
	}
	target.Username, target.Password = l.user, l.password
	return keyspace.Open(ctx, target)
}

// check connects once, and reports a wrong password or a missing --user. The latter is only a warning, because the
// certificate's user may have access to some keys.
func (l login) check(ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster) error {
	etcd, err := l.open(ctx, sess, c)
	if errors.Is(err, rpctypes.ErrAuthFailed) {
		return fmt.Errorf("%s has no etcd user %s with this password. Check --user and the password", c.Name, l.user)
	}
	if err != nil {
		return err
	}
	defer etcd.Close()
	if _, err := etcd.Ping(ctx, ""); l.user == "" && (errors.Is(err, rpctypes.ErrPermissionDenied) || errors.Is(err, rpctypes.ErrUserEmpty)) {
		fmt.Fprintf(sess.ErrOut, "Warning: %s has etcd authentication enabled, and its client certificate may not read all keys. To sign in, add --user NAME.\n",
			c.Name)
	}
	return nil
}
