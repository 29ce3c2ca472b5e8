package etcd

import (
	"fmt"
	"strings"
)

// UserLimits bounds the load that one user may put on each member. A zero field means no limit.
//
// The limits are stored in etcd, as the name of a role without permissions that is granted to the user. So all members
// have them, also after a restart without the operator.
type UserLimits struct {
	RequestsPerSecond     int64
	WrittenBytesPerSecond int64
}

const (
	limitsRolePrefix = "quorate-limits:"
	limitsRoleFormat = limitsRolePrefix + "requests=%d,bytes=%d"
)

// RoleName returns the name of the role that carries the limits.
func (l UserLimits) RoleName() string {
	return fmt.Sprintf(limitsRoleFormat, l.RequestsPerSecond, l.WrittenBytesPerSecond)
}

// IsLimitsRole reports whether name is a result of UserLimits.RoleName.
func IsLimitsRole(name string) bool {
	_, ok := parseLimitsRole(name)
	return ok
}

// LimitsOf returns the limits of a user with the given roles. While its limits change, a user has two such roles, and
// the lower values apply.
func LimitsOf(roles []string) (limits UserLimits) {
	for _, role := range roles {
		if l, ok := parseLimitsRole(role); ok {
			limits.RequestsPerSecond = lowerLimit(limits.RequestsPerSecond, l.RequestsPerSecond)
			limits.WrittenBytesPerSecond = lowerLimit(limits.WrittenBytesPerSecond, l.WrittenBytesPerSecond)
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
	_, err := fmt.Sscanf(name, limitsRoleFormat, &l.RequestsPerSecond, &l.WrittenBytesPerSecond)
	return l, err == nil && l.RequestsPerSecond >= 0 && l.WrittenBytesPerSecond >= 0 && l.RoleName() == name
}
