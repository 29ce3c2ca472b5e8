package lifecycle

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/plugintest"
	"github.com/quorate/quorate/internal/plugin/session"
)

// fakeRollout plays the operator during a supervised change, which needs the queued approvals in order.
type fakeRollout struct {
	client.Client
	queue []string
	// finalReason is the reason of the Ready condition once the queue is empty.
	finalReason reason.Reason
	// message replaces every condition message, unless it is empty.
	message string
	// readsSinceApproval drives a restart: the first read is stale, the second shows the restart, and the third its end.
	readsSinceApproval int
}

func (f *fakeRollout) Get(ctx context.Context, key client.ObjectKey, o client.Object, options ...client.GetOption) error {
	if err := f.Client.Get(ctx, key, o, options...); err != nil {
		return err
	}
	if len(f.queue) > 0 && o.GetAnnotations()[v1alpha1.AnnotationApprove] == f.queue[0] {
		if f.readsSinceApproval++; f.readsSinceApproval == 3 {
			f.queue, f.readsSinceApproval = f.queue[1:], 0
		}
	}
	f.setStatus(o.(*v1alpha1.EtcdCluster))
	return nil
}

func (f *fakeRollout) setStatus(c *v1alpha1.EtcdCluster) {
	c.Status = v1alpha1.EtcdClusterStatus{}
	addCondition := func(conditionType string, status metav1.ConditionStatus, r reason.Reason, message string) {
		c.Status.Conditions = append(c.Status.Conditions, plugintest.NewCondition(conditionType, status, string(r), cmp.Or(f.message, message)))
	}
	switch {
	case len(f.queue) == 0:
		addCondition(v1alpha1.ConditionReady, metav1.ConditionTrue, f.finalReason, "All voters are healthy.")
	case f.readsSinceApproval == 2:
		addCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, reason.RollingOut, "A member is restarting.")
	default:
		member, change, _ := strings.Cut(f.queue[0], "@")
		c.Status.PendingApproval = &v1alpha1.PendingApproval{Member: member, Change: change, Value: f.queue[0]}
		message := fmt.Sprintf("%s must restart. To approve, annotate the EtcdCluster with %s=%s.", member, v1alpha1.AnnotationApprove, f.queue[0])
		addCondition(v1alpha1.ConditionReady, metav1.ConditionFalse, reason.AwaitingApproval, message)
		addCondition(v1alpha1.ConditionStalled, metav1.ConditionTrue, reason.AwaitingApproval, message)
	}
}

// TestApprove verifies which restarts are approved, that the command waits for each of them, and which command it
// suggests next. The results must be the same if every condition message is "x".
func TestApprove(t *testing.T) {
	const (
		follower  = "one-1@eed986a3-052e4704913c68ea"
		leader    = "one-0@eed986a3-052e4704913c68ea"
		nextStage = "one-1@eed986a3-7b1f0c55d2a94e03"
	)
	for name, test := range map[string]struct {
		queue         []string
		all, dryRun   bool
		rotateCA      string
		finalReason   reason.Reason
		wantApprovals int
		wantSuffix    string
	}{
		"dry run":    {queue: []string{leader}, dryRun: true, wantSuffix: "Nothing was approved (dry run)."},
		"one of two": {queue: []string{follower, leader}, wantApprovals: 1, wantSuffix: "restart of one-0: kubectl quorate approve one"},
		"all of an update": {
			queue: []string{"one-1@eed986a3", "one-0@eed986a3"}, all: true,
			wantApprovals: 2, wantSuffix: "No restart is waiting for approval now.",
		},
		"all stops at the next stage": {
			queue: []string{follower, leader, nextStage}, all: true,
			wantApprovals: 2, wantSuffix: "CA rotation stage. To approve it: kubectl quorate approve one --all",
		},
		"requested rotation in its grace period": {
			queue: []string{leader}, all: true, rotateCA: "once",
			wantApprovals: 1, wantSuffix: "If its next stage waits for approval: kubectl quorate approve one --all",
		},
		"automatic rotation continues": {
			queue: []string{leader}, finalReason: reason.RotatingCertificateAuthorities,
			wantApprovals: 1, wantSuffix: "If its next stage waits for approval: kubectl quorate approve one",
		},
	} {
		for _, message := range []string{"", "x"} {
			t.Run(name+"/"+cmp.Or(message, "full messages"), func(t *testing.T) {
				t.Parallel()
				c := plugintest.NewCluster("")
				c.Name, c.Annotations = "one", map[string]string{v1alpha1.AnnotationRotateCA: test.rotateCA}
				sess := plugintest.NewSession(t, nil, c)
				writes := plugintest.RecordWrites(sess)
				rollout := &fakeRollout{Client: sess.Client, queue: test.queue, finalReason: cmp.Or(test.finalReason, reason.Steady), message: message}
				sess.Client = rollout
				rollout.setStatus(c)

				plugintest.RequireExitCode(t, approve(t.Context(), sess, c, session.WaitOptions{Wait: true, Timeout: 30 * time.Second}, test.all, test.dryRun), exit.OK)
				var wantWrites []string
				for _, value := range test.queue[:test.wantApprovals] {
					wantWrites = append(wantWrites, fmt.Sprintf(`patch {"metadata":{"annotations":{%q:%q}}}`, v1alpha1.AnnotationApprove, value))
				}
				if !slices.Equal(*writes, wantWrites) {
					t.Errorf("got writes %q, want %q", *writes, wantWrites)
				}
				if want := test.queue[test.wantApprovals:]; !slices.Equal(rollout.queue, want) {
					t.Errorf("the command returned with unfinished restarts %q, want %q", rollout.queue, want)
				}
				if _, afterApproval, _ := strings.Cut(fmt.Sprint(sess.Out), "Approved: "); strings.Contains(afterApproval, "approve="+test.queue[0]) {
					t.Errorf("the output asks again for the approval that was given:\n%s", sess.Out)
				}
				if printed := fmt.Sprint(sess.Out); !strings.HasSuffix(printed, test.wantSuffix+"\n") {
					t.Errorf("the output does not end with %q:\n%s", test.wantSuffix, printed)
				}
			})
		}
	}
}

// TestApproveAllDuringARestart verifies that --all waits for the next approval if none is pending yet.
func TestApproveAllDuringARestart(t *testing.T) {
	t.Parallel()
	c := plugintest.NewCluster("")
	c.Spec.Update.Mode, c.Annotations = v1alpha1.UpdateSupervised, map[string]string{v1alpha1.AnnotationApprove: "demo-1@eed986a3"}
	sess := plugintest.NewSession(t, nil, c)
	rollout := &fakeRollout{Client: sess.Client, queue: []string{"demo-1@eed986a3", "demo-0@eed986a3"}, finalReason: reason.Steady, readsSinceApproval: 2}
	sess.Client = rollout
	rollout.setStatus(c)
	plugintest.RequireExitCode(t, approve(t.Context(), sess, c, session.WaitOptions{Wait: true, Timeout: 30 * time.Second}, true, false), exit.OK)
	if len(rollout.queue) > 0 {
		t.Errorf("%q was not approved", rollout.queue)
	}
}
