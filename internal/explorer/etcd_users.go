package explorer

import (
	"errors"
	"slices"

	"go.etcd.io/etcd/api/v3/v3rpc/rpctypes"
	"golang.org/x/sync/errgroup"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/lib/etcd"
)

// UsersLine is one line in the list of etcd's users. The first line has Auth, and the others have Users.
type UsersLine struct {
	Auth  *AuthState  `json:"auth,omitempty"`
	Users []*AuthUser `json:"users,omitempty"`
}

// AuthState describes etcd's authentication.
type AuthState struct {
	Enabled bool `json:"enabled"`
	// OnlySelf is true if etcd shows the explorer only its own user.
	OnlySelf bool `json:"onlySelf,omitempty"`
	// More is the number of users that are not listed.
	More int `json:"more,omitempty"`
}

// AuthUser is a user of etcd; see keyspace.User. Name and Roles are base64url.
type AuthUser struct {
	Name string `json:"name"`
	// EtcdUser is the name of the object that manages this user, as far as Name includes it.
	EtcdUser string `json:"etcdUser,omitempty"`
	// Self is true for the user as which the explorer connects.
	Self        bool            `json:"self,omitempty"`
	Admin       bool            `json:"admin,omitempty"`
	Roles       []string        `json:"roles,omitempty"`
	Permissions []KeyPermission `json:"permissions,omitempty"`
	Incomplete  bool            `json:"incomplete,omitempty"`
	// Limits stands for the roles that carry limits, which Roles omits.
	Limits UserLimits `json:"limits,omitzero"`
}

// UserLimits is an etcd.UserLimits.
type UserLimits struct {
	RequestsPerSecond     int64 `json:"requestsPerSecond,omitempty"`
	WrittenBytesPerSecond int64 `json:"writtenBytesPerSecond,omitempty"`
	ReadBytesPerSecond    int64 `json:"readBytesPerSecond,omitempty"`
	SpaceBytes            int64 `json:"spaceBytes,omitempty"`
}

// KeyPermission is a keyspace.Permission. If IsPrefix is true, Key is a prefix, and End is empty.
type KeyPermission struct {
	Key      string `json:"key"`
	End      string `json:"end,omitempty"`
	IsPrefix bool   `json:"isPrefix,omitempty"`
	Read     bool   `json:"read,omitempty"`
	Write    bool   `json:"write,omitempty"`
}

const (
	// maxUserLists limits the concurrent listings on one target. Each reads usersPerLine users at a time.
	maxUserLists = 2
	usersPerLine = 4
	maxUsers     = 1000
	maxNameBytes = 256
)

// serveUsers streams etcd's users with their permissions.
func (c *call) serveUsers() error {
	release, err := c.limits.acquire("user listings", c.resolved.ID, maxUserLists)
	if err != nil {
		return err
	}
	defer release()
	c.audit("list", "users")
	list, err := c.ListUsers(c.r.Context())
	if err != nil {
		return err
	}
	state := &AuthState{Enabled: list.Enabled, OnlySelf: list.OnlySelf, More: max(0, len(list.Names)-maxUsers)}
	if err := c.sendLine(UsersLine{Auth: state}); err != nil {
		return err
	}
	for names := range slices.Chunk(list.Names[:len(list.Names)-state.More], usersPerLine) {
		if err := c.sendUsers(names); err != nil {
			return err
		}
	}
	return nil
}

func (c *call) sendUsers(names []string) error {
	users := make([]*AuthUser, len(names))
	var group errgroup.Group
	for i, name := range names {
		group.Go(func() error {
			user, err := c.GetUser(c.r.Context(), name)
			if errors.Is(err, rpctypes.ErrUserNotFound) {
				return nil // The user was deleted after it was listed.
			}
			users[i] = newAuthUser(name, user)
			users[i].Self = name == c.Username()
			return err
		})
	}
	if err := group.Wait(); err != nil {
		return err
	}
	return c.sendLine(UsersLine{Users: slices.DeleteFunc(users, func(u *AuthUser) bool { return u == nil })})
}

func newAuthUser(name string, user keyspace.User) *AuthUser {
	result := &AuthUser{Name: encodeName(name), Admin: user.Admin, Incomplete: user.Incomplete, Limits: UserLimits(etcd.LimitsOf(user.Roles))}
	result.EtcdUser = v1alpha1.EtcdUserName(name) // This needs no access to Kubernetes, and also works on a snapshot.
	for _, role := range user.Roles {
		if !etcd.IsLimitsRole(role) {
			result.Roles = append(result.Roles, encodeName(role))
		}
	}
	for _, p := range user.Permissions {
		prefix, isPrefix := p.Prefix()
		if isPrefix {
			p.Key, p.End = prefix, ""
		}
		result.Permissions = append(result.Permissions, KeyPermission{encodeBase64(p.Key), encodeBase64(p.End), isPrefix, p.Read, p.Write})
	}
	return result
}

func encodeName(name string) string {
	if len(name) > maxNameBytes {
		name = name[:maxNameBytes] + "…"
	}
	return encodeBase64(name)
}
