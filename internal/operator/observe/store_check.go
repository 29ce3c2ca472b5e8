package observe

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/backup/storeref"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/backups/backupplan"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// The time from the creation of a witness Job that fails to that of the next one.
const (
	// quickRetryInterval applies while clients are kept out, but no longer than quickRetryPeriod: a finding can do that for days.
	quickRetryInterval = 5 * time.Second
	quickRetryPeriod   = 3 * time.Minute
	// Afterwards the interval doubles within these limits.
	minRetryInterval = 30 * time.Second
	maxRetryInterval = 15 * time.Minute
)

// observeOwnStore chooses the store that a cold start asks. It reads only the cache.
func (o *Observer) observeOwnStore(ctx context.Context, c *v1alpha1.EtcdCluster, res *Result) error {
	res.Desired.ExcludesByAnnotation = !storeref.CanExcludeInSpec(c)
	for _, entry := range storeref.ListExcluded(c) {
		var id etcd.ClusterID
		if id.UnmarshalText([]byte(entry)) == nil && id.String() == entry { // The Job compares the text.
			res.Desired.ExcludedTimelines = append(res.Desired.ExcludedTimelines, id)
		}
	}
	if resource.DrillScheduleName(c) != "" {
		return nil
	}

	schedules, err := o.ListSchedulesOf(ctx, client.ObjectKeyFromObject(c))
	if err != nil {
		return err
	}
	for _, use := range storeref.OfOwnBackups(c, schedules, FindArchivingSchedule(schedules)) {
		if isOfOriginal, err := o.isStoreOfOriginal(ctx, c, use.Store); err != nil {
			return err
		} else if !isOfOriginal {
			res.Desired.HasStore, res.Desired.StoreDir, res.ownStore = true, c.Namespace+"/"+c.Name, use

			store := &v1alpha1.EtcdBackupStore{}
			_, err := GetIfExists(ctx, o.CacheReader(), v1alpha1.KindEtcdBackupStore, c.Namespace, use.Store, store)
			res.Desired.StoreDemandsSignature = store.Spec.RequiresSignature()
			return err
		}
	}
	return nil
}

// isStoreOfOriginal reports whether the cluster is a copy, and the store has the name or the URL of the one that it was copied from.
func (o *Observer) isStoreOfOriginal(ctx context.Context, c *v1alpha1.EtcdCluster, name string) (bool, error) {
	original := storeref.OfBootstrap(c)
	if original == "" || !c.Spec.Bootstrap.Copy {
		return false, nil
	}

	var urls []string
	for _, storeName := range []string{original, name} {
		store := &v1alpha1.EtcdBackupStore{}
		if found, err := GetIfExists(ctx, o.CacheReader(), v1alpha1.KindEtcdBackupStore, c.Namespace, storeName, store); !found {
			return name == original, err
		}
		urls = append(urls, storeref.URL(store))
	}
	return urls[0] == urls[1], nil
}

// ObserveStoreCheck completes a result of Observe with the state of the Job that asks the store. It comes last, because the question
// depends on the rest of the observation. Without a question and a Job, it reads only the cache.
func (o *Observer) ObserveStoreCheck(ctx context.Context, c *v1alpha1.EtcdCluster, res *Result) error {
	if res.Observation.Deleting || res.Observation.IsOwnedByOther(res.Desired.AssignedOperator) {
		return nil
	}

	question, name := state.NewCluster(res.Desired, res.Observation).StoreQuestion(), resource.WitnessJobName(c.Name)
	if question == nil {
		if found, err := GetIfExists(ctx, o.CacheReader(), "Job", c.Namespace, name, &batchv1.Job{}); !found {
			return err
		}
	}

	job, status, err := o.ObserveJob(ctx, c, name)
	check := &res.Observation.StoreCheck
	res.WitnessJob, check.HasJob = job, job != nil && !status.Terminating
	if question == nil || err != nil {
		return err
	}

	return o.observeStoreAnswer(ctx, c, *question, status, res)
}

// observeStoreAnswer stores in res the answer to the question, or else the problem and the next Job.
func (o *Observer) observeStoreAnswer(ctx context.Context, c *v1alpha1.EtcdCluster, q state.StoreQuestion, status backupplan.Job, res *Result) error {
	check, use := &res.Observation.StoreCheck, res.ownStore
	store, problem, err := o.GetStore(ctx, c.Namespace, use.Store, adviseOnOwnStoreName(c, use))
	if check.Problem = problem; store == nil {
		return err
	}

	next := newWitnessRequest(c, q, store, use.Job, o.Now())
	if leader, isCold := res.Observation.ColdLeader(); isCold {
		next.Question.Revision = leader.ColdStart().Revision
	}

	var last resource.WitnessAttempt
	if res.WitnessJob != nil {
		last = resource.WitnessAttemptOf(res.WitnessJob)
	}
	isCurrent := last.Scope == next.Attempt.Scope
	if isCurrent && status.Result != nil && status.Result.Witness.Testimony != nil {
		check.Answer = toStoreAnswer(*status.Result.Witness.Testimony)
		return nil
	}

	pod := backuppod.Settings{Defaults: resource.JobDefaults(c), Job: use.Job}.Pod(store.Spec)
	if check.Problem, err = o.CheckStoreVolume(ctx, c.Namespace, store.Spec); check.Problem != nil || err != nil {
		return err
	}
	secrets, problem, err := o.CheckJobPrerequisites(ctx, store, &pod, KeyNeeds{Verify: true})
	if check.Problem = problem; problem != nil || err != nil {
		return err
	}
	next.Attempt.Settings, res.NextWitness = resource.Scope(secrets.Version, pod, use.Job), &next

	switch {
	case res.WitnessJob == nil && status.PodProblem != "": // A Job with another owner has the name.
		check.Problem = newStoreProblem(reason.NameTaken, "The store cannot be asked: "+status.PodProblem, status.Advice...)
	case !isCurrent:
		check.IsDue = !status.Terminating
	default:
		o.observeUnansweredJob(ctx, store.Name, last, status, res)
	}
	return nil
}

