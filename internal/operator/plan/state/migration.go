package state

import (
	"cmp"
	"slices"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/list"
)

// A migration copies the volumes of a hibernated cluster to other storage. Such a copy looks like a snapshot from just before the
// hibernation, which can have the last revision and still lack users or leases. So only a user can declare it complete.

// MemberVolume names the PersistentVolume of a member. Volume is empty while the member has none.
type MemberVolume struct {
	Member etcd.MemberName
	Volume string
}

// MigratedVolume is a copy that has taken the place of a member's volume.
type MigratedVolume struct {
	Member   etcd.MemberName
	MemberID etcd.MemberID
	Identity memberapi.VolumeIdentity
}

// uncheckedVolumes returns the next value of Hibernation.UncheckedVolumes, for a hibernation that has ended or ends now.
//
// A member keeps the first volume that it has after the hibernation. It may have served on that one, so a later volume is
// no migration, whatever it has.
func (c *Cluster) uncheckedVolumes(h Hibernation) (unchecked []MemberVolume) {
	if h.ClusterID != c.Record.ClusterID {
		return nil
	}

	for _, m := range c.Members {
		first, isListed := list.First(h.UncheckedVolumes, func(v MemberVolume) bool { return v.Member == m.Name })
		if h.HasEnded && !isListed {
			continue
		}

		first.Member, first.Volume = m.Name, cmp.Or(first.Volume, m.volumeName())
		isChecked := m.revisionAtStop() > 0 && (!m.IsCopy() || m.revisionAtStop() < h.Revision)
		if !isChecked && (m.PVC == nil || first.Volume == m.volumeName()) {
			unchecked = append(unchecked, first)
		}
	}
	return unchecked
}

func (m Member) volumeName() string {
	if m.PVC == nil {
		return ""
	}
	return m.PVC.Volume.Name
}

// revisionAtStop returns the revision that the volume had before etcd could catch up, or zero if it is unknown.
func (m Member) revisionAtStop() int64 {
	if !m.HasProvenance() {
		return 0
	}
	return cmp.Or(m.Agent.Volume.LastStop.Revision, m.Revision())
}

// IsMigrationDeclared reports whether the user has declared that the volumes were copied after the last hibernation.
func (c *Cluster) IsMigrationDeclared() bool {
	h := c.Record.Hibernation
	return h.ID != "" && h.ID == c.MigratedAfter && h.ClusterID == c.Record.ClusterID
}

// MayBeMigrated reports whether the member has woken on a copy that has the hibernation's last revision, as far as that is known.
func (c *Cluster) MayBeMigrated(m Member) bool {
	h := c.Record.Hibernation
	if !m.IsCopy() || !c.IsOfTimeline(m) || c.Hibernated || h.ID == "" {
		return false
	}
	return m.revisionAtStop() >= max(1, h.Revision) && slices.Contains(c.uncheckedVolumes(h), MemberVolume{m.Name, m.volumeName()})
}

// isNewlyMigrated reports whether the member's volume is accepted, and still records its predecessor. It does until it serves.
func (m Member) isNewlyMigrated() bool {
	return m.PVC != nil && m.PVC.Migrated.Name != "" && !m.IsCopy() && m.PVC.isOtherStorage(m.Provenance().Identity)
}

// HasNewCopies reports whether a member is on a copy that has not served yet, declared or not.
func (c *Cluster) HasNewCopies() bool {
	return slices.ContainsFunc(c.Members, func(m Member) bool { return m.IsCopy() || m.isNewlyMigrated() })
}

// IsMigrationOpen reports whether the copies may be a migration, perhaps a failed one, so that only the user can decide on a new timeline.
func (c *Cluster) IsMigrationOpen() bool {
	h := c.Record.Hibernation
	isWaking := h.ID != "" && !h.HasServed && h.ClusterID == c.Record.ClusterID
	return isWaking || slices.ContainsFunc(c.Members, c.MayBeMigrated)
}

// IsMigrationComplete reports whether a declared migration has left a quorum of voters that answer, and are no copies.
func (c *Cluster) IsMigrationComplete() bool {
	if !c.IsMigrationDeclared() {
		return false
	}

	replicas, voters := c.voterReplicas()
	originals := list.Filter(replicas, func(m Member) bool { return c.HasClusterData(m) && m.IsOriginal() })
	isMigrated := func(m Member) bool { return m.PVC.Migrated.Name != "" }
	return etcd.HasQuorum(len(originals), voters) && slices.ContainsFunc(originals, isMigrated)
}

// IsLogOnHeldQuorum reports whether a quorum of original volumes was held together with the member, and has each entry that it has
// applied. No leader can then overwrite those.
func (c *Cluster) IsLogOnHeldQuorum(m Member) bool {
	replicas, voters := c.voterReplicas()
	holders := list.Filter(replicas, func(other Member) bool {
		wasHeldTogether := other.IsHeld() && other.IsOriginal() && other.Provenance().ConcernsCluster()
		return wasHeldTogether && m.Agent.Database != nil && other.Agent.Log != nil && other.Agent.Log.Index >= m.Agent.Database.Index
	})
	return etcd.HasQuorum(len(holders), voters)
}
