package explorer

import (
	"context"

	"github.com/quorate/quorate/internal/explorer/clusterstatus"
	"github.com/quorate/quorate/internal/explorer/keyspace"
)

// ResolvedTarget is a Target together with the function that connects to it. Connect is called on the first request.
type ResolvedTarget struct {
	Target
	Connect func(context.Context) (*keyspace.Client, error)
	// WAL is nil if the target has no agents, or if the user lacks PermissionWAL.
	WAL WALReader
	// Archive is nil if the target has none, and always in the shared explorer.
	Archive Archive
	// ConfigKey identifies the endpoints and credentials that Connect uses. When it changes, later requests use a new
	// connection.
	ConfigKey string
	// ReadClusterStatus is nil unless the target is an EtcdCluster.
	ReadClusterStatus func(context.Context) clusterstatus.Status

	// pastRevision is the revision at which a request reads the target, or 0 for the current one.
	pastRevision int64
}

// Permission is an operation that a user may perform on the keys of a target.
type Permission string

const (
	// PermissionRead allows reading keys and values, with Secret data masked.
	PermissionRead Permission = "get"
	// PermissionUpdate allows writing and copying keys. Renaming also needs PermissionDelete.
	PermissionUpdate Permission = "update"
	// PermissionDelete allows deleting keys.
	PermissionDelete Permission = "delete"
	// PermissionReveal allows reading Secret data.
	PermissionReveal Permission = "reveal"
	// PermissionWAL allows reading the write-ahead log, to which etcd's own roles do not apply.
	PermissionWAL Permission = "wal"
)

// User is the authenticated sender of a request.
type User interface {
	// Name returns the user name for the audit log. It is empty in a local explorer.
	Name() string
	// ListTargets returns the targets whose keys the user may read.
	ListTargets(context.Context) ([]ResolvedTarget, error)
	// ResolveTarget returns the target with the given ID. It returns an *Error if the target does not exist or the
	// user lacks the permission.
	ResolveTarget(ctx context.Context, target string, permission Permission) (ResolvedTarget, error)
}

// localUser is the User of a LocalServer. It has every permission that the targets allow.
type localUser []ResolvedTarget

func (u localUser) Name() string { return "" }

func (u localUser) ListTargets(context.Context) ([]ResolvedTarget, error) { return u, nil }

func (u localUser) ResolveTarget(_ context.Context, target string, permission Permission) (ResolvedTarget, error) {
	for _, resolved := range u {
		if resolved.ID == target {
			return resolved, resolved.CheckPermission(permission)
		}
	}
	return ResolvedTarget{}, Errorf(CodeNotFound, "There is no target %q here.", target)
}

// WithLogin returns the target as an etcd user sees it. An empty user changes nothing.
func (t Target) WithLogin(user string) Target {
	if user != "" {
		t.Login = &Login{User: user, ClusterTitle: t.Title}
		t.Title += " as " + user
	}
	return t
}

// CheckPermission returns an *Error if the target's settings deny the permission, regardless of the user.
func (t Target) CheckPermission(permission Permission) error {
	switch {
	case permission == PermissionReveal && !t.CanReveal:
		return Errorf(CodeDenied, "The values of Secrets are not shown here.")
	case (permission == PermissionUpdate || permission == PermissionDelete) && t.ReadOnly != "":
		return Errorf(CodeDenied, "%s", t.ReadOnly)
	}
	return nil
}
