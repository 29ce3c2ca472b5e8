package catalog

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/plugin/plugintest"
)

// TestListKeepsRunningTimeline verifies that the command offers to exclude a cluster's own timeline only if that does not run.
func TestListKeepsRunningTimeline(t *testing.T) {
	for running, wantExclude := range map[string]bool{"b2": false, "": true} {
		c := plugintest.NewCluster("")
		c.Spec.StoreName, c.Spec.Bootstrap = "main", &v1alpha1.Bootstrap{Restore: &v1alpha1.BackupSelector{ClusterNamespace: "former"}}
		c.Status.ClusterID = running
		sess, _ := newSession(t, backupformat.Result{Check: backupformat.CheckResult{Recovery: &backupformat.Recovery{
			Problem: `clusterNamespace bypasses b2. Adding exclude: ["b2"] gives up its writes`, Reason: backupformat.CompetingTimelines,
			Advice: []string{advice.SelectOwnNewest.Name, advice.ExcludeFromRestore.Name}, Choice: &backupformat.Choice{Exclude: []string{"b2"}},
		}}}, c, plugintest.NewStore("main"))

		plugintest.Must(t, run(t.Context(), sess, options{timeout: time.Minute}))
		plugintest.RequireOutput(t, sess, "would stop", `"clusterNamespace":null`)
		if out := fmt.Sprint(sess.Out, sess.ErrOut); strings.Contains(out, "exclude") != wantExclude {
			t.Errorf("with the running timeline %q, the output is:\n%s", running, out)
		}
	}
}
