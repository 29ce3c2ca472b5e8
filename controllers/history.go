package controllers

import (
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// clusterHistory is the history of the EtcdCluster with this UID.
type clusterHistory struct {
	uid     types.UID
	history state.History
}

// trackHistory adds an observation to the cluster's history, and returns the rewind that is known, or nil. A rewind
// stays in memory too, so neither a failed status write nor a stale cache loses it.
func (r *EtcdClusterReconciler) trackHistory(cluster *v1alpha1.EtcdCluster, observation *state.Observation) *state.Rewind {
	key, history := client.ObjectKeyFromObject(cluster), state.History{}
	if known, ok := r.histories.Load(key); ok && known.(clusterHistory).uid == cluster.UID {
		history = known.(clusterHistory).history
	}
	history = history.With(observation)
	r.histories.Store(key, clusterHistory{cluster.UID, history})
	return history.Rewind
}
