package coldstart

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// RecordMigration makes the declared copies the originals. The check of the cold start then compares them with its witnesses.
func RecordMigration(c *state.Cluster) *decision.Decision {
	if !c.IsMigrationDeclared() || c.Record.Restore.InProgress() {
		return nil
	}
	members := list.Filter(c.Members, c.MayBeMigrated)
	if len(members) == 0 {
		return nil
	}

	volumes := list.Map(members, func(m state.Member) state.MigratedVolume {
		return state.MigratedVolume{Member: m.Name, MemberID: state.AuthorizedMemberID(m), Identity: m.PVC.Volume}
	})
	return decision.Act(action.RecordMigration{Volumes: volumes}, reason.CheckingColdStart, fmt.Sprintf(
		"The volume of %s is declared as migrated, and %s. Accepting it in place of the former volume.", joinNames(members), describeLastRevision(c)))
}

// describeLastRevision returns what the operator has verified of a volume for which MayBeMigrated is true.
func describeLastRevision(c *state.Cluster) string {
	if revision := c.Record.Hibernation.Revision; revision > 0 {
		return fmt.Sprintf("has the last revision of the hibernation, %d", revision)
	}
	return "cannot be checked, because no member ran at the hibernation"
}

// reportOpenMigration holds a cluster that has woken on copies. MigrationNote adds the declaration if that would be enough.
func reportOpenMigration(c *state.Cluster) *decision.Decision {
	copies := list.Filter(c.MembersOfTimeline(), state.Member.IsCopy)
	needsOtherVolumes := len(list.Filter(copies, c.MayBeMigrated)) < len(copies)

	cause := "The cluster has woken on copies of its volumes, and too few originals are left. No client is served."
	return decision.Blocked(reason.VolumesCopied, cause, advice.RepeatMigration.If(needsOtherVolumes), advice.AcceptVolumes.Proven())
}

// MigrationNote asks about copies that may be a migration, and explains why a declaration does not cover a copy.
func MigrationNote(c *state.Cluster, _ decision.Decision) (n decision.Note) {
	copies := list.Filter(c.MembersOfTimeline(), func(m state.Member) bool { return m.IsCopy() && state.AuthorizedMemberID(m) != c.MemberToReplace })
	if len(copies) == 0 || c.Record.Restore.InProgress() {
		return n
	}

	h, undeclared := c.Record.Hibernation, list.Filter(copies, c.MayBeMigrated)
	switch finding := c.Finding(); {
	case c.IsMigrationDeclared() && !h.HasServed:
		n.Message = n.Note(fmt.Sprintf("The annotation etcd.quorate.dev/volumes-migrated does not cover the volume of %s, "+
			"which lacks the last revision of the hibernation, or was bound after the cluster woke", joinNames(copies)))
		return n
	case len(undeclared) == 0, finding != nil && !isOnlyCopied(finding): // A declaration would not end a graver finding.
		return n
	}

	n.Message = n.Note(fmt.Sprintf("Each copied volume of %s %s. "+
		"A copy from before the hibernation may still lack changes of users or leases, so Quorate asks, and deletes nothing",
		joinNames(undeclared), describeLastRevision(c)))
	if c.MigratedAfter != "" {
		n.Message = n.Note("The annotation etcd.quorate.dev/volumes-migrated does not name this hibernation")
	}
	n.Message = n.Advise(advice.DeclareMigration.With("hibernation", h.ID), advice.ReplaceCopy.With("member", undeclared[0].Name).Proven().If(c.IsServing()))
	n.Blocks, n.IsBestAdvice = true, true
	return n
}
