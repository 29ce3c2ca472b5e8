package observe

import (
	"strconv"
	"strings"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// newHibernationID returns the ID of a hibernation that begins with the cluster's present spec.
func newHibernationID(c *v1alpha1.EtcdCluster) string {
	return hibernationIDPrefix(c) + strconv.FormatInt(c.Generation, 10)
}

// hibernationIDPrefix has the first part of the UID.
func hibernationIDPrefix(c *v1alpha1.EtcdCluster) string {
	part, _, _ := strings.Cut(string(c.UID), "-")
	return part + "-"
}

// readHibernation returns status.hibernation. The restore of a namespace can copy that and the user's declaration from another
// object, which may have run on since. Its ID then does not count.
func readHibernation(c *v1alpha1.EtcdCluster) state.Hibernation {
	stored := c.Status.Hibernation
	if stored == nil {
		return state.Hibernation{}
	}

	h := state.Hibernation{
		ClusterID: parseClusterID(stored.ClusterID), Revision: stored.Revision,
		Archive: state.ArchiveEnd{IsComplete: stored.Archive == v1alpha1.ArchiveComplete, Revision: stored.ArchivedRevision, Message: stored.Message},
	}
	if !strings.HasPrefix(stored.ID, hibernationIDPrefix(c)) {
		return h
	}

	h.ID, h.HasEnded, h.HasServed = stored.ID, stored.Ended, stored.Served
	for _, v := range stored.UncheckedVolumes {
		h.UncheckedVolumes = append(h.UncheckedVolumes, state.MemberVolume{Member: etcd.MemberName(v.Member), Volume: v.Volume})
	}
	return h
}
