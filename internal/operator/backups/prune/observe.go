package prune

import (
	"cmp"
	"context"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/storeref"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/operator/backups/backupplan"
	"github.com/quorate/quorate/internal/operator/backups/scope"
	"github.com/quorate/quorate/internal/operator/backups/summary"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// Part deletes the expired backups of one schedule.
type Part struct {
	Scope       *scope.Scope
	Observation Observation
	Decision    Decision
	Report      Report

	record v1alpha1.RetentionRecord
	// released has the objects of Observation.Released, by name. targets has those of Observation.Stores, by URL.
	released map[string]*v1alpha1.EtcdBackup
	targets  map[string]*target
}

// target is a store from which a Job deletes.
type target struct {
	// store is nil unless a deletion is due, and job is nil if there is none.
	store *v1alpha1.EtcdBackupStore
	job   *batchv1.Job
	// settings are those of a Job that would start now, and inputs identifies all that it would depend on.
	settings v1alpha1.JobTemplate
	inputs   string
}

// Observe returns the part for a schedule. archive is nil if the schedule has none.
func Observe(ctx context.Context, o *observe.Observer, sc *scope.Scope, archive *v1alpha1.Archive) (_ *Part, err error) {
	s := sc.Schedule
	p := &Part{Scope: sc, released: map[string]*v1alpha1.EtcdBackup{}, targets: map[string]*target{}}
	p.Observation = Observation{
		Schedule: sc.Summary, DeleteUntil: s.Annotations[v1alpha1.AnnotationDeleteExpiredUntil],
		ExpiresArchive: s.Spec.Template.WhenExpired == v1alpha1.ExpiryDelete,
	}
	p.observeRules(rulesOf(s.Spec.Retention, archive), o.Now())

	urls := sets.New[string]()
	for i := range sc.SourceBackups {
		switch b := &sc.SourceBackups[i]; {
		case sc.Backups[b.Name] != nil:
			urls.Insert(b.Status.StoreURL)
		case b.Status.DeletionTime != nil && scope.IsReleased(b):
			p.released[b.Name], p.Observation.Released = b, append(p.Observation.Released, b.Name)
		}
	}
	if p.Observation.InUse, err = sc.ListBackupsInUse(ctx, o); err != nil {
		return nil, err
	}

	e := p.Observation.judgeExpiry(o.Now())
	for _, url := range sets.List(urls.Insert(storeref.URL(sc.Store)).Delete("")) {
		if err := p.observeStore(ctx, o, url, e); err != nil {
			return nil, err
		}
	}
	return p, nil
}

// observeRules notices a change only while retention runs, so that the user has the whole GracePeriod to see its report.
func (p *Part) observeRules(rules v1alpha1.RetentionRules, now time.Time) {
	obs, zone := &p.Observation, time.UTC
	if p.Scope.Slots != nil {
		zone = p.Scope.Slots.Zone()
	}

	switch p.record = p.Scope.Schedule.Status.Record.Retention; {
	case !obs.isPaused():
		p.record = recordRules(p.record, rules, now)
	case obs.Pause() == summary.Suspended && p.record.FormerRules != nil: // The change is noticed again when the schedule resumes.
		p.record.Rules, p.record.FormerRules, p.record.FormerUntil = p.record.FormerRules, nil, nil
	}

	obs.Policy = policyOf(rules, zone)
	if r := p.record; r.FormerRules != nil && r.FormerUntil != nil {
		obs.Change = &Change{Former: policyOf(*r.FormerRules, zone), Until: r.FormerUntil.Time}
	}
}

// observeStore adds a store to the observation, with its Job.
func (p *Part) observeStore(ctx context.Context, o *observe.Observer, url string, e expiry) error {
	s, out, t := p.Scope.Schedule, Store{URL: url}, &target{}
	if due := e.dueIn(out); len(due) > 0 {
		problem, err := p.observeTarget(ctx, o, t, p.Scope.Backups[due[len(due)-1].Name])
		if err != nil {
			return err
		}
		if problem != nil {
			out.Problem = message.New(problem.Message, problem.Advice...)
		}
	}

	job, observed, err := o.ObserveJob(ctx, s, resource.PruneJobName(s.Name, url))
	if t.job = job; job != nil {
		out.Job = p.summarizeJob(t, observed, url)
	} else if observed.PodProblem != "" { // A Job with another owner has the name.
		out.Problem = message.New("The Job cannot be created: "+observed.PodProblem, observed.Advice...)
	}

	p.targets[url], p.Observation.Stores = t, append(p.Observation.Stores, out)
	return err
}

// observeTarget reads what a Job needs to delete from the store of b, and returns why it cannot, or nil.
func (p *Part) observeTarget(ctx context.Context, o *observe.Observer, t *target, b *v1alpha1.EtcdBackup) (problem *state.Problem, err error) {
	sc := p.Scope
	if t.store, problem, err = o.GetStoreOfBackup(ctx, b, sc.Cluster); problem != nil || err != nil {
		return problem, err
	}
	if problem, err = o.CheckWritable(ctx, t.store, sc.Cluster); problem != nil || err != nil {
		return problem, err
	}

	t.settings = sc.Schedule.Spec.Template.Job
	if b.Status.StoreURL != storeref.URL(sc.Store) { // The template has moved on with the store.
		t.settings = b.Spec.Job
	}
	defaults := resource.JobDefaults(sc.Cluster, b)
	secrets, problem, err := o.CheckJobPrerequisites(ctx, t.store, &defaults, observe.KeyNeeds{})
	t.inputs = resource.Scope(t.store.Spec, secrets.Version, t.settings, defaults, p.Observation.DeleteUntil)
	return problem, err
}

func (p *Part) summarizeJob(t *target, observed backupplan.Job, url string) *Job {
	out := &Job{Name: t.job.Name, Finished: observed.State != state.JobRunning, Problem: describeJobProblem(observed)}
	out.Outdated = observed.LacksFormerImage || t.inputs != "" && t.inputs != t.job.Annotations[resource.AnnotationPruneScope]

	result := cmp.Or(observed.Result, &backupformat.Result{}).Prune
	for i, name := range resource.PrunedBackups(t.job) {
		// The label may have been removed while the Job deleted the data.
		b := cmp.Or(p.Scope.Backups[name.Owner()], p.released[name.Owner()])
		if b == nil || resource.BackupName(b) != name || b.Status.StoreURL != url {
			out.HasOrphans = true
			continue
		}

		out.Backups = append(out.Backups, b.Name)
		switch isStillMarked := b.Status.DeletionTime != nil && p.released[b.Name] == nil; {
		case result.Deleted.Has(i) && b.DeletionTimestamp == nil:
			out.Deleted = append(out.Deleted, b.Name)
		case result.Exempt.Has(i) && isStillMarked:
			out.Exempt = append(out.Exempt, b.Name)
		}
	}
	return out
}

func describeJobProblem(j backupplan.Job) message.Message {
	retry := message.Message{}.Note("Quorate tries again after a day").Advise(advice.RepeatBackupJob.With("job", j.Name))
	switch {
	case j.State == state.JobRunning && j.PodProblem != "":
		return message.New("The Job's pod does not run: "+message.Clause(j.PodProblem), j.Advice...)
	case j.State == state.JobRunning:
		return message.Message{}
	case j.Result == nil:
		return message.New("The Job reports: "+j.Failure.Text, j.Advice...).Join(retry)
	case j.Result.Warning != "":
		return message.New("The Job reports: " + message.Clause(j.Result.Warning)).Join(retry)
	}
	return message.Message{}
}
