package users

import (
	"cmp"
	"maps"
	"time"
	"unicode/utf8"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/access"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/lib/podsettings"
	"github.com/quorate/quorate/internal/operator/resource"
)

const (
	// annotationUser on a Secret names its EtcdUser. Unlike the owner reference, it survives a restore of the namespace.
	annotationUser = v1alpha1.GroupName + "/user"
	// maxPasswordBytes is the limit of bcrypt.
	maxPasswordBytes = 72
)

// isLeftover reports whether Quorate issued a Secret for an earlier EtcdUser with the same name.
func isLeftover(secret *corev1.Secret, u *v1alpha1.EtcdUser) bool {
	owner := metav1.GetControllerOf(secret)
	return secret.Annotations[annotationUser] == u.Name && (owner == nil || owner.Kind == v1alpha1.KindEtcdUser && owner.Name == u.Name)
}

// planSecret returns the Secret that an EtcdUser should have, or nil, and any problem. live is nil if there is no Secret with
// its name. The result has no UID if it is new, or replaces a leftover.
func planSecret(
	c *v1alpha1.EtcdCluster, u *v1alpha1.EtcdUser, live *corev1.Secret, ca pki.Content, randomPassword string, now time.Time,
) (*corev1.Secret, Outcome) {
	secret := newSecret(c, u)
	switch {
	case live != nil && metav1.IsControlledBy(live, u):
		secret = live.DeepCopy()
	case live != nil && !isLeftover(live, u):
		return nil, describeTakenSecret(u)
	}
	metadata, problem := admitMetadata(c, u)
	resource.SetMetadata(secret, podsettings.MergeMetadata(metadata, c.Spec.CommonMetadata))
	data, commonName := map[string][]byte{}, u.Username()
	maps.Copy(data, secret.Data)
	secret.Data, data[pki.KeyBundle] = data, ca[pki.KeyBundle]
	if u.Spec.Credentials == v1alpha1.CredentialsPassword {
		commonName, data[v1alpha1.SecretKeyUsername] = "", []byte(u.Username())
		if invalid := planPassword(u, secret, randomPassword); invalid.Reason != "" {
			problem = invalid
		}
	}
	switch {
	case c.Spec.TLS.SecretRefs != nil && commonName != "":
		return nil, stalled(reason.NoClientCA,
			"EtcdCluster %q uses spec.tls.secretRefs, so Quorate cannot issue a certificate.", c.Name).advise(advice.UsePasswordCredentials)
	case c.Spec.TLS.SecretRefs != nil:
		return secret, problem
	}
	plan := resource.PKIPlan(c, nil)
	if u.Spec.Validity != nil {
		plan.Validity = u.Spec.Validity.Duration
	}
	certificate, err := plan.IssueForUser(commonName, data, ca, now)
	if err != nil {
		return nil, stalled(reason.NoClientCA, "The certificate cannot be issued: %v.", err).advise(advice.ShowStatus)
	}
	maps.Copy(data, certificate)
	return secret, problem
}

func describeTakenSecret(u *v1alpha1.EtcdUser) Outcome {
	taken := stalled(reason.NameTaken, "Secret %q exists and does not belong to this EtcdUser.", u.SecretName())
	if u.Spec.Credentials == v1alpha1.CredentialsPassword && u.Spec.PasswordFrom == nil {
		taken.Message = taken.Message.Note("A password of your own belongs in a Secret of another name, which spec.passwordFrom names")
	}
	return taken.advise(advice.RenameUser, advice.FreeName.With("kind", "Secret", "name", u.SecretName()))
}

// planPassword gives the Secret of a user with a password either that password or the name of its source. It returns any problem. A
// generated password stays until the declared one can replace it, because it may be the only copy.
func planPassword(u *v1alpha1.EtcdUser, secret *corev1.Secret, randomPassword string) Outcome {
	if source := u.Spec.PasswordFrom; source != nil {
		metav1.SetMetaDataAnnotation(&secret.ObjectMeta, access.AnnotationPasswordFrom, access.FormatPasswordSource(*source))
		return Outcome{}
	}

	delete(secret.Annotations, access.AnnotationPasswordFrom)
	if len(secret.Data[v1alpha1.SecretKeyPassword]) == 0 {
		secret.Data[v1alpha1.SecretKeyPassword] = []byte(randomPassword)
	} else if passwordOf(u, secret) == "" { // The user wrote it, so it stays. The certificate is still renewed.
		return stalled(reason.SecretInvalid, "The password in Secret %q is not used, because it is longer than %d bytes or is not UTF-8. "+
			"An earlier password stays valid.", secret.Name, maxPasswordBytes).advise(advice.CorrectPassword.With("secret", secret.Name))
	}
	return Outcome{}
}

func newSecret(c *v1alpha1.EtcdCluster, u *v1alpha1.EtcdUser) *corev1.Secret {
	secret := &corev1.Secret{Type: corev1.SecretTypeTLS, ObjectMeta: metav1.ObjectMeta{
		Namespace: u.Namespace, Name: u.SecretName(), Labels: resource.Labels(c.Name), Annotations: map[string]string{annotationUser: u.Name},
		OwnerReferences: []metav1.OwnerReference{*metav1.NewControllerRef(u, v1alpha1.GroupVersion.WithKind(v1alpha1.KindEtcdUser))},
	}}
	if c.Spec.TLS.SecretRefs != nil {
		secret.Type = corev1.SecretTypeOpaque
	}
	return secret
}

// passwordOf returns the password in a user's Secret, or "" if the user needs none or etcd would reject it.
func passwordOf(u *v1alpha1.EtcdUser, secret *corev1.Secret) string {
	password := secret.Data[v1alpha1.SecretKeyPassword]
	if u.Spec.Credentials != v1alpha1.CredentialsPassword || len(password) > maxPasswordBytes || !utf8.Valid(password) {
		return ""
	}
	return string(password)
}

// credentialsIn returns the credentials of a user. secret is its own Secret, which may be nil or have another owner. declared is the
// password of spec.passwordFrom, or empty.
func credentialsIn(u *v1alpha1.EtcdUser, secret *corev1.Secret, declared string) credentials {
	if secret == nil || !metav1.IsControlledBy(secret, u) {
		return credentials{}
	}

	password := cmp.Or(declared, passwordOf(u, secret))
	return credentials{issued: true, password: password, lacksPassword: u.Spec.Credentials == v1alpha1.CredentialsPassword && password == ""}
}
