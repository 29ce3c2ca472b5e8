package backup

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/cli-runtime/pkg/genericiooptions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/backup/storeref"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/plugin/etcdcluster"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/plugintest"
	"github.com/quorate/quorate/internal/plugin/session"
	"github.com/quorate/quorate/internal/plugin/storejob"
)

func newRestore(name, reason string, complete metav1.ConditionStatus) *v1alpha1.EtcdRestore {
	r := &v1alpha1.EtcdRestore{Spec: v1alpha1.EtcdRestoreSpec{ClusterName: "demo", ReplacesClusterID: "c01", Source: v1alpha1.RestoreSourceBackup}}
	r.Name, r.UID = name, types.UID("uid-"+name)
	r.Status.Conditions = []metav1.Condition{plugintest.NewCondition(v1alpha1.ConditionComplete, complete, reason, "A message.")}
	return r
}

func newFormedCluster() *v1alpha1.EtcdCluster {
	c := plugintest.NewCluster("")
	c.Status.ClusterID = "c01"
	return c
}

var fromFirstBackup = restoreOptions{source: &v1alpha1.BackupSelector{BackupName: "first"}}

// TestRestoreBlockedByEarlierRestore verifies that no EtcdRestore is created while another one is unfinished. It would
// run later and overwrite newer data.
func TestRestoreBlockedByEarlierRestore(t *testing.T) {
	for name, confirmation := range map[string]session.ConfirmOptions{"yes": {Yes: true}, "prompt": {}, "dry run": {DryRun: true}} {
		t.Run(name, func(t *testing.T) {
			sess := plugintest.NewSession(t, nil, newRestore("bad", "BackupMissing", metav1.ConditionFalse), newRestore("old", "Complete", metav1.ConditionTrue))
			c := newFormedCluster()
			c.Namespace = "prod"
			err := restoreInPlace(t.Context(), sess, c, fromFirstBackup, confirmation, session.WaitOptions{Wait: true})
			plugintest.RequireExitCode(t, err, exit.Stalled, "EtcdRestore bad", "BackupMissing", "kubectl delete etcdrestore bad")
			if n := plugintest.CountObjects(t, sess, &v1alpha1.EtcdRestoreList{}); n != 2 {
				t.Errorf("there are %d EtcdRestores", n)
			}
		})
	}
}

// TestRestoreListsTimeOfData verifies that an inherited backup is not offered under the time at which its object came back.
func TestRestoreListsTimeOfData(t *testing.T) {
	b, c := &v1alpha1.EtcdBackup{}, newFormedCluster()
	b.Name, b.CreationTimestamp, b.Spec.ClusterName = "first", metav1.Now(), c.Name
	b.Status.StartTime = new(metav1.Date(2026, time.March, 1, 0, 0, 0, 0, time.UTC))
	b.Status.Conditions = []metav1.Condition{plugintest.NewCondition(v1alpha1.ConditionComplete, metav1.ConditionTrue, "Complete", "A message.")}
	plugintest.RequireExitCode(t, missingBackupFlagError(t.Context(), plugintest.NewSession(t, nil, b, c), c), exit.Usage, "first   # 2026-03-01")
}

