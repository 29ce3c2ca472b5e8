package state

import (
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/list"
)

// ReleaseLine returns the minor version of an etcd version, such as "3.7" for "3.7.3", or "" if the version is invalid.
func ReleaseLine(version string) string {
	v, err := etcd.ParseVersion(version)
	if err != nil {
		return ""
	}
	return v.Line()
}

// FirstRunningVersion returns the etcd version of the first running voter, or "" if none runs.
func FirstRunningVersion(voters []ListedMember) string {
	if voter, found := list.First(voters, ListedMember.IsRunning); found {
		return voter.Replica.Agent.Binary
	}
	return ""
}

// ParseVersions returns the valid versions among the texts, in their order.
func ParseVersions(texts []string) (versions []etcd.Version) {
	for _, text := range texts {
		if v, err := etcd.ParseVersion(text); err == nil {
			versions = append(versions, v)
		}
	}
	return versions
}
