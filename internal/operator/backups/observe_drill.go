package backups

import (
	"context"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/storeref"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/backups/drillplan"
	"github.com/quorate/quorate/internal/operator/backups/timetable"
	"github.com/quorate/quorate/internal/operator/objectcache"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/resource"
)

const (
	defaultDrillTimeout  = time.Hour
	defaultDrillInterval = 7 * 24 * time.Hour
)

// DrillResult is the observation of a schedule's restore drills, with the objects needed to act on it.
type DrillResult struct {
	Observation drillplan.Observation
	// ObservedSpec is the drill timing that is in effect. It is zero if spec.drill is not set.
	ObservedSpec timetable.ObservedSpec
	// Cluster is the temporary drill cluster. It is nil if none exists.
	Cluster *v1alpha1.EtcdCluster
}

// ObserveDrill observes the drills of a schedule. scheduleResult must be the result of ObserveSchedule for s.
func (o Observer) ObserveDrill(ctx context.Context, s *v1alpha1.EtcdBackupSchedule, scheduleResult *ScheduleResult) (*DrillResult, error) {
	res := &DrillResult{Observation: drillplan.Observation{
		Created: s.CreationTimestamp.Time, Cluster: drillplan.Cluster{Name: s.Spec.SourceName(), Found: scheduleResult.Observation.Cluster.Found},
	}}
	obs := &res.Observation
	if c := scheduleResult.Cluster; c != nil {
		obs.Cluster.NotReady = !c.Spec.Hibernated && !meta.IsStatusConditionTrue(c.Status.Conditions, v1alpha1.ConditionReady)
		obs.Cluster.NotReady = obs.Cluster.NotReady || scheduleResult.Observation.Cluster.HasFinding
	}
	res.ObservedSpec = observeDrillSpec(obs, s, o.Now())
	if store := scheduleResult.Store; obs.Enabled && store != nil {
		if obs.StoreName = store.Name; observe.HasOfflineIdentities(store.Spec) {
			obs.SpecError = message.Newf("spec.drill needs a private key, and EtcdBackupStore %q has encryption.offlineIdentities", store.Name).
				Advise(advice.RemoveDrill.With("schedule", s.Name))
		}
	}
	for _, b := range scheduleResult.clusterBackups {
		if b.DeletingSince.IsZero() && b.Store == storeref.URL(scheduleResult.Store) {
			obs.Backups = append(obs.Backups, timetable.Backup{Name: b.Name, Created: b.Created, Verified: b.IsVerified()})
		}
	}
	obs.Bootstrap, obs.LastBootstrap = resource.DrillBootstrapHash(s, scheduleResult.Cluster), s.Status.Record.LastDrillBootstrap
	names := []string{}
	if running := s.Status.Drill; running != nil {
		obs.ActiveRun = &drillplan.Run{Name: running.Name, Backup: running.Backup, Started: running.StartTime.Time, Bootstrap: obs.Bootstrap}
		names = append(names, running.Name)
	}
	if last := s.Status.LastDrill; last != nil {
		obs.LastFinished, obs.LastFailed = last.Name, drillplan.Result(last.Result).IsFailure()
		names = append(names, last.Name)
	}
	owned, otherNames, err := o.listDrillClusters(ctx, s)
	if err != nil {
		return nil, err
	}
	for _, c := range owned {
		names = append(names, c.Name)
	}
	for _, name := range names {
		if slot, ok := timetable.DrillSlotOf(s.Name, name); ok {
			obs.StartedSlots = append(obs.StartedSlots, slot)
		}
	}
	obs.OtherClusters = otherNames
	if res.Cluster = selectDrillCluster(owned, obs.ActiveRun); res.Cluster != nil {
		obs.TempCluster, err = o.observeDrillCluster(ctx, res.Cluster, obs.LastFinished)
	}
	return res, err
}

