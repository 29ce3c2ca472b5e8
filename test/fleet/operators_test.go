//go:build envtest

package fleet

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/tier"
)

// wantNoWrites fails if a write has changed one of the cluster's objects. The path of a creation names no object, but
// each action also writes its intent to the EtcdCluster.
func (f fixture) wantNoWrites(writes []Write, c *Cluster) {
	f.t.Helper()
	for _, w := range writes {
		if w.Code < http.StatusMultipleChoices && strings.Contains(w.Path, c.Key.Name) && !strings.Contains(w.Path, "/events/") {
			f.t.Errorf("%s manages %s, but another operator sent %v", c.Object().Status.Operator, c.Key, w)
		}
	}
}

func isManagedBy(o *Operator) func(*Cluster) bool {
	return func(c *Cluster) bool { return c.Object().Status.Operator == o.ID && c.IsReady() }
}

// TestHandover divides namespaces between two operators, and moves clusters without restarting a member or an operator.
func TestHandover(t *testing.T) {
	tier.Declare(t, 14*tier.Seconds, tier.MainPath)
	f := newFixture(t)
	east, moving, west := f.seed(1, "east"), f.seed(3, "moving"), f.NewClusters(1, "west")
	first := f.startOperator(OperatorOptions{Args: []string{"--watch-namespaces=east,moving"}})
	second := f.startOperator(OperatorOptions{Name: "second", Args: []string{"--watch-namespaces=west,moving", "--idle-polling-above=0"}})
	f.forEach("creating", west, (*Cluster).Create)
	f.await("the first operator", slices.Concat(east, moving), isManagedBy(first))
	f.await("the second operator", west, isManagedBy(second))

	handOver := func(from, to *Operator) {
		f.awaitMetrics(from, moving, true)
		ResetStats(moving...)
		f.forEach("annotating", moving, func(c *Cluster, ctx context.Context) error {
			return c.Patch(ctx, fmt.Sprintf(`{"metadata":{"annotations":{%q:%q}}}`, v1alpha1.AnnotationOperator, to.ID))
		})
		f.await("the handover", moving, isManagedBy(to))
		f.awaitMetrics(from, moving, false)
		f.awaitMetrics(to, moving, true)
		if to == second { // It keeps no connections, so any would be those of the first.
			f.must(f.AwaitAll(t.Context(), "the end of all connections", 30*time.Second, moving, func(c *Cluster) bool { return c.Connections() == 0 }))
		}
		f.wantAlwaysReady(moving)

		before := len(from.Traffic().Writes)
		moving[0].SetBehavior(Corrupt, 1)
		f.await("a new member", moving[:1], isRepaired)
		f.wantNoWrites(from.Traffic().Writes[before:], moving[0])
		f.wantDisruptions(moving[:1], 1, 1)
		f.wantDisruptions(moving[1:], 0, 0)
	}
	handOver(first, second)
	handOver(second, first)
	f.wantNoWrites(first.Traffic().Writes, west[0])
	f.wantNoWrites(second.Traffic().Writes, east[0])
	f.handOverSchedule("moving", first, second)
}

// handOverSchedule moves a schedule without a cluster. No operator polls the schedules of another, so the annotation must wake it.
func (f fixture) handOverSchedule(namespace string, from, to *Operator) {
	ctx, s := f.t.Context(), &v1alpha1.EtcdBackupSchedule{}
	s.Namespace, s.Name, s.Annotations = namespace, "daily", map[string]string{v1alpha1.AnnotationOperator: from.ID}
	s.Spec.ClusterName, s.Spec.Schedule = "deleted", "0 3 * * *"
	f.must(f.Client.Create(ctx, s))
	for _, o := range []*Operator{from, to} {
		patch := client.MergeFrom(s.DeepCopy())
		s.Annotations[v1alpha1.AnnotationOperator] = o.ID
		f.must(f.Client.Patch(ctx, s, patch))
		f.must(f.Await(ctx, "the schedule's handover to "+o.ID, 30*time.Second, func() error {
			if f.must(f.Client.Get(ctx, client.ObjectKeyFromObject(s), s)); s.Status.Operator != o.ID {
				return fmt.Errorf("its operator is %q", s.Status.Operator)
			}
			return nil
		}))
	}
}

