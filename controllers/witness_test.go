//go:build envtest

package controllers

import (
	"slices"
	"strings"
	"testing"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// witnessFixture is a cluster with a store, whose clock stands still. It performs only the actions of the rule askStore.
type witnessFixture struct {
	*clusterFixture
	job client.ObjectKey
	now time.Time
}

func newWitnessFixture(t *testing.T) *witnessFixture {
	t.Helper()
	f := &witnessFixture{clusterFixture: newClusterWithStore(t, 1), now: time.Now()}
	f.job = keyIn(f.cluster, resource.WitnessJobName(f.cluster.Name))
	f.Observer.Now = func() time.Time { return f.now }
	return f
}

// startCold lets the agent report a cold start with this ID, or none.
func (f *witnessFixture) startCold(id string) {
	f.agents[0].UpdateReport(func(r *memberapi.Report) {
		r.Volume.Provenance, r.Etcd.ColdStart, r.Etcd.Ready = &memberapi.Provenance{HasStore: true}, nil, id == ""
		if id != "" {
			r.Etcd.ColdStart = &memberapi.ColdStart{ID: id, Revision: r.Etcd.Revision, UnixMilli: f.now.UnixMilli()}
		}
	})
}

func (f *witnessFixture) plan() *clusterPlan {
	f.t.Helper()
	planned, err := f.observeAndPlan(f.t.Context(), f.Observer, getCluster(f.t, f.cluster))
	if err != nil {
		f.t.Fatal(err)
	}
	return planned
}

// check reconciles if the rule askStore acts, and returns the state after that. It verifies whether a new Job was created.
func (f *witnessFixture) check(wantNewJob bool) state.StoreCheck {
	f.t.Helper()
	before := f.plan()
	if before.decision.Rule == "askStore" {
		f.reconcile(f.t, f.cluster)
	}

	after := f.plan()
	if after.decision.Rule == "askStore" {
		f.t.Fatalf("%s is repeated", action.Describe(after.decision.Action))
	}
	old, job := before.observed.WitnessJob, after.observed.WitnessJob
	if isNew := job != nil && (old == nil || old.UID != job.UID); isNew != wantNewJob {
		f.t.Fatalf("a new Job: %t, want %t. The state is %+v", isNew, wantNewJob, after.observed.Observation.StoreCheck)
	}
	return after.observed.Observation.StoreCheck
}

func (f *witnessFixture) wantProblem(check state.StoreCheck, why reason.Reason, text string) {
	f.t.Helper()
	if p := check.Problem; check.Answer != nil || p == nil || p.Reason != why || !strings.Contains(p.Message, text) || len(p.Advice) == 0 {
		f.t.Fatalf("got the answer %+v and the problem %+v, want %s with %q and advice", check.Answer, p, why, text)
	}
}

// TestWitnessAnswersOnlyItsQuestion verifies that an answer ends with its cold start, its exclusions and its store's keys.
func TestWitnessAnswersOnlyItsQuestion(t *testing.T) {
	t.Parallel()
	f := newWitnessFixture(t)
	f.createStoreSecret()
	f.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Paused = true })
	f.check(false)

	f.startCold("first")
	successor := &backupformat.Successor{Timeline: 0xb2, Namespace: "prod", Cluster: "demo", Began: time.Unix(1000, 0), ForkRevision: 4}
	want := state.StoreAnswer{Revision: 9, Successor: memberapi.Successor{Timeline: 0xb2, Cluster: "prod/demo", BeganUnix: 1000, ForkRevision: 4}}
	for _, change := range []func(){
		func() {},
		func() { f.startCold("second") },
		f.rotateRecipient,
		func() {
			f.updateCluster(func(c *v1alpha1.EtcdCluster) {
				c.Spec.Bootstrap = &v1alpha1.Bootstrap{Restore: &v1alpha1.BackupSelector{Exclude: []string{"b3", "nightly.u1"}}}
			})
		},
	} {
		change()
		if stale := f.plan().observed.Observation.StoreCheck.Answer; stale != nil {
			t.Fatalf("the answer to another question counts: %+v", stale)
		}
		if check := f.check(true); check.Answer != nil || check.Problem != nil {
			t.Fatalf("while the first attempt runs, the state is %+v", check)
		}

		createJobPod(t, f.job, corev1.PodSucceeded, backupformat.Result{Witness: backupformat.WitnessResult{
			Testimony: &backupformat.Testimony{Revision: 9, Successor: successor},
		}})
		if got := f.check(false).Answer; got == nil || *got != want {
			t.Fatalf("the answer is %+v, want %+v", got, want)
		}
	}

	job := getAs[batchv1.Job](t, f.job)
	if q := backuppod.RequestOf(job).Witness; q.Timeline != clusterID || q.Revision == 0 || !slices.Equal(q.Exclude, []string{"b3", "nightly.u1"}) {
		t.Errorf("the question is %+v", q)
	}
	if got := f.plan().observed.Desired.ExcludedTimelines; !slices.Equal(got, []etcd.ClusterID{0xb3}) {
		t.Errorf("the excluded timelines are %v", got)
	}
	if job.Labels[v1alpha1.LabelCluster] != "demo" || job.Spec.Template.Labels[resource.LabelWitnessFor] != "demo" {
		t.Errorf("no watch leads to the cluster from the labels %v and %v", job.Labels, job.Spec.Template.Labels)
	}

	f.startCold("")
	f.check(false)
	wantNotFound[batchv1.Job](t, f.job)
	f.settle(t, f.cluster)
	f.wantWrites(t, 0, "a cluster without a question", func() { f.reconcile(t, f.cluster) })
}

