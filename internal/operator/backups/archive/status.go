package archive

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/backups/health"
	"github.com/quorate/quorate/internal/operator/backups/scope"
	"github.com/quorate/quorate/internal/operator/backups/summary"
)

// WriteStatus sets the record of the archive, and the condition Archiving.
func (p *Part) WriteStatus(out *scope.Status) {
	out.Record.Archive, out.Record.DefaultArchive = p.Decision.Status, p.defaultArchive
	out.SetCondition(v1alpha1.ConditionArchiving, scope.Condition(p.Decision.Condition))
}

// PublishedCondition returns the condition Archiving of a schedule, or zero.
func PublishedCondition(s *v1alpha1.EtcdBackupSchedule) Condition {
	return Condition(scope.PublishedCondition(s, v1alpha1.ConditionArchiving))
}

// Summarize returns the arguments of health.Health.WithArchive for the schedule that archives c.
func Summarize(s *v1alpha1.EtcdBackupSchedule, c *v1alpha1.EtcdCluster) (health.State, message.Message) {
	switch condition := PublishedCondition(s); {
	case s.Spec.Suspend || c.Spec.Hibernated || c.Status.Record.Fence != "" || c.Status.Record.DataCheck == v1alpha1.DataCheckFailed:
		return health.Recent, message.New("The archive is paused")
	case condition.Status == metav1.ConditionTrue:
		return health.Recent, message.Newf("EtcdBackupSchedule %q archives every write.", s.Name)
	case condition.IsFault():
		return health.ArchiveBroken, message.Newf("The archive of EtcdBackupSchedule %q does not work", s.Name).Join(condition.Message)
	}
	return health.ArchiveStarting, message.Newf("The archive of EtcdBackupSchedule %q is starting.", s.Name)
}

// Coverage returns what the archive of a schedule adds to the backups of the cluster's current timeline.
func Coverage(s *v1alpha1.EtcdBackupSchedule, backups []summary.Backup) v1alpha1.ArchiveCoverage {
	record := s.Status.Record.Archive
	hasBase := record.Scope != "" && slices.ContainsFunc(backups, func(b summary.Backup) bool {
		return isBase(b, record.Period, record.CompleteAfter, findDrillFailure(s))
	})
	if !hasBase {
		return v1alpha1.ArchiveNone
	}

	switch PublishedCondition(s).Reason {
	case reason.Archiving:
		return v1alpha1.ArchiveCurrent
	case reason.ArchiverDown, reason.ArchiverFailing:
		return v1alpha1.ArchiveInterrupted
	default:
		return v1alpha1.ArchiveNone
	}
}
