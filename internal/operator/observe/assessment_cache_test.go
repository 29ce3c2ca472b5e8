package observe

import (
	"maps"
	"reflect"
	"testing"
	"time"

	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/operator/resource"
)

// TestAssessmentCache verifies that an assessment is reused, but never after its result may have changed.
func TestAssessmentCache(t *testing.T) {
	now, plan, secrets := time.Now(), resource.PKIPlan(newCluster(), nil), map[pki.Kind]pki.Content{}
	for _, kind := range plan.Kinds() {
		var err error
		if kind.IsCA() {
			secrets[kind], err = pki.NewCA(plan, kind, now)
		} else {
			secrets[kind], err = pki.Issue(plan, kind, secrets, now)
		}
		must(t, err)
	}
	oldCA, err := pki.NewCA(plan, pki.ClientCA, now.Add(48*time.Hour-pki.CAValidity))
	must(t, err)
	renamed, damaged, withOldCA := plan, maps.Clone(secrets), maps.Clone(secrets)
	renamed.ServerNames, damaged[pki.ClientTLS], withOldCA[pki.ServerSource] = []string{"etcd.example.com"}, pki.Content{}, oldCA
	renewal := pki.Assess(plan, secrets, now).NextCheck
	for name, c := range map[string]struct {
		plan          pki.Plan
		before, after map[pki.Kind]pki.Content
		at            time.Time
		wantReused    bool
	}{
		"no change":            {plan, secrets, maps.Clone(secrets), renewal.Add(-time.Second), true},
		"renewal is due":       {plan, secrets, secrets, renewal, false},
		"the clock went back":  {plan, secrets, secrets, now.Add(-time.Hour), false},
		"another spec":         {renamed, secrets, secrets, now, false},
		"another Secret":       {plan, secrets, damaged, now, false},
		"a problem":            {plan, damaged, damaged, now, false},
		"a foreign CA expired": {plan, withOldCA, withOldCA, now.Add(49 * time.Hour), false},
	} {
		cache := &AssessmentCache{}
		first, second := cache.assess(plan, c.before, now), cache.assess(c.plan, c.after, c.at)
		if reused := &first.Reports[0] == &second.Reports[0]; reused != c.wantReused || !reflect.DeepEqual(second, pki.Assess(c.plan, c.after, c.at)) {
			t.Errorf("%s: reused is %v, with the result %+v", name, reused, second)
		}
	}
}
