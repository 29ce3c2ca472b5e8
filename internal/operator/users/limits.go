package users

import (
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/utils/ptr"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/etcd"
)

// limitsRolesOf returns the roles that carry the limits of u. Users with equal limits share them.
func limitsRolesOf(u *v1alpha1.EtcdUser) []string {
	bytesOf := func(limit *resource.Quantity) int64 {
		if limit == nil {
			return 0
		}
		return limit.Value()
	}

	spec := u.Spec.Limits
	return etcd.UserLimits{
		RequestsPerSecond: int64(ptr.Deref(spec.RequestsPerSecond, 0)), WrittenBytesPerSecond: bytesOf(spec.WrittenBytesPerSecond),
		ReadBytesPerSecond: bytesOf(spec.ReadBytesPerSecond), SpaceBytes: bytesOf(spec.Space),
	}.RoleNames()
}

// planLimitsRole creates the role, or removes the permissions that it was given by hand: all its users would have them.
func planLimitsRole(role string, have account) []etcd.AuthChange {
	permissions, exists := have.limitsRoles[role]
	if !exists {
		return []etcd.AuthChange{{Op: etcd.RoleAdd, Role: role}}
	}
	return planPermissions(role, nil, permissions)
}

// deleteUnusedLimitsRoles deletes the limits roles that no managed user has in etcd. The specs cannot decide that, because
// a user keeps its former roles until it has the new ones.
//
// It runs after each user, because etcd's list of roles has room for the limits of each EtcdUser once, but not twice.
func (p *pass) deleteUnusedLimitsRoles(ctx context.Context) error {
	isOtherRole := func(role string) bool { return !etcd.IsLimitsRole(role) }
	roles := slices.DeleteFunc(slices.Clone(p.store.roles), isOtherRole)

	for _, user := range p.store.users {
		if _, isKnown := p.memory.limitsRoles[user]; isKnown || !p.store.isManaged(user) {
			continue
		}
		if len(roles) <= v1alpha1.MaxUsers {
			return nil // There is room to wait until this round has verified the user.
		}

		granted, err := p.readRoles(ctx, user)
		if err != nil {
			return err
		}
		granted = slices.DeleteFunc(granted, isOtherRole)
		p.memory.limitsRoles[user] = slices.Clone(granted[:min(len(granted), maxLimitsRoles)])
	}

	isUsed := map[string]bool{}
	for _, granted := range p.memory.limitsRoles {
		for _, role := range granted {
			isUsed[role] = true
		}
	}
	var changes []etcd.AuthChange
	for _, role := range roles {
		if !isUsed[role] {
			changes = append(changes, etcd.AuthChange{Op: etcd.RoleDelete, Role: role})
		}
	}
	return p.apply(ctx, changes)
}

// maxLimitsRoles bounds what Memory holds of a user. It has two kinds of such roles, and two of each while its limits change.
const maxLimitsRoles = 4