// TestRestoreWithdrawn verifies that a stalled EtcdRestore is deleted unless it has already started.
func TestRestoreWithdrawn(t *testing.T) {
	for name, test := range map[string]struct {
		started      bool
		wantRestores int
		wantErr      string
	}{"not started": {false, 0, "nothing was changed"}, "started": {true, 1, "has already started"}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := newFormedCluster()
			sess := plugintest.NewSession(t, func(api client.Client, o client.Object) {
				r := o.(*v1alpha1.EtcdRestore)
				r.Status.Conditions = []metav1.Condition{
					plugintest.NewCondition(v1alpha1.ConditionComplete, metav1.ConditionFalse, "RestoreFailed", "The backup is no good."),
					plugintest.NewCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, "RestoreFailed", "The backup is no good."),
				}
				if test.started {
					updated := &v1alpha1.EtcdCluster{}
					plugintest.Must(t, api.Get(t.Context(), client.ObjectKeyFromObject(c), updated))
					updated.Status.Record.Restore = &v1alpha1.RestoreRecord{Name: r.Name, UID: string(r.UID), Source: r.Spec.Source}
					plugintest.Must(t, api.Status().Update(t.Context(), updated))
				}
			}, c)
			err := restoreInPlace(t.Context(), sess, c, fromFirstBackup, session.ConfirmOptions{Yes: true}, session.WaitOptions{Wait: true})
			plugintest.RequireExitCode(t, err, exit.Stalled, "The backup is no good", test.wantErr)
			if n := plugintest.CountObjects(t, sess, &v1alpha1.EtcdRestoreList{}); n != test.wantRestores {
				t.Errorf("%d EtcdRestores remain", n)
			}
		})
	}
}

// TestPreviewIsDeleted verifies that the dry-run EtcdRestore is deleted before the prompt, along with stale ones from
// killed commands. Recent ones, and those that users created, are kept.
func TestPreviewIsDeleted(t *testing.T) {
	newPreview := func(name string, labels map[string]string, age time.Duration) *v1alpha1.EtcdRestore {
		r := newRestore(name, string(reason.DryRun), metav1.ConditionFalse)
		r.Spec.DryRun, r.Labels, r.CreationTimestamp = true, labels, metav1.NewTime(time.Now().Add(-age))
		return r
	}
	c := newFormedCluster()
	sess := plugintest.NewSession(t, func(_ client.Client, o client.Object) {
		r := o.(*v1alpha1.EtcdRestore)
		r.Status.Conditions = []metav1.Condition{
			plugintest.NewCondition(v1alpha1.ConditionComplete, metav1.ConditionFalse, string(reason.DryRun), "All is replaced."),
		}
	}, c, newPreview("killed", session.CreatedByLabels, time.Hour), newPreview("user-created", nil, time.Hour),
		newPreview("recent", session.CreatedByLabels, time.Minute))
	sess.In = readerFunc(func([]byte) (int, error) {
		list := &v1alpha1.EtcdRestoreList{}
		if err := sess.List(t.Context(), list); err != nil || len(list.Items) != 2 || list.Items[0].Name != "recent" || list.Items[1].Name != "user-created" {
			t.Errorf("EtcdRestores at the prompt: %v, %v", list.Items, err)
		}
		return 0, io.EOF
	})
	err := restoreInPlace(t.Context(), sess, c, fromFirstBackup, session.ConfirmOptions{}, session.WaitOptions{Wait: true})
	plugintest.RequireExitCode(t, err, exit.NotConfirmed, "not confirmed")
	if printed := sess.Out.(*bytes.Buffer).String(); !strings.Contains(printed, "All is replaced.") {
		t.Errorf("got output %q", printed)
	}
}

