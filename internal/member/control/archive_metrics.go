package control

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/quorate/quorate/internal/member/memberapi"
)

// The end of the archive changes with each write, so no Kubernetes object has it. `kubectl quorate status` reads it from these metrics.
var (
	archiveEndTime = prometheus.NewGauge(prometheus.GaugeOpts{
		Name: "quorate_member_archive_end_timestamp_seconds", Help: "Time up to which the archiver has stored the writes, or 0 if it has not told this member.",
	})
	archiveEndRevision = prometheus.NewGauge(prometheus.GaugeOpts{
		Name: "quorate_member_archive_end_revision", Help: "Revision up to which the archiver has stored the writes, or 0 if it has not told this member.",
	})
)

func init() { prometheus.MustRegister(archiveEndTime, archiveEndRevision) }

// publishArchiveEnd keeps the previous end while a restarted archiver has stored nothing, as during an outage of the store.
func publishArchiveEnd(s memberapi.ArchiveStatus) {
	if s.UnixMilli > 0 {
		archiveEndTime.Set(float64(s.UnixMilli) / 1000)
		archiveEndRevision.Set(float64(s.Revision))
	}
}
