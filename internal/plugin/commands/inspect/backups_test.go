package inspect

import (
	"fmt"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/yaml"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/plugintest"
	"github.com/quorate/quorate/internal/plugin/session"
)

var createSecret = advice.Advice{Name: "CreateSecret", Text: "Create the Secret.", Command: "kubectl -n {namespace} create secret generic s3"}

func newBackupSession(t *testing.T, objects ...client.Object) *session.Session {
	good, bad, s, b := plugintest.NewStore("good"), plugintest.NewStore("bad"), &v1alpha1.EtcdBackupSchedule{}, &v1alpha1.EtcdBackup{}
	good.Status.Conditions = []metav1.Condition{plugintest.NewCondition("Ready", "True", "Writable", "The store works.")}
	bad.Status.Conditions = []metav1.Condition{plugintest.NewCondition("Ready", "False", "SecretInvalid", "There is no Secret s3.")}
	s.Name, s.Spec.External, s.Spec.StoreName = "hourly", &v1alpha1.ExternalEtcd{SecretName: "kube"}, "bad"
	s.Status.Conditions = []metav1.Condition{plugintest.NewCondition("Healthy", "False", "BackupBlocked", "No backup can start.")}
	bad.Status.Diagnoses = plugintest.Advise(bad.Status.Conditions, map[string][]advice.Advice{"Ready": {createSecret}})
	s.Status.Diagnoses = plugintest.Advise(s.Status.Conditions, map[string][]advice.Advice{"Healthy": {createSecret}})
	s.Status.LastSuccessfulTime = new(metav1.Now())
	b.Name, b.Spec.External = "manual", &v1alpha1.ExternalEtcd{SecretName: "legacy"}
	b.Status.Conditions = []metav1.Condition{plugintest.NewCondition("Failed", "True", "Unreachable", "etcd does not answer.")}
	superseded := b.DeepCopy()
	superseded.Name, superseded.Spec.External = "superseded", s.Spec.External
	return plugintest.NewSession(t, nil, append(objects, good, bad, s, b, superseded)...)
}

func TestProblemsCoverStoresAndExternalBackups(t *testing.T) {
	for format, want := range map[output.Format][]string{
		output.Text: {"etcdbackupstore/bad", "no Secret s3.", "create secret", "hourly external.kube yes BackupBlocked", "manual external.legacy yes"},
		output.JSON: {`"kind": "EtcdBackupStore"`, `"name": "hourly"`, `"command": "kubectl -n prod create`},
	} {
		sess := newBackupSession(t)
		err := showClusters(t.Context(), sess, listOptions{allNamespaces: true, onlyProblems: true}, format)
		plugintest.RequireExitCode(t, err, exit.Stalled, "prod/external.kube has unhealthy backups")
		plugintest.RequireOutput(t, sess, want...)
		if printed := fmt.Sprint(sess.Out); strings.Contains(printed, "good") || strings.Contains(printed, "superseded") {
			t.Error("an object without a problem is listed")
		}
	}
}

// TestStatusShowsStraySchedule verifies that a schedule with a misspelled cluster gives the next step, and is listed as a problem.
func TestStatusShowsStraySchedule(t *testing.T) {
	c, pod := newBackedUpCluster(time.Now(), v1alpha1.ArchiveNone, "")
	stray := &v1alpha1.EtcdBackupSchedule{}
	stray.Name, stray.Spec.ClusterName = "hourly", "dmeo"
	stray.Status.Conditions = []metav1.Condition{plugintest.NewCondition("Scheduled", "False", "ClusterNotFound", "There is no such cluster.")}
	stray.Status.Diagnoses = plugintest.Advise(stray.Status.Conditions, map[string][]advice.Advice{"Scheduled": {{Name: "Rename", Text: "Correct it."}}})
	sess := plugintest.NewSession(t, nil, c, pod, stray)

	plugintest.Must(t, showCluster(t.Context(), sess, []string{c.Name}, output.Text, false))
	plugintest.Must(t, showClusters(t.Context(), sess, listOptions{}, output.Text))
	plugintest.RequireOutput(t, sess, "Schedule hourly (dmeo): ClusterNotFound. There is no such cluster. Next step Correct it.", "dmeo yes ClusterNotFound")
}

func TestStatusOfExternalEtcd(t *testing.T) {
	sess := newBackupSession(t)
	plugintest.RequireExitCode(t, showExternal(t.Context(), sess, sess.Out, "external.kube", output.Text), exit.Stalled, "BackupBlocked")
	plugintest.RequireOutput(t, sess, "No backup can start.", "Store bad (s3://bad): SecretInvalid")
	plugintest.RequireExitCode(t, showExternal(t.Context(), sess, sess.Out, "external.nope", output.Text), exit.Failed, "no schedule")
}

// TestStatusExplainsStores verifies that a failing store gives the next step, and that the backups do not repeat its advice.
func TestStatusExplainsStores(t *testing.T) {
	for store, want := range map[string]string{
		"bad":  "Store bad (s3://bad): SecretInvalid. There is no Secret s3. Next step Create the Secret. kubectl -n prod create secret generic s3 Quorum",
		"gone": "Store gone: StoreNotFound",
	} {
		c := plugintest.NewCluster("")
		c.Spec.StoreName, c.Status.ObservedGeneration = store, 1
		c.Status.Conditions = []metav1.Condition{
			plugintest.NewCondition("Ready", "True", "Steady", "3 of 3 voters are healthy."),
			plugintest.NewCondition("BackupHealthy", "False", "BackupBlocked", "No backup can start."),
		}
		c.Status.Diagnoses = plugintest.Advise(c.Status.Conditions, map[string][]advice.Advice{"BackupHealthy": {createSecret}})
		sess := newBackupSession(t, c)
		plugintest.Must(t, showCluster(t.Context(), sess, []string{c.Name}, output.Text, false))
		plugintest.RequireOutput(t, sess, want, "Backups No backup can start.")
		if strings.Count(fmt.Sprint(sess.Out), "create secret") != 1 {
			t.Error("the advice is not shown once")
		}
	}
}

// TestReportOfExternalEtcd verifies that a report has the stores and the backups, with their Jobs and Events.
func TestReportOfExternalEtcd(t *testing.T) {
	reported := reportedUIDs{}
	for _, test := range []struct {
		resource, object string
		want             bool
	}{
		{"etcdbackups", "{metadata: {uid: a}, spec: {external: {secretName: kube}}}", true},
		{"etcdbackups", "{metadata: {uid: b}, spec: {clusterName: demo}}", false},
		{"etcdbackupstores", "{metadata: {uid: c}}", true},
		{"jobs", "{metadata: {uid: d, ownerReferences: [{uid: c}]}}", true},
		{"jobs", "{metadata: {uid: e, ownerReferences: [{uid: b}]}}", false},
		{"events", "{metadata: {uid: f}, involvedObject: {uid: d}}", true},
	} {
		var o unstructured.Unstructured
		plugintest.Must(t, yaml.Unmarshal([]byte(test.object), &o.Object))
		if got := reported.addIfRelated("external.kube", test.resource, o); got != test.want {
			t.Errorf("%s: got %v", test.object, got)
		}
	}
}
