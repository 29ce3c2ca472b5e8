package controllers

import (
	"iter"
	"sync"
	"sync/atomic"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/users"
)

// clusterState is everything that the operator keeps in memory for one EtcdCluster. The zero value of each field is
// valid, and is what a restarted operator has.
//
// The work queue never runs two reconciles of one cluster at once, so the reconcile needs no lock. A field that another
// goroutine uses must be safe for concurrent use.
type clusterState struct {
	uid types.UID

	// lastWritten holds the result of the last write, which the cache may not have yet.
	lastWritten writeCache

	// rejections holds the actions that the API server has recently rejected. It is safe for concurrent use.
	rejections rejectionTracker

	// certificates holds the last assessment of the certificates.
	certificates observe.AssessmentCache

	// secrets names the cluster's entries in the Observer's cache. isConnected is true if its pools may have connections.
	secrets     []types.NamespacedName
	isConnected bool

	// idle is nil unless the cluster is left to pollIdleCluster.
	idle atomic.Pointer[idleCluster]

	// progress notices that the cluster does not advance.
	progress progressTracker

	// outage measures how long members have been unavailable. It is safe for concurrent use.
	outage outageTracker

	// history holds how far the members have come. A rewind stays in it, so neither a failed status write nor a stale
	// cache loses it.
	history state.History

	// oldNames holds the last check of what the cluster has replaced in a move.
	oldNames observe.OldNames

	// users holds what has been verified of etcd's users. Only EtcdUserReconciler accesses it.
	users users.Memory

	// metrics holds the values for the next scrape. It is safe for concurrent use.
	metrics clusterMetrics

	// otherOperatorMessage is the last Event about the cluster while another operator manages it.
	otherOperatorMessage string
}

// clusterStates holds the clusterState of each EtcdCluster. It is safe for concurrent use.
type clusterStates struct {
	byName sync.Map
	// count is the number of states, and connected the number of those with isConnected.
	count, connected atomic.Int32
}

// of returns the state of a cluster. It is empty at first, and for a recreated cluster of the same name. Only the
// reconcile of that cluster may call it, because only that reconcile forgets the state again.
func (s *clusterStates) of(c *v1alpha1.EtcdCluster) *clusterState {
	name := client.ObjectKeyFromObject(c)
	kept := s.find(name)
	if kept == nil || kept.uid != c.UID {
		s.forget(name)
		s.count.Add(1)
		kept = &clusterState{uid: c.UID}
		s.byName.Store(name, kept)
	}
	return kept
}

// find returns the state of a cluster, or nil if there is none.
func (s *clusterStates) find(name types.NamespacedName) *clusterState {
	stored, _ := s.byName.Load(name)
	kept, _ := stored.(*clusterState)
	return kept
}

// findIdle is like find. Its second result is nil unless the cluster is idle.
func (s *clusterStates) findIdle(name types.NamespacedName) (*clusterState, *idleCluster) {
	if kept := s.find(name); kept != nil {
		return kept, kept.idle.Load()
	}
	return nil, nil
}

// all iterates over the states in no particular order.
func (s *clusterStates) all() iter.Seq2[types.NamespacedName, *clusterState] {
	return func(yield func(types.NamespacedName, *clusterState) bool) {
		s.byName.Range(func(name, kept any) bool { return yield(name.(types.NamespacedName), kept.(*clusterState)) })
	}
}

// forget drops the state of a cluster.
func (s *clusterStates) forget(name types.NamespacedName) {
	if kept, found := s.byName.LoadAndDelete(name); found {
		s.count.Add(-1)
		s.setConnected(kept.(*clusterState), false)
	}
}

// setConnected sets kept.isConnected, and returns the number of connected clusters.
func (s *clusterStates) setConnected(kept *clusterState, isConnected bool) int32 {
	if kept.isConnected == isConnected {
		return s.connected.Load()
	}
	if kept.isConnected = isConnected; isConnected {
		return s.connected.Add(1)
	}
	return s.connected.Add(-1)
}
