package observe

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

// TestIdentityIsAllowed verifies that an EtcdBackup can use the cloud identity of a named or default ServiceAccount
// only if that ServiceAccount allows it.
func TestIdentityIsAllowed(t *testing.T) {
	newServiceAccount := func(name, annotation string) *corev1.ServiceAccount {
		return &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{
			Namespace: "prod", Name: name, Annotations: map[string]string{v1alpha1.AnnotationBackups: annotation},
		}}
	}
	credentials, endpointOnly := newSecret("keys", "access-key-id", "secret-access-key", "endpoint"), newSecret("place", "endpoint")
	const annotateAdvice = "kubectl -n prod annotate serviceaccount default etcd.quorate.dev/backups=true"
	for _, c := range []struct {
		name, url, secret, account, annotation, want string
	}{
		{name: "no Secret", url: "s3://bucket", want: annotateAdvice},
		{name: "no Secret, and it is allowed", url: "s3://bucket", annotation: "true"},
		{name: "no Secret, and it is refused", url: "gs://bucket", annotation: "false", want: annotateAdvice},
		{name: "an endpoint alone", url: "s3://bucket", secret: "place", want: annotateAdvice},
		{name: "an endpoint alone, and it is allowed", url: "s3://bucket", secret: "place", annotation: "true"},
		{name: "a proxy alone", url: "s3://bucket", secret: "proxy", want: annotateAdvice},
		{name: "encryption alone, and it is allowed", url: "s3://bucket", secret: "encryption", annotation: "true"},
		{name: "credentials", url: "s3://bucket", secret: "keys"},
		{name: "credentials, and a name", url: "s3://bucket", secret: "keys", account: "default", want: annotateAdvice},
		{name: "a volume", url: "volume://claim/etcd"},
		{name: "missing ServiceAccount", url: "s3://bucket", account: "gone", annotation: "true", want: `no ServiceAccount "gone"`},
	} {
		o := newTestObserver(nil, newServiceAccount("default", c.annotation), credentials, endpointOnly,
			newSecret("proxy", "https-proxy"), newSecret("encryption", "server-side-encryption"))
		_, missing, err := o.checkJobPrerequisites(t.Context(), "prod",
			newStore(c.url, c.secret).Spec, &v1alpha1.PodTemplate{ServiceAccountName: c.account}, keyNeeds{})
		if err != nil || (c.want == "") != (missing == "") || !strings.Contains(missing, c.want) {
			t.Errorf("%s: got %q (%v), want %q", c.name, missing, err, c.want)
		}
	}
}

// TestScheduleNoticesDeletedSecret verifies that a schedule does not wait until the cached Secret expires.
func TestScheduleNoticesDeletedSecret(t *testing.T) {
	synctest.Test(t, testScheduleNoticesDeletedSecret)
}

func testScheduleNoticesDeletedSecret(t *testing.T) {
	o := newTestObserver(nil, newSecret("s3", "access-key-id", "secret-access-key"))
	for _, deleted := range []bool{false, true} {
		if deleted {
			o.Secrets.live = newTestObserver(nil).Live
			time.Sleep(time.Minute)
		}
		if _, problem, err := o.CheckStoreInputs(t.Context(), newStore("s3://bucket", "s3"), nil); err != nil || (problem != nil) != deleted {
			t.Errorf("deleted=%v: got %v, %v", deleted, problem, err)
		}
	}
}
