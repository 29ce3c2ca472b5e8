package backup

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/plugintest"
	"github.com/quorate/quorate/internal/plugin/session"
)

// TestBackupTemplate verifies that a backup without flags has the cluster's store, and the settings of the schedule that writes there.
func TestBackupTemplate(t *testing.T) {
	c, other, s := plugintest.NewCluster(""), &v1alpha1.EtcdBackupSchedule{}, &v1alpha1.EtcdBackupSchedule{}
	other.Name, other.Spec.ClusterName, other.Spec.StoreName, c.Spec.StoreName = "archive", "demo", "offsite", "main"
	s.Name, s.Spec.ClusterName, s.Spec.Template.Job.PriorityClassName = "nightly", "demo", "low"
	sess, list := plugintest.NewSession(t, nil, c, other, s, plugintest.NewStore("main"), plugintest.NewStore("offsite")), &v1alpha1.EtcdBackupList{}
	plugintest.Must(t, runBackup(t.Context(), sess, c, backupOptions{}, session.WaitOptions{}))
	if plugintest.CountObjects(t, sess, list) != 1 || list.Items[0].Spec.StoreName != "main" || list.Items[0].Spec.Job.PriorityClassName != "low" {
		t.Errorf("the backups are %+v", list.Items)
	}
	plugintest.RequireOutput(t, sess, "EtcdBackupStore main (s3://main), settings from EtcdBackupSchedule nightly")
}

// TestBackupCommandRefused verifies that the command stops waiting for a rejected backup, and deletes it unless it has
// started.
func TestBackupCommandRefused(t *testing.T) {
	for _, reason := range []string{string(reason.MembersVolume), string(reason.SecretInvalid), string(reason.StoreReadOnly)} {
		for _, started := range []bool{false, true} {
			c := plugintest.NewCluster("")
			sess := plugintest.NewSession(t, func(_ client.Client, o client.Object) {
				b := o.(*v1alpha1.EtcdBackup)
				b.Status.Conditions = []metav1.Condition{plugintest.NewCondition(v1alpha1.ConditionComplete, metav1.ConditionFalse, reason, "It is refused.")}
				b.Status.Diagnoses = plugintest.Advise(b.Status.Conditions, map[string][]advice.Advice{v1alpha1.ConditionComplete: {
					advice.Wake, {Name: "Edit", Text: "Edit it.", Command: "kubectl edit etcdbackup.etcd.quorate.dev " + b.Name},
				}})
				if started {
					b.Status.StartTime = &metav1.Time{Time: time.Now()}
				}
			}, c, plugintest.NewStore("main"))
			err := runBackup(t.Context(), sess, c, backupOptions{}, session.WaitOptions{Wait: true})
			plugintest.RequireExitCode(t, err, exit.Stalled, reason, "It is refused.\nNext step", "  kubectl -n prod patch etcdcluster", "Edit it.")
			if strings.Contains(err.Error(), "kubectl edit") {
				t.Errorf("a command names the backup that is deleted: %v", err)
			}
			if exists := plugintest.CountObjects(t, sess, &v1alpha1.EtcdBackupList{}) > 0; exists != started {
				t.Errorf("%s, started %v: the EtcdBackup exists: %v", reason, started, exists)
			}
		}
	}
}

// TestBackupWrongStore verifies that no backup is created for a URL in --store or a missing PVC, and that a dry
// run reports the same errors.
func TestBackupWrongStore(t *testing.T) {
	pvc := &corev1.PersistentVolumeClaim{}
	pvc.Name = "backups"
	for name, test := range map[string]struct {
		store, url string
		code       int
		wantErr    string
	}{
		"URL as name":  {"s3://x", "s3://x", exit.Usage, "--store main"},
		"missing PVC":  {"main", "volume://nope/etcd", exit.Stalled, "no PersistentVolumeClaim nope"},
		"existing PVC": {"main", "volume://backups/etcd", exit.OK, ""},
		"a bucket":     {"main", "s3://backups/etcd", exit.OK, ""},
	} {
		for _, dryRun := range []bool{true, false} {
			c := plugintest.NewCluster("")
			store := plugintest.NewStore("main")
			store.Spec.URL = test.url
			sess := plugintest.NewSession(t, nil, c, pvc.DeepCopy(), store)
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
	s := &v1alpha1.EtcdBackupSchedule{Name: "hourly"}
	s.Spec.External, s.Spec.StoreName = &v1alpha1.ExternalEtcd{SecretName: "kube"}, "usual"
	for flag, want := range map[string]string{"": "usual", "other": "other"} {
		sess, list := plugintest.NewSession(t, nil, s.DeepCopy(), plugintest.NewStore("usual"), plugintest.NewStore("other")), &v1alpha1.EtcdBackupList{}
		c, err := sess.GetSource(t.Context(), []string{"external.kube"})
		plugintest.Must(t, err)
		plugintest.Must(t, runBackup(t.Context(), sess, c, backupOptions{store: flag}, session.WaitOptions{}))
		plugintest.Must(t, sess.List(t.Context(), list))
		if b := list.Items[0]; b.Spec.External == nil || b.Spec.ClusterName != "" || b.Spec.StoreName != want || !strings.HasPrefix(b.Name, "kube-") {
			t.Errorf("the backup is %+v", b)
		}
		c.Name = "external.unknown"
		plugintest.RequireExitCode(t, runBackup(t.Context(), sess, c, backupOptions{store: want}, session.WaitOptions{}), exit.Usage, "endpoints")
	}
}

// TestBackupWithoutQuorum verifies that the command does not wait for a quorum, also if that is lost after its start, and that the
// flag that it advises makes the backup.
func TestBackupWithoutQuorum(t *testing.T) {
	for _, quorum := range []metav1.ConditionStatus{metav1.ConditionFalse, metav1.ConditionUnknown, metav1.ConditionTrue} {
		c := plugintest.NewCluster("")
		c.Status.Conditions = []metav1.Condition{plugintest.NewCondition(v1alpha1.ConditionQuorumAvailable, quorum, "Any", "")}
		sess := plugintest.NewSession(t, func(_ client.Client, o client.Object) {
			b := o.(*v1alpha1.EtcdBackup)
			b.Status.Conditions = []metav1.Condition{plugintest.NewCondition(v1alpha1.ConditionComplete, metav1.ConditionFalse, "QuorumLost", "")}
			if b.Spec.WithoutQuorum {
				b.Status.Conditions[0].Status, b.Status.Conditions[0].Reason = metav1.ConditionTrue, "Complete"
			}
		}, c, plugintest.NewStore("main"))
		err := runBackup(t.Context(), sess, c, backupOptions{}, session.WaitOptions{Wait: quorum == metav1.ConditionTrue})
		plugintest.RequireExitCode(t, err, exit.Stalled, "add --without-quorum")
		if plugintest.CountObjects(t, sess, &v1alpha1.EtcdBackupList{}) > 0 {
			t.Error("a pending EtcdBackup is left")
		}
		plugintest.Must(t, runBackup(t.Context(), sess, c, backupOptions{withoutQuorum: true}, session.WaitOptions{Wait: true}))
	}
}
