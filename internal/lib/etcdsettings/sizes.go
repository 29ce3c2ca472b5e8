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
