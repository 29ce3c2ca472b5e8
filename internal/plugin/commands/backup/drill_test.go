package backup

import (
	"context"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/plugintest"
	"github.com/quorate/quorate/internal/plugin/session"
)

func newDrillSchedule(name, cluster string, drill *v1alpha1.BackupDrill) v1alpha1.EtcdBackupSchedule {
	s := v1alpha1.EtcdBackupSchedule{Spec: v1alpha1.EtcdBackupScheduleSpec{ClusterName: cluster, Drill: drill}}
	s.Name = name
	return s
}

func TestDrillChoosesSchedule(t *testing.T) {
	drill := &v1alpha1.BackupDrill{}
	all := []v1alpha1.EtcdBackupSchedule{
		newDrillSchedule("hourly", "demo", nil), newDrillSchedule("nightly", "demo", drill), newDrillSchedule("plain", "single", nil),
		newDrillSchedule("east", "twice", drill), newDrillSchedule("west", "twice", drill),
	}
	for _, test := range []struct {
		cluster, flag, want string
		code                int
	}{
		{"demo", "", "nightly", exit.OK}, {"demo", "hourly", "hourly", exit.OK}, {"single", "", "plain", exit.OK},
		{"twice", "", "east, west", exit.Usage}, {"demo", "east", "hourly, nightly", exit.Usage}, {"none", "", "no EtcdBackupSchedule", exit.Stalled},
	} {
		if s, err := chooseDrillSchedule(all, test.cluster, test.flag); test.code != exit.OK {
			plugintest.RequireExitCode(t, err, test.code, test.want)
		} else if err != nil || s.Name != test.want {
			t.Errorf("%+v: got %v, %v", test, s, err)
		}
	}
}

// TestDrillReportsItsOwnResult verifies the exit code, and that the result of an earlier request does not end the wait.
func TestDrillReportsItsOwnResult(t *testing.T) {
	for phase, code := range map[v1alpha1.RequestPhase]int{v1alpha1.RequestCompleted: exit.OK, v1alpha1.RequestFailed: exit.Stalled} {
		s := newDrillSchedule("nightly", "demo", &v1alpha1.BackupDrill{})
		sess := plugintest.NewSession(t, nil, &s)
		polls := 0
		sess.Client = interceptor.NewClient(sess.Client.(client.WithWatch), interceptor.Funcs{
			Get: func(ctx context.Context, api client.WithWatch, key client.ObjectKey, o client.Object, _ ...client.GetOption) error {
				err, value := api.Get(ctx, key, o), o.GetAnnotations()[v1alpha1.AnnotationRequest]
				if !v1alpha1.IsDrillRequest(value) {
					t.Errorf("the request is %q", value)
				}
				o.(*v1alpha1.EtcdBackupSchedule).Status.Request = []*v1alpha1.RequestStatus{
					{Value: "earlier", Phase: v1alpha1.RequestCompleted},
					{Value: value, Phase: v1alpha1.RequestRunning, Message: "It is being restored."},
					{Value: value, Phase: phase, Message: "The result."},
				}[polls]
				polls++
				return err
			},
		})

		err := requestDrill(t.Context(), sess, &s, session.WaitOptions{Wait: true, Interval: 1})
		plugintest.RequireExitCode(t, err, code)
		plugintest.RequireOutput(t, sess, "It is being restored.")
		t.Log(sess.Out, err)
	}
}
