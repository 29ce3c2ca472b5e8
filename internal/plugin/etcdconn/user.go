package etcdconn

import (
	"fmt"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/access"
	"github.com/quorate/quorate/internal/plugin/session"
)

// SelectUser returns the EtcdUser for a command that needs access to keys, or "" for the shared client. hasPassword is
// true if the command line names an etcd user, which can sign in with any certificate.
func SelectUser(sess *session.Session, c *v1alpha1.EtcdCluster, hasPassword bool) (string, error) {
	if sess.EtcdUser != "" || hasPassword || !access.IsSharedClientDenied(c) {
		return sess.EtcdUser, nil
	}
	if user := c.Annotations[access.AnnotationExplorerUser]; user != "" {
		return user, nil
	}
	return "", &UnavailableError{
		Cause:  fmt.Errorf("%s has auth.sharedClient: Denied, so the Secret %s gives no access to keys", c.Name, access.SecretName(c)),
		advice: "Add --etcd-user NAME after the name of the cluster. To list the names: kubectl get etcdusers",
	}
}
