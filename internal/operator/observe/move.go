package observe

import (
	"context"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/names"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// desiredMove extracts the inputs of a move from the spec and the annotations.
func desiredMove(c *v1alpha1.EtcdCluster) state.Move {
	move := state.Move{
		SourceStopped: bounds.Truncate(c.Annotations[v1alpha1.AnnotationSourceStopped], 40),
		TargetStopped: bounds.Truncate(c.Annotations[v1alpha1.AnnotationTargetStopped], 40),
	}
	move.Namespace, move.Arguments = parseMoveCommand(c.Annotations[v1alpha1.AnnotationMoveCommand])
	if from := resource.MoveSource(c); from != nil {
		move.Fence = etcd.FenceOf(string(c.UID))
		for _, id := range from.Replaces {
			move.Replaces = append(move.Replaces, parseClusterID(id))
		}
	}
	return move
}

// importFlags are the flags that a printed import command may have. Each takes a value. Others could make the user's plugin
// run another image, or send credentials elsewhere.
var importFlags = []string{
	"--into", "-f", "--external", "--from", "--endpoints", "--pause-limit", "--labels", "--annotations", "--run-as-user",
	"--etcd-user", "--etcd-password-secret", "--tls-secret", "--context",
}

// parseMoveCommand returns the namespace and the other arguments of the annotation AnnotationMoveCommand, which anybody who may edit
// the EtcdCluster can change. A value that is no plain word becomes a placeholder.
func parseMoveCommand(annotation string) (namespace string, arguments []string) {
	const maxCommandLength = 500
	rest, isImport := strings.CutPrefix(bounds.Truncate(annotation, maxCommandLength), "kubectl quorate import ")
	for words := strings.Fields(rest); isImport && len(words) > 0; words = words[1:] {
		if !strings.HasPrefix(words[0], "-") {
			if len(arguments) == 0 && advice.IsPlainWord(words[0]) {
				arguments = append(arguments, words[0])
			}
			continue
		}
		flag, value, hasValue := strings.Cut(words[0], "=")
		if !hasValue && len(words) > 1 {
			value, words = words[1], words[1:]
		}
		if !advice.IsPlainWord(value) {
			value = "VALUE"
		}
		if flag == "-n" || flag == "--namespace" {
			namespace = value
		} else if slices.Contains(importFlags, flag) {
			arguments = append(arguments, flag, value)
		}
	}
	return namespace, arguments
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
