package controllers

import (
	"maps"
	"strings"
	"sync"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/operator/observe/classify"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// refusals remembers what the API server has refused for good, a claim beyond a ResourceQuota
// for instance, so that everything else goes on.
type refusals struct {
	mu  sync.Mutex
	all map[types.NamespacedName]map[string]refusal
}

type refusal struct {
	why   string
	until time.Time
	// generation is the spec that was refused. A corrected one is tried at once.
	generation int64
}

// refusalPause is how long until what was refused is tried again.
const refusalPause = time.Minute

// refused reports whether the API server or a webhook does not let a write pass, or a webhook is out of order.
func refused(failure error) bool {
	return apierrors.IsForbidden(failure) || apierrors.IsInvalid(failure) ||
		apierrors.IsBadRequest(failure) || // a webhook's, where it gives no code
		apierrors.IsInternalError(failure) && strings.Contains(failure.Error(), "failed calling webhook")
}

// quote is a failure as it may stand in a message. A webhook chooses its own words: they must leave room for the next step.
func quote(failure error) string {
	return strings.TrimSuffix(bounds.Text(strings.ReplaceAll(failure.Error(), "\n", "; ")), ".")
}

// note remembers a failure, if it is a refusal that all else can go on with.
func (r *refusals) note(c *v1alpha1.EtcdCluster, step action.Action, failure error, now time.Time) bool {
	if !refused(failure) || !action.Describe(step).Deferrable {
		return false
	}
	cluster := client.ObjectKeyFromObject(c)
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.all == nil {
		r.all = map[types.NamespacedName]map[string]refusal{}
	}
	if r.all[cluster] == nil {
		r.all[cluster] = map[string]refusal{}
	}
	r.all[cluster][action.Describe(step).Name] = refusal{quote(failure), now.Add(refusalPause), c.Generation}
	return true
}

// of says what is refused by now, and why.
func (r *refusals) of(c *v1alpha1.EtcdCluster, now time.Time) map[string]state.Failure {
	cluster := client.ObjectKeyFromObject(c)
	r.mu.Lock()
	defer r.mu.Unlock()
	maps.DeleteFunc(r.all[cluster], func(_ string, one refusal) bool { return !now.Before(one.until) || one.generation < c.Generation })
	if len(r.all[cluster]) == 0 {
		delete(r.all, cluster)
		return nil
	}
	found := map[string]state.Failure{}
	for name, one := range r.all[cluster] {
		found[name] = classify.APIError(one.why)
	}
	return found
}

// forget drops what was kept for a cluster.
func (r *refusals) forget(cluster types.NamespacedName) {
	r.mu.Lock()
	defer r.mu.Unlock()
	delete(r.all, cluster)
}
