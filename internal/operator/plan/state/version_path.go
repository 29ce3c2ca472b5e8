package state

import (
	"slices"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/list"
)

// NextVersion returns the etcd version that the members should run now: spec.version, or a step on the way to it.
func (c *Cluster) NextVersion() string {
	if len(c.VersionPath) > 0 {
		return c.VersionPath[0]
	}
	return c.Version
}

// FindVersionPath returns the value for Observation.VersionPath. template is the version in the live pod template, or
// "" if there is none. previous is status.versionPath.
func (c *Cluster) FindVersionPath(template string, previous []string) []string {
	target, supported := c.SupportedVersion()
	if !supported || !c.WasFormed() {
		return nil
	}
	inUse := ParseVersions(append([]string{template}, list.Map(c.Members, func(m Member) string { return m.PodVersion })...))
	if step, ok := c.unfinishedStep(template, previous); ok {
		return list.Map(append([]etcd.Version{step}, etcd.UpgradePath(step, target)...), etcd.Version.String)
	}
	switch {
	case !slices.ContainsFunc(inUse, func(v etcd.Version) bool { return v != target }):
		return nil
	case template == c.Version || c.IsDataVersionIncompatible():
		return []string{c.Version}
	default:
		return list.Map(longestPath(inUse, target), etcd.Version.String)
	}
}

// unfinishedStep returns the intermediate version that has reached the template, but on which the voters have not yet
// been seen healthy. It must stay the next version even if no older pod is left. Otherwise a corrected spec would wait
// for the following step, which waits for healthy voters.
func (c *Cluster) unfinishedStep(template string, previous []string) (etcd.Version, bool) {
	if len(previous) < 2 || previous[len(previous)-1] != c.Version || template != "" && template != previous[0] || c.IsDataVersionIncompatible() {
		return etcd.Version{}, false
	}
	step, err := etcd.ParseVersion(previous[0])
	healthy := c.HasQuorum() && c.CountHealthyVoters() == len(c.Voters())
	return step, err == nil && step.Supported() && !healthy
}

// longestPath returns the path of the version that is the most steps away from the target. If a release in use can
// serve as the first step, it replaces the default release, so that its members need no further restart.
func longestPath(inUse []etcd.Version, target etcd.Version) []etcd.Version {
	path := []etcd.Version{target}
	for _, v := range inUse {
		if candidate := etcd.UpgradePath(v, target); len(candidate) > len(path) {
			path = candidate
		}
	}
	if v, found := list.First(inUse, func(v etcd.Version) bool {
		return v.Line() == path[0].Line() && len(etcd.UpgradePath(v, target)) < len(path)
	}); found {
		path[0] = v
	}
	return path
}

// IsDataVersionIncompatible reports whether no member runs because the pods' etcd version cannot read the data. That
// version then does not indicate the version of the data.
func (c *Cluster) IsDataVersionIncompatible() bool {
	return c.IsEtcdDownInAllPods() && len(c.MembersReporting(func(m Member, r memberapi.Report) bool {
		return m.RefusesToStart() && (r.Reason == memberapi.ReasonNewerData || r.Reason == memberapi.ReasonOlderData)
	})) > 0
}

// IsEtcdDownInAllPods reports whether the cluster should have pods, but no agent reports a running etcd.
func (c *Cluster) IsEtcdDownInAllPods() bool {
	return c.StatefulSetReplicas > 0 && len(c.MembersReporting(func(_ Member, r memberapi.Report) bool { return r.Etcd != nil })) == 0
}
