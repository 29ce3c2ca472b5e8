package coldstart

import (
	"fmt"

	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// describeRetainedVolumes returns whole sentences for memberapi.FindingRetained.
func describeRetainedVolumes(c *state.Cluster, finding *memberapi.Finding) string {
	text := "The PVCs of an earlier EtcdCluster still have its data"
	if finding.Revision > 0 {
		text += fmt.Sprintf(", up to revision %d", finding.Revision)
	}
	if c.NamedState == nil { // The finding is about to be removed.
		return text + "."
	}
	return text + fmt.Sprintf(". spec.bootstrap.restore asks for %s instead, but a bootstrap never overwrites data.", c.NamedState.Text)
}

// listDataChoices returns how to keep the volumes, and how to restore the state that the spec names.
func listDataChoices(c *state.Cluster) []advice.Advice {
	switch {
	case c.NamedState == nil:
		return nil
	case c.NamedState.LacksStore:
		return []advice.Advice{advice.RemoveBootstrap, c.RestoreAdvice()}
	default:
		return []advice.Advice{advice.KeepRetainedVolumes, c.RestoreAdvice()}
	}
}
