package act

import (
	"testing"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/operator/plan/action"
)

// TestNextIntent verifies that each intent has a new number, and that AllowStart does not hide what has stopped the members.
func TestNextIntent(t *testing.T) {
	rollback := &v1alpha1.Intent{Number: 7, Action: "LiftSupersession", Target: "demo-0"}
	for _, c := range []struct {
		last *v1alpha1.Intent
		step action.Action
		want v1alpha1.Intent
	}{
		{nil, action.AllowStart{}, v1alpha1.Intent{Number: 1, Action: "AllowStart"}},
		{rollback, action.AllowStart{}, v1alpha1.Intent{Number: 8, Action: "LiftSupersession", Target: "demo-0"}},
		{rollback, action.AdmitClients{}, v1alpha1.Intent{Number: 8, Action: "AdmitClients"}},
	} {
		if got := nextIntent(c.last, c.step); *got != c.want {
			t.Errorf("%s after %+v has the intent %+v, want %+v", action.Describe(c.step), c.last, *got, c.want)
		}
	}
}
