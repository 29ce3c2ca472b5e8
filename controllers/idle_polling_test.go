//go:build envtest

package controllers

import (
	"context"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"
	"sigs.k8s.io/controller-runtime/pkg/config"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/etcdclient/fake"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/test/simcluster"
)

// countingQueue counts the requests of a trigger.
type countingQueue struct {
	workqueue.TypedRateLimitingInterface[reconcile.Request]
	added int
}

func (q *countingQueue) Add(reconcile.Request) { q.added++ }

// isTriggered reports whether fn adds a request through the trigger.
func (f *clusterFixture) isTriggered(source *trigger, fn func()) bool {
	queue := &countingQueue{}
	_ = source.Start(f.t.Context(), queue)
	fn()
	return queue.added > 0
}

// pollNextMinute runs the poll of the next minute, and reports whether it requests a reconcile.
func (f *clusterFixture) pollNextMinute() bool {
	now := f.Observer.Now
	defer func() { f.Observer.Now = now }()
	f.Observer.Now = func() time.Time { return now().Add(time.Minute) }
	return f.isTriggered(&f.clusterTrigger, func() { reconcileOnce(f.t, reconcile.Func(f.pollIdleCluster), f.cluster) })
}

func (f *clusterFixture) wantNextReconcile(earliest, latest time.Duration) {
	f.t.Helper()
	if result, err := f.Reconcile(f.t.Context(), requestFor(f.cluster)); err != nil || result.RequeueAfter < earliest || result.RequeueAfter > latest {
		f.t.Fatalf("the next reconcile is in %s (%v), want %s to %s", result.RequeueAfter, err, earliest, latest)
	}
}

func (f *clusterFixture) wantConnections(toEachAgent int32) {
	f.t.Helper()
	eventually(f.t, 10*time.Second, func() error {
		for n, a := range f.agents {
			if got := a.Connections.Load(); got != toEachAgent {
				return fmt.Errorf("agent %d has %d connections, want %d", n, got, toEachAgent)
			}
		}
		return nil
	})
}

// TestIdleClusterKeepsNothing verifies when a cluster keeps its connections and Secrets.
func TestIdleClusterKeepsNothing(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 3, nil)
	f.IdlePollingAbove = new(1)
	f.wantNextReconcile(steadyPollInterval, steadyPollInterval)
	f.wantConnections(1)

	f.clusters.of(&v1alpha1.EtcdCluster{}) // a second cluster
	f.wantWrites(t, 0, "an idle cluster", func() { f.wantNextReconcile(steadyPollInterval+1, 5*time.Minute); f.pollNextMinute() })
	f.wantConnections(0)
	remove(t, getAs[corev1.Secret](t, keyIn(f.cluster, "demo-client-tls")))
	f.settle(t, f.cluster)
	getAs[corev1.Secret](t, keyIn(f.cluster, "demo-client-tls"))

	f.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Paused = true })
	f.agents[2].UpdateReport(func(r *memberapi.Report) { r.Etcd.Ready = false })
	f.reconcile(t, f.cluster)
	f.wantConnections(1)
	f.clusters.connected.Add(maxConnectedClusters)
	f.reconcile(t, f.cluster)
	f.wantConnections(0)
	f.clusters.connected.Add(-maxConnectedClusters)
	f.reconcile(t, f.cluster)
	f.wantConnections(1)

	neighbor := &corev1.Secret{Namespace: f.cluster.Namespace, Name: "neighbor-client-tls"}
	create(t, neighbor)
	readSecret := func(name string) *corev1.Secret {
		secret, _ := f.Observer.Secrets.Get(t.Context(), keyIn(f.cluster, name))
		return secret
	}
	own, other := readSecret("demo-client-tls"), readSecret(neighbor.Name)
	remove(t, f.cluster)
	f.reconcile(t, f.cluster)
	f.wantConnections(0)
	if readSecret(own.Name) == own || readSecret(other.Name) != other {
		t.Error("a deletion must evict the cluster's Secrets, and no others")
	}
	result, err := f.pollIdleCluster(t.Context(), requestFor(f.cluster))
	if count, connected := f.clusters.count.Load(), f.clusters.connected.Load(); err != nil || result.RequeueAfter != 0 || count != 1 || connected != 0 {
		t.Errorf("after the deletion: next poll in %s (%v), %d states, %d connected", result.RequeueAfter, err, count, connected)
	}
}

