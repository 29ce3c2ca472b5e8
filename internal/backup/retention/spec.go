package retention

import (
	"cmp"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
)

// PolicyOf returns the policy for spec.retention of a schedule, which may be nil.
func PolicyOf(r *v1alpha1.BackupRetention, zone *time.Location) Policy {
	if r == nil {
		return Policy{}
	}
	unset := &v1alpha1.Duration{}
	return Policy{
		KeepLast: int(r.KeepLast), Hourly: int(r.Hourly), Daily: int(r.Daily), Weekly: int(r.Weekly),
		Monthly: int(r.Monthly), Yearly: int(r.Yearly), KeepFailed: int(r.KeepFailed), Zone: zone,
		KeepWithin: cmp.Or(r.KeepWithin, unset).Duration, KeepFailedWithin: cmp.Or(r.KeepFailedWithin, unset).Duration,
	}
}
