package users

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/etcdclient"
)

// noAccessRole has no permissions. It records in etcd that the shared client was denied by default, so that this outlasts both
// the users that caused it and the EtcdCluster.
const noAccessRole = "quorate-no-access"

// decideSharedRole returns the role that the user of NAME-client-tls needs, or "" if it gets none from Quorate.
//
// Applications of an imported etcd use that certificate only to connect, and their passwords limit them. The role root would let
// them drop the password and read every key.
func decideSharedRole(spec clusterSpec, have authStore) string {
	wasDenied := slices.Equal(have.sharedRoles, []string{noAccessRole})
	switch {
	case spec.shared == "" || spec.sharedPolicy == v1alpha1.SharedClientDenied:
		return ""
	case len(have.sharedRoles) > 0 && !wasDenied: // It has root, or was limited on purpose.
		return ""
	case spec.sharedPolicy == "" && (wasDenied || have.enabled && hasForeignUser(spec, have)):
		return noAccessRole
	default:
		return etcd.Root // Only this role may compact, as a kube-apiserver does.
	}
}

// hasForeignUser reports whether etcd has a user that Quorate did not create, in this cluster or the one that it was restored from.
func hasForeignUser(spec clusterSpec, have authStore) bool {
	return slices.ContainsFunc(have.users, func(name string) bool {
		return name != etcd.Root && name != spec.shared && !have.isManaged(name) && !slices.Contains(have.formerShared, name)
	})
}

// readFormerSharedUsers returns the shared users that a restore from clusters with other names left behind. An application's user
// can have such a name too, so the role must also match. It makes no request once the shared client's role is decided.
func (p *pass) readFormerSharedUsers(ctx context.Context, spec clusterSpec) (former []string, _ error) {
	if spec.shared == "" || spec.sharedPolicy != "" || len(p.store.sharedRoles) > 0 || !p.store.enabled {
		return nil, nil
	}
	for _, name := range p.store.users {
		if !strings.HasSuffix(name, "-client") {
			continue
		}
		roles, err := p.etcd.RolesOf(ctx, name)
		if err != nil && !errors.Is(err, etcdclient.ErrListTooLong) {
			return nil, err
		}
		if slices.Contains(roles, etcd.Root) {
			former = append(former, name)
		}
	}
	return former, nil
}

// isSharedDenied reports whether NAME-client-tls has no access once planCluster has turned authentication on.
func isSharedDenied(spec clusterSpec, have authStore) bool {
	return spec.shared != "" && spec.sharedPolicy == v1alpha1.SharedClientDenied || decideSharedRole(spec, have) == noAccessRole
}