// TestTurnsAreSpread verifies that clusters that become idle at the same moment cause an even load, and keep their turns.
func TestTurnsAreSpread(t *testing.T) {
	t.Parallel()
	now := time.Date(2027, 1, 1, 0, 0, 0, 0, time.UTC)
	var perTenth [10]int
	for i := range 1000 {
		uid := types.UID(fmt.Sprint("uid-", i))
		first := untilTurn(uid, time.Minute, now)
		perTenth[(first-1)/(6*time.Second)]++
		if second := untilTurn(uid, time.Minute, now.Add(first+time.Second)); second != 59*time.Second {
			t.Fatalf("a second after the turn of %s, the next is in %s", uid, second)
		}
	}
	for i, count := range perTenth {
		if count > 130 {
			t.Errorf("%d of 1000 turns are in tenth %d of the interval", count, i)
		}
	}
}

// TestIdlePoll verifies which reports end the idle period.
func TestIdlePoll(t *testing.T) {
	t.Parallel()
	f := newClusterFixture(t, 3, nil)
	f.IdlePollingAbove, f.Observer.KeyComparisonInterval = new(0), time.Hour
	report := func(change func(*memberapi.Etcd)) {
		for _, a := range f.agents {
			a.UpdateReport(func(r *memberapi.Report) {
				r.Etcd = runningReport(r.Member, r.Etcd.MemberID).Etcd
				r.Etcd.Quota, r.Etcd.Comparing = 1<<30, &memberapi.ComparisonStatus{}
				r.Etcd.Position = &memberapi.Position{Term: 2, TermStart: 4, Index: 10, Revision: 5, Joined: true}
				change(r.Etcd)
			})
		}
	}
	report(func(*memberapi.Etcd) {})
	f.wantNextReconcile(steadyPollInterval+1, 5*time.Minute)
	kept, baseline := f.clusters.findIdle(keyIn(f.cluster, "demo"))
	for _, c := range []struct {
		name   string
		want   bool
		change func(*memberapi.Etcd)
	}{
		{"writes", false, func(e *memberapi.Etcd) { e.Index, e.AppliedIndex, e.Revision = 900+uint64(e.MemberID), 900, 800 }},
		{"growth", false, func(e *memberapi.Etcd) { e.DBSize, e.DBSizeInUse = 400<<20, 390<<20 }},
		{"defragmentation is due", true, func(e *memberapi.Etcd) { e.DBSize, e.DBSizeInUse = 400<<20, 10<<20 }},
		{"equal hashes", false, func(e *memberapi.Etcd) { e.Compacted, e.Hashes = 5, []memberapi.KeysHash{{Revision: 5, Hash: 7}} }},
		{"different hashes", true, func(e *memberapi.Etcd) { e.Hashes = []memberapi.KeysHash{{Revision: 5, Hash: uint32(e.MemberID % 2)}} }},
		{"time passes", false, func(e *memberapi.Etcd) { e.Comparing.Seconds = 3599 }},
		{"a comparison is due", true, func(e *memberapi.Etcd) { e.Comparing.Seconds = 3600 }},
		{"a new leader", true, func(e *memberapi.Etcd) { e.Leader = 0xa1 }},
		{"NOSPACE", true, func(e *memberapi.Etcd) { e.NoSpace = []etcd.MemberID{0xa1} }},
		{"changed users", true, func(e *memberapi.Etcd) { e.Auth.Revision++ }},
		{"a rewind", true, func(e *memberapi.Etcd) { e.Position.Index = 6 }},
		{"a later position", false, func(e *memberapi.Etcd) { e.Position.Index, e.Position.Revision = 300, 300 }},
	} {
		kept.idle.Store(baseline)
		kept.metrics.markObserved(time.Time{})
		if report(c.change); f.pollNextMinute() != c.want {
			t.Errorf("%s: want a reconcile: %v", c.name, c.want)
		}
		if kept.metrics.lastObservation().IsZero() != c.want {
			t.Errorf("%s: want the poll to reset the observation age: %v", c.name, !c.want)
		}
	}
	report(func(*memberapi.Etcd) {})
	f.wantStalled("WentBackInTime", "revision 300") // Only the last poll has seen that revision.

	if kept.idle.Store(baseline); !f.pollNextMinute() {
		t.Error("a changed status causes no reconcile")
	}
	baseline.resourceVersion = getCluster(t, f.cluster).ResourceVersion
	kept.idle.Store(baseline)
	if f.agents[1].Stop(); !f.pollNextMinute() {
		t.Error("a stopped agent causes no reconcile")
	}
}

