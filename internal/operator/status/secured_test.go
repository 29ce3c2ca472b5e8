package status

import (
	"regexp"
	"testing"

	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/test/advice"
	_ "github.com/quorate/quorate/test/fixedreleases"
)

// TestSecuredAdvice follows the advice of the condition Secured until it is True.
func TestSecuredAdvice(t *testing.T) {
	v := View{Desired: state.Desired{TLSDisabled: true, Version: "3.6.0"}}
	c := securedCondition(v)
	withTLS := advice.Follow(t, "cluster/TLSDisabled", "a new cluster without that field").Reached(c.Reason, c.Message)
	v.Desired.TLSDisabled = false
	c = securedCondition(v)
	upgrade := advice.Follow(t, "cluster/KnownVulnerabilities", "Set spec.version to").Reached(c.Reason, c.Message)
	v.Desired.Version = regexp.MustCompile(`spec.version to (\S+)`).FindStringSubmatch(c.Message)[1]
	withTLS.Cured(securedCondition(v).Reason)
	upgrade.Cured(securedCondition(v).Reason)
}