// TestRestoreNamesConfirmedTimeline verifies that a restore that completes during the prompt is not replaced unseen.
func TestRestoreNamesConfirmedTimeline(t *testing.T) {
	for _, inStatus := range []string{"c01", ""} {
		c, b := newFormedCluster(), &storejob.Selected{Settings: storejob.Settings{Store: plugintest.NewStore("main")}}
		c.Status.ClusterID = inStatus
		b.Name, b.Revision, b.CreatedAt = "prod/demo/first.u1", 40, time.Date(2026, 1, 31, 2, 30, 0, 0, time.UTC)
		sess := plugintest.NewSession(t, func(_ client.Client, o client.Object) {
			r := o.(*v1alpha1.EtcdRestore)
			r.Status = newRestore("", string(reason.DryRun), metav1.ConditionFalse).Status
			r.Status.FormerClusterID = "c01"
		}, c)
		sess.In = readerFunc(func(answer []byte) (int, error) {
			c.Status.ClusterID = "c02"
			return copy(answer, "y\n"), sess.Status().Update(t.Context(), c)
		})
		options := restoreOptions{source: fromFirstBackup.source, backupSummary: b.Describe(b.CreatedAt.Add(9 * time.Hour))}
		plugintest.Must(t, restoreInPlace(t.Context(), sess, c, options, session.ConfirmOptions{}, session.WaitOptions{}))
		list := &v1alpha1.EtcdRestoreList{}
		if plugintest.CountObjects(t, sess, list) != 1 || list.Items[0].Spec.ReplacesClusterID != "c01" || list.Items[0].Spec.DryRun {
			t.Errorf("the EtcdRestores are %+v", list.Items)
		}
		const want = `Replaces      timeline c01 of demo
Backup        first (9h old, from 2026-01-31T02:30:00Z, revision 40) of prod/demo in EtcdBackupStore
              main
Effect        A message.

Target: namespace prod.
Continue? [y/N] `
		if got := fmt.Sprint(sess.Out); !strings.HasPrefix(got, want) {
			t.Errorf("got:\n%s\nwant:\n%s", got, want)
		}
	}
}

// TestRestoreAnsweredLate verifies that no restore starts from other data than the question named.
func TestRestoreAnsweredLate(t *testing.T) {
	for name, test := range map[string]struct {
		survivor, changed bool
		message           string
	}{
		"same backup":      {},
		"another backup":   {false, true, "EtcdBackup first was deleted"},
		"same survivor":    {survivor: true},
		"another survivor": {true, true, "the members of demo have changed"},
	} {
		t.Run(name, func(t *testing.T) {
			c, b, effect := newFormedCluster(), plugintest.NewBackup("main", "prod/demo/first.u1"), "From demo-0."
			sess := plugintest.NewSession(t, func(_ client.Client, o client.Object) {
				if r, ok := o.(*v1alpha1.EtcdRestore); ok {
					r.Status.Conditions = []metav1.Condition{plugintest.NewCondition(v1alpha1.ConditionComplete, metav1.ConditionFalse, string(reason.DryRun), effect)}
				}
			}, c, b, plugintest.NewStore("main"))
			options := restoreOptions{survivor: test.survivor}
			if !test.survivor {
				options.request.Backup = "etcdbackup/first"
			}
			plugintest.Must(t, options.resolve(t.Context(), sess, c))
			sess.In = plugintest.LateYes(func() {
				if test.changed {
					effect = "From demo-1."
					plugintest.Recreate(t, sess, b)
				}
			})
			err := restoreInPlace(t.Context(), sess, c, options, session.ConfirmOptions{}, session.WaitOptions{})
			wantCode, wantRestores := exit.OK, 1
			if test.changed {
				wantCode, wantRestores = exit.Failed, 0
			}
			plugintest.RequireExitCode(t, err, wantCode, strings.Fields(test.message)...)
			if n := plugintest.CountObjects(t, sess, &v1alpha1.EtcdRestoreList{}); n != wantRestores {
				t.Errorf("there are %d EtcdRestores", n)
			}
		})
	}
}

type readerFunc func([]byte) (int, error)

func (f readerFunc) Read(buf []byte) (int, error) { return f(buf) }

// TestRunsBefore verifies that exactly one of two simultaneous restores runs first.
func TestRunsBefore(t *testing.T) {
	a, b := newRestore("a", "VerifyingBackup", metav1.ConditionFalse), newRestore("b", "VerifyingBackup", metav1.ConditionFalse)
	a.UID, b.UID = "1", "2"
	if !runsBefore(a, b) || runsBefore(b, a) || runsBefore(a, a) {
		t.Error("the order is not that of the operator")
	}
	for _, replaces := range []string{"", "c00"} {
		stale := a.DeepCopy()
		if stale.Spec.ReplacesClusterID = replaces; runsBefore(stale, b) {
			t.Errorf("an EtcdRestore of timeline %q blocks the command", replaces)
		}
	}
	a.Spec.Source = v1alpha1.RestoreSourceSurvivor
	if runsBefore(a, b) {
		t.Error("a restore from a survivor blocks a restore from a backup, which should supersede it")
	}
}

