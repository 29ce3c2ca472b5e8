package act

import (
	"context"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/operator/plan/action"
)

// maxRequestMessageBytes is the limit of status.request.message.
const maxRequestMessageBytes = 2048

// recordRestart writes status.record.restart.
func (a *Actor) recordRestart(ctx context.Context, s *Scope, step action.RecordRestart) error {
	return a.recordIntent(ctx, s, step, func(status *v1alpha1.EtcdClusterStatus) {
		status.Record.Restart, status.Record.Version = s.RestartRecord, step.Version
	})
}

// recordRequest writes status.request.
func (a *Actor) recordRequest(ctx context.Context, s *Scope, step action.RecordRequest) error {
	request := &v1alpha1.RequestStatus{
		Value: step.Record.Value, Phase: v1alpha1.RequestPhase(step.Record.Phase), Leader: string(step.Record.Leader),
		Message: bounds.Truncate(step.Message, maxRequestMessageBytes), LastUpdateTime: metav1.NewTime(a.Now()),
	}
	for _, d := range step.Record.Defragmentations {
		request.Defragmentations = append(request.Defragmentations, v1alpha1.MemberDefragmentation{
			Member: string(d.Member), Number: int64(d.Number), SizeBeforeBytes: d.SizeBeforeBytes, SizeAfterBytes: d.SizeAfterBytes,
		})
	}
	return a.recordIntent(ctx, s, step, func(status *v1alpha1.EtcdClusterStatus) { status.Request = request })
}
