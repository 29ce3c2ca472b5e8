package backups

import (
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/backups/archive"
	"github.com/quorate/quorate/internal/operator/backups/health"
	"github.com/quorate/quorate/internal/operator/backups/scope"
	"github.com/quorate/quorate/internal/operator/backups/summary"
	"github.com/quorate/quorate/internal/operator/observe"
)

// summarizeRecoveryPoint returns status.recoveryPoint of a cluster. backups are those of its current timeline.
func summarizeRecoveryPoint(
	c *v1alpha1.EtcdCluster, h health.Health, backups []summary.Backup, schedules []v1alpha1.EtcdBackupSchedule,
) *v1alpha1.RecoveryPoint {
	p := &v1alpha1.RecoveryPoint{
		Scheduled: len(schedules) > 0, Backup: h.LastVerifiedName, BackupTime: scope.TimeOrNil(h.LastVerifiedTime), Archive: v1alpha1.ArchiveNone,
	}
	if h.LastVerifiedName != "" {
		p.Check = h.Check
	}

	if s := observe.FindArchivingSchedule(schedules); s != nil {
		p.Archive = archive.Coverage(s, backups)
		if p.Archive == v1alpha1.ArchiveCurrent {
			p.ArchiveInterval = s.EffectiveArchive().Interval.DeepCopy()
		}
	}

	if c.Status.ClusterID == "" { // The drills may be those of a former cluster with this name.
		return p
	}
	for _, s := range schedules {
		if drilled := s.Status.LastSuccessfulDrillTime; p.LastSuccessfulDrillTime == nil || p.LastSuccessfulDrillTime.Before(drilled) {
			p.LastSuccessfulDrillTime = drilled.DeepCopy()
		}
	}
	return p
}
