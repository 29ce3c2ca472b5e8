package users

import (
	"context"
	"errors"
	"slices"

	"github.com/quorate/quorate/internal/lib/access"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/etcdclient"
)

// The limits of status.auth.unmanagedRootUsers in the CRD.
const (
	maxRootNames     = 10
	maxRootNameBytes = 64
)

// rootScan is one search for unmanaged users with the role root. It takes a request for each unmanaged user, so it may span passes.
type rootScan struct {
	// round is the one in which the scan began. A later round does not interrupt it, or frequent changes would keep it from ending.
	round int
	// after is the last name that was read.
	after string
	done  bool
	names []string
	count int32
}

// scanRootUsers advances the scan for at most passDuration. It makes no request if the scan of this round is done.
func (p *pass) scanRootUsers(ctx context.Context, spec clusterSpec) error {
	scan := &p.memory.rootScan
	if scan.done && scan.round == p.memory.round {
		return nil
	}
	if err := p.connect(ctx); err != nil {
		return err
	}
	if scan.done || scan.after == "" {
		*scan = rootScan{round: p.memory.round}
	}
	deadline := p.Observer.Now().Add(passDuration)
	for _, name := range slices.Sorted(slices.Values(p.store.users)) {
		if name <= scan.after || name == etcd.Root || name == spec.shared || p.store.isManaged(name) {
			continue
		}
		switch roles, err := p.etcd.RolesOf(ctx, name); {
		case errors.Is(err, etcdclient.ErrListTooLong), slices.Contains(roles, etcd.Root): // A long list of roles must not hide root.
			scan.addUser(name)
		case err != nil:
			return err
		}
		if scan.after = name; p.Observer.Now().After(deadline) {
			return nil
		}
	}
	scan.after, scan.done = "", true
	return nil
}

func (s *rootScan) addUser(name string) {
	if s.count++; len(s.names) < maxRootNames {
		s.names = append(s.names, bounds.Truncate(bounds.SanitizeText(name), maxRootNameBytes))
	}
}

// addToResult puts the findings of a finished scan into the status and the message of AuthReady.
func (s *rootScan) addToResult(r *Result) {
	r.Status.UnmanagedRootUsers, r.Status.UnmanagedRootUserCount = s.names, s.count
	if s.count > 0 && r.Cluster.Ready {
		r.Cluster.Message = r.Cluster.Message.Note(access.DescribeUnmanagedRootUsers(r.Status)).Advise(advice.DeleteUnusedAccounts)
	}
}
