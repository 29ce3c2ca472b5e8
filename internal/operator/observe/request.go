package observe

import (
	"time"

	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// maxRequestBytes is the limit of status.request.value.
const maxRequestBytes = 253

// observeRequest reads the annotation etcd.quorate.dev/request and status.request.
func (res *Result) observeRequest(c *v1alpha1.EtcdCluster, now time.Time) {
	if value := bounds.Truncate(c.Annotations[v1alpha1.AnnotationRequest], maxRequestBytes); value != "" {
		operation, member, requestTime := v1alpha1.ParseRequest(value)
		res.Desired.Request = state.Request{
			Value: value, Operation: state.Operation(operation), Member: etcd.MemberName(member), AgeSeconds: now.Sub(requestTime).Seconds(),
		}
	}
	status := c.Status.Request
	if status == nil {
		return
	}
	record := state.RequestRecord{
		Value: status.Value, Phase: state.RequestPhase(status.Phase), Leader: etcd.MemberName(status.Leader),
		IdleSeconds: now.Sub(status.LastUpdateTime.Time).Seconds(),
	}
	for _, d := range status.Defragmentations {
		record.Defragmentations = append(record.Defragmentations, state.RequestedDefragmentation{
			Member: etcd.MemberName(d.Member), Number: int(d.Number), SizeBeforeBytes: d.SizeBeforeBytes, SizeAfterBytes: d.SizeAfterBytes,
		})
	}
	res.Observation.Record.Request = record
}

// observeRestartRequests returns the number of the last requested restart. That includes an unrecorded request, so
// that the cluster is never Ready for the generation that made it.
func (res *Result) observeRestartRequests(c *v1alpha1.EtcdCluster, live resource.LiveState) int64 {
	live.StatefulSet = res.statefulSet // The requests in an orphan must not look new after its adoption.
	record, newSource := resource.NextRestartRecord(c, live)
	res.RestartRecord = record
	if record == nil {
		return 0
	}
	res.Observation.RestartRequests = state.RestartRequests{Unrecorded: !equality.Semantic.DeepEqual(record, c.Status.Record.Restart), NewSource: newSource}
	return record.Number
}
