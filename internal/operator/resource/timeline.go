package resource

import (
	"encoding/json"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/timeline"
)

// CurrentTimeline returns the timeline of the cluster in status.clusterID, or false if the status lacks it.
func CurrentTimeline(c *v1alpha1.EtcdCluster) (timeline.Record, bool) {
	if t := c.Status.Timeline; t != nil && t.ID == c.Status.ClusterID {
		return TimelineFromAPI(t), true
	}
	return timeline.Record{}, false
}

// TimelineFromAPI converts a timeline in a status. It returns the zero record for nil or a malformed ID.
func TimelineFromAPI(t *v1alpha1.Timeline) timeline.Record { return convertByJSON[timeline.Record](t) }

// TimelineToAPI is the inverse of TimelineFromAPI.
func TimelineToAPI(r timeline.Record) *v1alpha1.Timeline { return convertByJSON[*v1alpha1.Timeline](r) }

// OriginFromAPI converts the origin of a recorded bootstrap. It returns the zero origin for a malformed ID.
func OriginFromAPI(o v1alpha1.TimelineOrigin) timeline.Origin {
	return convertByJSON[timeline.Origin](o)
}

// OriginToAPI is the inverse of OriginFromAPI.
func OriginToAPI(o timeline.Origin) v1alpha1.TimelineOrigin {
	return convertByJSON[v1alpha1.TimelineOrigin](o)
}

// convertByJSON converts between types with the same JSON form. The API module cannot import package timeline.
func convertByJSON[T any](from any) T {
	var to, zero T
	if text, err := json.Marshal(from); err != nil || json.Unmarshal(text, &to) != nil {
		return zero
	}
	return to
}