// TestRestoreInto verifies that --into is rejected if the backup is unusable or the name is taken.
func TestRestoreInto(t *testing.T) {
	partial := &v1alpha1.EtcdBackup{}
	partial.Name = "partial"
	c := newFormedCluster()
	leftoverPVC := &corev1.PersistentVolumeClaim{Name: "data-2-deleted-0", Labels: etcdcluster.MemberLabels("deleted")}
	sess := plugintest.NewSession(t, nil, c, partial, leftoverPVC)
	for name, want := range map[string]string{"nope": "no EtcdBackup nope", "partial": "not complete"} {
		err := (&restoreOptions{request: storejob.Request{Backup: name}}).resolve(t.Context(), sess, c)
		plugintest.RequireExitCode(t, err, exit.Usage, want)
	}
	for _, confirmation := range []session.ConfirmOptions{{DryRun: true}, {Yes: true}} {
		err := restoreIntoNewCluster(t.Context(), sess, c, restoreOptions{source: fromFirstBackup.source, into: "demo"}, confirmation, session.WaitOptions{})
		plugintest.RequireExitCode(t, err, exit.Usage, "EtcdCluster demo already exists")
		err = restoreIntoNewCluster(t.Context(), sess, c, restoreOptions{source: fromFirstBackup.source, into: "deleted"}, confirmation, session.WaitOptions{})
		plugintest.RequireExitCode(t, err, exit.Usage, "PVCs of an earlier EtcdCluster deleted")
	}
}

// TestRestoreIntoLeavesDroppedPatch verifies that the new cluster does not need an image that only the original has kept.
func TestRestoreIntoLeavesDroppedPatch(t *testing.T) {
	for problem, want := range map[string]string{"MemberImageUnusable": "3.7", "AgentOutdated": "3.7.0"} {
		c, created := newFormedCluster(), &v1alpha1.EtcdCluster{}
		c.Spec.Version, c.Status.Version = "3.7.0", "3.7.0"
		c.Status.Conditions = append(c.Status.Conditions, plugintest.NewCondition(v1alpha1.ConditionMembersUpToDate, metav1.ConditionFalse, problem, ""))
		sess, options := plugintest.NewSession(t, nil, c), restoreOptions{source: fromFirstBackup.source, into: "copy"}
		plugintest.Must(t, restoreIntoNewCluster(t.Context(), sess, c, options, session.ConfirmOptions{Yes: true}, session.WaitOptions{}))
		plugintest.Must(t, sess.Get(t.Context(), client.ObjectKey{Namespace: c.Namespace, Name: "copy"}, created))
		if created.Spec.Version != want {
			t.Errorf("%s: the copy has the version %s, want %s", problem, created.Spec.Version, want)
		}
	}
}

