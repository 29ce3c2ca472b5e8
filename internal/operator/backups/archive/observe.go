package archive

import (
	"context"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/backups/scope"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/resource"
)

// Part runs the archiver of one schedule.
type Part struct {
	Scope       *scope.Scope
	Observation Observation
	Decision    Decision
	// Settings follow from the spec and from defaultArchive, the current value for the status. They are nil without an archive.
	Settings       *v1alpha1.Archive
	defaultArchive v1alpha1.DefaultArchive

	// job is the archiver's Job, and desiredJob the one that should run. Each may be nil.
	job, desiredJob *batchv1.Job
}

// Observe returns the part for a schedule. in needs only the operator's own settings.
func Observe(ctx context.Context, o *observe.Observer, sc *scope.Scope, in resource.JobInputs) (_ *Part, err error) {
	s, c, p := sc.Schedule, sc.Cluster, &Part{Scope: sc}
	if p.defaultArchive, err = observeDefaultArchive(ctx, o, s, c, sc.Store); err != nil {
		return nil, err
	}
	p.Settings = s.Spec.ArchiveWith(p.defaultArchive)
	if err := p.observeJob(ctx, o); err != nil || p.Settings == nil {
		return p, err
	}

	obs := &p.Observation
	obs.Enabled, obs.Schedule, obs.Status, obs.Condition = true, sc.Summary, s.Status.Record.Archive, PublishedCondition(s)
	schedules, err := o.ListSchedulesOf(ctx, client.ObjectKey{Namespace: s.Namespace, Name: s.Spec.ClusterName})
	if err != nil {
		return nil, err
	}
	// The default has already yielded to other schedules, whose status may not show that yet.
	if oldest := observe.FindArchivingSchedule(schedules); oldest != nil && oldest.Name != s.Name && oldest.Spec.Archive != nil {
		obs.OlderSchedule = oldest.Name
	}
	if obs.OlderSchedule != "" || !sc.CanBackUp() || c.Status.Operator != o.Self {
		return p, nil
	}

	p.observeCluster()
	if obs.ExclusivePVC, err = findExclusivePVC(ctx, o, sc.Store); err != nil {
		return nil, err
	}
	if obs.ExclusivePVC != "" {
		obs.UseOtherStore = o.AdviseOnOtherStore(ctx, s.Namespace, obs.ExclusivePVC)
	}
	in.Defaults, in.Store = resource.JobDefaults(c), sc.Store.Spec
	return p, p.observeArchiver(ctx, o, in)
}

// observeCluster adds what the statuses of the cluster and the schedule say about the archive.
func (p *Part) observeCluster() {
	sc, s, c, obs := p.Scope, p.Scope.Schedule, p.Scope.Cluster, &p.Observation

	// An outvoted member may serve bad records until it is replaced or cleared, so that needs a base too.
	obs.Scope = resource.Scope(sc.Inputs.Store, sc.Inputs.Timeline, c.Status.Record.OutvotedMembers)
	obs.Rewound = c.Status.Record.Rewind != nil
	obs.Hibernating = IsHibernating(c) && !sc.State.Fenced && !sc.State.HasFinding
	if version, err := etcd.ParseVersion(c.Status.Version); err == nil {
		obs.EtcdVersion = version.Line()
	}
	if t := scope.CurrentTimeline(c); t != nil {
		obs.HasTimeline, obs.StartedEmpty = true, t.ForkRevision == 0 && len(sc.ClusterBackups) == 0
	}

	obs.DrillFailedAt = findDrillFailure(s)
	obs.HasPredecessor = len(scope.FindFormerLineages(s, c, s.Status.StoredClusters)) > 0
}

// findDrillFailure returns Observation.DrillFailedAt.
func findDrillFailure(s *v1alpha1.EtcdBackupSchedule) time.Time {
	if last := s.Status.LastDrill; last != nil && last.Result == v1alpha1.DrillFailed {
		return last.CompletionTime.Time
	}
	return time.Time{}
}

// IsHibernating reports whether a cluster is to hibernate, and may still have a running member.
func IsHibernating(c *v1alpha1.EtcdCluster) bool {
	quorum := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionQuorumAvailable)
	return c.Spec.Hibernated && quorum != nil && quorum.Reason != string(reason.Hibernated)
}
