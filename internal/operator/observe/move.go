package observe

import (
	"context"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/names"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// desiredMove extracts the inputs of a move from the spec and the annotations.
func desiredMove(c *v1alpha1.EtcdCluster) state.Move {
	const maxCommandLength = 500
	move := state.Move{
		SourceStopped: bounds.Truncate(c.Annotations[v1alpha1.AnnotationSourceStopped], 40),
		TargetStopped: bounds.Truncate(c.Annotations[v1alpha1.AnnotationTargetStopped], 40),
		Command:       bounds.Truncate(c.Annotations[v1alpha1.AnnotationMoveCommand], maxCommandLength),
	}
	if from := resource.MoveSource(c); from != nil {
		move.Fence = etcd.FenceOf(string(c.UID))
		for _, id := range from.Replaces {
			move.Replaces = append(move.Replaces, parseClusterID(id))
		}
	}
	return move
}

// observeMoveJob stores the state of the Job that copies spec.bootstrap.from in res. The agents report what it has copied.
func (o *Observer) observeMoveJob(ctx context.Context, c *v1alpha1.EtcdCluster, res *Result) error {
	name := resource.SendJobName(c)
	liveJob, job, err := o.ObserveJob(ctx, c, name)
	src := &state.BackupSource{Job: name, State: job.State, PodProblem: job.PodProblem, Failure: job.Failure.Text, Advice: job.Advice}
	res.Observation.BackupSource = src
	if liveJob == nil {
		return err
	}
	src.JobOutdated = job.LacksFormerImage || resource.IsSendJobOutdated(c, nil, liveJob, false)
	// The Job may wait for hours, and would notice a replaced volume only while the source is fenced.
	if send := backuppod.RequestOf(liveJob).Send; send != nil {
		for _, m := range res.Observation.Members {
			id, isTarget := send.Volumes[names.PodHost(c.Namespace, c.Name, etcd.PodName(m.Name))]
			src.JobOutdated = src.JobOutdated || isTarget && m.Agent != nil && m.Agent.Volume.ID != id
		}
	}
	return nil
}
