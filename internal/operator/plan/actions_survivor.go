package plan

import (
	"fmt"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// CreateRestore makes the EtcdRestore that spec.quorumLoss asks for.
type CreateRestore struct{}

// HaltEtcd tells these members' agents to end etcd and not to start it, under a grant; with
// the empty one that is over.
type HaltEtcd struct {
	Members []etcd.MemberName
	Grant   string
}

// DeleteLostMember deletes the claim and the pod of a member that counts as lost, while there is
// no quorum, so that it cannot come back once another one has survived it.
type DeleteLostMember struct{ Name etcd.MemberName }

// MarkUniqueWrites notes on the claims of lost members that their databases hold writes with which nobody
// could survive: who falls silent after that is not given up on a person's word.
type MarkUniqueWrites struct{ Members []etcd.MemberName }

// ForceNewCluster records the member, and tells it to become a cluster of its own.
type ForceNewCluster struct {
	Name  etcd.MemberName
	ID    etcd.MemberID
	Grant string
	Log   memberapi.LogPosition
}

// CancelRestore forgets a restore from a survivor that nobody has become.
type CancelRestore struct{ Name string }

func (CreateRestore) action()    {}
func (HaltEtcd) action()         {}
func (DeleteLostMember) action() {}
func (MarkUniqueWrites) action() {}
func (ForceNewCluster) action()  {}
func (CancelRestore) action()    {}

func (CreateRestore) String() string { return "CreateRestore" }
func (a HaltEtcd) String() string {
	if a.Grant == "" {
		return "HaltEtcd " + join(a.Members) + " no more"
	}
	return "HaltEtcd " + join(a.Members)
}
func (a DeleteLostMember) String() string { return "DeleteLostMember " + string(a.Name) }
func (a MarkUniqueWrites) String() string { return "MarkUniqueWrites " + join(a.Members) }
func (a ForceNewCluster) String() string {
	return fmt.Sprintf("ForceNewCluster %s %s at %d/%d", a.Name, a.ID, a.Log.Term, a.Log.Index)
}
func (a CancelRestore) String() string { return "CancelRestore " + a.Name }

func (a HaltEtcd) about() []etcd.MemberName         { return a.Members }
func (a DeleteLostMember) about() []etcd.MemberName { return []etcd.MemberName{a.Name} }
func (a MarkUniqueWrites) about() []etcd.MemberName { return a.Members }
func (a ForceNewCluster) about() []etcd.MemberName  { return []etcd.MemberName{a.Name} }
