package users

import (
	"cmp"
	"slices"
	"strings"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcd"
)

// declaredRolePrefix begins the role of a user with a declared name. The role is created before the user and deleted after it, so
// it also records that Quorate has created that user. etcd keeps this record through backups and restores.
const declaredRolePrefix = "quorate-user:"

// roleOf returns the role with the permissions of an EtcdUser.
func roleOf(u *v1alpha1.EtcdUser) string {
	if u.Spec.Username != "" {
		return declaredRolePrefix + u.Spec.Username
	}
	return u.Username()
}

// userOfRole returns the user for which roleOf has returned a role. It returns false for other roles.
func userOfRole(role string) (string, bool) {
	if user, isDeclared := strings.CutPrefix(role, declaredRolePrefix); isDeclared {
		return user, true
	}
	return role, v1alpha1.IsManagedUsername(role)
}

// isManaged reports whether Quorate has created a user for an EtcdUser.
func (s *authStore) isManaged(user string) bool {
	return v1alpha1.IsManagedUsername(user) || user != etcd.Root && slices.Contains(s.roles, declaredRolePrefix+user)
}

// sortBySeniority returns first the users that have been ready under their present name, and then the others, oldest first.
func sortBySeniority(users []*v1alpha1.EtcdUser) []*v1alpha1.EtcdUser {
	rank := func(u *v1alpha1.EtcdUser) int64 {
		if u.Status.Username == u.Username() {
			return 0
		}
		return u.CreationTimestamp.Unix()
	}
	return slices.SortedFunc(slices.Values(users), func(a, b *v1alpha1.EtcdUser) int {
		return cmp.Or(cmp.Compare(rank(a), rank(b)), cmp.Compare(a.Name, b.Name))
	})
}

// findOwners returns the EtcdUser that each name in etcd belongs to. If several declare a name, the most senior has it.
func findOwners(users []*v1alpha1.EtcdUser) map[string]*v1alpha1.EtcdUser {
	owners := map[string]*v1alpha1.EtcdUser{}
	for _, u := range sortBySeniority(users) {
		owners[u.Username()] = cmp.Or(owners[u.Username()], u)
	}
	return owners
}

// listUsernames returns clusterSpec.usernames.
func listUsernames(users []*v1alpha1.EtcdUser) map[string]bool {
	usernames := map[string]bool{}
	for name, owner := range findOwners(users) {
		usernames[name] = !owner.Spec.Suspend
	}
	return usernames
}

func describeSharedUsername(owner *v1alpha1.EtcdUser) Outcome {
	return stalled(reason.UsernameTaken, "EtcdUser %q already has the username %q.", owner.Name, owner.Username()).advise(advice.ChooseUsername)
}

func describeForeignUser(u *v1alpha1.EtcdUser) Outcome {
	return stalled(reason.UsernameTaken, "etcd has a user %q that Quorate did not create, so Quorate does not change it.", u.Username()).
		advise(advice.ChooseUsername, advice.ReplaceForeignUser.With("username", u.Username()))
}
