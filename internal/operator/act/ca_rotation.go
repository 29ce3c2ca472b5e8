package act

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/operator/plan/action"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

// pkiStages maps the planner's rotation stages to those of package pki.
var pkiStages = map[state.RotationStage]pki.Stage{
	state.RotationNotStarted: pki.NotBegun, state.RotationAnnounced: pki.Announced, state.RotationRetiring: pki.Retiring,
}

// rotateCAs advances each CA by one rotation stage, based on the live content of its Secret. A CA that has
// already advanced is left unchanged.
func (a *Actor) rotateCAs(ctx context.Context, s *Scope, step action.RotateAuthorities) error {
	from, ok := pkiStages[step.From]
	if !ok {
		return fmt.Errorf("no CA rotation step follows %s", step.From)
	}
	contents, live, err := a.readSecrets(ctx, s)
	if err != nil {
		return err
	}
	if current := s.PKI.Stage(contents, step.Name); current != from {
		return NotYetf("the rotation has come to %s", current)
	}
	for _, kind := range s.PKI.CAs() {
		advanced, err := pki.AdvanceRotation(s.PKI, kind, from, step.Name, contents, a.Now())
		if err != nil {
			return err
		}
		if maps.EqualFunc(advanced, contents[kind], bytes.Equal) {
			continue
		}
		if err := a.writeSecret(ctx, s.Cluster, kind, advanced, live[kind]); err != nil {
			return err
		}
	}
	return nil
}

// replaceCAs regenerates all CAs and certificates. The lost CAs are written last, so that the planner repeats
// the action after an interruption.
func (a *Actor) replaceCAs(ctx context.Context, s *Scope, step action.ReplaceAuthorities) error {
	pods, err := a.listPods(ctx, s.Cluster)
	if err != nil {
		return err
	}
	if len(pods) > 0 || !s.Cluster.Spec.Hibernated {
		return NotYetf("%d members run, and trust the old authorities", len(pods))
	}
	contents, live, err := a.readSecrets(ctx, s)
	if err != nil {
		return err
	}
	lost := map[pki.Kind]bool{}
	for _, kind := range s.PKI.CAs() {
		lost[kind] = !pki.Assess(s.PKI, contents, a.Now()).ReportFor(kind).Usable
		if contents[kind], err = pki.NewCA(s.PKI, kind, a.Now()); err != nil {
			return err
		}
		contents[kind][pki.KeyRotation] = []byte(step.Name)
	}
	kinds := s.PKI.Kinds()
	slices.SortStableFunc(kinds, func(x, y pki.Kind) int { return writeOrder(x, lost) - writeOrder(y, lost) })
	for _, kind := range kinds {
		if !kind.IsCA() {
			delete(contents, kind)
			if contents[kind], err = pki.Issue(s.PKI, kind, contents, a.Now()); err != nil {
				return fmt.Errorf("issue %s: %w", kind.SecretName(s.Cluster.Name), err)
			}
		}
		if err := a.writeSecret(ctx, s.Cluster, kind, contents[kind], live[kind]); err != nil {
			return err
		}
	}
	return nil
}

// writeOrder is the sort key of replaceCAs: certificates first, then usable CAs, then lost CAs.
func writeOrder(kind pki.Kind, lost map[pki.Kind]bool) int {
	switch {
	case !kind.IsCA():
		return 0
	case !lost[kind]:
		return 1
	default:
		return 2
	}
}
