//go:build e2e

package e2e

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/promise"
	"github.com/quorate/quorate/test/tier"
)

// bootstrapActions lists the actions of a bootstrap in order.
var bootstrapActions = []string{
	"AcquireOwnership", "IssueCertificates", "Apply", "BeginBootstrap", "AuthorizeVolumes", "RecordFormed", "MarkVolumes", "ConfirmFormed",
}

// TestOperatorKilled verifies that the operator can crash before or after each action of a bootstrap. The next
// operator process completes the same bootstrap, and exactly one cluster forms.
func TestOperatorKilled(t *testing.T) {
	tier.Declare(t, 325*tier.Seconds, tier.FaultyOperator)
	t.Parallel()
	for _, action := range bootstrapActions {
		for _, moment := range []string{"before", "after"} {
			t.Run(moment+" "+action, func(t *testing.T) {
				t.Parallel()
				testCrashAt(t, moment+":"+action)
			})
		}
	}
}

func testCrashAt(t *testing.T, point string) {
	ns := newNamespace(t)
	op := ns.installOperator(withCrashAt(point))
	c := ns.createCluster("demo", 3, withOperator(op.identity()))
	op.waitForCrash()
	before := c.object()
	intent := before.Status.Record.Intent
	action := strings.SplitN(point, ":", 2)[1]
	if strings.HasPrefix(point, "after:") && (intent == nil || intent.Action != action) {
		t.Errorf("the operator died %s, and the intent on record is %+v", point, intent)
	}
	op.restartWithoutCrash()
	after := c.waitForReady()
	if before.Status.ClusterID != "" && before.Status.ClusterID != after.Status.ClusterID {
		promise.Broken(t, "the cluster is %s, it was formed as %s", after.Status.ClusterID, before.Status.ClusterID)
	}
	c.assertSameBootstrap(before.Status.Record.Bootstrap, after.Status.Record.Bootstrap)
	c.assertSingleCluster()
}

// assertSameBootstrap checks that the bootstrap token did not change once it was recorded.
func (c *cluster) assertSameBootstrap(before, after *v1alpha1.BootstrapRecord) {
	c.t.Helper()
	if before != nil && after != nil && before.Token != after.Token {
		promise.Broken(c.t, "the token is %s, %s was granted", after.Token, before.Token)
	}
}
