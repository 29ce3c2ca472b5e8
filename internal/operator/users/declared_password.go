package users

import (
	"bytes"
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/access"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/usertext"
)

// declaredPassword is what the Secret of spec.passwordFrom holds. It is zero for an EtcdUser without that field.
type declaredPassword struct {
	// password is empty if there is a problem.
	password string
	problem  Outcome
	// difference is a sentence about what a reader of the Secret could overlook, or empty.
	difference string
}

func (p *pass) readDeclaredPassword(ctx context.Context, u *v1alpha1.EtcdUser) (declaredPassword, error) {
	if u.Spec.PasswordFrom == nil {
		return declaredPassword{}, nil
	}

	secret := &corev1.Secret{}
	err := p.Observer.Live.Get(ctx, client.ObjectKey{Namespace: u.Namespace, Name: u.Spec.PasswordFrom.SecretName}, secret)
	switch {
	case apierrors.IsNotFound(err):
		return judgePassword(u, nil), nil
	case err != nil:
		return declaredPassword{}, fmt.Errorf("read Secret %q: %w", u.Spec.PasswordFrom.SecretName, err)
	}
	return judgePassword(u, secret), nil
}

// judgePassword takes the Secret of spec.passwordFrom, or nil. It reveals nothing of a Secret that does not name the user.
func judgePassword(u *v1alpha1.EtcdUser, secret *corev1.Secret) declaredPassword {
	name, key := u.Spec.PasswordFrom.SecretName, u.Spec.PasswordFrom.Key
	provide := advice.ProvidePassword.With("secret", name, "key", key)
	if secret == nil { // A secret manager may be about to create it.
		return declaredPassword{problem: waiting(reason.PasswordUnavailable, "Waiting for Secret %q with the password, and with the annotation %s: %s.",
			name, v1alpha1.AnnotationPasswordFor, u.Name).advise(provide)}
	}
	if allowed := access.ListPasswordUsers(secret); !slices.Contains(allowed, u.Name) {
		allow := advice.AllowPassword.With("secret", name, "user", u.Name)
		if len(allowed) > 0 { // That command would remove the others.
			allow = advice.SharePassword.With("user", u.Name)
		}
		return declaredPassword{problem: stalled(reason.PasswordUnavailable, "The annotation %s of Secret %q does not name this EtcdUser.",
			v1alpha1.AnnotationPasswordFor, name).advise(allow)}
	}

	saved := secret.Data[key]
	password := access.DecodePassword(saved)
	if fault := findPasswordFault(password); fault != "" {
		return declaredPassword{problem: stalled(reason.PasswordUnavailable, "The key %q of Secret %q %s.", key, name, fault).advise(provide)}
	}
	return declaredPassword{password: string(password), difference: describeDifference(saved, password)}
}

// findPasswordFault returns the end of a sentence, or "" for a password that etcd can use.
func findPasswordFault(password []byte) string {
	switch {
	case len(password) == 0:
		return "is missing or empty"
	case usertext.Check(password) != nil:
		return "is not text in UTF-8"
	case len(password) > maxPasswordBytes:
		return fmt.Sprintf("is longer than %d bytes", maxPasswordBytes)
	default:
		return ""
	}
}

// describeDifference warns of what would make a login fail: an application may send the saved bytes, and a person what an editor shows.
func describeDifference(saved, password []byte) string {
	switch {
	case !bytes.HasPrefix(saved, password):
		return "That Secret has a byte order mark or is in UTF-16. The password is its text in UTF-8, without a line break at the end."
	case len(saved) > len(password):
		return "The value in that Secret ends with a line break, which is not part of the password. Applications must remove it."
	case len(bytes.TrimSpace(password)) < len(password):
		return "The value in that Secret begins or ends with white space, which is part of the password."
	default:
		return ""
	}
}

// hasUnconfirmedPassword reports whether etcd may have declared credentials from an earlier EtcdUser, or from a backup. They may have
// been revoked since.
func hasUnconfirmedPassword(u *v1alpha1.EtcdUser, clusterID string) bool {
	isDeclared := u.Spec.Username != "" || u.Spec.PasswordFrom != nil
	hasWorked := u.Status.Username == u.Username() && u.Status.ClusterID == clusterID
	return isDeclared && !hasWorked
}
