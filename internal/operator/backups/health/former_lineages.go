package health

import (
	"slices"
	"strings"
	"time"

	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/backups/summary"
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
func (h Health) withFormerLineages(sources []Source) Health {
	i := slices.IndexFunc(sources, func(s Source) bool { return len(s.FormerLineages) > 0 })
	if i < 0 {
		return h
	}
	s, first := sources[i], sources[i].FormerLineages[0]
	var ids []string
	for _, l := range s.FormerLineages {
		if l.Descendant == first.Descendant && l.Skipped == first.Skipped {
			ids = append(ids, l.ID)
		}
	}
	// A patch replaces the whole list.
	accept := advice.AcknowledgeFormerBackups.With("schedule", s.Name, "ids", strings.Join(slices.Concat(s.Acknowledged, ids), ", "))
	if first.Descendant {
		if s.ChecksRecovery {
			accept = advice.ExcludeDescendant.With("ids", strings.Join(slices.Concat(s.Excluded, ids), ", "))
		}
		return h.withProblem(Descendant, message.Newf("Another cluster was restored from this one, and has written backups under the same name, "+
			"the newest of %s. A recovery would take its data, or stop", summary.FormatTime(first.LastBackup)).Advise(advice.SeparateStores, accept))
	}
	found := "backups of another cluster with this name"
	if first.Skipped {
		found = "later backups than the one from which this cluster was created"
	}
	return h.withProblem(FormerBackups, message.Newf("The store has %s, the newest of %s. This cluster does not have their data. They are never deleted",
		found, summary.FormatTime(first.LastBackup)).Advise(advice.ListStoredBackups.With("store", s.StoreName), accept))
}

// withProblem adds a problem to the health. An earlier problem keeps its state, so that neither hides the other.
func (h Health) withProblem(state State, m message.Message) Health {
	if h.hasGoodBackup() || h.State == Unknown {
		h.State, h.Message = state, m.Join(h.Message.AsNote())
	} else {
		h.Message = h.Message.Join(m.AsNote())
	}
	return h
}
