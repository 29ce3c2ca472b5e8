package etcdsettings

import "time"

// etcd advises against larger values of quota-backend-bytes and max-request-bytes.
const (
	AdvisedQuotaBytes   = 8 << 30
	AdvisedRequestBytes = 10 << 20
)

// VolumeReserveBytes is the volume space for the write-ahead log and snapshots.
const VolumeReserveBytes = 512 << 20

// NearlyFullPercent is the share of the quota above which data that Quorate cannot compact causes a warning.
const NearlyFullPercent = 70

// DefaultQuotaBytes returns (size - 512Mi) / 2 for a volume, at most 8Gi. Up to 1Gi it returns a quarter of the size. Both formulas
// agree at 1Gi, so a larger volume never gets a smaller quota.
//
// The restart hash covers the result. Changing the formula restarts every member of every cluster that uses the default.
func DefaultQuotaBytes(volumeBytes int64) int64 {
	if volumeBytes <= 1<<30 {
		return volumeBytes / 4
	}
	return min((volumeBytes-VolumeReserveBytes)/2, AdvisedQuotaBytes)
}

// VolumeBytesForQuota returns the size of a volume for a quota, rounded up to whole GiB. It includes room for the
// second copy of the database that a defragmentation writes.
func VolumeBytesForQuota(quotaBytes int64) int64 {
	const gibibyte = 1 << 30
	return (2*quotaBytes + VolumeReserveBytes + gibibyte - 1) / gibibyte * gibibyte
}

// ScaleTimeout extends a timeout that suffices for a database of AdvisedQuotaBytes to a larger one.
func ScaleTimeout(timeout time.Duration, databaseBytes int64) time.Duration {
	return timeout * time.Duration(1+(databaseBytes-1)/AdvisedQuotaBytes)
}
