package action

import (
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/list"
)

// LeaveService removes members from the endpoints of the client Service.
type LeaveService struct{ Members []etcd.MemberName }

func (a LeaveService) describe() Description {
	return Description{Name: "LeaveService", Target: list.Join(a.Members), Members: a.Members}
}

// DisconnectClients asks the clients of a member that has left the client Service to reconnect, which moves them to
// other members.
type DisconnectClients struct{ Name etcd.MemberName }

func (a DisconnectClients) describe() Description {
	return Description{Name: "DisconnectClients", Target: string(a.Name), Members: []etcd.MemberName{a.Name}, AllowCached: true}
}

// ReconnectClients asks the clients of a member to reconnect, so that they present their renewed certificates. The member stays in
// the client Service. It ignores a repeated DrainID.
type ReconnectClients struct {
	Name    etcd.MemberName
	DrainID string
}

func (a ReconnectClients) describe() Description {
	return Description{Name: "ReconnectClients", Target: string(a.Name), Members: []etcd.MemberName{a.Name}, AllowCached: true, Deferrable: true, Background: true}
}

// JoinService adds members to the endpoints of the client Service.
type JoinService struct{ Members []etcd.MemberName }

func (a JoinService) describe() Description {
	return Description{Name: "JoinService", Target: list.Join(a.Members), Members: a.Members, AllowCached: true}
}
