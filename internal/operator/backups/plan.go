package backups

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/act"
	"github.com/quorate/quorate/internal/operator/backups/archive"
	"github.com/quorate/quorate/internal/operator/backups/drill"
	"github.com/quorate/quorate/internal/operator/backups/prune"
	"github.com/quorate/quorate/internal/operator/backups/schedule"
	"github.com/quorate/quorate/internal/operator/backups/scope"
	"github.com/quorate/quorate/internal/operator/backups/storecheck"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/resource"
)

// Part is one concern of an EtcdBackupSchedule. It holds its observation and its decision.
type Part interface {
	HasAction() bool
	// Act performs the decided action, if any, and adds its effect to the observation. The Event may be nil, and is void with an error.
	Act(ctx context.Context, a *act.Actor) (*scope.Event, error)
	// Reject records why Act has failed with a [scope.CreateError], so that the next decision reports it instead of repeating it.
	Reject(cause message.Message)
	WriteStatus(out *scope.Status)
}

// Plan has the parts of one schedule during one reconcile.
type Plan struct {
	Scope    *scope.Scope
	Archive  *archive.Part
	Schedule *schedule.Part
	Prune    *prune.Part
	Check    *storecheck.Part
	Drill    *drill.Part
}

// Parts returns the parts in the order in which they act.
func (p *Plan) Parts() []Part { return []Part{p.Archive, p.Schedule, p.Prune, p.Check, p.Drill} }

// ObserveSchedule observes a schedule, and decides the next step of each part. in needs only the operator's own settings.
// An error means that Kubernetes could not be read.
func ObserveSchedule(ctx context.Context, o *observe.Observer, s *v1alpha1.EtcdBackupSchedule, in resource.JobInputs) (_ *Plan, err error) {
	p := &Plan{}
	if p.Scope, err = scope.Observe(ctx, o, s); err != nil {
		return nil, fmt.Errorf("observe: %w", err)
	}
	if p.Archive, err = archive.Observe(ctx, o, p.Scope, in); err != nil {
		return nil, fmt.Errorf("observe the archive: %w", err)
	}
	if p.Schedule, err = schedule.Observe(ctx, o, p.Scope); err != nil {
		return nil, fmt.Errorf("observe the backups: %w", err)
	}
	if p.Prune, err = prune.Observe(ctx, o, p.Scope, p.Archive.Settings); err != nil {
		return nil, fmt.Errorf("observe retention: %w", err)
	}
	if p.Check, err = storecheck.Observe(ctx, o, p.Scope, p.Prune.Observation.KeepArchiveFor(o.Now())); err != nil {
		return nil, fmt.Errorf("observe the store check: %w", err)
	}
	if p.Drill, err = drill.Observe(ctx, o, p.Scope); err != nil {
		return nil, fmt.Errorf("observe drills: %w", err)
	}

	p.Archive.Observation.CheckFailed, p.Archive.Observation.CheckPending = p.Check.Observation.LastFailed, p.Check.Observation.ScopeChanged
	if run := p.Drill.Observation.TempCluster; run != nil {
		p.Prune.Observation.InUse = append(p.Prune.Observation.InUse, run.Backup)
	}
	p.Decide(o.Now())
	return p, nil
}

// Decide sets the next step of each part. It is pure. The archive decides first, because it may delay a backup or ask for one.
func (p *Plan) Decide(now time.Time) {
	p.Archive.Decision = archive.Next(p.Archive.Observation, now)
	needs := p.Archive.Decision.Backups

	p.Schedule.Observation.Archive = needs
	p.Schedule.Decision = schedule.Next(p.Schedule.Observation, now)
	if p.Schedule.Made.Action == schedule.Make {
		p.Archive.Decision.RecordBackup(now)
	}

	p.Prune.Observation.KeepBases = needs.KeepBases
	p.Prune.Decision, p.Prune.Report = prune.Next(p.Prune.Observation, now), prune.Describe(p.Prune.Observation, now)

	check := &p.Check.Observation
	check.Archive, check.Backups, check.MustYield = needs, p.Schedule.Observation.Backups, p.Schedule.HasAction()
	p.Check.Decision = storecheck.Next(*check, now)

	awaitsBackup := needs.Delay || p.Schedule.HasAction() || len(p.Schedule.Observation.RunningBackups()) > 0
	p.Drill.Observation.AwaitsStore = awaitsBackup || check.StoreChanged || check.LastFailed
	p.Drill.Decision = drill.Next(p.Drill.Observation, now)
}

// HasAction reports whether any part has an action.
func (p *Plan) HasAction() bool { return slices.ContainsFunc(p.Parts(), Part.HasAction) }

// RequeueAfter returns the time until the earliest of the decisions must be made again, and at most limit.
func (p *Plan) RequeueAfter(limit time.Duration) time.Duration {
	for _, delay := range []time.Duration{p.Archive.Decision.RequeueAfter, p.Schedule.Decision.RequeueAfter, p.Drill.Decision.RequeueAfter} {
		if delay != 0 {
			limit = min(limit, delay)
		}
	}
	return limit
}