// observeDrillSpec reads spec.drill into obs and returns the timing that is in effect. Changed timing applies from now
// on, but the first slot of an interval is still due immediately.
func observeDrillSpec(obs *drillplan.Observation, s *v1alpha1.EtcdBackupSchedule, now time.Time) timetable.ObservedSpec {
	spec := s.Spec.Drill
	if spec == nil {
		return timetable.ObservedSpec{}
	}
	obs.Enabled, obs.Timeout = true, durationOrDefault(spec.Timeout, defaultDrillTimeout)
	obs.Drill = timetable.Spec{Schedule: s.Name, UID: string(s.UID), Suspended: s.Spec.Suspend, Jitter: durationOrDefault(s.Spec.Jitter, 0)}
	slots, err := parseDrillSlots(s)
	if err != nil {
		obs.SpecError = describeParseError(s, err, true)
		return timetable.ObservedSpec{Slots: "drill." + err.Error(), Suspended: s.Spec.Suspend, Since: now.Truncate(time.Second)}
	}
	obs.Drill.Slots = slots
	observedSpec := timetable.ObservedSpec{Slots: slots.String(), Suspended: s.Spec.Suspend, Since: now.Truncate(time.Second)}
	if recorded := s.Status.Record.ObservedDrillSchedule; recorded != nil {
		observedSpec = observedSpecFromStatus(*recorded).Update(slots, s.Spec.Suspend, observedSpec.Since)
	}
	obs.EffectiveSince = observedSpec.Since
	return observedSpec
}

// parseDrillSlots returns the times at which drills are due. The result must not be used if the error is not nil.
func parseDrillSlots(s *v1alpha1.EtcdBackupSchedule) (timetable.Slots, error) {
	if cron := s.Spec.Drill.Schedule; cron != "" {
		return timetable.Parse(cron, s.Spec.TimeZone)
	}
	return timetable.NewInterval(durationOrDefault(s.Spec.Drill.Interval, defaultDrillInterval), s.CreationTimestamp.Time)
}

// listDrillClusters returns the schedule's drill clusters, and the other clusters that may occupy its names.
func (o Observer) listDrillClusters(ctx context.Context, s *v1alpha1.EtcdBackupSchedule) (owned []*v1alpha1.EtcdCluster, otherNames []string, err error) {
	if s.Spec.Drill == nil && s.Status.Record.ObservedDrillSchedule == nil && s.Status.Drill == nil {
		return nil, nil, nil // The schedule has never run a drill.
	}
	list := &v1alpha1.EtcdClusterList{}
	if err := o.Cached.List(ctx, list, client.InNamespace(s.Namespace), client.MatchingLabels{v1alpha1.LabelDrill: s.Name}); err != nil {
		return nil, nil, fmt.Errorf("list EtcdClusters: %w", err)
	}
	for i := range list.Items {
		if c := &list.Items[i]; resource.IsDrillClusterOf(s, c) {
			owned = append(owned, c)
		}
	}
	named := &v1alpha1.EtcdClusterList{}
	if err := o.CacheReader().List(ctx, named, client.InNamespace(s.Namespace), objectcache.NamedLike(timetable.DrillName(s.Name, o.Now()))); err != nil {
		return nil, nil, fmt.Errorf("list EtcdClusters: %w", err)
	}
	for i := range named.Items {
		if c := &named.Items[i]; !resource.IsDrillClusterOf(s, c) {
			otherNames = append(otherNames, c.Name)
		}
	}
	return owned, otherNames, nil
}

// selectDrillCluster returns the drill cluster that the status records, or else the oldest, or nil. A schedule has
// more than one only if labels were edited.
func selectDrillCluster(owned []*v1alpha1.EtcdCluster, recorded *drillplan.Run) *v1alpha1.EtcdCluster {
	if len(owned) == 0 {
		return nil
	}
	for _, c := range owned {
		if recorded != nil && c.Name == recorded.Name {
			return c
		}
	}
	return slices.MinFunc(owned, func(a, b *v1alpha1.EtcdCluster) int { return a.CreationTimestamp.Compare(b.CreationTimestamp.Time) })
}
