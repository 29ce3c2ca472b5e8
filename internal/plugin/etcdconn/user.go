package etcdconn

import (
	"context"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/access"
	"github.com/quorate/quorate/internal/plugin/session"
)

// Login identifies the caller to etcd. The zero value is the shared client.
type Login struct {
	// User names an EtcdUser, or with a Password any user of etcd.
	User, Password string
}

// ReadLogin returns the login of --etcd-user for a cluster. Without --etcd-password-file, an EtcdUser of that name takes
// precedence, and for any other name the password is asked for.
func ReadLogin(ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster) (login Login, err error) {
	missing := explainMissingSecret(ctx, sess, c)
	if login.User = sess.EtcdUser; missing == nil && sess.EtcdPasswordFile == "" {
		return login, nil
	}
	if missing != nil && sess.CanAsk() {
		fmt.Fprintf(sess.ErrOut, "%s is no EtcdUser of %s whose Secret you can read.\n", login.User, c.Name)
	}
	if login.Password, err = sess.ReadEtcdPassword(ctx); errors.Is(err, session.ErrCannotPrompt) {
		err = fmt.Errorf("%s is no EtcdUser of %s whose Secret you can read (%w). Add --etcd-password-file, or choose an EtcdUser: kubectl get etcdusers",
			login.User, c.Name, missing)
	}
	return login, err
}

// explainMissingSecret returns an error if --etcd-user has neither a password file nor the readable Secret of an EtcdUser. Other
// errors are left to ResolveTarget, which reads the Secret again.
func explainMissingSecret(ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster) error {
	if sess.EtcdUser == "" || sess.EtcdPasswordFile != "" {
		return nil
	}
	err := sess.Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: v1alpha1.UserSecretName(c.Name, sess.EtcdUser)}, &corev1.Secret{})
	if apierrors.IsNotFound(err) || apierrors.IsForbidden(err) {
		return err
	}
	return nil
}

// ForKeys returns the login for a command that needs access to keys. It replaces a shared client that has none.
func (l Login) ForKeys(c *v1alpha1.EtcdCluster) (Login, error) {
	if l.User != "" || !access.IsSharedClientDenied(c) {
		return l, nil
	}
	if user := c.Annotations[access.AnnotationExplorerUser]; user != "" {
		return Login{User: user}, nil
	}
	return l, &UnavailableError{
		Cause:  fmt.Errorf("%s has auth.sharedClient: Denied, so the Secret %s gives no access to keys", c.Name, access.SecretName(c)),
		advice: "Add --etcd-user NAME after the name of the cluster. To list the names: kubectl get etcdusers",
	}
}

func (l Login) readCredentials(ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster) (access.Credentials, error) {
	if l.Password == "" {
		return access.ReadCredentials(ctx, sess, c, l.User)
	}
	config, err := access.TLS(ctx, sess, c) // etcd prefers the password to the name in the certificate.
	return access.Credentials{TLS: config, Username: l.User, Password: l.Password}, err
}
