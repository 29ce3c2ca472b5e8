package act

import (
	"context"
	"errors"
	"fmt"
	"sync"

	"github.com/quorate/quorate/internal/etcd"
	"github.com/quorate/quorate/internal/memberapi"
	"github.com/quorate/quorate/internal/memberclient"
	"github.com/quorate/quorate/internal/plan"
	"github.com/quorate/quorate/internal/resource"
)

// authorizeVolumes hands the recorded grant to agents. The intent's resourceVersion has
// just verified that the record is the live one; the agent refuses any volume
// but the granted one.
func (a *Actor) authorizeVolumes(ctx context.Context, s *Situation, action plan.AuthorizeVolumes) error {
	bootstrap := s.Cluster.Status.Bootstrap
	if bootstrap == nil || bootstrap.Discarding {
		return errors.New("no bootstrap is granted")
	}
	request := memberapi.AuthorizeRequest{Token: bootstrap.Token}
	if r := bootstrap.Restore; r != nil {
		request.Restore = &memberapi.Restore{SHA256: r.SHA256, BumpRevisions: r.BumpRevisions, MarkCompacted: r.BumpRevisions > 0}
	}
	volumes := map[etcd.MemberName]string{}
	for _, m := range bootstrap.Members {
		volumes[etcd.MemberName(m.Name)] = m.VolumeID
		request.Members = append(request.Members, memberapi.Peer{
			Name: etcd.MemberName(m.Name), PeerURL: resource.PeerURL(s.Cluster, etcd.PodName(m.Name)),
		})
	}
	return a.each(s, action.Members, func(c *memberclient.Client, name etcd.MemberName) error {
		authorization := request
		authorization.VolumeID = volumes[name]
		_, err := c.Authorize(ctx, authorization)
		return err
	})
}

// confirmFormed tells agents that their cluster is formed.
func (a *Actor) confirmFormed(ctx context.Context, s *Situation, action plan.ConfirmFormed) error {
	if s.Cluster.Status.ClusterID != action.ClusterID.String() {
		return fmt.Errorf("the cluster is not recorded as %s", action.ClusterID)
	}
	return a.eachReport(ctx, s, action.Members, func(c *memberclient.Client, _ etcd.MemberName, report memberapi.Report) error {
		_, err := c.Formed(ctx, memberapi.FormedRequest{VolumeID: report.Volume.ID, ClusterID: action.ClusterID})
		return err
	})
}

// discardBootstrap wipes a failed bootstrap. The agent itself refuses once its volume was
// formed or any key was written.
func (a *Actor) discardBootstrap(ctx context.Context, s *Situation, action plan.DiscardBootstrap) error {
	bootstrap := s.Cluster.Status.Bootstrap
	if bootstrap == nil || !bootstrap.Discarding || bootstrap.Token != action.Token || s.Cluster.Status.ClusterID != "" {
		return errors.New("no such failed bootstrap is recorded")
	}
	return a.eachReport(ctx, s, action.Members, func(c *memberclient.Client, _ etcd.MemberName, report memberapi.Report) error {
		_, err := c.Discard(ctx, memberapi.DiscardRequest{VolumeID: report.Volume.ID, Token: action.Token})
		return err
	})
}

// each calls the agents of members at once.
func (a *Actor) each(s *Situation, names []etcd.MemberName, call func(*memberclient.Client, etcd.MemberName) error) error {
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
func (a *Actor) eachReport(ctx context.Context, s *Situation, names []etcd.MemberName, call func(*memberclient.Client, etcd.MemberName, memberapi.Report) error) error {
	return a.each(s, names, func(c *memberclient.Client, name etcd.MemberName) error {
		report, err := c.Report(ctx)
		if err != nil {
			return err
		}
		return call(c, name, report)
	})
}

// report asks one agent again. It fails for one that has no address.
func (a *Actor) report(ctx context.Context, s *Situation, name etcd.MemberName) (*memberapi.Report, error) {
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
func (a *Actor) reportAgain(ctx context.Context, s *Situation, name etcd.MemberName) (*memberapi.Report, error) {
	report, err := a.report(ctx, s, name)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrNotYet, err)
	}
	return report, nil
}

// heard marks what an agent has not refused: it may have heard, and then goes on by
// itself.
func heard(err error) error {
	if refusal := (*memberapi.Refusal)(nil); err == nil || errors.As(err, &refusal) {
		return err
	}
	return fmt.Errorf("%w: %w", ErrNotYet, err)
}
