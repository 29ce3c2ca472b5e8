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
	v := View{Desired: state.Desired{Version: "3.6.0"}}
	c := securedCondition(v)
	upgrade := advice.Follow(t, "cluster/KnownVulnerabilities", "Set spec.version to").Reached(c.Reason, c.Message)
	v.Desired.Version = regexp.MustCompile(`spec.version to (\S+)`).FindStringSubmatch(c.Message)[1]
	upgrade.Cured(securedCondition(v).Reason)
}