// TestDryRunIgnoresMessages verifies that the reason alone decides the result of restore --dry-run, and that the
// command only creates and deletes one dry-run EtcdRestore.
func TestDryRunIgnoresMessages(t *testing.T) {
	for result, wantCode := range map[reason.Reason]int{reason.DryRun: exit.OK, reason.DryRunBlocked: exit.Stalled} {
		for _, message := range []string{"All data would be replaced.", "It could not begin. The backup is missing.", "x"} {
			t.Run(string(result)+"/"+message, func(t *testing.T) {
				c := newFormedCluster()
				sess := plugintest.NewSession(t, func(_ client.Client, o client.Object) {
					r := o.(*v1alpha1.EtcdRestore)
					if !r.Spec.DryRun {
						t.Error("the EtcdRestore is not a dry run")
					}
					r.Status.Conditions = []metav1.Condition{plugintest.NewCondition(v1alpha1.ConditionComplete, metav1.ConditionFalse, string(result), message)}
				}, c)
				writes := plugintest.RecordWrites(sess)
				ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
				defer cancel()
				err := restoreInPlace(ctx, sess, c, fromFirstBackup, session.ConfirmOptions{DryRun: true}, session.WaitOptions{Wait: true})
				plugintest.RequireExitCode(t, err, wantCode)
				if want := []string{"create *v1alpha1.EtcdRestore", "delete *v1alpha1.EtcdRestore"}; !slices.Equal(*writes, want) {
					t.Errorf("got writes %q, want %q", *writes, want)
				}
				if printed := fmt.Sprint(sess.Out, err); !strings.Contains(printed, message) {
					t.Errorf("the operator's message is not shown: %s", printed)
				}
			})
		}
	}
}

// TestDryRunOutlastsSlowMember verifies that a dry run waits for the operator's next result, and prints only the cause of the first.
func TestDryRunOutlastsSlowMember(t *testing.T) {
	c := newFormedCluster()
	var setResult func(reason.Reason, string, ...advice.Advice)
	sess := plugintest.NewSession(t, func(api client.Client, o client.Object) {
		r := o.(*v1alpha1.EtcdRestore)
		setResult = func(result reason.Reason, message string, given ...advice.Advice) {
			r.Status.Conditions = []metav1.Condition{plugintest.NewCondition(v1alpha1.ConditionComplete, metav1.ConditionFalse, string(result), message)}
			r.Status.Diagnoses = plugintest.Advise(r.Status.Conditions, map[string][]advice.Advice{v1alpha1.ConditionComplete: given})
			plugintest.Must(t, api.Status().Update(t.Context(), r))
		}
		setResult(reason.DryRunBlocked, "demo-1: no answer in time.", advice.ShowStatus)
	}, c)
	sess.ErrOut = plugintest.WriterFunc(func(line string) {
		fmt.Fprint(sess.Out, line)
		setResult(reason.DryRun, "All is replaced.")
	})
	plugintest.Must(t, restoreInPlace(t.Context(), sess, c, fromFirstBackup, session.ConfirmOptions{DryRun: true}, session.WaitOptions{Wait: true}))

	plugintest.RequireOutput(t, &session.Session{IOStreams: genericiooptions.IOStreams{Out: sess.Out}}, "Checking again", "no answer in time", "All is")
	if printed := fmt.Sprint(sess.Out); strings.Contains(printed, "quorate") {
		t.Errorf("the output has advice: %q", printed)
	}
}

// TestRestoreNewestInStore verifies that both kinds of restore name the confirmed backup and its cluster, with the settings of the Job that
// found it, and that --into declares no copy, which would exempt a successor from the check of its disaster recovery.
func TestRestoreNewestInStore(t *testing.T) {
	const name = "prod/demo/nightly.u1"
	c, yes := newFormedCluster(), session.ConfirmOptions{Yes: true}
	schedule := &v1alpha1.EtcdBackupSchedule{Spec: v1alpha1.EtcdBackupScheduleSpec{ClusterName: c.Name, StoreName: "main"}}
	schedule.Name, schedule.Spec.Template.Job.PriorityClassName = "nightly", "backups"
	hasJobSettings := func(job *v1alpha1.JobTemplate) bool { return job != nil && job.PriorityClassName == "backups" }
	sess := plugintest.NewSession(t, answerPreviews(reason.DryRun), c, schedule, plugintest.NewStore("main"))
	catalogs := plugintest.Catalogs{Entries: map[string][]backupformat.CatalogEntry{"main": {{Name: name, CreatedAt: time.Now()}}}}
	catalogs.Result.Check.Recovery = &backupformat.Recovery{Backup: name}
	catalogs.Serve(t, sess)
	options := restoreOptions{request: storejob.Request{Store: "main"}, into: "copy"}
	plugintest.Must(t, options.resolve(t.Context(), sess, c))
	plugintest.Must(t, restoreInPlace(t.Context(), sess, c, options, yes, session.WaitOptions{}))
	list := &v1alpha1.EtcdRestoreList{}
	if plugintest.CountObjects(t, sess, list) != 1 || backuppod.Select(c, *list.Items[0].Spec.Backup).Name != name || !hasJobSettings(list.Items[0].Spec.Job) {
		t.Errorf("the EtcdRestores are %+v", list.Items)
	}
	plugintest.Must(t, restoreIntoNewCluster(t.Context(), sess, c, options, yes, session.WaitOptions{}))
	created, err := sess.GetCluster(t.Context(), []string{"copy"})
	plugintest.Must(t, err)
	if backuppod.SelectForBootstrap(created).Name != name || storeref.OfRecovery(created) != "main" || !hasJobSettings(created.Spec.Bootstrap.Job) {
		t.Errorf("the bootstrap is %+v", created.Spec.Bootstrap)
	}
	plugintest.RequireOutput(t, sess, "of prod/demo in EtcdBackupStore main")
}

