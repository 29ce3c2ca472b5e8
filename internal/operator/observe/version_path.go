package observe

import (
	"maps"
	"slices"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// observeVersion stores the etcd release that spec.version stands for in res.Desired.
func (res *Result) observeVersion(c *v1alpha1.EtcdCluster, live resource.LiveState) {
	var evidence resource.VersionEvidence
	if live.Formed { // Before that, the objects may name a version that has never started.
		evidence.Template = resource.LiveState{StatefulSet: res.statefulSet}.TemplateVersion() // An orphan counts too.
		for _, pod := range slices.AppendSeq(slices.Clone(live.Pods), maps.Values(res.leftoverPods)) {
			evidence.Pods = append(evidence.Pods, resource.PodVersion(pod))
		}
		for _, pvc := range res.PVCs {
			evidence.PVCs = append(evidence.PVCs, pvc.Annotations[v1alpha1.AnnotationVersion])
		}
	}
	res.Desired.Version, res.Desired.FollowsLine = resource.ChooseVersion(c, evidence, res.Observation.RestartRequests.NewSource != "")
}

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
