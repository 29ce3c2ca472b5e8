package server

import (
	"context"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/crosscheck"
	"github.com/quorate/quorate/internal/member/etcdline"
)

// crossCheckedMember is a Server as a crosscheck.Member.
type crossCheckedMember struct{ *Server }

func (m crossCheckedMember) IsLeader() bool { return m.leader() == m.ID() }

func (m crossCheckedMember) CanCompare() bool {
	return m.HasJoined() && m.Self() != nil && !m.AwaitsCheck()
}

func (m crossCheckedMember) HasQuorumWithoutSelf(ctx context.Context) bool {
	serving, _ := m.countServingVoters(ctx)
	return etcd.HasQuorum(serving, len(m.Members().Voters()))
}

func (m crossCheckedMember) DescribeKeys() crosscheck.Answer {
	facts := m.readFacts()
	hashes, comparing := m.Scanner.ReportHashes(facts.backend, facts.revision, facts.hashes)
	return crosscheck.Answer{
		ID: m.ID(), Line: etcdline.BinaryVersion().Line(), Revision: facts.revision, Compacted: facts.compacted, Hashes: hashes, Comparing: *comparing,
	}
}

func (m crossCheckedMember) Sign(text string) string {
	return m.filter.Auth.SignPeerRequest(m.Server.Server.Cluster().ID().String() + " " + text)
}

func (m crossCheckedMember) DisconnectClients() { m.Clients.disconnect(m.Server) }

// WithholdsKeys implements filter.Member.
func (s *Server) WithholdsKeys() bool { return s.CrossCheck.Withheld() != "" }
