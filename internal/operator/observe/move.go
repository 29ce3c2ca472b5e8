package observe

import (
	"context"
	"regexp"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/movedto"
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
	if target, ok := movedto.Read(c); ok {
		move.Target = state.MoveTarget{Description: target.String(), Reference: target.Namespace + "/" + target.Name, IsOpen: target.Open}
	}
	if from := resource.MoveSource(c); from != nil {
		move.Fence = etcd.FenceOf(string(c.UID))
		for _, id := range from.Replaces {
			move.Replaces = append(move.Replaces, parseClusterID(id))
		}
	}
	return move
}

// importFlags and importListFlags are the flags that a printed import command may have. Each takes a value. Others could make the user's plugin
// run another image, or send credentials elsewhere. A list becomes a repeated flag, because a plain word has no comma.
var (
	importFlags = []string{
		"--into", "-f", "--external", "--from", "--pause-limit", "--run-as-user", "--etcd-user", "--etcd-password-secret", "--tls-secret", "--context",
	}
	importListFlags = []string{"--endpoints", "--labels", "--annotations"}
)

// parseMoveCommand returns the namespace and the other arguments of the annotation AnnotationMoveCommand, which anybody who may edit
// the EtcdCluster can change. A value that is no plain word becomes a placeholder.
func parseMoveCommand(annotation string) (namespace string, arguments []string) {
	const maxCommandLength = 1000
	if len(annotation) > maxCommandLength { // A truncated value would look valid.
		return "", []string{"FLAGS"}
	}
	var operands []string
	for words := shellWordPattern.FindAllString(annotation, -1); len(words) > 0; words = words[1:] {
		flag, value, hasValue := strings.Cut(words[0], "=")
		if !strings.HasPrefix(flag, "-") {
			operands = append(operands, words[0])
			continue
		}
		if !hasValue && len(words) > 1 && (words[1] == "-" || !strings.HasPrefix(words[1], "-")) {
			value, words = words[1], words[1:]
		}
		switch {
		case flag == "-n" || flag == "--namespace":
			namespace = toPlainWord(value)
		case slices.Contains(importListFlags, flag):
			for item := range strings.SplitSeq(value, ",") {
				arguments = append(arguments, flag, toPlainWord(item))
			}
		case slices.Contains(importFlags, flag):
			arguments = append(arguments, flag, toPlainWord(value))
		}
	}
	switch {
	case len(operands) < 3 || strings.Join(operands[:3], " ") != "kubectl quorate import":
		return "", nil
	case len(operands) > 3 && advice.IsPlainWord(operands[3]): // the StatefulSet
		arguments = slices.Insert(arguments, 0, operands[3])
	}
	return namespace, arguments
}

// shellWordPattern matches a word with the single quotes that the plugin writes.
var shellWordPattern = regexp.MustCompile(`(?:'[^']*'|\\.|\S)+`)

func toPlainWord(value string) string {
	if !advice.IsPlainWord(value) {
		return "VALUE"
	}
	return value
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
