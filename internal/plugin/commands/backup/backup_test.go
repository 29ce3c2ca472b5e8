package backup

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
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/plugintest"
	"github.com/quorate/quorate/internal/plugin/session"
)

func newBackup(name, store string, age time.Duration, complete metav1.ConditionStatus) *v1alpha1.EtcdBackup {
	b := &v1alpha1.EtcdBackup{Spec: v1alpha1.EtcdBackupSpec{ClusterName: "demo"}}
	b.Name, b.CreationTimestamp, b.Spec.Store.URL = name, metav1.NewTime(time.Now().Add(-age)), store
	b.Status.Conditions = []metav1.Condition{plugintest.NewCondition(v1alpha1.ConditionComplete, complete, "A", "A message.")}
	return b
}

// TestBackupTemplate verifies that the default store is that of the last complete backup, never that of a rejected one.
func TestBackupTemplate(t *testing.T) {
	c := plugintest.NewCluster("")
	rejected := newBackup("refused", "volume://data-demo-0", time.Minute, metav1.ConditionFalse)
	sess := plugintest.NewSession(t, nil, c, newBackup("good", "s3://good", time.Hour, metav1.ConditionTrue), rejected)
	if template, _, err := chooseTemplate(t.Context(), sess, c, backupOptions{}); err != nil || template.Store.URL != "s3://good" {
		t.Errorf("got store %s and error %v, want s3://good", template.Store.URL, err)
	}
	_, _, err := chooseTemplate(t.Context(), plugintest.NewSession(t, nil, c, rejected), c, backupOptions{})
	plugintest.RequireExitCode(t, err, exit.Usage, "--store")
}

// TestBackupCommandRefused verifies that the command stops waiting for a rejected backup, and deletes it unless it has
// started.
func TestBackupCommandRefused(t *testing.T) {
	for _, reason := range []string{string(reason.MembersVolume), string(reason.SecretInvalid)} {
		for _, started := range []bool{false, true} {
			c := plugintest.NewCluster("")
			sess := plugintest.NewSession(t, func(_ client.Client, o client.Object) {
				b := o.(*v1alpha1.EtcdBackup)
				b.Status.Conditions = []metav1.Condition{plugintest.NewCondition(v1alpha1.ConditionComplete, metav1.ConditionFalse, reason, "It is refused.")}
				if started {
					b.Status.StartedAt = &metav1.Time{Time: time.Now()}
				}
			}, c)
			err := runBackup(t.Context(), sess, c, backupOptions{store: "s3://x"}, session.WaitOptions{Wait: true})
			plugintest.RequireExitCode(t, err, exit.Stalled, reason, "It is refused")
			if exists := plugintest.CountObjects(t, sess, &v1alpha1.EtcdBackupList{}) > 0; exists != started {
				t.Errorf("%s, started %v: the EtcdBackup exists: %v", reason, started, exists)
			}
		}
	}
}

// TestBackupWrongStore verifies that no backup is created for an invalid store URL or a missing PVC, and that a dry
// run reports the same errors.
func TestBackupWrongStore(t *testing.T) {
	pvc := &corev1.PersistentVolumeClaim{}
	pvc.Name = "backups"
	for name, test := range map[string]struct {
		store   string
		code    int
		wantErr string
	}{
		"invalid URL":  {"ftp://x", exit.Usage, "spec.store.url"},
		"missing PVC":  {"volume://nope/etcd", exit.Stalled, "no PersistentVolumeClaim nope"},
		"existing PVC": {"volume://backups/etcd", exit.OK, ""},
		"a bucket":     {"s3://backups/etcd", exit.OK, ""},
	} {
		for _, dryRun := range []bool{true, false} {
			c := plugintest.NewCluster("")
			sess := plugintest.NewSession(t, nil, c, pvc.DeepCopy())
			sess.Client = interceptor.NewClient(sess.Client.(client.WithWatch), interceptor.Funcs{
				Create: func(ctx context.Context, api client.WithWatch, o client.Object, options ...client.CreateOption) error {
					if url := o.(*v1alpha1.EtcdBackup).Spec.Store.URL; strings.HasPrefix(url, "ftp:") { // Imitate the API server's validation.
						return apierrors.NewInvalid(v1alpha1.GroupVersion.WithKind(v1alpha1.KindEtcdBackup).GroupKind(), o.GetName(),
							field.ErrorList{field.Invalid(field.NewPath("spec", "store", "url"), url, "it must be one of those")})
					}
					return api.Create(ctx, o, options...)
				},
			})
			err := runBackup(t.Context(), sess, c, backupOptions{store: test.store, dryRun: dryRun}, session.WaitOptions{})
			if test.code != exit.OK {
				plugintest.RequireExitCode(t, err, test.code, test.wantErr)
			} else if err != nil {
				t.Errorf("%s: %v", name, err)
			}
			if created := plugintest.CountObjects(t, sess, &v1alpha1.EtcdBackupList{}); created > 0 != (test.code == exit.OK && !dryRun) {
				t.Errorf("%s, dry run %v: %d EtcdBackups were created", name, dryRun, created)
			}
		}
	}
}

// TestBackupExternal verifies that a backup of an external etcd takes its endpoints from the schedule, also with --store.
func TestBackupExternal(t *testing.T) {
	s := &v1alpha1.EtcdBackupSchedule{ObjectMeta: metav1.ObjectMeta{Name: "hourly"}}
	s.Spec.External, s.Spec.Template.Store.URL = &v1alpha1.ExternalEtcd{SecretName: "kube"}, "s3://usual"
	for flag, want := range map[string]string{"": "s3://usual", "s3://other": "s3://other"} {
		sess, list := plugintest.NewSession(t, nil, s.DeepCopy()), &v1alpha1.EtcdBackupList{}
		c, err := getSource(t.Context(), sess, []string{"external.kube"})
		plugintest.Must(t, err)
		plugintest.Must(t, runBackup(t.Context(), sess, c, backupOptions{store: flag}, session.WaitOptions{}))
		plugintest.Must(t, sess.List(t.Context(), list))
		if b := list.Items[0]; b.Spec.External == nil || b.Spec.ClusterName != "" || b.Spec.Store.URL != want || !strings.HasPrefix(b.Name, "kube-") {
			t.Errorf("the backup is %+v", b)
		}
		c.Name = "external.unknown"
		plugintest.RequireExitCode(t, runBackup(t.Context(), sess, c, backupOptions{store: flag}, session.WaitOptions{}), exit.Usage, "endpoints")
	}
}
