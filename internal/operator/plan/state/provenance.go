package state

import (
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// ProvenanceWrite is a change of what one member's volume records about the age of its data.
type ProvenanceWrite struct {
	Name    etcd.MemberName
	Request memberapi.ProvenanceRequest
}

// HasProvenance reports whether the member has data of a formed cluster, and an agent that can record its provenance.
func (m Member) HasProvenance() bool {
	return m.HasFormedVolume() && m.Agent.Volume.Provenance != nil && !m.HasForeignVolume()
}

// Provenance returns the record on the member's volume. It is zero unless HasProvenance is true.
func (m Member) Provenance() memberapi.Provenance {
	if !m.HasProvenance() {
		return memberapi.Provenance{}
	}
	return *m.Agent.Volume.Provenance
}

// ChangeProvenance returns the write that applies a change to the member's record. HasProvenance must be true.
func (m Member) ChangeProvenance(change func(*memberapi.Provenance)) ProvenanceWrite {
	next := m.Provenance()
	change(&next)
	next.Version++

	volume := m.Agent.Volume
	return ProvenanceWrite{m.Name, memberapi.ProvenanceRequest{VolumeID: volume.ID, ClusterID: volume.Authorization.ClusterID, Provenance: next}}
}

// IsHeld reports whether the member's provenance keeps its etcd from running.
func (m Member) IsHeld() bool { return m.Agent != nil && m.Agent.State == memberapi.StateHeld }
