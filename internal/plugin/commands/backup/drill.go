package backup

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/session"
)

// NewDrillCommand returns the command `kubectl quorate drill`.
func NewDrillCommand(sess *session.Session) *cobra.Command {
	var scheduleName string
	var w session.WaitOptions
	cmd := &cobra.Command{
		Use:   "drill [NAME]",
		Short: "Prove now that the newest backup can be restored",
		Long: `Restore the newest backup of a cluster into a temporary cluster, compare the keys, and delete that cluster. This runs
the drill of the cluster's EtcdBackupSchedule at once, with the settings in its spec.drill. The cluster is not changed.
For an etcd that Quorate does not run, NAME is external.SECRETNAME.

The exit code is 3 if the drill fails or cannot begin.`,
		Example: `  kubectl quorate drill demo
  kubectl quorate drill demo --schedule demo-nightly`,
		Args:              session.MaxArgs(1),
		ValidArgsFunction: sess.CompleteWith(sess.ClusterNames),
		RunE: sess.RunE(func(ctx context.Context, args []string) error {
			c, err := sess.GetSource(ctx, args)
			if err != nil {
				return err
			}
			list := &v1alpha1.EtcdBackupScheduleList{}
			if err := sess.List(ctx, list, client.InNamespace(c.Namespace)); err != nil {
				return err
			}
			s, err := chooseDrillSchedule(list.Items, c.Name, scheduleName)
			if err != nil {
				return err
			}
			return requestDrill(ctx, sess, s, w)
		}),
	}
	cmd.Flags().StringVar(&scheduleName, "schedule", "", "name of the EtcdBackupSchedule; defaults to the cluster's only one with spec.drill")
	w.AddFlags(cmd.Flags())
	return cmd
}

// chooseDrillSchedule returns the named schedule of a source, else its only one with drills, else its only one. The operator says what that lacks.
func chooseDrillSchedule(all []v1alpha1.EtcdBackupSchedule, source, name string) (*v1alpha1.EtcdBackupSchedule, error) {
	var own, withDrill []*v1alpha1.EtcdBackupSchedule
	var choices []string
	for i := range all {
		if s := &all[i]; s.Spec.SourceName() == source {
			own, choices = append(own, s), append(choices, s.Name)
			if s.Spec.Drill != nil {
				withDrill = append(withDrill, s)
			}
		}
	}

	switch named := slices.Index(choices, name); {
	case len(own) == 0:
		return nil, exit.Errorf(exit.Stalled, "%s has no EtcdBackupSchedule, which a drill needs. See %s", source, output.DocsURL("backup.md#drills"))
	case named >= 0:
		return own[named], nil
	case name == "" && len(withDrill) == 1:
		return withDrill[0], nil
	case name == "" && len(own) == 1:
		return own[0], nil
	default:
		return nil, exit.UsageErrorf("choose a schedule of %s with --schedule: %s", source, strings.Join(choices, ", "))
	}
}

// requestDrill sets the annotation, and waits for the result.
func requestDrill(ctx context.Context, sess *session.Session, s *v1alpha1.EtcdBackupSchedule, w session.WaitOptions) error {
	start, before := time.Now(), s.DeepCopy()
	value := v1alpha1.FormatRequest(v1alpha1.OperationDrill, "", start)
	metav1.SetMetaDataAnnotation(&s.ObjectMeta, v1alpha1.AnnotationRequest, value)
	sess.PrintTarget()
	if err := sess.Patch(ctx, s, client.MergeFrom(before), client.FieldOwner("kubectl-quorate")); err != nil {
		return err
	}

	detachMessage := fmt.Sprintf("The drill continues in the background, and status.request of EtcdBackupSchedule %s gets its result.", s.Name)
	err := sess.WaitForObject(ctx, s, w.NeverSilent(), detachMessage, func(context.Context) (string, bool, error) {
		r := s.Status.Request
		switch isAnswered := r != nil && r.Value == value; {
		case isAnswered && r.Phase != v1alpha1.RequestRunning:
			return "", true, nil
		case s.Annotations[v1alpha1.AnnotationRequest] != value:
			return "", false, exit.Errorf(exit.Failed, "another client has replaced or canceled the request. See status.request of EtcdBackupSchedule %s", s.Name)
		case isAnswered:
			return r.Message, false, nil
		default:
			return session.UnobservedHint(start), false, nil
		}
	})
	if err != nil || !w.Wait {
		return err
	}

	result := s.Status.Request
	if result.Phase != v1alpha1.RequestCompleted {
		return exit.Errorf(exit.Stalled, "the drill of EtcdBackupSchedule %s did not succeed. %s", s.Name, result.Message)
	}
	sess.PrintLinef(sess.Out, "%s", result.Message)
	return nil
}
