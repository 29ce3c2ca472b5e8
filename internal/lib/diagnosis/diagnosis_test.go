package diagnosis

import (
	"reflect"
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/message"
)

// TestRoundTrip verifies that a reader gets the parts of a message back, also after a later status has kept the condition.
func TestRoundTrip(t *testing.T) {
	p := NewPrinter("shop", "demo", nil)
	text := p.Print(message.New("It is paused", advice.Resume, advice.Resume, advice.Advice{}).Note("It serves.").Warn("Beware"))
	if want := "Beware. It is paused. It serves. To let Quorate continue, set spec.paused to false. Run `kubectl -n shop patch "; !strings.HasPrefix(text, want) {
		t.Errorf("got %q, want it to begin with %q", text, want)
	}
	conditions := []metav1.Condition{{Type: "Ready", Message: text}, {Type: "Stalled", Message: text}, {Type: "Other", Message: p.Print(message.New("Fine"))}}
	diagnoses := p.Diagnoses(conditions)
	if kept := NewPrinter("shop", "demo", diagnoses).Diagnoses(conditions); len(diagnoses) != 1 || !reflect.DeepEqual(kept, diagnoses) {
		t.Errorf("got %+v, and then %+v", diagnoses, kept)
	}
	if m := Read(conditions, diagnoses, "Stalled"); m.String() != text || len(m.Advice) != 1 || m.Advice[0].Name != "Resume" {
		t.Errorf("got %+v", m)
	}
	conditions[0].Message = "Another operator wrote this."
	if m := Read(conditions, diagnoses, "Ready"); len(m.Advice) != 0 {
		t.Errorf("a new message has the old advice: %+v", m)
	}
}
