package observe

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

// TestIdentityIsAllowed: whoever may make an EtcdBackup gets no identity in a cloud by that,
// under a name or without one, unless its ServiceAccount allows it.
func TestIdentityIsAllowed(t *testing.T) {
	account := func(name, allows string) *corev1.ServiceAccount {
		return &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: name, Annotations: map[string]string{v1alpha1.AnnotationBackups: allows}}}
	}
	keys, place := secretWith("keys", "access-key-id", "secret-access-key", "endpoint"), secretWith("place", "endpoint")
	const refused = "kubectl -n prod annotate serviceaccount default etcd.quorate.dev/backups=true"
	for _, c := range []struct {
		name, url, secret, account, allows, want string
	}{
		{name: "no Secret", url: "s3://bucket", want: refused},
		{name: "no Secret, and it is allowed", url: "s3://bucket", allows: "true"},
		{name: "no Secret, and it is refused", url: "gs://bucket", allows: "false", want: refused},
		{name: "an endpoint alone", url: "s3://bucket", secret: "place", want: refused},
		{name: "an endpoint alone, and it is allowed", url: "s3://bucket", secret: "place", allows: "true"},
		{name: "credentials", url: "s3://bucket", secret: "keys"},
		{name: "credentials, and a name", url: "s3://bucket", secret: "keys", account: "default", want: refused},
		{name: "a volume", url: "volume://claim/etcd"},
		{name: "nobody of that name", url: "s3://bucket", account: "gone", allows: "true", want: `no ServiceAccount "gone"`},
	} {
		o := observer(nil, account("default", c.allows), keys, place)
		missing, err := o.needs(t.Context(), "prod", v1alpha1.BackupStore{URL: c.url, SecretName: c.secret}, v1alpha1.JobTemplate{ServiceAccountName: c.account})
		if err != nil || (c.want == "") != (missing == "") || !strings.Contains(missing, c.want) {
			t.Errorf("%s: it says %q (%v), want %q", c.name, missing, err, c.want)
		}
	}
}
