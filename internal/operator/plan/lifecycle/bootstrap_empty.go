package lifecycle

import (
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// beginWithoutBackup forms an empty cluster although the spec asks for a backup, unless the store has orphans that may be its data.
// Even the first day gets a Warning, because a disaster with a wrong prefix or name looks the same.
func beginWithoutBackup(found state.LookAlikes, candidates []state.Member) *decision.Decision {
	listBackups := advice.ListBackups.With("store", found.StoreName)
	if found.Orphans != "" {
		return decision.Blocked(reason.OrphanedBackupsFound, fmt.Sprintf(
			"No empty cluster is formed, because the store has backups with this name whose cluster does not exist: %s", found.Orphans),
			found.RecoverAdvice, listBackups, advice.StartEmptyBesideOrphans.Proven())
	}

	d := decision.Act(action.BeginBootstrap{Members: asBootstrapMembers(candidates)}, reason.Forming,
		"The store has no backup of this cluster, and spec.bootstrap.ifNoBackup allows an empty start. Forming an empty cluster.")
	d.IsWarning = true
	if found.HasOthers {
		d.Note("The store has backups with this name in other namespaces, which have other keys or whose cluster may still exist").Advise(listBackups)
	}
	if found.Incomplete {
		d.Note("The store denies access to other namespaces, so they were not searched for backups with this name")
	}
	return d
}
