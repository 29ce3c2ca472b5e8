package volume

import (
	"fmt"
	"net/url"

	"go.etcd.io/etcd/client/pkg/v3/types"
	"go.etcd.io/etcd/server/v3/etcdserver/api/membership"
	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// DeriveIdentity uses etcd's own code to compute the cluster ID and member ID for a token and a list of members.
func DeriveIdentity(name etcd.MemberName, token string, members []memberapi.Peer) (memberapi.Authorization, error) {
	authorization := memberapi.Authorization{Token: token, Members: members}
	cluster, err := InitialCluster(authorization, zap.NewNop())
	if err != nil {
		return memberapi.Authorization{}, err
	}
	self := cluster.MemberByName(string(name))
	if self == nil {
		return memberapi.Authorization{}, fmt.Errorf("the members do not include %s", name)
	}
	authorization.ClusterID, authorization.MemberID = etcd.ClusterID(cluster.ID()), etcd.MemberID(self.ID)
	return authorization, nil
}

// InitialCluster returns the membership of a bootstrap, as etcd derives it.
func InitialCluster(authorization memberapi.Authorization, log *zap.Logger) (*membership.RaftCluster, error) {
	urls, err := PeerURLs(authorization.Members)
	if err != nil {
		return nil, err
	}
	cluster, err := membership.NewClusterFromURLsMap(log, authorization.Token, urls)
	if err != nil {
		return nil, fmt.Errorf("derive the members: %w", err)
	}
	return cluster, nil
}

// InitialMemberIDs returns the member IDs of a bootstrap, formatted as keys of the database's members bucket.
func InitialMemberIDs(authorization memberapi.Authorization) (map[string]bool, error) {
	cluster, err := InitialCluster(authorization, zap.NewNop())
	if err != nil {
		return nil, err
	}
	ids := map[string]bool{}
	for _, id := range cluster.MemberIDs() {
		ids[id.String()] = true
	}
	return ids, nil
}

// PeerURLs converts members to etcd's initial-cluster map. It returns an error if a name or URL is invalid or appears
// twice.
func PeerURLs(members []memberapi.Peer) (types.URLsMap, error) {
	byName := make(types.URLsMap, len(members))
	seen := make(map[string]etcd.MemberName, len(members))
	for _, m := range members {
		u, err := url.Parse(m.PeerURL)
		if err != nil || u.Host == "" || (u.Scheme != "http" && u.Scheme != "https") {
			return nil, fmt.Errorf("member %q has peer URL %q; want http(s)://host:port", m.Name, m.PeerURL)
		}
		if other, taken := seen[m.PeerURL]; taken {
			return nil, fmt.Errorf("members %q and %q share the peer URL %s", other, m.Name, m.PeerURL)
		}
		if _, taken := byName[string(m.Name)]; taken || m.Name == "" {
			return nil, fmt.Errorf("member name %q is empty or appears twice", m.Name)
		}
		urls, err := types.NewURLs([]string{m.PeerURL})
		if err != nil {
			return nil, fmt.Errorf("peer URL of member %q: %w", m.Name, err)
		}
		seen[m.PeerURL], byName[string(m.Name)] = m.Name, urls
	}
	return byName, nil
}
