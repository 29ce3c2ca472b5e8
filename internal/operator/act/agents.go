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

// forEachAgent calls the agents of the named members concurrently, and joins the errors.
func (a *Actor) forEachAgent(s *Scope, names []etcd.MemberName, call func(*memberclient.Client, etcd.MemberName) error) error {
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

// forEachAgentWithReport is like forEachAgent, but also passes a fresh report of each agent to call.
func (a *Actor) forEachAgentWithReport(
	ctx context.Context, s *Scope, names []etcd.MemberName, call func(*memberclient.Client, etcd.MemberName, memberapi.Report) error,
) error {
	return a.forEachAgent(s, names, func(c *memberclient.Client, name etcd.MemberName) error {
		report, err := c.Report(ctx)
		if err != nil {
			return err
		}
		return call(c, name, report)
	})
}

// fetchReport requests a fresh report from an agent. It fails if the agent has no address.
func (a *Actor) fetchReport(ctx context.Context, s *Scope, name etcd.MemberName) (*memberapi.Report, error) {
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

// refreshReport is like fetchReport for an agent that responded during the observation. Its errors are therefore
// transient, and wrap ErrNotYet.
func (a *Actor) refreshReport(ctx context.Context, s *Scope, name etcd.MemberName) (*memberapi.Report, error) {
	report, err := a.fetchReport(ctx, s, name)
	if err != nil {
		return nil, NotYetf("%w", err)
	}
	return report, nil
}

// wrapAgentError wraps err in ErrNotYet unless it is nil or an explicit rejection. An agent that did not respond may
// still have received the request, and then continues on its own.
func wrapAgentError(err error) error {
	if hasAgentResponded(err) {
		return err
	}
	return NotYetf("%w", err)
}

// hasAgentResponded reports whether err shows that the agent either performed or explicitly rejected the request.
func hasAgentResponded(err error) bool {
	_, rejected := errors.AsType[*memberapi.Refusal](err)
	return err == nil || rejected
}