// TestClusterOnHoldIsIdle verifies that a healthy cluster that waits for its user is idle, and that its timeouts are confirmed.
func TestClusterOnHoldIsIdle(t *testing.T) {
	t.Parallel()
	for reason, hold := range map[string]func(*v1alpha1.EtcdCluster){
		"Paused": func(c *v1alpha1.EtcdCluster) { c.Spec.Paused = true },
		"AwaitingApproval": func(c *v1alpha1.EtcdCluster) {
			c.Spec.Update.Mode, c.Spec.Etcd.SnapshotCount = v1alpha1.UpdateSupervised, new(int64(5000))
		},
	} {
		t.Run(reason, func(t *testing.T) {
			t.Parallel()
			f := newClusterFixture(t, 3, nil)
			f.IdlePollingAbove = new(0)
			f.updateCluster(hold)
			f.settle(t, f.cluster)
			for _, validator := range f.listValidatorPods() {
				exited := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{}}
				validator.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: validator.Spec.Containers[0].Name, State: exited}}
				updateStatus(t, &validator)
			}
			wantCondition(t, f.settle(t, f.cluster).Status.Conditions, v1alpha1.ConditionProgressing, metav1.ConditionFalse, reason)
			f.wantNextReconcile(steadyPollInterval+1, 5*time.Minute)
			f.etcd.Fail("MemberList", fake.Before, context.DeadlineExceeded)
			f.wantWrites(t, 0, "a slow etcd", func() { f.reconcile(t, f.cluster) })
			if f.pollNextMinute() {
				t.Error("a poll without a change causes a reconcile")
			}
			f.agents[2].UpdateReport(func(r *memberapi.Report) { r.Etcd.Ready = false })
			f.wantNextReconcile(nextActionDelay, steadyPollInterval)
		})
	}
}

// TestIdlePollsShareWorkers verifies that polls that hang in one namespace leave workers for another.
func TestIdlePollsShareWorkers(t *testing.T) {
	t.Parallel()
	tenant, other := createCluster(t, nil), createCluster(t, nil)
	addCluster := func(namespace, name string) {
		create(t, &v1alpha1.EtcdCluster{Namespace: namespace, Name: name, Spec: tenant.Spec})
	}
	for i := range maxWorkers {
		addCluster(tenant.Namespace, fmt.Sprint("hanging", i))
	}
	var hanging, served atomic.Int32
	r := newTestOperator("system/a")
	r.Client = interceptor.NewClient(apiServer, interceptor.Funcs{
		Get: func(ctx context.Context, _ client.WithWatch, key client.ObjectKey, _ client.Object, _ ...client.GetOption) error {
			if key.Namespace == tenant.Namespace {
				hanging.Add(1)
				<-ctx.Done()
			} else if key.Name == "late" {
				served.Add(1)
			}
			return nil
		},
	})
	mgr, err := ctrl.NewManager(testEnv.Config, ctrl.Options{
		Scheme: apiServer.Scheme(), Cache: CacheOptions([]string{tenant.Namespace, other.Namespace}, r.CacheBudget),
		Metrics: metricsserver.Options{BindAddress: "0"}, Controller: config.Controller{SkipNameValidation: new(true)},
	})
	if err != nil {
		t.Fatal(err)
	}
	if err := r.setUpIdlePolling(mgr); err != nil {
		t.Fatal(err)
	}
	go func() { _ = mgr.Start(t.Context()) }()
	awaitServed := func(want int32) {
		t.Helper()
		eventually(t, 30*time.Second, func() error {
			if hanging.Load() != maxWorkers/2 || served.Load() != want {
				return fmt.Errorf("%d polls hang and %d were served, want %d and %d", hanging.Load(), served.Load(), maxWorkers/2, want)
			}
			return nil
		})
	}
	awaitServed(0)
	addCluster(other.Namespace, "late")
	awaitServed(1)
}

