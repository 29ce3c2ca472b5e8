package users

import (
	"slices"
	"strings"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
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
	case spec.sharedPolicy == "" && (wasDenied || have.enabled && slices.ContainsFunc(have.users, isForeignUser)):
		return noAccessRole
	default:
		return etcd.Root // Only this role may compact, as a kube-apiserver does.
	}
}

// isForeignUser is false for the users that Quorate creates, also in the backup of a cluster with another name.
func isForeignUser(name string) bool {
	return name != etcd.Root && !v1alpha1.IsManagedUsername(name) && !strings.HasSuffix(name, "-client")
}

// isSharedDenied reports whether NAME-client-tls has no access once planCluster has turned authentication on.
func isSharedDenied(spec clusterSpec, have authStore) bool {
	return spec.shared != "" && spec.sharedPolicy == v1alpha1.SharedClientDenied || decideSharedRole(spec, have) == noAccessRole
}
