package action

import "github.com/quorate/quorate/internal/lib/etcd"

// OpenCluster asks the leader's agent to lift the fence with which a moved cluster has started.
type OpenCluster struct {
	Leader    etcd.MemberName
	ClusterID etcd.ClusterID
	Fence     etcd.Fence
}

func (a OpenCluster) describe() Description {
	return Description{Name: "OpenCluster", Target: a.ClusterID.String() + " at " + string(a.Leader), Members: []etcd.MemberName{a.Leader}}
}
