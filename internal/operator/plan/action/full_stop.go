package action

import (
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/list"
)

// StopWrites makes the members refuse writes for state.WriteStopSeconds. It must be repeated to last longer.
type StopWrites struct{ Members []etcd.MemberName }

func (a StopWrites) describe() Description {
	return Description{Name: "StopWrites", Target: list.Join(a.Members), Members: a.Members}
}

// ResumeWrites withdraws StopWrites, and the announcement that all members stop.
type ResumeWrites struct{ Members []etcd.MemberName }

func (a ResumeWrites) describe() Description {
	return Description{Name: "ResumeWrites", Target: list.Join(a.Members), Members: a.Members}
}
