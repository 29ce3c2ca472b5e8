package lifecycle

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/units"
	"github.com/quorate/quorate/internal/plugin/etcdcluster"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/session"
)

// newRequestCommand adds arguments, flags and behavior to a command that requests an operation.
func newRequestCommand(sess *session.Session, operation v1alpha1.Operation, cmd *cobra.Command) *cobra.Command {
	var w session.WaitOptions
	w.AddFlags(cmd.Flags())
	cmd.Args, cmd.ValidArgsFunction = session.MaxArgs(2), sess.CompleteWith(sess.ClusterThenMemberNames)
	cmd.RunE = sess.RunEWithCluster(func(ctx context.Context, c *v1alpha1.EtcdCluster, args []string) (err error) {
		if err := etcdcluster.CheckActive(c); err != nil {
			return err
		}
		var member string
		if len(args) == 2 {
			if member, err = parseMemberName(c, args[1]); err != nil {
				return err
			}
		}
		return sendRequest(ctx, sess, c, w, v1alpha1.FormatRequest(operation, member, time.Now()))
	})
	return cmd
}

// sendRequest sets the annotation, and waits for the operator's answer. A stalled cluster does not end the wait,
// because the operator decides what can work, and ends every request itself.
func sendRequest(ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster, w session.WaitOptions, value string) error {
	cancel := fmt.Sprintf("kubectl annotate etcdcluster.etcd.quorate.dev %s %s-", c.Name, v1alpha1.AnnotationRequest)
	if r := c.Status.Request; r != nil && r.Phase == v1alpha1.RequestRunning && r.Value == c.Annotations[v1alpha1.AnnotationRequest] {
		return exit.Errorf(exit.Stalled, "the request %s is still running. Wait for it, or cancel it with `%s`", r.Value, cancel)
	}
	sess.PrintTarget()
	if err := sess.PatchCluster(ctx, c, func() { metav1.SetMetaDataAnnotation(&c.ObjectMeta, v1alpha1.AnnotationRequest, value) }); err != nil {
		return err
	}
	start := time.Now()
	detachMessage := fmt.Sprintf("The request continues in the background, and status.request gets its result. To cancel it, run `%s`.", cancel)
	err := sess.WaitForObject(ctx, c, w, detachMessage, func(context.Context) (string, bool, error) {
		switch r := c.Status.Request; {
		case r != nil && r.Value == value && r.Phase == v1alpha1.RequestRunning:
			return etcdcluster.FormatCondition(c.Status.Conditions, c.Status.Diagnoses, v1alpha1.ConditionReady), false, nil
		case r != nil && r.Value == value:
			return "", true, nil
		case c.Annotations[v1alpha1.AnnotationRequest] != value:
			return "", false, exit.Errorf(exit.Failed, "another client has replaced or canceled the request. See status.request of %s", c.Name)
		default:
			return session.UnobservedHint(start), false, nil
		}
	})
	if err != nil || !w.Wait {
		return err
	}
	return printResult(sess, c.Status.Request)
}

// printResult prints what a request has achieved, and returns an error if it has failed.
func printResult(sess *session.Session, result *v1alpha1.RequestStatus) error {
	for _, d := range result.Defragmentations {
		if d.SizeAfterBytes > 0 {
			fmt.Fprintf(sess.Out, "Defragmented %s: %s -> %s.\n", d.Member, units.FormatBytes(d.SizeBeforeBytes), units.FormatBytes(d.SizeAfterBytes))
		}
	}
	if result.Phase != v1alpha1.RequestCompleted {
		return exit.Errorf(exit.Stalled, "the request failed. %s", result.Message)
	}
	if result.Leader != "" {
		fmt.Fprintf(sess.Out, "%s is the leader.\n", result.Leader)
	}
	return nil
}

// parseMemberName returns the member that an argument names.
func parseMemberName(c *v1alpha1.EtcdCluster, arg string) (string, error) {
	name, err := session.Pods.ParseName(arg)
	if err == nil && etcdcluster.FindMember(c, name) == nil {
		err = unknownMemberError(c, name)
	}
	return name, err
}
