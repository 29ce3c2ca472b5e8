package etcdsettings

import "time"

// etcd advises against larger values of quota-backend-bytes and max-request-bytes.
const (
	AdvisedQuotaBytes   = 8 << 30
	AdvisedRequestBytes = 10 << 20
)

// VolumeReserveBytes is the volume space for the write-ahead log and snapshots.
const VolumeReserveBytes = 512 << 20

// ScaleTimeout extends a timeout that suffices for a database of AdvisedQuotaBytes to a larger one.
func ScaleTimeout(timeout time.Duration, databaseBytes int64) time.Duration {
	return timeout * time.Duration(1+(databaseBytes-1)/AdvisedQuotaBytes)
}
