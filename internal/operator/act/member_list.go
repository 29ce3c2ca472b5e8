package act

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/etcdclient"
	"github.com/quorate/quorate/internal/lib/names"
)

// fetchMemberList reads the member list again, because the observed list is older than the intent. It fails if the
// response is not from the recorded cluster.
func (a *Actor) fetchMemberList(ctx context.Context, s *Scope) (etcd.Members, error) {
	if s.Etcd == nil {
		return nil, errors.New("no member was there to answer")
	}
	list, err := s.Etcd.MemberList(ctx)
	if err != nil {
		return nil, wrapEtcdError(err)
	}
	if recorded := s.Cluster.Status.ClusterID; list.ClusterID.String() != recorded {
		return nil, fmt.Errorf("the members that answer are of cluster %s, and the recorded one is %q", list.ClusterID, recorded)
	}
	return list.Members, nil
}

// wrapEtcdError wraps transient etcd errors in ErrNotYet, and returns all other errors unchanged.
func wrapEtcdError(err error) error {
	if etcdclient.IsRetryable(err) {
		return NotYetf("%w", err)
	}
	return err
}

// fetchMember returns one member and the fresh member list. It fails if the member is not listed.
func (a *Actor) fetchMember(ctx context.Context, s *Scope, name etcd.MemberName, id etcd.MemberID) (etcd.Member, etcd.Members, error) {
	members, err := a.fetchMemberList(ctx, s)
	if err != nil {
		return etcd.Member{}, nil, err
	}
	m, err := findMember(s, members, name, id)
	return m, members, err
}

// findMember returns the member with the given ID. The member must match the pod by peer URL, or by name if it is
// listed with a different peer URL.
func findMember(s *Scope, members etcd.Members, name etcd.MemberName, id etcd.MemberID) (etcd.Member, error) {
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
	return names.PeerURL(s.Cluster, etcd.PodName(name))
}
