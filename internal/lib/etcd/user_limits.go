package etcd

import (
	"fmt"
	"strings"
)

// UserLimits bounds the load of one user. A zero field means no limit.
//
// The limits are stored in etcd, as the names of roles without permissions that are granted to the user. So all members
// have them, also after a restart without the operator.
type UserLimits struct {
	// The rates apply on each member.
	RequestsPerSecond     int64
	WrittenBytesPerSecond int64
	ReadBytesPerSecond    int64
	// SpaceBytes limits the live keys and values that the user may write.
	SpaceBytes int64
}

const limitsRolePrefix = "quorate-limits:"

// limitsRole is a kind of role that stores two of the limits. A member ignores a kind that it does not know, so the limits of one kind
// stay in force beside those of a later one.
type limitsRole struct {
	format        string
	first, second *int64
}

func (r limitsRole) name() string { return fmt.Sprintf(r.format, *r.first, *r.second) }

func (l *UserLimits) roles() []limitsRole {
	return []limitsRole{
		{limitsRolePrefix + "requests=%d,bytes=%d", &l.RequestsPerSecond, &l.WrittenBytesPerSecond},
		{limitsRolePrefix + "read=%d,space=%d", &l.ReadBytesPerSecond, &l.SpaceBytes},
	}
}

// RoleNames returns the names of the roles that store the limits.
func (l UserLimits) RoleNames() (names []string) {
	for _, role := range l.roles() {
		if *role.first != 0 || *role.second != 0 {
			names = append(names, role.name())
		}
	}
	return names
}

// IsLimitsRole reports whether name has the form of those of UserLimits.RoleNames.
func IsLimitsRole(name string) bool {
	_, ok := parseLimitsRole(name)
	return ok
}

// LimitsOf returns the limits of a user with the given roles. While its limits change, a user has the old and the new roles, and
// the lower values apply.
func LimitsOf(roles []string) (limits UserLimits) {
	for _, role := range roles {
		if l, ok := parseLimitsRole(role); ok {
			limits.RequestsPerSecond = lowerLimit(limits.RequestsPerSecond, l.RequestsPerSecond)
			limits.WrittenBytesPerSecond = lowerLimit(limits.WrittenBytesPerSecond, l.WrittenBytesPerSecond)
			limits.ReadBytesPerSecond = lowerLimit(limits.ReadBytesPerSecond, l.ReadBytesPerSecond)
			limits.SpaceBytes = lowerLimit(limits.SpaceBytes, l.SpaceBytes)
		}
	}
	return limits
}

func lowerLimit(a, b int64) int64 {
	if a == 0 || b == 0 {
		return max(a, b)
	}
	return min(a, b)
}

func parseLimitsRole(name string) (l UserLimits, ok bool) {
	if !strings.HasPrefix(name, limitsRolePrefix) {
		return l, false
	}

	for _, role := range l.roles() {
		if _, err := fmt.Sscanf(name, role.format, role.first, role.second); err == nil {
			return l, *role.first >= 0 && *role.second >= 0 && role.name() == name
		}
	}
	return l, false
}