// TestUsersOfIdleCluster verifies that users are not polled while their cluster is idle, and are still repaired.
func TestUsersOfIdleCluster(t *testing.T) {
	t.Parallel()
	f := newUsersFixture(t)
	f.IdlePollingAbove = new(0)
	f.setAuth(v1alpha1.AuthEnabled)
	user := f.addUser("app", v1alpha1.CredentialsCertificate)
	f.syncUsers()
	f.settle(t, f.cluster)
	if delay := f.syncUsers(); delay < 4*time.Minute || delay > 5*time.Minute {
		t.Errorf("the next pass is in %s", delay)
	}
	f.wantConnections(0)

	remove(t, f.secret(user.SecretName()))
	f.clockOffset += idleReconcileInterval
	if !f.isTriggered(f.users.trigger, func() { f.reconcile(t, f.cluster) }) {
		t.Error("the end of the idle period starts no pass over the users")
	}
	f.agents[0].Delay.Store(int64(1200 * time.Millisecond)) // A slow agent is no failure.
	f.syncUsers()
	f.wantAccess(f.secret(user.SecretName()), "a")
}

// TestTimeoutIsConfirmed verifies that slow members stay Ready after a restart of the operator, and that silent ones do not.
func TestTimeoutIsConfirmed(t *testing.T) {
	if testing.Short() {
		t.Skip("it waits for timeouts")
	}
	t.Parallel()
	f := newClusterFixture(t, 3, nil)
	setDelay := func(delay time.Duration, agents ...*simcluster.Member) {
		for _, a := range agents {
			a.Delay.Store(int64(delay))
		}
	}
	wantReported := func(description string, wantRequests int32) {
		t.Helper()
		f.agents[0].Requests.Store(0)
		f.reconcile(t, f.cluster)
		if quorum, requests := getCluster(t, f.cluster).Status.Quorum, f.agents[0].Requests.Load(); quorum != "2/3" || requests != wantRequests {
			t.Errorf("%s: quorum %s after %d observations, want 2/3 after %d", description, quorum, requests, wantRequests)
		}
	}
	f.etcd.Fail("MemberList", fake.Before, context.DeadlineExceeded)
	f.wantWrites(t, 0, "a slow etcd", func() { f.reconcile(t, f.cluster) })
	setDelay(3*time.Second, f.agents...)
	f.testOperator = f.newOperatorReplica()
	f.wantWrites(t, 0, "slow agents", func() { f.reconcile(t, f.cluster) })

	setDelay(0, f.agents...)
	setDelay(time.Hour, f.agents[2])
	wantReported("a silent agent", 2)
	wantReported("a silent agent that is already reported", 1)

	setDelay(0, f.agents[2])
	f.settle(t, f.cluster)
	setDelay(time.Hour, f.agents[2])
	pod := f.getPod(2)
	pod.Status.Conditions[0].Status = corev1.ConditionFalse
	updateStatus(t, pod)
	wantReported("a silent agent whose pod is not Ready", 1)
}
