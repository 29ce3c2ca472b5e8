package status_test

import (
	"fmt"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/plan"
	"github.com/quorate/quorate/internal/operator/plan/sim"
	"github.com/quorate/quorate/internal/operator/status"
)

// TestMoveStatus follows the fields on which the plugin and the backups rely through a move, for its target and its source.
func TestMoveStatus(t *testing.T) {
	type step struct{ line, want string }
	for name, steps := range map[string][]step{
		"target": {
			{"move applied", "Preparing size=0 revision=0 fenced"},
			{"move rehearsed", "Rehearsed size=104857600 revision=0 fenced"},
			{"move job=Failed", "Preparing size=0 revision=0 fenced"},
			{"move copied job=Succeeded", "Fenced size=0 revision=1 fenced"},
			{"cluster hibernated", "Starting size=0 revision=0 fenced"},
			{"cluster hibernated=false", "Fenced size=0 revision=1 fenced"},
			{"move stopped", "Open size=0 revision=1 ready"},
		},
		"source": {{"", "ready"}, {"move away", "fenced"}, {"cluster hibernated", "fenced"}, {"cluster hibernated=false", "fenced"}, {"move away=false", "ready"}},
	} {
		story := sim.NewStory(3)
		for _, step := range steps {
			if err := story.ApplyLine(step.line); err != nil {
				t.Fatal(err)
			}
			if got := describeMove(runUntilIdle(story)); got != step.want {
				t.Errorf("%s after %q: got %q, want %q", name, step.line, got, step.want)
			}
		}
	}
}

func runUntilIdle(story *sim.Story) v1alpha1.EtcdClusterStatus {
	for {
		story.Settle()
		v := status.View{Desired: story.Desired(), Observation: story.Observe()}
		if v.Decision = plan.Next(v.Desired, v.Observation); v.Decision.Action == nil {
			return status.ForCluster(v, nil, metav1.Time{})
		}
		story.Do(v.Decision.Action)
	}
}

func describeMove(s v1alpha1.EtcdClusterStatus) (text string) {
	if m := s.Move; m != nil {
		text = fmt.Sprintf("%s size=%d revision=%d ", m.Phase, m.SizeBytes, m.Revision)
	}
	if (s.Move != nil) != (s.Record.Move.Fence != "") {
		text += fmt.Sprintf("record=%+v ", s.Record.Move)
	}
	if s.Record.Fence != "" {
		text += "fenced"
	}
	if meta.IsStatusConditionTrue(s.Conditions, v1alpha1.ConditionReady) {
		text += "ready"
	}
	return text
}
