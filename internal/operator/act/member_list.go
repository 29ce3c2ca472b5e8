package act

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/etcdclient"
	"github.com/quorate/quorate/internal/operator/resource"
)

// memberList asks the recorded cluster for its members once more: what was observed
// is older than the intent.
func (a *Actor) memberList(ctx context.Context, s *Scope) (etcd.Members, error) {
	if s.Etcd == nil {
		return nil, errors.New("no member was there to answer")
	}
	list, err := s.Etcd.MemberList(ctx)
	if err != nil {
		return nil, retryable(err)
	}
	if recorded := s.Cluster.Status.ClusterID; list.ClusterID.String() != recorded {
		return nil, fmt.Errorf("the members that answer are of cluster %s, and the recorded one is %q", list.ClusterID, recorded)
	}
	return list.Members, nil
}

// retryable marks what etcd refuses only for now.
func retryable(err error) error {
	if etcdclient.NotYet(err) {
		return notYetf("%w", err)
	}
	return err
}

// listed is memberList, with the entry that a member must have in it.
func (a *Actor) listed(ctx context.Context, s *Scope, name etcd.MemberName, id etcd.MemberID) (etcd.Member, etcd.Members, error) {
	members, err := a.memberList(ctx, s)
	if err != nil {
		return etcd.Member{}, nil, err
	}
	m, err := entryOf(s, members, name, id)
	return m, members, err
}

// entryOf returns the member of that ID, which must be that of the pod: by its
// peer URL, or by its name where the list has one from elsewhere.
func entryOf(s *Scope, members etcd.Members, name etcd.MemberName, id etcd.MemberID) (etcd.Member, error) {
	m, ok := members.ByID(id)
	if !ok {
		return m, fmt.Errorf("the member list does not show %s", id)
	}
	if !slices.Contains(m.PeerURLs, peerURL(s, name)) && m.Name != name {
		return m, fmt.Errorf("the member list shows %s as %q at %v, not as %s", id, m.Name, m.PeerURLs, name)
	}
	return m, nil
}

func peerURL(s *Scope, name etcd.MemberName) string {
	return resource.PeerURL(s.Cluster, etcd.PodName(name))
}
