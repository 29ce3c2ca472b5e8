package raftlog

import (
	"cmp"
	"encoding/base64"
	"fmt"
	"net/url"
	"strconv"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// Limits of a Page.
const (
	// MaxEntries is the largest Query.Limit.
	MaxEntries = 100
	// MaxPageBytes is more than the JSON of any Page within the other limits.
	MaxPageBytes = 4 << 20

	maxListedOperations = 8   // of each entry in a list
	maxOperations       = 512 // of a single entry; by default, etcd allows 128 in each of a transaction's three parts
	maxKeyBytes         = 512
	maxTextBytes        = 200
	maxValueBytes       = 2 << 20 // of all values of an entry
)

// Query selects entries. The zero value selects the latest MaxEntries.
type Query struct {
	// Index selects one entry, with its values. The other fields are then ignored.
	Index uint64
	// Before selects entries with a lower index.
	Before uint64
	// Prefix selects entries with a key that has this prefix, or with a range that overlaps it.
	Prefix string
	Limit  uint64
}

// Encode returns the query string that ParseQuery reads.
func (q Query) Encode() string {
	return fmt.Sprintf("index=%d&before=%d&limit=%d&prefix=%s", q.Index, q.Before, q.Limit, base64.RawURLEncoding.EncodeToString([]byte(q.Prefix)))
}

// ParseQuery reads the optional URL parameters index, before, limit and prefix (base64url).
func ParseQuery(values url.Values) (Query, error) {
	prefix, err := base64.RawURLEncoding.DecodeString(values.Get("prefix"))
	if err != nil || len(prefix) > maxKeyBytes {
		return Query{}, fmt.Errorf("the prefix is malformed, or longer than %d bytes", maxKeyBytes)
	}
	q := Query{Prefix: string(prefix)}
	for name, field := range map[string]*uint64{"index": &q.Index, "before": &q.Before, "limit": &q.Limit} {
		if *field, err = strconv.ParseUint(cmp.Or(values.Get(name), "0"), 10, 64); err != nil {
			return Query{}, fmt.Errorf("%s is not a valid number", name)
		}
	}
	return q, nil
}

// Page is a part of one member's log.
type Page struct {
	Summary
	// Entries are sorted newest first. Entries that a later leader has overwritten are left out.
	Entries []Entry `json:"entries"`
}

// Summary describes the log from which a Page was read.
type Summary struct {
	ClusterID etcd.ClusterID `json:"clusterID"`
	MemberID  etcd.MemberID  `json:"memberID"`
	Term      uint64         `json:"term"`
	LastIndex uint64         `json:"lastIndex"`
	// CommitIndex is the highest index that is proven to be committed.
	CommitIndex uint64 `json:"commitIndex"`
	// Older is the Query.Before of the next page. It is zero at the start of the log.
	Older uint64 `json:"older,omitempty"`
	// Torn describes an incomplete last record. That is normal after a crash, and while etcd writes.
	Torn string `json:"torn,omitempty"`
	// Corruption describes the newest damage of any other kind in the files that were read.
	Corruption string `json:"corruption,omitempty"`
}

// State says whether an entry is committed.
type State string

const (
	// Committed means that a quorum has the entry. Its request may still have failed when it was applied.
	Committed State = "committed"
	// Uncommitted means that this member has no proof of that yet.
	Uncommitted State = "uncommitted"
	// Unknown means that the entry was uncommitted when a snapshot from the leader, or damage, interrupted the log.
	// The cluster may have committed another entry at this index.
	Unknown State = "unknown"
)

// Entry is one entry of the Raft log.
type Entry struct {
	Index uint64 `json:"index"`
	Term  uint64 `json:"term"`
	State State  `json:"state"`
	// Size is the size of the encoded request in bytes.
	Size int `json:"size"`
	// Type is the name of the request in etcd's API, such as "Txn" or "MemberAdd".
	Type string `json:"type"`
	// Detail lists the arguments other than keys and values, for people.
	Detail string `json:"detail,omitempty"`
	// User is the etcd user who sent the request, if etcd knew one.
	User       string      `json:"user,omitempty"`
	Operations []Operation `json:"operations,omitempty"`
	// OmittedOperations is the number of operations that exceed the limit.
	OmittedOperations int `json:"omittedOperations,omitempty"`
}

// Operation is the part of a request that concerns one key or range.
type Operation struct {
	// Verb is "put", "delete", "get" or "if". In a transaction it follows its branches, as in "else get".
	Verb     string `json:"verb"`
	Key      []byte `json:"key,omitempty"`
	RangeEnd []byte `json:"rangeEnd,omitempty"`
	// Truncated is true if Key or RangeEnd was too long.
	Truncated bool `json:"truncated,omitempty"`
	// Detail is the condition of a comparison, or the lease of a put, for people.
	Detail    string `json:"detail,omitempty"`
	ValueSize int    `json:"valueSize,omitempty"`
	// Value is set only for Query.Index. It is complete or absent, because a part of a Secret could not be recognized.
	Value []byte `json:"value,omitempty"`
}

// Position identifies an entry in all logs of a cluster.
type Position struct{ Index, Term uint64 }