// TestRestoreOfExternalEtcd verifies that the advised selector is the one that the command line asked for.
func TestRestoreOfExternalEtcd(t *testing.T) {
	b := &v1alpha1.EtcdBackup{}
	b.Name, b.Spec.External = "first", &v1alpha1.ExternalEtcd{SecretName: "kube"}
	sess := plugintest.NewSession(t, nil, b)
	explain := func(r storejob.Request, args ...string) error {
		return explainExternalSource(t.Context(), sess, args, r)
	}
	plugintest.RequireExitCode(t, explain(storejob.Request{Backup: "first"}), exit.Usage, "external.kube", "restore: {backupName: first}")
	plugintest.RequireExitCode(t, explain(storejob.Request{Moment: storejob.Moment{At: time.Unix(1e9, 0)}}, "external.kube"), exit.Usage,
		`{storeName: STORE, clusterName: external.kube, at: "2001-09-09T01:46:40Z"}`)
	plugintest.RequireExitCode(t, explain(storejob.Request{Backup: "gone", From: "old/external.kube", Store: "main"}), exit.Usage,
		"{storeName: main, clusterName: external.kube, clusterNamespace: old, storedName: NAME.UID}")
	plugintest.Must(t, explain(storejob.Request{Backup: "first"}, "typo"))
	plugintest.Must(t, explain(storejob.Request{Backup: "gone"}))
}

// TestStalledRestoreShowsAdvice verifies that a restore that the command deletes leaves no command that names it.
func TestStalledRestoreShowsAdvice(t *testing.T) {
	for _, hasStarted := range []bool{false, true} {
		c, r := newFormedCluster(), newRestore("back", "RestoreFailed", metav1.ConditionFalse)
		r.UID, r.Status.Conditions = "r1", append(r.Status.Conditions, plugintest.NewCondition("Stalled", "True", "RestoreFailed", "It failed."))
		r.Status.Diagnoses = plugintest.Advise(r.Status.Conditions, map[string][]advice.Advice{"Stalled": {
			advice.Wake, {Name: "Retry", Text: "Retry.", Command: "kubectl delete job back-verify"},
		}})
		if hasStarted {
			c.Status.Record.Restore = &v1alpha1.RestoreRecord{UID: "r1"}
		}
		err := cancelRestore(t.Context(), plugintest.NewSession(t, nil, c, r), r, checkRestoreNotStalled(r, false))
		plugintest.RequireExitCode(t, err, exit.Stalled, "It failed.\nNext step", `{"hibernated":false}}'`+"\n")
		if strings.Contains(err.Error(), "back-verify") != hasStarted {
			t.Errorf("started %v: %v", hasStarted, err)
		}
	}
}
