package sim

import (
	"errors"
	"fmt"
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/decision"
	"github.com/quorate/quorate/internal/operator/plan/list"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// storeOverlay is the cluster's store, and the Job that asks it at a cold start.
type storeOverlay struct {
	revision int64
	// successors are sorted newest last.
	successors []memberapi.Successor
	// successorWrites is that of every successor, and unproven is a state.StoreAnswer.Unproven.
	successorWrites int64
	unproven        memberapi.Successor
	// writtenUnix is what the volumes set against the beginning of a successor.
	writtenUnix int64
	// isDenied is true if a failure is the store's own answer.
	isDenied bool
	// failure is the cause with which Jobs fail, or empty. isSlow keeps them running.
	failure string
	isSlow  bool
	// job is nil unless a Job exists.
	job *witnessJob
}

type witnessJob struct {
	// scope has the question and the excluded timelines. failure is empty unless the Job has failed.
	scope, failure string
}

// storeKeywords gives the cluster a store, and returns the keywords of a "store" line. A Job answers as soon as AskStore has created it.
func (s *Story) storeKeywords() keywords {
	s.desired.HasStore, s.desired.StoreDir = true, "prod/demo"
	st := &s.store
	newest := func() *memberapi.Successor { return &st.successors[len(st.successors)-1] }
	return keywords{
		"annotates": &s.desired.ExcludesByAnnotation, // the spec has no field for an exclusion
		"none":      func() { s.desired.HasStore = false },
		"revision":  &st.revision, // the highest revision that it has of the timeline in question
		"successor": withParsed(func(id etcd.ClusterID) { // adds a successor, which is newer than the earlier ones
			st.successors = append(st.successors, memberapi.Successor{Timeline: id, Cluster: "prod/demo"})
		}),
		"fork":     withParsed(func(revision int64) { newest().ForkRevision = revision }),
		"began":    withParsed(func(unix int64) { newest().BeganUnix = unix }),
		"of":       func(cluster string) { newest().Cluster = cluster }, // namespace/name
		"exclude":  s.excludeTimelines,                                  // the whole list
		"fails":    &st.failure,                                         // the Job's message; a failed Job is retried when this changes
		"slow":     &st.isSlow,
		"denies":   func() { st.failure, st.isDenied = "access denied", true },
		"writes":   &st.successorWrites,
		"unsigned": func() { s.desired.StoreDemandsSignature = false },
		"unproven": withParsed(func(id etcd.ClusterID) { st.unproven = memberapi.Successor{Timeline: id, Cluster: "other/demo"} }),
		"answers":  func() { st.failure, st.isSlow, st.isDenied = "", false, false },
	}
}

func (s *Story) excludeTimelines(ids string) (err error) {
	s.desired.ExcludedTimelines = list.Map(splitCommas(ids), func(text string) (id etcd.ClusterID) {
		err = errors.Join(err, assignValue(&id, text))
		return id
	})
	return err
}

func (s *Story) witnessScope(q state.StoreQuestion) string {
	return fmt.Sprint(q, s.desired.ExcludedTimelines)
}

// overlayStore adds the state of the Job, as package observe does. It must come last, because the question depends on the rest.
func (s *Story) overlayStore(o *state.Observation) {
	st, check := &s.store, &o.StoreCheck
	*check = state.StoreCheck{HasJob: st.job != nil}
	for _, m := range o.MembersOfTimeline() {
		m.Agent.Volume.LastStop.WrittenUnix = st.writtenUnix
	}
	question := state.NewCluster(s.Desired(), *o).StoreQuestion()

	switch {
	case question == nil:
	case st.job == nil || st.job.scope != s.witnessScope(*question):
		check.IsDue = true
	case st.job.failure != "":
		check.IsDue = st.job.failure != st.failure
		check.Problem = &state.Problem{
			Reason: reason.Unreachable, Message: `EtcdBackupStore "main" has not answered: ` + st.job.failure, Advice: []advice.Advice{advice.CheckStoreNetwork},
		}
		if st.isDenied {
			check.IsDenied, check.Problem.Reason, check.Problem.Advice = true, reason.AccessDenied, []advice.Advice{advice.GrantStoreAccess}
		}
	case !st.isSlow:
		check.Answer = &state.StoreAnswer{Revision: st.revision, SuccessorWrites: st.successorWrites, Unproven: st.unproven}
		for _, successor := range st.successors {
			if !slices.Contains(s.desired.ExcludedTimelines, successor.Timeline) {
				check.Answer.Successor = successor
			}
		}
	}

	if problem := decision.DescribeRejectedQuestion(o); problem != nil {
		check.Problem = problem
	}
}

func (s *Story) applyToStore(a action.Action) {
	switch a := a.(type) {
	case action.AskStore:
		s.store.job = &witnessJob{s.witnessScope(a.Question), s.store.failure}
	case action.DeleteWitnessJob:
		s.store.job = nil
	}
}
