//go:build envtest

package controllers

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"os"
	"reflect"
	"slices"
	"sync"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/etcdclient"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// faultMode describes how the one faulty write of a run fails.
type faultMode string

const (
	faultNone         faultMode = "no fault"
	faultNotSent      faultMode = "not sent"
	faultResponseLost faultMode = "sent, its reply lost"
	faultCrash        faultMode = "sent, and the operator died"
)

var errInjected = errors.New("the connection broke")

// faultInjector counts the writes of one run to Kubernetes, etcd and agents, and makes write number failAt fail.
type faultInjector struct {
	mu                 sync.Mutex
	writeCount, failAt int
	mode               faultMode
	crashed            bool
	failedWrite        string
	// effects counts the creations, deletions and membership changes, by kind.
	effects map[string]int
}

func (f *faultInjector) beforeWrite(verb string, o runtime.Object) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.crashed {
		return errInjected
	}
	f.writeCount++
	if f.writeCount == f.failAt {
		f.failedWrite = verb
		if object, ok := o.(client.Object); ok {
			f.failedWrite += fmt.Sprintf(" %T %s", o, object.GetName())
		}
		if f.mode == faultNotSent {
			return errInjected
		}
	}
	return nil
}

func (f *faultInjector) afterWrite(verb string, o runtime.Object) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	switch verb {
	case "create", "delete":
		f.effects[fmt.Sprintf("%s %T", verb, o)]++
	case "AddLearner", "Promote", "Remove", "MoveLeader":
		f.effects[verb]++
	}
	if f.writeCount != f.failAt || f.mode == faultNotSent {
		return nil
	}
	f.crashed = f.mode == faultCrash
	return errInjected
}

// interceptedEtcd passes membership changes through the operator's write hooks.
type interceptedEtcd struct {
	etcdclient.Changer
	operator *testOperator
}

func (e interceptedEtcd) intercept(verb string, send func() error) error {
	err := e.operator.interceptWrite(verb, nil, send)
	if errors.Is(err, errInjected) {
		return fmt.Errorf("%w: %w", err, context.DeadlineExceeded)
	}
	return err
}

func (e interceptedEtcd) AddLearner(ctx context.Context, url string) (id etcd.MemberID, err error) {
	return id, e.intercept("AddLearner", func() error { id, err = e.Changer.AddLearner(ctx, url); return err })
}

func (e interceptedEtcd) Promote(ctx context.Context, id etcd.MemberID) error {
	return e.intercept("Promote", func() error { return e.Changer.Promote(ctx, id) })
}

func (e interceptedEtcd) Remove(ctx context.Context, id etcd.MemberID) error {
	return e.intercept("Remove", func() error { return e.Changer.Remove(ctx, id) })
}

func (e interceptedEtcd) MoveLeader(ctx context.Context, from, to etcd.MemberID) error {
	return e.intercept("MoveLeader", func() error { return e.Changer.MoveLeader(ctx, from, to) })
}

// sweepRun runs one cluster through a scenario, and restarts the operator after a crash.
type sweepRun struct {
	*simulator
	faults *faultInjector
	op     *testOperator
}

func newSweepRun(t *testing.T, replicas, failAt int, mode faultMode) *sweepRun {
	r := &sweepRun{simulator: newSimulator(newClusterFixture(t, replicas, nil)), faults: &faultInjector{failAt: failAt, mode: mode, effects: map[string]int{}}}
	r.onJoin = func(join func() error) error {
		err := r.op.interceptWrite("AuthorizeLearner", nil, join)
		if errors.Is(err, errInjected) {
			panic(http.ErrAbortHandler) // The operator gets no response, whereas an error would be a refusal.
		}
		return err
	}
	r.startOperator()
	return r
}

// startOperator starts a new operator without in-memory state.
func (r *sweepRun) startOperator() {
	op := newTestOperator("system/a")
	op.beforeWrite, op.afterWrite = r.faults.beforeWrite, r.faults.afterWrite
	op.Observer.Etcd = etcdclient.NewFakePool(func(string, etcdclient.Target) (etcdclient.Changer, error) { return interceptedEtcd{r.etcd, op}, nil })
	now := func() time.Time { return r.clock }
	op.Observer.Now, op.Actor.Now = now, now
	r.op, r.faults.crashed = op, false
}

