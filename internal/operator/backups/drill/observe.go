package drill

import (
	"context"
	"fmt"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/storeref"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/backups/scope"
	"github.com/quorate/quorate/internal/operator/backups/timetable"
	"github.com/quorate/quorate/internal/operator/objectcache"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/resource"
)

const (
	defaultDrillTimeout  = time.Hour
	defaultDrillInterval = 7 * 24 * time.Hour
)

// Part runs the drills of one schedule.
type Part struct {
	Scope       *scope.Scope
	Observation Observation
	Decision    Decision
	// Cluster is the temporary cluster. It is nil if none exists.
	Cluster *v1alpha1.EtcdCluster
	// Ended is nil unless this reconcile records the end of a drill.
	Ended *Outcome

	// timing is zero if spec.drill is not set.
	timing timetable.ObservedSpec
}

// Observe returns the part for a schedule.
func Observe(ctx context.Context, o *observe.Observer, sc *scope.Scope) (*Part, error) {
	s, p := sc.Schedule, &Part{Scope: sc}
	p.Observation = Observation{Created: s.CreationTimestamp.Time, Cluster: Cluster{Name: s.Spec.SourceName(), Found: sc.State.Found}}
	obs := &p.Observation
	obs.Drill.Schedule, obs.Request = s.Name, findPendingRequest(s)
	if c := sc.Cluster; c != nil {
		lacksMembers := !c.Spec.Hibernated && !meta.IsStatusConditionTrue(c.Status.Conditions, v1alpha1.ConditionReady)
		obs.Cluster.NotReady = lacksMembers || sc.State.HasFinding
	}

	p.timing = observeDrillSpec(obs, s, o.Now())
	if store := sc.Store; obs.Enabled && store != nil {
		if obs.StoreName = store.Name; observe.HasOfflineIdentities(store.Spec) {
			obs.SpecError = message.Newf("spec.drill needs a private key, and EtcdBackupStore %q has encryption.offlineIdentities", store.Name).
				Advise(advice.RemoveDrill.With("schedule", s.Name))
		}
	}

	for _, b := range sc.ClusterBackups {
		if b.DeletingSince.IsZero() && b.Store == storeref.URL(sc.Store) {
			obs.Backups = append(obs.Backups, timetable.Backup{Name: b.Name, Created: b.Created, Verified: b.IsVerified()})
		}
	}
	obs.Inputs = Inputs{InputHashes: sc.ResultInputs.InputHashes, Bootstrap: sc.ResultInputs.DrillBootstrap}
	return p, p.observeRuns(ctx, o)
}

// findPendingRequest returns Observation.Request.
func findPendingRequest(s *v1alpha1.EtcdBackupSchedule) string {
	value := readRequest(s, v1alpha1.AnnotationRequest)
	if r := s.Status.Request; r != nil && r.Value == value && r.Phase != v1alpha1.RequestRunning {
		return ""
	}
	return value
}

// readRequest returns an annotation with a request as the status can hold it.
func readRequest(o client.Object, annotation string) string {
	const maxBytes = 253
	return bounds.Truncate(o.GetAnnotations()[annotation], maxBytes)
}

// observeRuns finds the running drill and the earlier ones, in the status and by their clusters.
func (p *Part) observeRuns(ctx context.Context, o *observe.Observer) error {
	s, obs := p.Scope.Schedule, &p.Observation
	var names []string
	if running := s.Status.Drill; running != nil {
		obs.ActiveRun = &Run{Name: running.Name, Backup: running.Backup, Started: running.StartTime.Time, Inputs: obs.Inputs, Request: running.Request}
		names = append(names, running.Name)
	}
	if last := s.Status.LastDrill; last != nil {
		obs.LastFinished = last.Name
		obs.LastOutdated = last.Result == v1alpha1.DrillOutdated || p.Scope.ResultInputs.ContradictsDrill(s.Status.Record)
		names = append(names, last.Name)
	}

	owned, otherNames, err := listDrillClusters(ctx, o, s)
	if err != nil {
		return err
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
	if p.Cluster = selectDrillCluster(owned, obs.ActiveRun); p.Cluster != nil {
		obs.TempCluster, err = observeDrillCluster(ctx, o, p.Cluster, obs.LastFinished)
	}
	return err
}

// observeDrillSpec reads spec.drill into obs and returns the timing that is in effect. Changed timing applies from now
// on, but the first slot of an interval is still due immediately.
func observeDrillSpec(obs *Observation, s *v1alpha1.EtcdBackupSchedule, now time.Time) timetable.ObservedSpec {
	spec := s.Spec.Drill
	if spec == nil {
		return timetable.ObservedSpec{}
	}
	obs.Enabled, obs.Timeout = true, scope.DurationOrDefault(spec.Timeout, defaultDrillTimeout)
	obs.Drill = timetable.Spec{Schedule: s.Name, UID: string(s.UID), Suspended: s.Spec.Suspend, Jitter: scope.DurationOrDefault(s.Spec.Jitter, 0)}

	slots, err := parseDrillSlots(s)
	text := ""
	if err != nil {
		obs.SpecError, slots, text = scope.DescribeParseError(s, err, true), nil, "drill."+err.Error()
	}

	// Unlike that of backups, the first timing does not apply from the creation of the schedule, because spec.drill may be added later.
	recorded := ptr.Deref(s.Status.Record.ObservedDrillSchedule, v1alpha1.ObservedSchedule{Since: scope.TimeOrNil(now)})
	timing := scope.ObserveTiming(recorded, slots, text, s.Spec.Suspend, now)
	obs.Drill.Slots, obs.EffectiveSince = slots, timing.Since
	return timing
}

// parseDrillSlots returns the times at which drills are due. The result must not be used if the error is not nil.
func parseDrillSlots(s *v1alpha1.EtcdBackupSchedule) (timetable.Slots, error) {
	if cron := s.Spec.Drill.Schedule; cron != "" {
		return timetable.Parse(cron, s.Spec.TimeZone)
	}
	return timetable.NewInterval(scope.DurationOrDefault(s.Spec.Drill.Interval, defaultDrillInterval), s.CreationTimestamp.Time)
}

// listDrillClusters returns the schedule's drill clusters, and the other clusters that may occupy its names.
func listDrillClusters(
	ctx context.Context, o *observe.Observer, s *v1alpha1.EtcdBackupSchedule,
) (owned []*v1alpha1.EtcdCluster, otherNames []string, err error) {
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
func selectDrillCluster(owned []*v1alpha1.EtcdCluster, recorded *Run) *v1alpha1.EtcdCluster {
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
