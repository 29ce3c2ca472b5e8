package users

import (
	"slices"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/message"
	"github.com/quorate/quorate/internal/lib/movedto"
)

// Outcome is the state of an EtcdUser, or of the authentication of a cluster. The zero value means that it is not known yet.
type Outcome struct {
	Reason  reason.Reason
	Message message.Message
	// Ready is true if the state matches the spec. Stalled is true if a person has to act.
	Ready, Stalled bool
}

func (o Outcome) advise(a ...advice.Advice) Outcome {
	o.Message = o.Message.Advise(a...)
	return o
}

func ready(r reason.Reason, cause string) Outcome {
	return Outcome{Reason: r, Message: message.New(cause), Ready: true}
}

func waiting(r reason.Reason, format string, args ...any) Outcome {
	return Outcome{Reason: r, Message: message.Newf(format, args...)}
}

func stalled(r reason.Reason, format string, args ...any) Outcome {
	return Outcome{Reason: r, Message: message.Newf(format, args...), Stalled: true}
}

// CheckCluster returns a result if the users of a cluster must not be changed now, and nil otherwise. c is nil if the
// cluster does not exist.
func CheckCluster(name string, c *v1alpha1.EtcdCluster) *Result {
	switch {
	case c == nil:
		return resultForAll(waiting(reason.ClusterNotFound, "There is no EtcdCluster %q in this namespace.", name).advise(advice.CreateClusterOfUser))
	case c.DeletionTimestamp != nil:
		return resultForAll(waiting(reason.ClusterUnavailable, "EtcdCluster %q is being deleted.", name))
	case !c.Spec.Auth.IsManaged() && (!c.Status.Record.UsersManaged || !IsActive(c)):
		return resultForAll(authDisabled(name))
	case c.Spec.Paused:
		return temporaryResult(waiting(reason.Paused, "EtcdCluster %q is paused, so Quorate changes no user.", name).advise(advice.Resume))
	case c.Spec.Hibernated:
		return resultForAll(clusterHibernated(c))
	case c.Status.ClusterID == "":
		return resultForAll(waiting(reason.ClusterUnavailable, "Waiting for EtcdCluster %q to form.", name))
	default:
		return nil
	}
}

// IsActive reports whether a cluster has formed, and is neither paused, hibernated nor being deleted.
func IsActive(c *v1alpha1.EtcdCluster) bool {
	return c.Status.ClusterID != "" && !c.Spec.Paused && !c.Spec.Hibernated && c.DeletionTimestamp == nil
}

func clusterHibernated(c *v1alpha1.EtcdCluster) Outcome {
	if target, isMoved := movedto.Read(c); isMoved {
		return waiting(reason.Hibernated, "A move to %s has stopped EtcdCluster %q.", target, c.Name).advise(advice.ShowStatus)
	}
	return waiting(reason.Hibernated, "EtcdCluster %q is hibernated.", c.Name).advise(advice.Wake)
}

func authDisabled(cluster string) Outcome {
	return waiting(reason.AuthDisabled,
		"EtcdCluster %q does not enable authentication, so Quorate manages neither this user nor its Secret.", cluster).advise(advice.EnableAuth)
}

// clusterSpec is the desired state of everything except the individual users.
type clusterSpec struct {
	enabled bool
	// revokeOnly is true while authentication is unmanaged. Of the other fields, only usernames is then set.
	revokeOnly bool
	// wasEnabled is true if EtcdUsers may have certificates, even if a restore has turned authentication off since.
	wasEnabled bool
	// operator and shared are the common names of the operator and of NAME-client-tls. shared is empty without that Secret.
	operator, shared string
	// sharedPolicy is empty for the default.
	sharedPolicy v1alpha1.SharedClientPolicy
	// usernames has the name in etcd of each EtcdUser. It is false for a suspended one, whose user and role are removed like those
	// of a deleted one. So every agent refuses it, and only its Secret keeps its credentials.
	usernames map[string]bool
}

