package series

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

// Lineage is a lineage that has backups in a store.
type Lineage struct {
	ID         string
	LastBackup time.Time
}

// withFormerLineages adds a warning if a schedule has found backups of data that the cluster does not have. Another
// problem keeps its state, so that neither hides the other.
func (h Health) withFormerLineages(sources []Source, cluster Cluster) Health {
	for _, s := range sources {
		if len(s.FormerLineages) == 0 {
			continue
		}
		var ids []string
		for _, l := range s.FormerLineages {
			ids = append(ids, strconv.Quote(l.ID))
		}
		warning := fmt.Sprintf("The store has backups of another cluster with this name, the newest of %s. This cluster does not have their data. "+
			"They are never deleted. To get that data, list them with `kubectl quorate backups %s` and restore one. "+
			"Otherwise add %s to spec.acknowledgedLineages of EtcdBackupSchedule %q.",
			formatTime(s.FormerLineages[0].LastBackup), cluster.Name, strings.Join(ids, ", "), s.Name)
		if h.State == HealthRecent || h.State == HealthUnknown {
			h.State, h.Message = HealthFormerBackups, warning+" "+h.Message
		} else {
			h.Message += " " + warning
		}
		break
	}
	return h
}
