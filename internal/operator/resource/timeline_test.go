package resource_test

import (
	"math"
	"reflect"
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/timeline"
	"github.com/quorate/quorate/internal/operator/resource"
)

// TestTimelineInStatus verifies that the status keeps every field of a record, and that only the current one reaches a backup.
func TestTimelineInStatus(t *testing.T) {
	origin := timeline.Origin{
		Parent: new(timeline.Origin{}.Begin(math.MaxUint64, 0)), Replaces: []etcd.ClusterID{0xb}, MinRevision: 1<<60 + 1,
		Request: timeline.Request{Kind: "EtcdRestore", Name: "back", UID: "u"},
	}
	if got := resource.OriginFromAPI(resource.OriginToAPI(origin)); !reflect.DeepEqual(got, origin) {
		t.Errorf("got %+v, want %+v", got, origin)
	}
	origin.FromSurvivor = true
	record, c := origin.Begin(0xc, 7), defaultInputs().Cluster
	for id, want := range map[string]bool{"c": true, "d": false} {
		c.Status.ClusterID, c.Status.Timeline = id, resource.TimelineToAPI(record)
		if r := backuppod.RequestOf(resource.SaveJob(&v1alpha1.EtcdBackup{}, c, resource.JobInputs{})); reflect.DeepEqual(r.Timeline, record) != want {
			t.Errorf("the backup of cluster %s has the request %s", id, r.Encode())
		}
	}
}
