package lifecycle

import (
	"cmp"
	"fmt"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// beginWithoutBackup forms an empty cluster although the spec asks for a backup, if the user has allowed that. Otherwise it asks,
// because the first day looks the same as a disaster with a wrong prefix or name.
func beginWithoutBackup(c *state.Cluster, candidates []state.Member) *decision.Decision {
	store := c.BackupSource.EmptyStore
	begin := action.BeginBootstrap{Members: asBootstrapMembers(candidates)}

	switch {
	case c.EmptyStart.HasConsent:
		return decision.Act(begin, reason.Forming,
			"The store has no backup of this cluster, and the annotation etcd.quorate.dev/start-empty allows an empty start. Forming an empty cluster.")
	case c.EmptyStart.IsAllowedBySpec && store.Orphans == "":
		d := decision.Act(begin, reason.Forming,
			"The store has no backup of this cluster, and spec.bootstrap.ifNoBackup allows an empty start. Forming an empty cluster.")
		d.IsWarning = true // Nobody has confirmed that this is the first day.
		return noteLookAlikes(d, store).Advise(listBackups(store).If(store.HasOthers))
	default:
		return askBeforeEmptyStart(c)
	}
}

// askBeforeEmptyStart offers first how to find the data, and then how to start without it.
func askBeforeEmptyStart(c *state.Cluster) *decision.Decision {
	store := c.BackupSource.EmptyStore

	var d *decision.Decision
	if store.Orphans != "" {
		d = decision.Blocked(reason.OrphanedBackupsFound,
			"No empty cluster is formed, because the store has backups with this name whose cluster does not exist: "+store.Orphans, store.RecoverAdvice)
	} else {
		d = decision.Blocked(reason.NoBackupFound, fmt.Sprintf("No member starts, because the store has no backup of this cluster under %s. "+
			"That is expected on the first day. After a disaster, it means that the URL or a name is wrong", store.Directory),
			cmp.Or(store.RecoverAdvice, advice.CorrectStoreURL.With("store", store.StoreName)))
		if len(store.FormerSiblings) > 0 {
			d.Note("The store has backups under other names whose cluster does not exist: " + list.Join(store.FormerSiblings))
		}
		noteLookAlikes(d, store)
	}

	if c.EmptyStart.HasForeignConsent {
		d.Note("The annotation etcd.quorate.dev/start-empty does not count, because it does not name the UID of this EtcdCluster")
	}
	return d.Advise(advice.StartEmpty.With("uid", c.EmptyStart.UID), listBackups(store))
}

// noteLookAlikes says why the search for orphans may have missed the cluster's data.
func noteLookAlikes(d *decision.Decision, store *state.EmptyStore) *decision.Decision {
	if store.HasOthers {
		d.Note("The store has backups with this name in other namespaces, which have other keys or whose cluster may still exist")
	}
	if store.Incomplete {
		d.Note("The store denies access to other namespaces, so they were not searched for backups with this name")
	}
	return d
}

func listBackups(store *state.EmptyStore) advice.Advice {
	return advice.ListBackups.With("store", store.StoreName)
}
