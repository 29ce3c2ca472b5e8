package backup

import (
	"testing"
	"testing/synctest"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/plugintest"
	"github.com/quorate/quorate/internal/plugin/session"
)

// answerPreviews plays an operator that gives each EtcdRestore this reason.
func answerPreviews(why reason.Reason) func(client.Client, client.Object) {
	return func(_ client.Client, o client.Object) {
		if r, ok := o.(*v1alpha1.EtcdRestore); ok && why != "" {
			r.Status = newRestore("", string(why), metav1.ConditionFalse).Status
		}
	}
}

// TestUnattendedRestore verifies that --yes prints the effect, that a preview without a result stops no script, and --keep-old-for.
func TestUnattendedRestore(t *testing.T) {
	for why, want := range map[reason.Reason]string{
		reason.DryRun: "Effect A message.", reason.DryRunBlocked: "Effect Unknown. A message.", "": "Effect Unknown. The operator has not answered",
	} {
		synctest.Test(t, func(t *testing.T) {
			c, options := newFormedCluster(), fromFirstBackup
			sess := plugintest.NewSession(t, answerPreviews(why), c)
			plugintest.Must(t, options.setKeepOldFor("1d"))

			plugintest.Must(t, restoreInPlace(t.Context(), sess, c, options, session.ConfirmOptions{Yes: true}, session.WaitOptions{}))
			plugintest.RequireOutput(t, sess, want)
			list := &v1alpha1.EtcdRestoreList{}
			if plugintest.CountObjects(t, sess, list) != 1 || list.Items[0].Spec.DryRun || list.Items[0].Spec.KeepOldFor.Duration != 24*time.Hour {
				t.Errorf("the EtcdRestores are %+v", list.Items)
			}
		})
	}
}

func TestKeepOldForRefusesMistakes(t *testing.T) {
	for _, text := range []string{"", "1", "-1h", "500ms", "366d", "a week"} {
		if (&restoreOptions{}).setKeepOldFor(text) == nil {
			t.Errorf("%q is accepted", text)
		}
	}
	options := restoreOptions{into: "copy", keepOldFor: &v1alpha1.Duration{}}
	plugintest.RequireExitCode(t, options.resolve(t.Context(), nil, nil), exit.Usage, "--keep-old-for")
}
