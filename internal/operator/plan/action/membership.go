package action

import (
	"fmt"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// AddLearner adds a learner to the member list.
type AddLearner struct {
	Name    etcd.MemberName
	PeerURL string
	// VolumeID identifies the empty volume on which the learner will start.
	VolumeID string
}

func (a AddLearner) describe() Description {
	return Description{
		Name:    "AddLearner",
		Target:  fmt.Sprintf("%s on volume %s", a.Name, a.VolumeID),
		Members: []etcd.MemberName{a.Name},
	}
}

// AuthorizeLearner allows an empty volume to start as a learner that is in the member list and has never started.
type AuthorizeLearner struct {
	Name     etcd.MemberName
	ID       etcd.MemberID
	VolumeID string
}

func (a AuthorizeLearner) describe() Description {
	return Description{
		Name:    "AuthorizeLearner",
		Target:  fmt.Sprintf("%s as %s on volume %s", a.Name, a.ID, a.VolumeID),
		Members: []etcd.MemberName{a.Name},
	}
}

// Promote promotes a learner that has caught up to a voter.
type Promote struct {
	Name etcd.MemberName
	ID   etcd.MemberID
}

func (a Promote) describe() Description {
	return Description{Name: "Promote", Target: memberTarget(a.Name, a.ID), Members: []etcd.MemberName{a.Name}}
}

// MoveLeader transfers leadership from one voter to another.
type MoveLeader struct {
	From, To     etcd.MemberName
	FromID, ToID etcd.MemberID
}

func (a MoveLeader) describe() Description {
	return Description{
		Name:    "MoveLeader",
		Target:  fmt.Sprintf("from %s %s to %s %s", a.From, a.FromID, a.To, a.ToID),
		Members: []etcd.MemberName{a.From},
	}
}

// RemoveMember removes a member from the member list. etcd never accepts its ID again.
type RemoveMember struct {
	Name etcd.MemberName
	ID   etcd.MemberID
	// OnlyLearner is true if the removal was decided for a learner, without the checks that a voter needs.
	OnlyLearner bool
	// BudgetOverridden is true if the member must go although the PodDisruptionBudget cannot be raised for that.
	BudgetOverridden bool
}

func (a RemoveMember) describe() Description {
	return Description{Name: "RemoveMember", Target: memberTarget(a.Name, a.ID), Members: []etcd.MemberName{a.Name}}
}

// DisarmCorrupt disarms the CORRUPT alarm of a removed member.
type DisarmCorrupt struct{ ID etcd.MemberID }

func (a DisarmCorrupt) describe() Description {
	return Description{Name: "DisarmCorrupt", Target: a.ID.String()}
}

// WriteNoOp commits a no-op entry, so that the named member applies the snapshot that it received from the leader.
type WriteNoOp struct{ Name etcd.MemberName }

func (a WriteNoOp) describe() Description {
	return Description{Name: "WriteNoOp", Target: string(a.Name), Members: []etcd.MemberName{a.Name}, AllowCached: true}
}