// TestTwoOperatorsInOneNamespace lets two operators race for new clusters. Only the winner ever writes to a cluster.
func TestTwoOperatorsInOneNamespace(t *testing.T) {
	f := newFixture(t)
	operators := []*Operator{f.startOperator(OperatorOptions{Name: "first"}), f.startOperator(OperatorOptions{Name: "second"})}
	for _, o := range operators {
		f.awaitLeaseRenewals(o, 1)
	}
	clusters := f.NewClusters(6, "contested")
	f.forEach("creating", clusters, (*Cluster).Create)
	f.awaitReady(clusters)
	ResetStats(clusters...)
	setBehavior(clusters, Corrupt, 0)
	f.await("new members", clusters, isRepaired)
	f.wantDisruptions(clusters, 1, 1)
	for _, o := range operators {
		t.Logf("%s manages %d clusters", o.ID, count(clusters, isManagedBy(o)))
		for _, c := range clusters {
			if c.Object().Status.Operator != o.ID {
				f.wantNoWrites(o.Traffic().Writes, c)
			}
		}
	}
}

// TestLease verifies that an operator renews its Lease while all its other requests hang, and that it stops before
// the Lease expires if it cannot renew it.
func TestLease(t *testing.T) {
	f := newFixture(t)
	operator := f.startOperator(OperatorOptions{})
	first := f.NewClusters(1, "")
	f.forEach("creating", first, (*Cluster).Create)
	f.awaitReady(first)
	lease := &coordinationv1.Lease{}
	f.must(f.Client.Get(t.Context(), client.ObjectKey{Namespace: OperatorNamespace, Name: DefaultOperator}, lease))
	duration := time.Duration(*lease.Spec.LeaseDurationSeconds) * time.Second

	operator.SetDelays(0, time.Hour)
	f.forEach("creating", f.NewClusters(minStormSize, ""), (*Cluster).Create)
	f.awaitLeaseRenewals(operator, 3)

	operator.SetDelays(time.Hour, time.Hour)
	f.must(f.Await(t.Context(), "the operator's exit", 4*duration, func() error {
		if operator.ExitError() == nil {
			return errors.New("it is running")
		}
		return nil
	}))
	renewals := operator.Traffic().LeaseRenewals
	age := time.Since(renewals[len(renewals)-1])
	t.Logf("the operator stopped %s after its last renewal", age.Round(time.Millisecond))
	if age > duration {
		t.Errorf("another replica may take the Lease after %s", duration)
	}
}

// TestSmallMemoryBudget verifies that an operator with too little memory keeps serving the namespaces that fit. It names
// the setting, and raising that helps.
func TestSmallMemoryBudget(t *testing.T) {
	f := newFixture(t)
	small, large := f.seed(1, "small"), f.seed(1, "large")
	for i := range 60 {
		b := &v1alpha1.EtcdBackup{Namespace: "large", Name: fmt.Sprint("backup", i)}
		b.Spec.ClusterName = "absent"
		b.Spec.Job.Tolerations = []corev1.Toleration{{Key: "padding", Value: strings.Repeat("x", 200<<10)}}
		f.must(f.Client.Create(t.Context(), b))
	}
	operator := f.startOperator(OperatorOptions{Env: []string{"GOMEMLIMIT=64MiB"}})
	const setting = "resources.limits.memory"
	f.await("a condition that names "+setting, large, func(c *Cluster) bool {
		stalled := meta.FindStatusCondition(c.Object().Status.Conditions, v1alpha1.ConditionStalled)
		return stalled != nil && stalled.Reason == string(reason.NamespaceTooLarge) && strings.Contains(stalled.Message, setting)
	})
	if !strings.Contains(f.readLog(operator), setting) {
		t.Errorf("the log does not name %s", setting)
	}
	f.awaitReady(small)
	small[0].SetBehavior(Corrupt, 0)
	f.await("a new member", small, isRepaired)

	operator.Stop()
	f.startOperator(OperatorOptions{Env: []string{"GOMEMLIMIT=512MiB"}})
	f.awaitReady(large)
	f.wantDisruptions(large, 0, 0)
}
