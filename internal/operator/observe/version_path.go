package observe

import (
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// observeVersionPath stores the versions that are ahead of the members in res.Observation, and returns the next one.
func (res *Result) observeVersionPath(c *v1alpha1.EtcdCluster, live resource.LiveState) string {
	for i, m := range res.Observation.Members {
		if pod := res.Pods[m.Name]; pod != nil {
			res.Observation.Members[i].PodVersion = resource.PodVersion(pod)
		}
	}
	cluster := state.Cluster{Desired: res.Desired, Observation: res.Observation}
	cluster.VersionPath = cluster.FindVersionPath(live.TemplateVersion(), c.Status.VersionPath)
	res.Observation.VersionPath = cluster.VersionPath
	return cluster.NextVersion()
}
