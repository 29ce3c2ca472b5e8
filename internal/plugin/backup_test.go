package plugin

import (
	"context"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
)

func backupTo(name, store string, age time.Duration, is metav1.ConditionStatus) *v1alpha1.EtcdBackup {
	b := &v1alpha1.EtcdBackup{Spec: v1alpha1.EtcdBackupSpec{ClusterName: "demo"}}
	b.Name, b.CreationTimestamp, b.Spec.Store.URL = name, metav1.NewTime(time.Now().Add(-age)), store
	b.Status.Conditions = []metav1.Condition{condition(v1alpha1.ConditionComplete, is, "A", "A message.")}
	return b
}

// TestBackupTemplate: a backup goes where the last complete one went, and never where one was refused.
func TestBackupTemplate(t *testing.T) {
	c := clusterOf("")
	refused := backupTo("refused", "volume://data-demo-0", time.Minute, metav1.ConditionFalse)
	k := fakeKube(t, nil, c, backupTo("good", "s3://good", time.Hour, metav1.ConditionTrue), refused)
	if template, _, err := k.backupTemplate(t.Context(), c, backupOptions{}); err != nil || template.Store.URL != "s3://good" {
		t.Errorf("it goes to %s, %v", template.Store.URL, err)
	}
	_, _, err := fakeKube(t, nil, c, refused).backupTemplate(t.Context(), c, backupOptions{})
	wantError(t, err, exitUsage, "--store")
}

// TestBackupRefused: a backup that the operator refuses is not awaited, and does not stay; one that has begun does.
func TestBackupCommandRefused(t *testing.T) {
	for _, reason := range []string{reasonMembersVolume, string(reason.SecretInvalid)} {
		for _, begun := range []bool{false, true} {
			c := clusterOf("")
			k := fakeKube(t, func(_ client.Client, o client.Object) {
				b := o.(*v1alpha1.EtcdBackup)
				b.Status.Conditions = []metav1.Condition{condition(v1alpha1.ConditionComplete, metav1.ConditionFalse, reason, "It is refused.")}
				if begun {
					b.Status.StartedAt = &metav1.Time{Time: time.Now()}
				}
			}, c)
			wantError(t, k.backup(t.Context(), c, backupOptions{store: "s3://x"}, waiting{wait: true}), exitStalled, reason, "It is refused")
			if stays := count(t, k, &v1alpha1.EtcdBackupList{}) > 0; stays != begun {
				t.Errorf("%s, begun %v: the EtcdBackup stays: %v", reason, begun, stays)
			}
		}
	}
}

// TestBackupWrongStore: a store that cannot be is an error of the command line, also of a dry run; and no backup waits for a
// claim that somebody may create when nobody thinks of it any more.
func TestBackupWrongStore(t *testing.T) {
	claim := &corev1.PersistentVolumeClaim{}
	claim.Name = "backups"
	for name, test := range map[string]struct {
		store string
		code  int
		says  string
	}{
		"no store":     {"ftp://x", exitUsage, "spec.store.url"},
		"no claim":     {"volume://nope/etcd", exitStalled, "no PersistentVolumeClaim nope"},
		"a good claim": {"volume://backups/etcd", exitDone, ""},
		"a bucket":     {"s3://backups/etcd", exitDone, ""},
	} {
		for _, dryRun := range []bool{true, false} {
			c := clusterOf("")
			k := fakeKube(t, nil, c, claim.DeepCopy())
			k.Client = interceptor.NewClient(k.Client.(client.WithWatch), interceptor.Funcs{Create: func(ctx context.Context, api client.WithWatch, o client.Object, how ...client.CreateOption) error {
				if url := o.(*v1alpha1.EtcdBackup).Spec.Store.URL; strings.HasPrefix(url, "ftp:") { // as the API server does
					return apierrors.NewInvalid(v1alpha1.GroupVersion.WithKind(v1alpha1.KindEtcdBackup).GroupKind(), o.GetName(),
						field.ErrorList{field.Invalid(field.NewPath("spec", "store", "url"), url, "it must be one of those")})
				}
				return api.Create(ctx, o, how...)
			}})
			err := k.backup(t.Context(), c, backupOptions{store: test.store, dryRun: dryRun}, waiting{})
			if test.code != exitDone {
				wantError(t, err, test.code, test.says)
			} else if err != nil {
				t.Errorf("%s: %v", name, err)
			}
			if made := count(t, k, &v1alpha1.EtcdBackupList{}); made > 0 != (test.code == exitDone && !dryRun) {
				t.Errorf("%s, dry run %v: %d EtcdBackups were made", name, dryRun, made)
			}
		}
	}
}

// TestCreateDated: what is made in the same second gets names of its own, which fit.
func TestCreateDated(t *testing.T) {
	k := fakeKube(t, nil)
	const long = "a-cluster-whose-name-is-as-long-as-they-may-be-00001"
	for range 3 {
		b := backupTo("", "s3://x", 0, metav1.ConditionFalse)
		b.Namespace = "prod"
		if err := k.createDated(t.Context(), b, long); err != nil || len(b.Name) > 52 {
			t.Fatalf("%s: %v", b.Name, err)
		}
	}
	if now := time.Now(); dated("demo", now, 1) == dated("demo", now, 2) {
		t.Error("the second name is the first")
	}
}
