package activity

import (
	"bytes"
	"net/netip"
	"strings"

	"github.com/quorate/quorate/internal/member/filter/etcdrpc"
)

const (
	// maxLevel is the depth of a Kubernetes object: /registry/GROUP/KIND/NAMESPACE/NAME.
	maxLevel       = 5
	maxPrefixBytes = 200
)

// Client is a user at an address. The number of users must be bounded.
type Client struct {
	User    string
	Address netip.Addr
}

func (c Client) level() int {
	if c.Address.IsValid() {
		return 1
	}
	return 0
}

func (c Client) parent() Client { return Client{User: c.User} }

// prefix is a prefix of keys, or a whole key. Each segment ends with a slash, except the last. A leading slash is part of the first.
type prefix string

// newPrefix shortens a prefix to the limits of a table.
func newPrefix(text []byte) prefix {
	p := prefix(text[:min(len(text), maxPrefixBytes)])
	for p.level() > maxLevel {
		p = p.parent()
	}
	return p
}

// inner omits the first and the last byte, where a slash separates no segments.
func (p prefix) inner() string { return string(p[1:max(1, len(p)-1)]) }

func (p prefix) level() int {
	if p == "" {
		return 0
	}
	return 1 + strings.Count(p.inner(), "/")
}

func (p prefix) parent() prefix {
	slash := strings.LastIndexByte(p.inner(), '/')
	if slash < 0 {
		return ""
	}
	return p[:slash+2]
}

// PrefixOf returns a prefix that all keys of a range have: its only key, the prefix that it lists, or else a common folder.
func PrefixOf(keys etcdrpc.KeyRange) []byte {
	switch string(keys.End) {
	case "":
		return keys.Key
	case "\x00": // all keys from the first one on
		return []byte{}
	}

	// The later pages of a list begin at another key, but have the same end.
	last := len(keys.End) - 1
	endsWithPrefix := len(keys.Key) > last && keys.Key[last]+1 == keys.End[last] && bytes.HasPrefix(keys.Key, keys.End[:last])
	if endsWithPrefix && keys.End[last] != 0 {
		return keys.Key[:last+1]
	}
	return CommonPrefix(keys.Key, keys.End)
}

// CommonPrefix returns the shorter argument if the other begins with it, and otherwise their common folder.
func CommonPrefix(a, b []byte) []byte {
	for i := range min(len(a), len(b)) {
		if a[i] != b[i] {
			return a[:bytes.LastIndexByte(a[:i], '/')+1]
		}
	}
	return a[:min(len(a), len(b))]
}
