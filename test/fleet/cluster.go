package fleet

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/names"
	"github.com/quorate/quorate/test/simcluster"
)

// Replicas is the number of members of every cluster.
const Replicas = 3

// Cluster is an EtcdCluster with simulated members. It is safe for concurrent use.
type Cluster struct {
	Key client.ObjectKey

	fleet       *Fleet
	hasWorkload atomic.Bool
	// workload is used only by the worker that has taken the cluster from the queue.
	workload workload

	// mu guards the following fields, including those of the members. It is never held during a request.
	mu        sync.Mutex
	object    *v1alpha1.EtcdCluster
	members   [Replicas]*member
	raft      *raft // nil before the bootstrap
	stats     Stats
	syncError error
}

// Stats records what has happened to a cluster since ResetStats.
type Stats struct {
	// FirstRequest and LastRequest are the times of requests to any agent.
	FirstRequest, LastRequest time.Time
	// FirstMemberList is when etcd first returned its members, which completes an observation.
	FirstMemberList time.Time
	// PodUnready is when a pod was first made unready, and Unready when the Ready condition first stopped being true.
	PodUnready, Unready time.Time
	// These count the deleted pods, the removed members, and the key hashes that were computed on request.
	PodDeletions, Removals, Hashes int
}

func setIfZero(t *time.Time) {
	if t.IsZero() {
		*t = time.Now()
	}
}

// NewClusters returns clusters that do not exist until Create or Seed. If namespace is empty, each gets its own.
func (f *Fleet) NewClusters(count int, namespace string) (clusters []*Cluster) {
	f.mu.Lock()
	defer f.mu.Unlock()
	for range count {
		n := len(f.clusters)
		c := &Cluster{Key: client.ObjectKey{Namespace: namespace, Name: fmt.Sprintf("etcd%04d", n)}, fleet: f, object: &v1alpha1.EtcdCluster{}}
		if namespace == "" {
			c.Key.Namespace = fmt.Sprintf("tenant%04d", n)
		}
		c.workload.Workload = simcluster.Workload{Key: c.Key, Client: f.Client, Cache: f.cache}
		for i := range c.members {
			c.members[i] = newMember(c, etcd.MemberName(names.Pod(c.Key.Name, i)), nodeName(n*Replicas+i))
		}
		f.clusters[c.Key], clusters = c, append(clusters, c)
	}
	return clusters
}

// Object returns the latest EtcdCluster that the fleet's watch has delivered. The caller must not modify it.
func (c *Cluster) Object() *v1alpha1.EtcdCluster {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.object
}

func (c *Cluster) recordObject(object *v1alpha1.EtcdCluster) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if isReady(c.object) && !isReady(object) {
		setIfZero(&c.stats.Unready)
	}
	c.object = object
}

func isReady(object *v1alpha1.EtcdCluster) bool {
	return meta.IsStatusConditionTrue(object.Status.Conditions, v1alpha1.ConditionReady)
}

// IsReady reports whether the status says that the cluster is Ready with its current spec.
func (c *Cluster) IsReady() bool {
	object := c.Object()
	return isReady(object) && object.Status.ObservedGeneration == object.Generation
}

// WasUnready reports whether the Ready condition has stopped being true since ResetStats.
func (c *Cluster) WasUnready() bool { return !c.Stats().Unready.IsZero() }

// WasObserved reports whether an operator has observed the cluster since ResetStats.
func (c *Cluster) WasObserved() bool { return !c.Stats().FirstMemberList.IsZero() }

// Connections returns the number of open connections to the members.
func (c *Cluster) Connections() (n int) {
	for _, m := range c.members {
		n += int(m.Connections.Load())
	}
	return n
}

// Stats returns the current statistics.
func (c *Cluster) Stats() Stats {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.stats
}

// ResetStats clears the statistics of the clusters.
func ResetStats(clusters ...*Cluster) {
	for _, c := range clusters {
		c.mu.Lock()
		c.stats = Stats{}
		c.mu.Unlock()
	}
}

// Patch applies a JSON merge patch to the EtcdCluster.
func (c *Cluster) Patch(ctx context.Context, patch string) error {
	return c.fleet.Client.Patch(ctx, c.newObject(), client.RawPatch(types.MergePatchType, []byte(patch)))
}

// Delete deletes the EtcdCluster. Its members keep running, so only the operator can close its connections.
func (c *Cluster) Delete(ctx context.Context) error { return c.fleet.Client.Delete(ctx, c.newObject()) }

// String returns the name and the Ready condition.
func (c *Cluster) String() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	text := c.Key.String()
	if ready := meta.FindStatusCondition(c.object.Status.Conditions, v1alpha1.ConditionReady); ready != nil {
		text += fmt.Sprintf(" (Ready=%s, %s: %s)", ready.Status, ready.Reason, ready.Message)
	}
	if c.syncError != nil {
		text += fmt.Sprintf(" (simulation: %v)", c.syncError)
	}
	return text
}
