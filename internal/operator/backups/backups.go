package backups

import (
	"github.com/quorate/quorate/internal/operator/act"
	"github.com/quorate/quorate/internal/operator/observe"
)

// Observer reads EtcdBackups, and the health of all backups of a cluster. It shares its caches, and the reads of stores and Jobs, with a cluster's observer.
type Observer struct{ *observe.Observer }

// Actor performs the actions for an EtcdBackup, with the clients of a cluster's actor.
type Actor struct{ *act.Actor }
