package act

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/memberclient"
)

// each calls the agents of members at once.
func (a *Actor) each(s *Scope, names []etcd.MemberName, call func(*memberclient.Client, etcd.MemberName) error) error {
	errs := make([]error, len(names))
	var wg sync.WaitGroup
	for i, name := range names {
		agent, ok := s.Agents[name]
		if !ok {
			errs[i] = fmt.Errorf("%s has no address", name)
			continue
		}
		wg.Go(func() {
			if err := call(a.Agents.Client(agent), name); err != nil {
				errs[i] = fmt.Errorf("%s: %w", name, err)
			}
		})
	}
	wg.Wait()
	return errors.Join(errs...)
}

// eachReport is each, with what the agent reports at this moment.
func (a *Actor) eachReport(ctx context.Context, s *Scope, names []etcd.MemberName, call func(*memberclient.Client, etcd.MemberName, memberapi.Report) error) error {
	return a.each(s, names, func(c *memberclient.Client, name etcd.MemberName) error {
		report, err := c.Report(ctx)
		if err != nil {
			return err
		}
		return call(c, name, report)
	})
}

// report asks one agent again. It fails for one that has no address.
func (a *Actor) report(ctx context.Context, s *Scope, name etcd.MemberName) (*memberapi.Report, error) {
	agent, ok := s.Agents[name]
	if !ok {
		return nil, fmt.Errorf("%s has no address", name)
	}
	report, err := a.Agents.Report(ctx, agent)
	if err != nil {
		return nil, fmt.Errorf("ask %s: %w", name, err)
	}
	return report, nil
}

// reportAgain is report of an agent that answered a moment ago: its silence is no failure yet.
func (a *Actor) reportAgain(ctx context.Context, s *Scope, name etcd.MemberName) (*memberapi.Report, error) {
	report, err := a.report(ctx, s, name)
	if err != nil {
		return nil, notYetf("%w", err)
	}
	return report, nil
}

// retryUnanswered marks what an agent has not refused: it may have heard, and then goes on by
// itself.
func retryUnanswered(err error) error {
	if answered(err) {
		return err
	}
	return notYetf("%w", err)
}

// answered reports whether an agent has done what it was told, or has refused it.
func answered(err error) bool {
	_, refused := errors.AsType[*memberapi.Refusal](err)
	return err == nil || refused
}
