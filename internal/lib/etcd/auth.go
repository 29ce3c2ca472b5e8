package etcd

// Root is the name of the user that etcd's authentication requires, and of the role that allows everything.
const Root = "root"

// AuthVersion identifies the state of a cluster's authentication, users and roles.
type AuthVersion struct {
	Enabled bool `json:"enabled,omitempty"`
	// Revision increases by one with each AuthChange except AuthEnable.
	Revision uint64 `json:"revision,omitempty"`
}

// After returns the version that follows a change.
func (v AuthVersion) After(change AuthChange) AuthVersion {
	if change.Op == AuthEnable {
		return AuthVersion{Enabled: true, Revision: v.Revision}
	}
	return AuthVersion{Enabled: v.Enabled && change.Op != AuthDisable, Revision: v.Revision + 1}
}

// Permission grants access to the keys from Key up to, but not including, RangeEnd.
type Permission struct {
	Key, RangeEnd string
	Read, Write   bool
}

// AuthOp is a request that changes authentication. Its value is the command of etcdctl.
type AuthOp string

// The values of AuthOp.
const (
	AuthEnable       AuthOp = "auth enable"
	AuthDisable      AuthOp = "auth disable"
	UserAdd          AuthOp = "user add"
	UserDelete       AuthOp = "user delete"
	UserGrantRole    AuthOp = "user grant-role"
	UserRevokeRole   AuthOp = "user revoke-role"
	RoleAdd          AuthOp = "role add"
	RoleDelete       AuthOp = "role delete"
	GrantPermission  AuthOp = "role grant-permission"
	RevokePermission AuthOp = "role revoke-permission"
)

// AuthChange is one request with its arguments.
type AuthChange struct {
	Op         AuthOp
	User, Role string
	Permission Permission
	// Password is for UserAdd. If it is empty, the user can authenticate only with a certificate.
	Password string
}

// String describes the change without its password.
func (c AuthChange) String() string {
	text := string(c.Op)
	for _, argument := range []string{c.User, c.Role, c.Permission.Key} {
		if argument != "" {
			text += " " + argument
		}
	}
	return text
}
