package users

import (
	"context"
	"slices"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
)

// limitsRoleOf returns the role that carries the limits of u, or "" if it has none. Users with equal limits share a role.
func limitsRoleOf(u *v1alpha1.EtcdUser) string {
	var limits etcd.UserLimits
	if requests := u.Spec.Limits.RequestsPerSecond; requests != nil {
		limits.RequestsPerSecond = int64(*requests)
	}
	if bytes := u.Spec.Limits.WrittenBytesPerSecond; bytes != nil {
		limits.WrittenBytesPerSecond = bytes.Value()
	}
	if limits == (etcd.UserLimits{}) {
		return ""
	}
	return limits.RoleName()
}

// planLimitsRole creates the role, or removes the permissions that it was given by hand: all its users would have them.
func planLimitsRole(role string, have account) []etcd.AuthChange {
	if !have.hasLimitsRole {
		return []etcd.AuthChange{{Op: etcd.RoleAdd, Role: role}}
	}
	return planPermissions(role, nil, have.limitsPermissions)
}

// deleteUnusedLimitsRoles deletes the limits roles that no managed user has in etcd. The specs cannot decide that, because
// a user keeps its former role until it has the new one.
//
// It runs after each user, because etcd's list of roles has room for one limits role for each EtcdUser, but not for two.
func (p *pass) deleteUnusedLimitsRoles(ctx context.Context) error {
	roles := slices.DeleteFunc(slices.Clone(p.store.roles), func(role string) bool { return !etcd.IsLimitsRole(role) })
	for _, user := range p.store.users {
		if _, isKnown := p.memory.limitsRoles[user]; isKnown || !v1alpha1.IsManagedUsername(user) {
			continue
		}
		if len(roles) <= v1alpha1.MaxUsers {
			return nil // There is room to wait until this round has verified the user.
		}
		granted, err := p.readRoles(ctx, user)
		if err != nil {
			return err
		}
		p.memory.limitsRoles[user] = ""
		if i := slices.IndexFunc(granted, etcd.IsLimitsRole); i >= 0 {
			p.memory.limitsRoles[user] = granted[i]
		}
	}
	isUsed := map[string]bool{}
	for _, role := range p.memory.limitsRoles {
		isUsed[role] = true
	}
	var changes []etcd.AuthChange
	for _, role := range roles {
		if !isUsed[role] {
			changes = append(changes, etcd.AuthChange{Op: etcd.RoleDelete, Role: role})
		}
	}
	return p.apply(ctx, changes)
}
