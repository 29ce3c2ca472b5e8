package lifecycle

import (
	"context"
	"fmt"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/etcdcluster"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/session"
)

// requestRestart sets spec.update.restartAfter to a new value, and returns that.
func requestRestart(ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster) (metav1.Time, error) {
	after := metav1.NewTime(time.Now().Truncate(time.Second))
	for c.Status.Record.Restart.Has(v1alpha1.NewRestartRequest(after)) { // A known value would restart nothing.
		after.Time = after.Add(time.Second)
	}
	return after, sess.PatchCluster(ctx, c, func() { c.Spec.Update.RestartAfter = &after })
}

// restartCluster requests a rollout with spec.update.restartAfter, and shows its progress.
func restartCluster(ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster, w session.WaitOptions) error {
	after, err := requestRestart(ctx, sess, c)
	if err != nil {
		return err
	}
	request := v1alpha1.NewRestartRequest(after)
	fmt.Fprintf(sess.Out, "Requested a restart: %s is %s.\n", request.Source, request.Value)
	approve := fmt.Sprintf("To approve all of them, run `kubectl quorate approve %s --all`", c.Name)
	detachMessage := "The restart continues in the background."
	if c.Spec.Update.Mode == v1alpha1.UpdateSupervised {
		detachMessage = "The restart of each member waits for approval. " + approve + "."
	}
	err = sess.WaitForCluster(ctx, w, c, detachMessage, func(c *v1alpha1.EtcdCluster) (bool, error) {
		switch isRecorded := c.Status.Record.Restart.Has(request); {
		case !isRecorded && !after.Equal(c.Spec.Update.RestartAfter):
			return false, exit.Errorf(exit.Failed, "another client changed %s before the operator saw it. "+
				"If GitOps manages the field, change it there, or run `kubectl rollout restart statefulset %s`", request.Source, c.Name)
		case c.Spec.Paused:
			return false, exit.Errorf(exit.Stalled, "%s was paused. The restart continues after `%s`", c.Name, etcdcluster.UnpauseCommand(c))
		case c.Spec.Hibernated:
			return false, etcdcluster.CheckActive(c)
		case c.Status.PendingApproval != nil:
			return false, exit.Errorf(exit.Stalled, "spec.update.mode is Supervised, so the restart of each member waits for approval. %s", approve)
		case isRecorded && etcdcluster.IsReady(c):
			return true, nil
		}
		if err := etcdcluster.CheckNotStalled(c); err != nil {
			return false, fmt.Errorf("%w\nThe request stays, so do not repeat it. Members that have not restarted yet follow when this is resolved", err)
		}
		return false, nil
	})
	if err == nil && w.Wait {
		fmt.Fprintln(sess.Out, "Done: all members have restarted.")
	}
	return err
}
