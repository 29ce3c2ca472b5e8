package backups

import (
	"github.com/quorate/quorate/internal/operator/act"
	"github.com/quorate/quorate/internal/operator/observe"
)

// Observer reads backups, schedules, drills and archives. It shares its caches, and the reads of stores and Jobs, with a cluster's observer.
type Observer struct{ *observe.Observer }

// Actor performs the actions for backups, schedules, drills and archives, with the clients of a cluster's actor.
type Actor struct{ *act.Actor }