// settle runs the simulator and the operator until neither changes anything and the cluster is in the steady state.
func (r *sweepRun) settle() {
	r.t.Helper()
	for idleRounds, i := 0, 0; idleRounds < 2; i++ {
		if i == 200 {
			r.t.Fatalf("write %d (%s) %s: not settled: %+v\netcd calls: %v",
				r.faults.failAt, r.faults.failedWrite, r.faults.mode, getCluster(r.t, r.cluster).Status, r.etcd.Calls())
		}
		changed := r.step()
		before := r.op.writes.Load()
		_, err := r.op.Reconcile(r.t.Context(), requestFor(r.cluster))
		if r.faults.crashed {
			r.startOperator()
			idleRounds = 0
			continue
		}
		if err != nil && !errors.Is(err, errInjected) {
			r.t.Logf("write %d (%s) %s: %v", r.faults.failAt, r.faults.failedWrite, r.faults.mode, err)
		}
		idleRounds++
		if changed || err != nil || r.op.writes.Load() != before || !r.isSteady() {
			idleRounds = 0
		}
	}
}

func (r *sweepRun) isSteady() bool {
	ready := meta.FindStatusCondition(getCluster(r.t, r.cluster).Status.Conditions, v1alpha1.ConditionReady)
	return ready.Reason == string(reason.Hibernated) || ready.Status == "True" && ready.Reason == string(reason.Steady)
}

// scenario is a sequence of changes to a cluster. The cluster settles after each phase.
type scenario struct {
	replicas int
	phases   []func(*sweepRun)
}

var scenarios = map[string]scenario{
	"OutAndIn": {1, []func(*sweepRun){
		func(r *sweepRun) { r.scale(3) },
		func(r *sweepRun) { // Scale in while the leader has the highest ordinal.
			m, _ := r.etcd.Members().ByPeerURL(r.peerURL(2))
			_ = r.etcd.MoveLeader(context.Background(), r.etcd.Leader(), m.ID)
			r.scale(1)
		},
	}},
	"DataLost": {3, []func(*sweepRun){func(r *sweepRun) {
		r.runningPods[r.getPod(2).UID].agent.UpdateReport(func(report *memberapi.Report) {
			report.State, report.Reason, report.Message, report.Etcd = memberapi.StateRefused, memberapi.ReasonDataLost, "The data is gone.", nil
			report.Confirmed = true
		})
		r.etcd.SetDown(0xa2, true)
	}}},
	"HibernateAndWake": {3, []func(*sweepRun){
		func(r *sweepRun) { r.setHibernated(true) },
		func(r *sweepRun) { r.setHibernated(false) },
	}},
}

func (f *clusterFixture) setHibernated(hibernated bool) {
	f.t.Helper()
	f.updateCluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Hibernated = hibernated })
}

func (s scenario) execute(t *testing.T, failAt int, mode faultMode) *sweepRun {
	t.Helper()
	r := newSweepRun(t, s.replicas, failAt, mode)
	for _, phase := range s.phases {
		phase(r)
		r.settle()
	}
	return r
}

// TestSweep verifies that a fault at any write to Kubernetes, etcd or an agent changes neither the final state nor the
// number of creations and deletions. The write is not sent, loses its response, or is followed by a crash.
//
// All combinations take minutes and run with QUORATE_SWEEP=all. By default a few writes, spread over the scenario, get
// one fault each.
func TestSweep(t *testing.T) {
	t.Parallel()
	for _, name := range slices.Sorted(maps.Keys(scenarios)) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := scenarios[name]
			baseline := s.execute(t, 0, faultNone)
			wantState := baseline.describeState()
			t.Logf("%d writes, %v, ends in\n%s", baseline.faults.writeCount, baseline.faults.effects, wantState)
			if baseline.faults.writeCount < 5 {
				t.Fatalf("only %d writes: the sweep itself is broken", baseline.faults.writeCount)
			}
			injectedFaults := 0
			t.Cleanup(func() { t.Logf("%d faults were injected", injectedFaults) })
			isFullSweep, stride := os.Getenv("QUORATE_SWEEP") == "all", max(baseline.faults.writeCount/6, 1)
			if testing.Short() {
				stride = baseline.faults.writeCount/2 + 1 // selects one write, which loses its response
			}
			for failAt := 1; failAt <= baseline.faults.writeCount; failAt++ {
				for i, mode := range []faultMode{faultNotSent, faultResponseLost, faultCrash} {
					if !isFullSweep && (failAt%stride != 0 || failAt/stride%3 != i) {
						continue
					}
					injectedFaults++
					t.Run(fmt.Sprintf("%d-%d", failAt, i), func(t *testing.T) {
						r := s.execute(t, failAt, mode)
						if got := r.describeState(); got != wantState {
							t.Errorf("write %d (%s) %s: the final state is\n%swant\n%s", failAt, r.faults.failedWrite, mode, got, wantState)
						}
						if !reflect.DeepEqual(r.faults.effects, baseline.faults.effects) {
							t.Errorf("write %d (%s) %s: the effects are %v, want %v", failAt, r.faults.failedWrite, mode, r.faults.effects, baseline.faults.effects)
						}
					})
				}
			}
		})
	}
}
