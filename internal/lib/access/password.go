package access

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/usertext"
)

// AnnotationPasswordFrom on the Secret of an EtcdUser repeats its spec.passwordFrom as SECRET/KEY, for readers that may read only Secrets.
const AnnotationPasswordFrom = v1alpha1.GroupName + "/password-from"

// FormatPasswordSource returns the value of AnnotationPasswordFrom.
func FormatPasswordSource(source v1alpha1.PasswordSource) string {
	return source.SecretName + "/" + source.Key
}

// ListPasswordUsers returns the EtcdUsers that may take their password from a Secret.
func ListPasswordUsers(secret *corev1.Secret) []string {
	return strings.FieldsFunc(secret.Annotations[v1alpha1.AnnotationPasswordFor], func(r rune) bool { return r == ',' || r == ' ' })
}

// DecodePassword returns a password without what editors and shells add when they save it.
func DecodePassword(saved []byte) []byte {
	return usertext.TrimLineEnds(usertext.Decode(saved))
}

// readDeclaredPassword returns the password that a value of AnnotationPasswordFrom names.
func readDeclaredPassword(ctx context.Context, reader client.Reader, namespace, user, source string) (string, error) {
	name, key, _ := strings.Cut(source, "/")
	secret := &corev1.Secret{}
	if err := reader.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, secret); client.IgnoreNotFound(err) != nil {
		return "", fmt.Errorf("read the Secret %s, which has the password of the EtcdUser %s: %w", name, user, err)
	}

	password := DecodePassword(secret.Data[key])
	if !slices.Contains(ListPasswordUsers(secret), user) || len(password) == 0 {
		return "", fmt.Errorf("the password of the EtcdUser %s is not available from the Secret %s. See why: kubectl -n %s describe etcduser %[1]s",
			user, name, namespace)
	}
	return string(password), nil
}
