package scheduleplan

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Lineage is a lineage that has backups in a store.
type Lineage struct {
	ID         string
	LastBackup time.Time
	// Descendant is true for the timeline of a cluster that was restored from this one. Skipped is true for this cluster's
	// parent, if the cluster began with older data than the store has.
	Descendant, Skipped bool
}

// withFormerLineages adds a warning if a schedule has found backups of data that the cluster does not have.
func (h Health) withFormerLineages(sources []Source, cluster Cluster) Health {
	i := slices.IndexFunc(sources, func(s Source) bool { return len(s.FormerLineages) > 0 })
	if i < 0 {
		return h
	}
	s, first := sources[i], sources[i].FormerLineages[0]
	var ids []string
	for _, l := range s.FormerLineages {
		if l.Descendant == first.Descendant && l.Skipped == first.Skipped {
			ids = append(ids, strconv.Quote(l.ID))
		}
	}
	field := fmt.Sprintf("spec.acknowledgedLineages of EtcdBackupSchedule %q", s.Name)
	if first.Descendant {
		if s.ChecksRecovery {
			field = "spec.bootstrap.restore.exclude"
		}
		return h.withProblem(HealthDescendant, fmt.Sprintf("Another cluster was restored from this one, and has written backups under the same name, "+
			"the newest of %s. A recovery would take its data, or stop. If it is a copy, give it its own store, and add %s to %s. "+
			"If it has replaced this cluster, stop this one.",
			formatTime(first.LastBackup), strings.Join(ids, ", "), field))
	}
	found := "backups of another cluster with this name"
	if first.Skipped {
		found = "later backups than the one from which this cluster was created"
	}
	arguments := cluster.Name
	if s.StoreName != "" { // Without the flag, the command lists the store of the bootstrap.
		arguments += " --store " + s.StoreName
	}
	return h.withProblem(HealthFormerBackups, fmt.Sprintf("The store has %s, the newest of %s. This cluster does not have their data. "+
		"They are never deleted. To get that data, list them with `kubectl quorate backups %s` and restore one. Otherwise add %s to %s.",
		found, formatTime(first.LastBackup), arguments, strings.Join(ids, ", "), field))
}

// withProblem adds a problem to the health. An earlier problem keeps its state, so that neither hides the other.
func (h Health) withProblem(state HealthState, message string) Health {
	if h.State == HealthRecent || h.State == HealthUnknown {
		h.State, h.Message = state, message+" "+h.Message
	} else {
		h.Message += " " + message
	}
	return h
}
