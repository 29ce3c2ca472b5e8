package backup

import (
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	"golang.org/x/term"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/etcdcluster"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/session"
)

var (
	restoreSteps = []v1alpha1.RestoreStep{v1alpha1.RestoreStepChecking, v1alpha1.RestoreStepStopping, v1alpha1.RestoreStepRestoring, v1alpha1.RestoreStepStarting}
	stepTitles   = map[v1alpha1.RestoreSourceType][]string{
		v1alpha1.RestoreSourceBackup: {"Verifying the backup", "Stopping the members", "Copying the backup to new volumes", "Starting the members"},
		v1alpha1.RestoreSourceSurvivor: {
			"Checking which members are lost", "Stopping the members", "Starting the survivor", "Adding the other members; the cluster has a quorum again",
		},
	}
)

// slowStepDelay is how long a step may take before the operator's message explains it.
const slowStepDelay = 15 * time.Second

// waitForRestore prints one line for each step of the restore. A terminal also gets a progress bar.
func waitForRestore(ctx context.Context, sess *session.Session, w session.WaitOptions, r *v1alpha1.EtcdRestore) error {
	detachMessage := fmt.Sprintf("The restore continues in the background: kubectl get etcdrestore %s. "+
		"To roll it back before the cluster has formed: kubectl delete etcdrestore %s", r.Name, r.Name)
	bar := &output.Bar{Terminal: io.Discard}
	if file, ok := sess.Out.(*os.File); ok && term.IsTerminal(int(file.Fd())) {
		bar.Terminal, sess.Out = file, bar
		defer func() { bar.Erase(); sess.Out = file }()
	}
	start := time.Now()
	progress := &restoreProgress{sess: sess, bar: bar, stepStart: start}
	return sess.WaitForObject(ctx, r, w.NeverSilent(), detachMessage, func(context.Context) (string, bool, error) {
		if r.Status.ObservedGeneration < r.Generation {
			return session.UnobservedHint(start), false, nil
		}
		return progress.update(r, time.Now()), meta.IsStatusConditionTrue(r.Status.Conditions, v1alpha1.ConditionComplete), checkRestoreNotStalled(r, false)
	})
}

// restoreProgress shows the progress of one EtcdRestore.
type restoreProgress struct {
	sess         *session.Session
	bar          *output.Bar
	printedSteps int
	percent      int
	stepStart    time.Time
	// explanations counts the messages during the current step. Their interval doubles, so that a long step adds few lines.
	explanations int
	line         session.ProgressLine
}

// update prints the steps that have begun since the last call. It returns the progress of a running copy. At other times, it
// returns the operator's message if the restore is complete or the step is slow, and otherwise "".
func (p *restoreProgress) update(r *v1alpha1.EtcdRestore, now time.Time) string {
	complete := meta.IsStatusConditionTrue(r.Status.Conditions, v1alpha1.ConditionComplete)
	step, stepPercent := -1, 0
	if complete {
		step, stepPercent = len(restoreSteps)-1, 100
	} else if current := r.Status.Progress; current != nil {
		step, stepPercent = slices.Index(restoreSteps, current.Step), int(current.Percent)
	}
	for ; p.printedSteps <= step; p.printedSteps++ {
		title := stepTitles[r.Spec.Source][p.printedSteps]
		p.sess.PrintLinef(p.sess.Out, "%s  [%d/%d] %s", now.Format(time.TimeOnly), p.printedSteps+1, len(restoreSteps), title)
		p.stepStart, p.explanations = now, 0
	}
	p.percent = max(p.percent, (100*step+stepPercent)/len(restoreSteps))
	p.bar.Set(p.percent)
	if current := r.Status.Progress; current != nil && (current.TotalBytes > 0 && current.Percent < 100 || current.Activity != "") {
		return p.line.Format("", &current.Progress)
	}
	if !complete && now.Sub(p.stepStart) < slowStepDelay<<p.explanations {
		return ""
	}
	p.explanations++
	return etcdcluster.FormatCondition(r.Status.Conditions, r.Status.Diagnoses, v1alpha1.ConditionComplete)
}
