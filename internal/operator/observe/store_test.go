package observe

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

func formatStoreProblem(p *state.Problem) string {
	if p == nil {
		return ""
	}
	return message.New(p.Message, p.Advice...).In(advice.Scope{Namespace: "prod"}).String()
}

// TestIdentityIsAllowed verifies that an EtcdBackup can use the cloud identity of a named or default ServiceAccount
// only if that ServiceAccount allows it.
func TestIdentityIsAllowed(t *testing.T) {
	newServiceAccount := func(name, annotation string) *corev1.ServiceAccount {
		return &corev1.ServiceAccount{
			Namespace: "prod", Name: name, Annotations: map[string]string{v1alpha1.AnnotationBackups: annotation},
		}
	}
	credentials, endpointOnly := newSecret("keys", "access-key-id", "secret-access-key", "endpoint"), newSecret("place", "endpoint")
	const annotateAdvice = "kubectl -n prod annotate --overwrite serviceaccount default etcd.quorate.dev/backups=true"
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
		_, problem, err := o.CheckJobPrerequisites(t.Context(), newStore(c.url, c.secret), &v1alpha1.PodTemplate{ServiceAccountName: c.account}, KeyNeeds{})
		if missing := formatStoreProblem(problem); err != nil || (c.want == "") != (missing == "") || !strings.Contains(missing, c.want) {
			t.Errorf("%s: got %q (%v), want %q", c.name, missing, err, c.want)
		}
	}
}

// TestSecretAliases verifies that the AWS variables in a Secret count as the keys that they stand for.
func TestSecretAliases(t *testing.T) {
	const id, key = "AWS_ACCESS_KEY_ID", "AWS_SECRET_ACCESS_KEY"
	check := func(url string, secret *corev1.Secret) (StoreSecrets, string) {
		secrets, problem, err := newTestObserver(nil, secret).checkStoreSecrets(t.Context(), newStore(url, "s"), KeyNeeds{})
		must(t, err)
		return secrets, formatStoreProblem(problem)
	}
	conflicting := newSecret("s", id, key, "access-key-id")
	conflicting.Data[id] = []byte("renewed")
	for _, c := range []struct {
		url            string
		secret         *corev1.Secret
		hasCredentials bool
		want           string
	}{
		{"s3://b", newSecret("s", id, key), true, ""},
		{"s3://b", newSecret("s", id, key, "access-key-id", "AWS_SESSION_TOKEN", "AWS_ENDPOINT_URL", "AWS_REGION", "AWS_DEFAULT_REGION"), true, ""},
		{"s3://b", newSecret("s", "AWS_DEFAULT_REGION"), false, ""},
		{"s3://b", newSecret("s", id, "endpoint"), false, "lacks the key secret-access-key"},
		{"s3://b", newSecret("s", id, key, "AWS_ENDPIONT_URL"), false, "unknown key AWS_ENDPIONT_URL"},
		{"s3://b", conflicting, false, "access-key-id and " + id + " have different values"},
		{"gs://b", newSecret("s", id, key), false, "unknown key " + id},
	} {
		if got, problem := check(c.url, c.secret); got.HasCredentials != c.hasCredentials || (problem == "") != (c.want == "") || !strings.Contains(problem, c.want) {
			t.Errorf("%q: got %+v and %q, want %q", c.secret.Data, got, problem, c.want)
		}
	}
	amazon, _ := check("s3://b", newSecret("s", id, key))
	if other, _ := check("s3://b", newSecret("s", id, key, "AWS_ENDPOINT_URL_S3")); other.Destination == amazon.Destination {
		t.Error("another endpoint is no other destination")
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

// TestMisspelledNames verifies that the advice corrects the field that has the name.
func TestMisspelledNames(t *testing.T) {
	o, c, store := newTestObserver(nil), newCluster(), newStore("volume://backups", "")
	store.Spec.Signing = &v1alpha1.BackupSigning{SecretName: "typo"}
	_, problem, err := o.checkStoreSecrets(t.Context(), store, KeyNeeds{Write: true})
	if got := formatStoreProblem(problem); err != nil || !strings.Contains(got, `backups --type merge -p '{"spec":{"signing":{"secretName":"SIGNING_SECRET"}}}'`) {
		t.Errorf("got %s: %v", got, err)
	}
	for want, correction := range map[string]advice.Advice{
		`demo --type merge -p '{"spec":{"storeName":"STORE"}}'`:           AdviseOnStoreName(&v1alpha1.EtcdBackup{}, "", c),
		`{"spec":{"bootstrap":{"restore":{"storeName":"SOURCE_STORE"}}}}`: AdviseOnStoreName(c, "typo", c),
		`{"spec":{"storeName":"STORE"}}' --dry-run=client`:                AdviseOnStoreName(&v1alpha1.EtcdBackup{}, "typo", c),
		`{"backup":{"storeName":"STORE"}}}' --dry-run=client`:             AdviseOnStoreName(&v1alpha1.EtcdRestore{}, "typo", c),
	} {
		if _, problem, err := o.GetStore(t.Context(), "prod", "typo", correction); err != nil || !strings.Contains(formatStoreProblem(problem), want) {
			t.Errorf("got %s, want %s: %v", formatStoreProblem(problem), want, err)
		}
	}
}