func adviseOnOwnStoreName(c *v1alpha1.EtcdCluster, use storeref.Use) advice.Advice {
	switch {
	case use.Schedule != nil:
		return AdviseOnStoreName(use.Schedule, use.Schedule.Spec.StoreName, c)
	case use.Store == c.Spec.StoreName:
		return AdviseOnStoreName(c, "", c)
	}
	return AdviseOnStoreName(c, use.Store, c)
}

// newWitnessRequest returns the first attempt for a question.
func newWitnessRequest(
	c *v1alpha1.EtcdCluster, q state.StoreQuestion, store *v1alpha1.EtcdBackupStore, job v1alpha1.JobTemplate, now time.Time,
) resource.WitnessRequest {
	question := backupformat.Witness{Timeline: q.Timeline, Exclude: storeref.ListExcluded(c)}
	if q.BeforeUnixMilli != 0 {
		question.Before = time.UnixMilli(q.BeforeUnixMilli).UTC()
	}

	attempt := resource.WitnessAttempt{Scope: resource.Scope(q, question.Exclude, store.Spec), FirstAsked: now, Asked: now}
	return resource.WitnessRequest{Question: question, Attempt: attempt, Store: store.Spec, Job: job}
}

// observeUnansweredJob stores in res why the Job for the current question has no answer, and when the next one is due. While a
// retry runs, the problem is still that of the attempt before it.
func (o *Observer) observeUnansweredJob(ctx context.Context, store string, last resource.WitnessAttempt, status backupplan.Job, res *Result) {
	check, next, hasEnded := &res.Observation.StoreCheck, res.NextWitness, status.State != state.JobRunning
	failure, fixes := last.LastFailure, status.Advice
	switch {
	case hasEnded || status.Failure.Reported: // The Job's status follows its pod a second later.
		failure = &backupformat.Result{Reason: backupformat.Reason(status.Failure.Reason), Message: cmp.Or(status.Failure.Text, "the Job has left no answer")}
		failure.Witness.IsDenied = status.IsDenied
		for _, fix := range fixes {
			failure.Advice = append(failure.Advice, fix.Name)
		}
	case status.PodProblem != "":
		failure = &backupformat.Result{Reason: backupformat.Reason(reason.PodNotStarting), Message: "the Job's pod does not run: " + status.PodProblem}
	default:
		fixes = o.AdviseOnFailure(ctx, res.WitnessJob, failure)
	}

	if failure != nil {
		if len(fixes) == 0 {
			fixes = []advice.Advice{advice.InspectJob.With("job", status.Name)}
		}
		why := cmp.Or(backupplan.JobReason(failure.Reason), reason.Unknown)
		if reason.Reason(failure.Reason) == reason.PodNotStarting {
			why = reason.PodNotStarting
		}
		check.Problem = newStoreProblem(why, fmt.Sprintf("EtcdBackupStore %q has not answered: %s", store, failure.Message), fixes...)
		check.IsDenied = failure.Witness.IsDenied
	}

	next.Attempt.FirstAsked, next.Attempt.LastFailure = last.FirstAsked, failure
	retryAt := last.Asked.Add(retryInterval(last, next.Question.Before.IsZero()))
	isCorrected := failure != nil && last.Settings != next.Attempt.Settings || status.LacksFormerImage
	check.IsDue = !status.Terminating && (isCorrected || hasEnded && !o.Now().Before(retryAt))
	if hasEnded && !check.IsDue {
		res.nextWitnessAt = retryAt
	}
}

func retryInterval(last resource.WitnessAttempt, keepsClientsOut bool) time.Duration {
	age := last.Asked.Sub(last.FirstAsked)
	if keepsClientsOut && age < quickRetryPeriod {
		return quickRetryInterval
	}
	return min(max(age, minRetryInterval), maxRetryInterval)
}

func toStoreAnswer(t backupformat.Testimony) *state.StoreAnswer {
	answer := &state.StoreAnswer{Revision: t.Revision, Successor: toSuccessor(t.Successor), Unproven: toSuccessor(t.Unproven)}
	if t.Successor != nil {
		answer.SuccessorWrites = t.Successor.Writes
	}
	return answer
}

// toSuccessor returns zero for nil. It drops the successor's name unless that is valid, because messages and volumes repeat it.
func toSuccessor(s *backupformat.Successor) memberapi.Successor {
	if s == nil {
		return memberapi.Successor{}
	}

	successor := memberapi.Successor{Timeline: s.Timeline, BeganUnix: max(0, s.Began.Unix()), ForkRevision: s.ForkRevision}
	if !slices.ContainsFunc([]string{s.Namespace, s.Cluster}, func(name string) bool { return validation.IsDNS1123Label(name) != nil }) {
		successor.Cluster = s.Namespace + "/" + s.Cluster
	}
	return successor
}
