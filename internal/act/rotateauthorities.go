package act

import (
	"bytes"
	"context"
	"fmt"
	"maps"

	"github.com/quorate/quorate/internal/pki"
	"github.com/quorate/quorate/internal/plan"
)

// stages are pki's, by the planner's names.
var stages = map[plan.RotationStage]pki.Stage{
	plan.RotationNotBegun: pki.NotBegun, plan.RotationAnnounced: pki.Announced, plan.RotationRetiring: pki.Retiring,
}

// rotateAuthorities takes each authority one stage further, from what its Secret holds at
// this moment. One that has come further already stays.
func (a *Actor) rotateAuthorities(ctx context.Context, s *Situation, action plan.RotateAuthorities) error {
	from, ok := stages[action.From]
	if !ok {
		return fmt.Errorf("no rotation goes on from %s", action.From)
	}
	contents, live, err := a.readSecrets(ctx, s)
	if err != nil {
		return err
	}
	if now := s.PKI.Stage(contents, action.Name); now != from {
		return fmt.Errorf("%w: the rotation has come to %s", ErrNotYet, now)
	}
	for _, kind := range s.PKI.CAs() {
		turned, err := pki.Turn(s.PKI, kind, from, action.Name, contents, a.Now())
		if err != nil {
			return err
		}
		if maps.EqualFunc(turned, contents[kind], bytes.Equal) {
			continue
		}
		if err := a.writeSecret(ctx, s.Cluster, kind, turned, live[kind]); err != nil {
			return err
		}
	}
	return nil
}