// decideEnabled returns whether authentication should be on, given whether it is, and the outcome once that is so.
func decideEnabled(spec clusterSpec, isOn bool) (bool, Outcome) {
	neededByUsers := len(spec.usernames) > 0 && (isOn || spec.wasEnabled)
	switch {
	case !spec.enabled && !neededByUsers:
		return false, ready(reason.AuthDisabled,
			"Authentication is off. Every client certificate has full access, also that of a deleted EtcdUser until the CAs are rotated.")
	case !isOn && spec.operator != etcd.Root:
		return false, stalled(reason.OperatorNotRoot, "Authentication stays off, because it would lock Quorate out: the certificate in "+
			"spec.tls.secretRefs.client has the common name %.64q.", spec.operator).advise(advice.IssueRootCertificate)
	case !spec.enabled:
		return true, stalled(reason.UsersExist, "Authentication stays on while the cluster has EtcdUsers. "+
			"Once it is off, their old certificates work again, with full access, until the CAs are rotated.").advise(advice.EnableAuth)
	default:
		return true, ready(reason.AuthEnabled, "Authentication is on.")
	}
}

// authStore is the observed state that planCluster needs.
type authStore struct {
	enabled                bool
	users, roles           []string
	rootRoles, sharedRoles []string
	formerShared           []string // see readFormerSharedUsers
}

// planCluster returns the changes that turn authentication on or off, and that remove the users without an EtcdUser. Clients
// with access in the desired state keep it after each change. randomPassword is for a new user root. It is not stored, but
// unlike a user without a password, root can get another one later.
func planCluster(spec clusterSpec, have authStore, randomPassword string) (changes []etcd.AuthChange) {
	on, outcome := decideEnabled(spec, have.enabled)
	switch {
	case on:
		changes = planEnable(spec, have, randomPassword)
	case outcome.Stalled:
		return nil
	}
	changes = append(changes, planRevocations(spec, have)...)
	if !on && have.enabled {
		changes = append(changes, etcd.AuthChange{Op: etcd.AuthDisable})
	}
	return changes
}

// planRevocations removes the users and roles without an active EtcdUser, and a shared client that the spec denies.
func planRevocations(spec clusterSpec, have authStore) (changes []etcd.AuthChange) {
	for _, user := range have.users {
		isOrphan := user != spec.shared && !spec.usernames[user] && have.isManaged(user)
		if isOrphan || user == spec.shared && spec.sharedPolicy == v1alpha1.SharedClientDenied {
			changes = append(changes, etcd.AuthChange{Op: etcd.UserDelete, User: user})
		}
	}
	for _, role := range have.roles {
		if user, isManaged := userOfRole(role); isManaged && !spec.usernames[user] {
			changes = append(changes, etcd.AuthChange{Op: etcd.RoleDelete, Role: role})
		}
	}
	return changes
}

func planEnable(spec clusterSpec, have authStore, randomPassword string) (changes []etcd.AuthChange) {
	addRole := func(role string) {
		if !slices.Contains(have.roles, role) {
			changes = append(changes, etcd.AuthChange{Op: etcd.RoleAdd, Role: role})
		}
	}
	addUser := func(user, password, role string) {
		if !slices.Contains(have.users, user) {
			changes = append(changes, etcd.AuthChange{Op: etcd.UserAdd, User: user, Password: password})
		}
		changes = append(changes, etcd.AuthChange{Op: etcd.UserGrantRole, User: user, Role: role})
	}
	addRole(etcd.Root)
	if !slices.Contains(have.rootRoles, etcd.Root) {
		addUser(etcd.Root, randomPassword, etcd.Root)
	}
	if role := decideSharedRole(spec, have); role != "" && !slices.Contains(have.sharedRoles, role) {
		if role != etcd.Root {
			addRole(role)
		}
		addUser(spec.shared, "", role)
	}
	if !have.enabled {
		changes = append(changes, etcd.AuthChange{Op: etcd.AuthEnable})
	}
	return changes
}

// credentials is what the Secret of an EtcdUser means for etcd.
type credentials struct {
	issued   bool
	password string
	// lacksPassword is true if the user needs a password, and the Secret has none that etcd can use.
	lacksPassword bool
}

func (c credentials) isUsable() bool { return c.issued && !c.lacksPassword }

