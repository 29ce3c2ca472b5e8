package health

import (
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/backups/summary"
)

// withChangedStores withholds a good health until the backups are known to be in the stores as they are now. madeBy names the
// schedule of the last verified backup, or is empty. Other idle schedules do not count, because they would never check their stores.
func (h Health) withChangedStores(sources []Source, verified summary.Backup, madeBy string) Health {
	for _, s := range sources {
		isItsBackup := s.Name == madeBy
		switch {
		case isItsBackup && s.Store != verified.Store:
			return h.withPendingCheck(message.Newf("EtcdBackupSchedule %q has another store now, and has made no verified backup there yet", s.Name))
		case s.StoreChanged && (isItsBackup || s.IdleCause == ""):
			return h.withPendingCheck(message.Newf("The store of EtcdBackupSchedule %q or its keys have changed, and are not checked yet", s.Name))
		}
	}
	return h
}

// withPendingCheck reports that a check is outstanding, unless the health has a problem or awaits another check.
func (h Health) withPendingCheck(m message.Message) Health {
	if h.Check == "" {
		h.Check = v1alpha1.RecoveryCheckPending
	}
	if h.State == Recent {
		return h.withProblem(CheckingRecovery, m)
	}
	return h
}

// hasGoodBackup reports whether the last backup is verified and recent, and no problem is known.
func (h Health) hasGoodBackup() bool { return h.State == Recent || h.State == CheckingRecovery }

// WithoutStore returns the health for a last verified backup whose EtcdBackupStore is gone. Another problem takes precedence, and
// is usually the same.
func (h Health) WithoutStore(m message.Message) Health {
	h.Check = v1alpha1.RecoveryCheckFailed
	if h.hasGoodBackup() {
		return h.withProblem(Missing, m)
	}
	return h
}
