//go:build e2e

package e2e

import (
	"strings"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/promise"
)

// bootstrapActs are the acts of a bootstrap, in their order.
var bootstrapActs = []string{"AcquireOwnership", "IssueCertificates", "Apply", "BeginBootstrap", "AuthorizeVolumes", "RecordFormed", "MarkVolumes", "ConfirmFormed"}

// TestOperatorKilled: the operator dies before and after each act of a bootstrap.
// Whoever comes next brings the same bootstrap to its end: one cluster.
func TestOperatorKilled(t *testing.T) {
	t.Parallel()
	for _, act := range bootstrapActs {
		for _, moment := range []string{"before", "after"} {
			t.Run(moment+" "+act, func(t *testing.T) {
				t.Parallel()
				killedAt(t, moment+":"+act)
			})
		}
	}
}

func killedAt(t *testing.T, point string) {
	s := newSpace(t)
	op := s.operator(diesAt(point))
	c := s.etcd("demo", 3, operatedBy(op.identity()))
	op.awaitDeath()
	then := c.object()
	died := then.Status.Intent
	act := strings.SplitN(point, ":", 2)[1]
	if strings.HasPrefix(point, "after:") && (died == nil || died.Action != act) {
		t.Errorf("the operator died %s, and the intent on record is %+v", point, died)
	}
	op.heal()
	done := c.waitReady()
	if then.Status.ClusterID != "" && then.Status.ClusterID != done.Status.ClusterID {
		promise.Broken(t, "the cluster is %s, it was formed as %s", done.Status.ClusterID, then.Status.ClusterID)
	}
	c.sameBootstrap(then.Status.Bootstrap, done.Status.Bootstrap)
	c.oneCluster()
}

// sameBootstrap checks that a grant once given was the one that was used.
func (c *cluster) sameBootstrap(then, now *v1alpha1.BootstrapRecord) {
	c.t.Helper()
	if then != nil && now != nil && then.Token != now.Token {
		promise.Broken(c.t, "the token is %s, %s was granted", now.Token, then.Token)
	}
}
