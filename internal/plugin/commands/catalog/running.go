package catalog

import (
	"slices"
	"strings"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
)

// describeProblemFor returns why a recovery of a cluster would stop. The Job's own text is for a new cluster: if a field is left in
// spec.bootstrap after a recovery, it offers to exclude the timeline that is running.
func describeProblemFor(c *v1alpha1.EtcdCluster, r backupformat.Recovery) string {
	bypassesOwn := slices.Contains(r.Advice, advice.SelectOwnNewest.Name) || slices.Contains(r.Advice, advice.SelectOwnInstead.Name)
	givesUpRunning := r.Choice != nil && slices.Contains(r.Choice.Exclude, c.Status.ClusterID)
	if !bypassesOwn || !givesUpRunning {
		return r.Problem
	}

	m := message.New("spec.bootstrap.restore still selects other data than that of the running cluster", advice.SelectOwnNewest)
	return strings.TrimSuffix(m.In(advice.Scope{Namespace: c.Namespace, Cluster: c.Name}).String(), ".")
}
