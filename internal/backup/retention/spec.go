package retention

import (
	"cmp"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
)

// PolicyOf returns the policy for spec.retention and the effective archive of a schedule. Each may be nil.
func PolicyOf(r *v1alpha1.BackupRetention, archive *v1alpha1.Archive, zone *time.Location) Policy {
	r, archive = cmp.Or(r, &v1alpha1.BackupRetention{}), cmp.Or(archive, &v1alpha1.Archive{})
	unset := &v1alpha1.Duration{}
	return Policy{
		KeepLast: int(r.KeepLast), KeepHourly: int(r.KeepHourly), KeepDaily: int(r.KeepDaily), KeepWeekly: int(r.KeepWeekly),
		KeepMonthly: int(r.KeepMonthly), KeepYearly: int(r.KeepYearly), KeepFailed: int(r.KeepFailed),
		Zone: zone, ArchiveFor: cmp.Or(archive.KeepFor, unset).Duration,
		KeepWithin: cmp.Or(r.KeepWithin, unset).Duration, KeepFailedWithin: cmp.Or(r.KeepFailedWithin, unset).Duration,
	}
}
