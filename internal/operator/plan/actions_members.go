package plan

import "github.com/quorate/quorate/internal/lib/etcd"

// MembersOf returns the members that an action is about.
func MembersOf(a Action) []etcd.MemberName {
	if about, ok := a.(interface{ about() []etcd.MemberName }); ok {
		return about.about()
	}
	return nil
}

func (a AuthorizeVolumes) about() []etcd.MemberName  { return a.Members }
func (a ConfirmFormed) about() []etcd.MemberName     { return a.Members }
func (a DiscardBootstrap) about() []etcd.MemberName  { return a.Members }
func (a RecreatePods) about() []etcd.MemberName      { return a.Members }
func (a LeaveService) about() []etcd.MemberName      { return a.Members }
func (a JoinService) about() []etcd.MemberName       { return a.Members }
func (a DisconnectClients) about() []etcd.MemberName { return []etcd.MemberName{a.Name} }
func (a AddLearner) about() []etcd.MemberName        { return []etcd.MemberName{a.Name} }
func (a AuthorizeLearner) about() []etcd.MemberName  { return []etcd.MemberName{a.Name} }
func (a Promote) about() []etcd.MemberName           { return []etcd.MemberName{a.Name} }
func (a MoveLeader) about() []etcd.MemberName        { return []etcd.MemberName{a.From} }
func (a RemoveMember) about() []etcd.MemberName      { return []etcd.MemberName{a.Name} }
func (a DeleteStaleClaim) about() []etcd.MemberName  { return []etcd.MemberName{a.Name} }
func (a ForceDeletePod) about() []etcd.MemberName    { return []etcd.MemberName{a.Name} }
func (a RestartMember) about() []etcd.MemberName     { return []etcd.MemberName{a.Name} }
func (a UpdatePod) about() []etcd.MemberName         { return []etcd.MemberName{a.Name} }
func (a PrepareMember) about() []etcd.MemberName     { return []etcd.MemberName{a.Name} }
func (a EndPreparation) about() []etcd.MemberName    { return []etcd.MemberName{a.Name} }
func (a Defragment) about() []etcd.MemberName        { return []etcd.MemberName{a.Name} }
