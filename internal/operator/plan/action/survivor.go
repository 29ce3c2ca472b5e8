package action

import (
	"fmt"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/list"
)

// CreateRestore creates the EtcdRestore that spec.quorumLoss.policy: Survivor asks for, or that copied volumes need.
type CreateRestore struct{ ForCopies bool }

func (CreateRestore) describe() Description {
	return Description{Name: "CreateRestore"}
}

// HaltEtcd asks the agents of these members to stop etcd and keep it stopped, or to start it again.
type HaltEtcd struct {
	Members []etcd.MemberName
	// RestoreUID is the UID of the EtcdRestore for which etcd is stopped. If it is empty, etcd starts again.
	RestoreUID string
}

func (a HaltEtcd) describe() Description {
	target := list.Join(a.Members)
	if a.RestoreUID == "" {
		target += " no more"
	}
	return Description{Name: "HaltEtcd", Target: target, Members: a.Members}
}

// DeleteLostMember deletes the PVC and the pod of a lost member while there is no quorum, so that it cannot return
// beside the recovered cluster.
type DeleteLostMember struct{ Name etcd.MemberName }

func (a DeleteLostMember) describe() Description {
	return Description{Name: "DeleteLostMember", Target: string(a.Name), Members: []etcd.MemberName{a.Name}}
}

// MarkUniqueWrites annotates the PVCs of lost members whose databases have writes that every possible survivor lacks.
// If such a member stops answering, spec.lostMembers cannot declare it lost.
type MarkUniqueWrites struct{ Members []etcd.MemberName }

func (a MarkUniqueWrites) describe() Description {
	return Description{Name: "MarkUniqueWrites", Target: list.Join(a.Members), Members: a.Members, AllowCached: true}
}

// ForceNewCluster records the survivor and asks it to fork the timeline, as a new cluster of one member.
type ForceNewCluster struct {
	Name etcd.MemberName
	ID   etcd.MemberID
	// RestoreUID is the UID of the EtcdRestore.
	RestoreUID string
	// Log is the last log entry of the survivor when it was chosen.
	Log      memberapi.LogPosition
	Timeline NewTimeline
}

func (a ForceNewCluster) describe() Description {
	return Description{
		Name:    "ForceNewCluster",
		Target:  fmt.Sprintf("%s %s at %d/%d", a.Name, a.ID, a.Log.Term, a.Log.Index),
		Members: []etcd.MemberName{a.Name},
	}
}

// CancelRestore removes the named recovery from the status without completing it.
type CancelRestore struct{ Name string }

func (a CancelRestore) describe() Description {
	return Description{Name: "CancelRestore", Target: a.Name}
}