// account is the observed user and role of one EtcdUser.
type account struct {
	hasUser, hasRole, wrongPassword bool
	// unconfirmedPassword is the result of hasUnconfirmedPassword.
	unconfirmedPassword bool
	roles               []string
	permissions         []etcd.Permission
	// limitsRoles has the permissions of the existing roles for the limits in the spec, whether or not the user has them.
	limitsRoles map[string][]etcd.Permission
}

// planUser returns the changes for one EtcdUser. It creates no user without its credentials. It still updates an existing one, unless
// that may have a revoked password.
func planUser(u *v1alpha1.EtcdUser, secret credentials, have account) (changes []etcd.AuthChange) {
	name, ownRole := u.Username(), roleOf(u)
	if !secret.isUsable() && (!have.hasUser || have.unconfirmedPassword) {
		return planRemoval(u, have)
	}

	if !have.hasRole {
		changes = append(changes, etcd.AuthChange{Op: etcd.RoleAdd, Role: ownRole})
	}
	if have.wrongPassword { // etcd would ignore a new password if the user was created without one.
		changes = append(changes, etcd.AuthChange{Op: etcd.UserDelete, User: name})
		have.hasUser, have.roles = false, nil
	}
	if !have.hasUser {
		changes = append(changes, etcd.AuthChange{Op: etcd.UserAdd, User: name, Password: secret.password})
	}

	roles := limitsRolesOf(u)
	for _, role := range roles {
		changes = append(changes, planLimitsRole(role, have)...)
	}
	roles = append(roles, ownRole) // A new user is limited before it has access.
	if u.Spec.Admin {
		roles = append(roles, etcd.Root)
	}
	for _, role := range roles {
		if !slices.Contains(have.roles, role) {
			changes = append(changes, etcd.AuthChange{Op: etcd.UserGrantRole, User: name, Role: role})
		}
	}
	changes = append(changes, planPermissions(ownRole, u.Spec.Permissions, have.permissions)...)
	for _, role := range have.roles {
		if !slices.Contains(roles, role) {
			changes = append(changes, etcd.AuthChange{Op: etcd.UserRevokeRole, User: name, Role: role})
		}
	}
	return changes
}

// planRemoval deletes the role too, because it would mark a user that a person creates under the same name as Quorate's.
func planRemoval(u *v1alpha1.EtcdUser, have account) (changes []etcd.AuthChange) {
	if have.hasUser {
		changes = append(changes, etcd.AuthChange{Op: etcd.UserDelete, User: u.Username()})
	}
	if have.hasRole {
		changes = append(changes, etcd.AuthChange{Op: etcd.RoleDelete, Role: roleOf(u)})
	}
	return changes
}

// planPermissions grants before it revokes, so that keys which are permitted before and after stay accessible.
func planPermissions(role string, want []v1alpha1.Permission, have []etcd.Permission) (changes []etcd.AuthChange) {
	byKey := map[string][]etcd.Permission{}
	for _, p := range have {
		byKey[p.Key] = append(byKey[p.Key], p)
	}
	revokeAll := func(key string) {
		revoked := map[string]bool{}
		for _, p := range byKey[key] {
			if !revoked[p.RangeEnd] {
				changes = append(changes, etcd.AuthChange{Op: etcd.RevokePermission, Role: role, Permission: p})
			}
			revoked[p.RangeEnd] = true
		}
		delete(byKey, key)
	}
	for _, w := range want {
		p := toPermission(w)
		if same := byKey[p.Key]; len(same) != 1 || same[0].RangeEnd != p.RangeEnd {
			revokeAll(p.Key) // A grant updates only the first permission with its key, and may otherwise add a duplicate.
		}
		if !slices.Contains(byKey[p.Key], p) {
			changes = append(changes, etcd.AuthChange{Op: etcd.GrantPermission, Role: role, Permission: p})
		}
		delete(byKey, p.Key)
	}
	for _, p := range have {
		revokeAll(p.Key)
	}
	return changes
}

func toPermission(p v1alpha1.Permission) etcd.Permission {
	end := []byte(p.Prefix)
	if len(end) > 0 {
		end[len(end)-1]++ // UTF-8 has no byte 0xff.
	}
	return etcd.Permission{Key: p.Prefix, RangeEnd: string(end), Read: p.Access != v1alpha1.AccessWrite, Write: p.Access != v1alpha1.AccessRead}
}
