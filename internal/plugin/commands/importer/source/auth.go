package source

import (
	"fmt"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/access"
	"github.com/quorate/quorate/internal/plugin/output"
)

// AuthChange has sentences about what the target's spec.auth does to the source's clients. It is zero if that is unmanaged.
type AuthChange struct {
	// LockedOut are the clients that cannot continue.
	LockedOut, Notes []string
}

// describeAuthChange needs HasAuth.
func (e *Etcd) describeAuthChange(target *v1alpha1.EtcdCluster) AuthChange {
	switch auth := target.Spec.Auth; {
	case auth.IsEnabled() && e.HasAuth:
		note := "Authentication is already on, so spec.auth.mode changes no user, password or permission of your own."
		return AuthChange{Notes: []string{note + describeSharedClient(target)}}
	case auth.IsEnabled():
		return AuthChange{LockedOut: []string{e.describeNewAuth(target)}}
	case auth.IsManaged() && e.HasAuth:
		return AuthChange{LockedOut: []string{"Clients that have only a password, because spec.auth.mode turns authentication off."}}
	}
	return AuthChange{}
}

// describeNewAuth is for a source without authentication.
func (e *Etcd) describeNewAuth(target *v1alpha1.EtcdCluster) string {
	clients, needed := "ALL clients without a user", "an EtcdUser with credentials: Password"
	if e.UsesTLS() {
		needed = "an EtcdUser"
		if hasSharedClient(target) {
			needed += fmt.Sprintf(", or for gRPC the Secret %s", access.SecretName(target))
		}
	}

	return fmt.Sprintf("%s, because spec.auth.mode turns authentication on, and %s has it off. Their reads and writes fail until each has %s. "+
		"To keep them running, remove spec.auth from the file, and turn it on after the move: %s",
		clients, e.Name, needed, output.DocsURL(Guide+"#authentication"))
}

// describeSharedClient is for a source with authentication. It returns "", or a sentence after a space.
func describeSharedClient(target *v1alpha1.EtcdCluster) string {
	if !hasSharedClient(target) {
		return ""
	}

	text := fmt.Sprintf(" The Secret %s gets full access", access.SecretName(target))
	if target.Spec.Auth.SharedClient == "" {
		return text + " if etcd has no user of your own but root, and otherwise none."
	}
	return text + "."
}

func hasSharedClient(target *v1alpha1.EtcdCluster) bool {
	return target.Spec.Auth.HasSharedClient() && target.Spec.TLS.SecretRefs == nil
}

// DescribeAuthChange implements Preparer.
func (s *StatefulSet) DescribeAuthChange(target *v1alpha1.EtcdCluster) AuthChange {
	return s.etcd.describeAuthChange(target)
}

// DescribeAuthChange implements Preparer.
func (e *External) DescribeAuthChange(target *v1alpha1.EtcdCluster) AuthChange {
	return e.etcd.describeAuthChange(target)
}

// DescribeAuthChange implements Preparer. The accounts of the source's EtcdUsers have no EtcdUser in the target's namespace.
func (c *Cluster) DescribeAuthChange(target *v1alpha1.EtcdCluster) AuthChange {
	change, auth := c.etcd.describeAuthChange(target), c.object.Spec.Auth
	mayHaveEtcdUsers := auth.IsEnabled() || auth.IsManaged() && c.etcd.HasAuth

	if target.Spec.Auth.IsManaged() && mayHaveEtcdUsers {
		change.LockedOut = append(change.LockedOut, "Clients of the old EtcdUsers, whose users the new cluster deletes because it has spec.auth.mode. "+
			"Remove that field to keep them until they have new credentials.")
	}
	return change
}
