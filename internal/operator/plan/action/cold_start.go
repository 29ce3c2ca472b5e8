package action

import (
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// RecordIdentity writes onto volumes which PersistentVolume they are, and whether the cluster has a store.
type RecordIdentity struct{ Writes []state.ProvenanceWrite }

func (a RecordIdentity) describe() Description {
	members := WrittenMembers(a.Writes)
	return Description{Name: "RecordIdentity", Target: list.Join(members), Members: members, Deferrable: true, Background: true}
}

// RecordFinding writes a finding onto volumes, or removes it. A finding that is not late stops etcd.
type RecordFinding struct{ Writes []state.ProvenanceWrite }

func (a RecordFinding) describe() Description {
	members := WrittenMembers(a.Writes)
	target := list.Join(members)
	if len(a.Writes) > 0 {
		target += " " + describeFinding(a.Writes[0].Request.Provenance.Finding)
	}
	return Description{Name: "RecordFinding", Target: target, Members: members}
}

func describeFinding(finding *memberapi.Finding) string {
	switch {
	case finding == nil:
		return "none"
	case finding.Late:
		return string(finding.Kind) + ", late"
	default:
		return string(finding.Kind)
	}
}

// WrittenMembers returns the members whose volumes are written.
func WrittenMembers(writes []state.ProvenanceWrite) []etcd.MemberName {
	return list.Map(writes, func(w state.ProvenanceWrite) etcd.MemberName { return w.Name })
}

// AllowStart lets members start etcd, whose volumes the operator has compared with their recorded identity.
type AllowStart struct {
	Members []etcd.MemberName
	// Requests has the request for each of Members.
	Requests []memberapi.AllowStartRequest
}

func (a AllowStart) describe() Description {
	return Description{Name: "AllowStart", Target: list.Join(a.Members), Members: a.Members, ContinuesIntent: true}
}

// AdmitClients lets members serve after a cold start.
type AdmitClients struct {
	Members []etcd.MemberName
	// Requests has the request for each of Members.
	Requests []memberapi.AdmitRequest
}

func (a AdmitClients) describe() Description {
	target := list.Join(a.Members)
	if len(a.Requests) > 0 && !a.Requests[0].Checked {
		target += " before the store answers"
	}
	return Description{Name: "AdmitClients", Target: target, Members: a.Members}
}

// RecordMigration accepts copies as the original volumes of their members, in the status. Their predecessors are copies from then on.
type RecordMigration struct{ Volumes []state.MigratedVolume }

func (a RecordMigration) describe() Description {
	members := list.Map(a.Volumes, func(v state.MigratedVolume) etcd.MemberName { return v.Member })
	return Description{Name: "RecordMigration", Target: list.Join(members), Members: members}
}
