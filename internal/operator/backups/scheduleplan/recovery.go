package scheduleplan

import (
	"fmt"
	"strconv"
	"strings"
)

// Recovery is what is known about the disaster recovery of a cluster whose bootstrap continues from a store.
type Recovery struct {
	// Store is the name of the EtcdBackupStore that the bootstrap reads.
	Store                string
	StoreFound, ReadOnly bool
	// NamesOneBackup is true if the bootstrap always restores the same backup or file. NamesOtherData is true if it sets any
	// field that points away from the cluster's own newest backup.
	NamesOneBackup, NamesOtherData bool
	// Scheduled is true if an active schedule of the cluster writes to the store.
	Scheduled bool
	// HasBackup is true if the store has a verified backup of the cluster's timeline.
	HasBackup bool
	// Checked is true if a Job has selected a backup with the current settings. Problem is its objection, or empty.
	Checked bool
	Problem string
}

// WithRecovery returns the health of a cluster that is expected to come back from its manifest alone.
func (h Health) WithRecovery(r Recovery, cluster Cluster) Health {
	var cause string
	switch {
	case !cluster.Formed, r.NamesOneBackup && h.LastVerifiedName == "":
		return h
	case r.NamesOneBackup:
		cause = "it always restores the same storedName or file. Set spec.bootstrap.restore to {}"
	case !r.StoreFound:
		cause = fmt.Sprintf("it reads EtcdBackupStore %q, which does not exist. Create it", r.Store)
	case r.ReadOnly:
		cause = fmt.Sprintf("it reads EtcdBackupStore %q, which is read-only. "+
			"Set spec.bootstrap.restore to {}, and spec.storeName to the cluster's own store", r.Store)
	case !r.Scheduled:
		cause = fmt.Sprintf("it reads EtcdBackupStore %q, and no active EtcdBackupSchedule of this cluster writes there. "+
			"Apply or resume one, and name the store only in spec.storeName of the cluster", r.Store)
	case r.Problem != "" && h.State != HealthDescendant: // That message already has the cause and the advice.
		cause = strings.TrimSuffix(r.Problem, ".")
	case h.State != HealthRecent:
		return h
	case !r.HasBackup:
		cause = fmt.Sprintf("it reads EtcdBackupStore %q, which has no backup of this cluster yet. Wait for the schedule, "+
			"or run `kubectl quorate backup %s --store %s`", r.Store, cluster.Name, r.Store)
	case !r.Checked:
		return h.withProblem(HealthCheckingRecovery, "It is not checked yet whether spec.bootstrap would restore the newest backup.")
	default:
		h.Message += " spec.bootstrap would restore the newest backup in EtcdBackupStore " + strconv.Quote(r.Store) + "."
		return h
	}
	if r.NamesOtherData || r.ReadOnly {
		cause += ". If this cluster is meant to be a copy, set spec.bootstrap.copy instead"
	}
	return h.withProblem(HealthRecoveryBroken, "After a disaster, spec.bootstrap would not restore the newest backup: "+cause+".")
}

// WithoutRecovery returns the health of a cluster whose bootstrap is a copy's, or names an EtcdBackup or a PVC. That is no fault, but the
// message must not suggest a way back.
func (h Health) WithoutRecovery(isCopy bool) Health {
	switch {
	case h.State != HealthRecent:
	case isCopy:
		h.Message += " This cluster is a copy: after a disaster, spec.bootstrap would not restore its own backups."
	default:
		h.Message += " To let spec.bootstrap restore the newest backup after a disaster, set its restore to {}, and name the store in spec.storeName."
	}
	return h
}