// TestWitnessRetries verifies that a failure is never an answer, that it stays visible during a retry, and that retries slow down.
func TestWitnessRetries(t *testing.T) {
	t.Parallel()
	f := newWitnessFixture(t)
	f.startCold("first")
	f.wantProblem(f.check(false), reason.SecretInvalid, `no Secret "s3"`)
	f.createStoreSecret()
	f.check(true)

	down := backupformat.Result{Reason: backupformat.Unreachable, Message: "the connection is refused"}
	failAndWait := func(tooEarly, rest time.Duration) {
		t.Helper()
		finishJob(t, f.job, false, down)
		f.now = f.now.Add(tooEarly)
		f.wantProblem(f.check(false), reason.Unreachable, down.Message)
		f.now = f.now.Add(rest)
		f.wantProblem(f.check(true), reason.Unreachable, down.Message)
	}
	failAndWait(4*time.Second, time.Second)
	failAndWait(4*time.Second, 5*time.Minute)
	failAndWait(5*time.Minute, time.Hour)
	failAndWait(14*time.Minute, time.Minute)

	finishJob(t, f.job, false, badCredentials)
	f.wantProblem(f.check(false), reason.BadCredentials, badCredentials.Message)
	f.setSecretKey("s3", "secret-access-key", "corrected")
	f.check(true)

	finishJob(t, f.job, true, backupformat.Result{})
	f.wantProblem(f.check(false), reason.Unknown, "no answer")
	remove(t, f.getStore())
	f.wantProblem(f.check(false), reason.StoreNotFound, `no EtcdBackupStore "main"`)
}

// TestWitnessJobIsRejected verifies that later rules run, and that the rejection is the store's problem.
func TestWitnessJobIsRejected(t *testing.T) {
	t.Parallel()
	f := newWitnessFixture(t)
	f.createStoreSecret()
	f.startCold("first")
	failCreation[*batchv1.Job](f.testOperator, errNoLimits)
	f.wantProblem(f.check(false), reason.Forbidden, "limits are required")

	f.beforeWrite, f.now = nil, f.now.Add(rejectionRetryDelay)
	f.check(true)
}

// TestStoreOfColdStart verifies which store is asked, by the URL in the Job.
func TestStoreOfColdStart(t *testing.T) {
	t.Parallel()
	f := newWitnessFixture(t)
	f.createStoreSecret()
	f.createStore("other", "s3://other")
	f.createStore("alias", bucketURL+"/")
	f.startCold("first")

	type selector = v1alpha1.BackupSelector
	wantURL := func(name, storeName string, bootstrap *v1alpha1.Bootstrap, want string) {
		t.Helper()
		f.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.StoreName, c.Spec.Bootstrap = storeName, bootstrap })
		observed, got := f.plan().observed, ""
		if observed.NextWitness != nil {
			got = observed.NextWitness.Store.URL
		}
		if got != want || observed.Desired.HasStore != (want != "") {
			t.Errorf("%s: asks %q with HasStore %t, want %q", name, got, observed.Desired.HasStore, want)
		}
	}
	copyOfMain := &v1alpha1.Bootstrap{Copy: true, Restore: &selector{StoreName: mainStore}}
	wantURL("no store", "", nil, "")
	wantURL("spec.storeName", mainStore, nil, bucketURL)
	wantURL("its own bootstrap", "", &v1alpha1.Bootstrap{Restore: &selector{StoreName: mainStore}}, bucketURL)
	wantURL("the backups of another cluster", "", &v1alpha1.Bootstrap{Restore: &selector{StoreName: mainStore, ClusterName: "old"}}, "")
	wantURL("a copy", mainStore, copyOfMain, "")
	wantURL("a copy with another name for the original's store", "alias", copyOfMain, "")
	wantURL("a copy with its own store", "other", copyOfMain, "s3://other")

	schedule := &v1alpha1.EtcdBackupSchedule{Namespace: f.cluster.Namespace, Name: "nightly"}
	schedule.Spec = v1alpha1.EtcdBackupScheduleSpec{ClusterName: "demo", StoreName: "other", Schedule: "0 3 * * *"}
	create(t, schedule)
	wantURL("only a schedule", "", nil, "s3://other")
	wantURL("a schedule that writes elsewhere", mainStore, nil, "s3://other")
}
