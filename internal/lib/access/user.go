package access

import (
	"context"
	"crypto/tls"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/pki"
)

// AnnotationExplorerUser on an EtcdCluster names the EtcdUser as which the shared explorer connects. The plugin uses it
// if the shared client has no access. It grants nothing: both must be allowed to read the user's Secret.
const AnnotationExplorerUser = v1alpha1.GroupName + "/explorer-user"

// Credentials identify a client to etcd. Without a Username, the certificate names the user.
type Credentials struct {
	TLS                *tls.Config
	Username, Password string
}

// IsSharedClientDenied reports whether the spec, or its default, denies all keys to the certificate in SecretName. With secretRefs,
// that certificate is also the operator's, and keeps its access.
func IsSharedClientDenied(c *v1alpha1.EtcdCluster) bool {
	isInEffect := c.Status.Auth != nil && c.Status.Auth.SharedClient == v1alpha1.SharedClientDenied
	return c.Spec.Auth.IsEnabled() && (isInEffect || !c.Spec.Auth.HasSharedClient()) && c.Spec.TLS.SecretRefs == nil
}

// DescribeUnmanagedRootUsers returns the warning for a status that has such users.
func DescribeUnmanagedRootUsers(status *v1alpha1.AuthStatus) string {
	names := `"` + strings.Join(status.UnmanagedRootUsers, `", "`) + `"`
	if more := int(status.UnmanagedRootUserCount) - len(status.UnmanagedRootUsers); more > 0 {
		names += fmt.Sprintf(" and %d more", more)
	}
	return "Users that Quorate does not manage have the role root: " + names + "."
}

// ReadCredentials returns the credentials of the named EtcdUser, or those of the shared client if user is empty. It
// reads only Secrets.
func ReadCredentials(ctx context.Context, reader client.Reader, c *v1alpha1.EtcdCluster, user string) (Credentials, error) {
	if user == "" {
		config, err := TLS(ctx, reader, c)
		return Credentials{TLS: config}, err
	}
	name, secret := v1alpha1.UserSecretName(c.Name, user), &corev1.Secret{}
	err := reader.Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: name}, secret)
	advice := fmt.Sprintf("Check that the EtcdUser exists for %s and is Ready: kubectl -n %s get etcdusers", c.Name, c.Namespace)
	switch owner := metav1.GetControllerOf(secret); {
	case apierrors.IsNotFound(err):
		return Credentials{}, fmt.Errorf("the Secret %s of the EtcdUser %s does not exist. %s", name, user, advice)
	case err != nil:
		return Credentials{}, fmt.Errorf("read the Secret of the EtcdUser %s: %w", user, err)
	case owner == nil || owner.Kind != v1alpha1.KindEtcdUser || owner.Name != user: // Its password is meant for another server.
		return Credentials{}, fmt.Errorf("the Secret %s does not belong to the EtcdUser %s. %s", name, user, advice)
	}
	credentials := Credentials{Username: string(secret.Data[v1alpha1.SecretKeyUsername]), Password: string(secret.Data[v1alpha1.SecretKeyPassword])}
	if source := secret.Annotations[AnnotationPasswordFrom]; source != "" && credentials.Password == "" {
		if credentials.Password, err = readDeclaredPassword(ctx, reader, c.Namespace, user, source); err != nil {
			return Credentials{}, err
		}
	}
	if c.Spec.TLS.SecretRefs != nil && credentials.Username != "" && credentials.Password != "" {
		// Quorate issues no certificate here. etcd prefers the password to the name in the client certificate.
		credentials.TLS, err = TLS(ctx, reader, c)
		return credentials, err
	}
	if credentials.TLS, err = pki.UserTLS(secret.Data); err != nil {
		return Credentials{}, fmt.Errorf("the Secret %s has no usable certificate: %w. %s", name, err, advice)
	}
	return credentials, nil
}
