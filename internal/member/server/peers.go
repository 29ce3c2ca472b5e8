package server

import (
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/peerstatus"
)

// Peers returns how the member with these IDs asks and answers the others.
func (c Config) Peers(cluster etcd.ClusterID, self etcd.MemberID) peerstatus.Peers {
	return peerstatus.Peers{Sign: c.SignPeerRequest, ClusterID: cluster, Self: self, Host: peerstatus.HostOf(c.PeerURL), Port: c.Listen.Probe}
}

func (s *Server) peers() peerstatus.Peers {
	return s.config.Peers(etcd.ClusterID(s.Server.Cluster().ID()), s.ID())
}

// ProbeAddress returns HOST:PORT of another member's probe port.
func (s *Server) ProbeAddress(m etcd.Member) (address string, isKnown bool) {
	return s.peers().Address(m), !s.Server.IsIDRemoved(uint64(m.ID))
}
