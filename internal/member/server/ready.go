package server

import (
	"fmt"

	"go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/quorate/quorate/internal/member/memberapi"
)

// NotReadyMessage explains why this server should get no clients. It returns "" if the server is ready.
func (s *Server) NotReadyMessage() string {
	self := s.Self()
	switch {
	case !s.HasJoined():
		return "etcd has not joined its cluster yet, or does not serve clients yet"
	case self == nil:
		return "the cluster does not list this member"
	case self.IsLearner:
		return "this member is a learner"
	case s.isStalled():
		return "the disk does not answer"
	case s.leader() == 0:
		return "no leader is known"
	case s.noProgress() != "":
		return "this member is behind its cluster and applies no entries"
	case s.AwaitsCheck():
		return "the operator has not checked yet that the cluster has its newest data"
	case s.CrossCheck.Withheld() == memberapi.WithheldOutvoted:
		return "its keys differ from those of a majority"
	case s.CrossCheck.Withheld() == memberapi.WithheldAfterCrash:
		return "it compares its keys with the other members after a crash"
	case s.isGateClosed():
		return "the users of this member are not reconciled yet"
	}
	if corrupt := membersWithAlarm(s.readFacts().alarms, etcdserverpb.AlarmType_CORRUPT); len(corrupt) > 0 {
		return fmt.Sprintf("member %s raised a CORRUPT alarm", corrupt[0])
	}
	return ""
}

// IsVoter reports whether this member may count for the quorum: it is false only if the local member list shows a learner.
func (s *Server) IsVoter() bool {
	self := s.Self()
	return self == nil || !self.IsLearner
}
