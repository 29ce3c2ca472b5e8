package raftlog

import (
	"encoding/json"
	"fmt"
	"strings"

	"google.golang.org/protobuf/encoding/protowire"
)

// Fields of raftpb.Entry, and two values of its type.
const (
	entryType, entryTerm, entryIndex, entryData = 1, 2, 3, 4
	normalEntry, confChangeEntry                = 0, 1
)

// Fields of etcdserverpb.InternalRaftRequest that need more than a row in requestTypes.
const v2Request, rangeRequest, txnRequest, requestHeader = 2, 3, 6, 100

// requestTypes lists the fields of etcdserverpb.InternalRaftRequest, and the arguments that may be shown. The numbers
// are those of raft_internal.proto and rpc.proto in etcd's API.
var requestTypes = map[protowire.Number]struct {
	name     string
	describe func(message) string
}{
	3:  {"Range", nil},
	4:  {"Put", nil},
	5:  {"DeleteRange", nil},
	6:  {"Txn", nil},
	7:  {"Compact", func(m message) string { return fmt.Sprintf("revision %d", m.varint(1)) }},
	8:  {"LeaseGrant", func(m message) string { return fmt.Sprintf("lease %x, TTL %d s", m.varint(2), m.varint(1)) }},
	9:  {"LeaseRevoke", func(m message) string { return fmt.Sprintf("lease %x", m.varint(1)) }},
	10: {"Alarm", describeAlarm},
	11: {"LeaseCheckpoint", nil},

	1000: {"AuthEnable", nil},
	1011: {"AuthDisable", nil},
	1012: {"Authenticate", describeUser}, // The other fields are the password and the token.
	1013: {"AuthStatus", nil},
	1100: {"UserAdd", describeUser}, // The other fields include the password and its hash.
	1101: {"UserDelete", describeUser},
	1102: {"UserGet", describeUser},
	1103: {"UserChangePassword", describeUser}, // The other fields are the password and its hash.
	1104: {"UserGrantRole", describeUserAndRole},
	1105: {"UserRevokeRole", describeUserAndRole},
	1106: {"UserList", nil},
	1107: {"RoleList", nil},
	1200: {"RoleAdd", describeRole},
	1201: {"RoleDelete", describeRole},
	1202: {"RoleGet", describeRole},
	1203: {"RoleGrantPermission", describeGrant},
	1204: {"RoleRevokePermission", func(m message) string { return describeRole(m) + ", " + describePermissionRange(m) }},

	1300: {"ClusterVersionSet", func(m message) string { return m.text(1) }},
	1301: {"ClusterMemberAttrSet", func(m message) string { return fmt.Sprintf("member %x is %s", m.varint(1), m.content(2).text(1)) }},
	1302: {"DowngradeInfoSet", func(m message) string { return m.enum(1, "disabled", "to ") + m.text(2) }},
}

func describeUser(m message) string { return "user " + m.text(1) }

func describeRole(m message) string { return "role " + m.text(1) }

func describeUserAndRole(m message) string { return describeUser(m) + ", role " + m.text(2) }

func describeGrant(m message) string {
	permission := m.content(2)
	return describeRole(m) + ", " + permission.enum(1, "read", "write", "readwrite") + " " + describePermissionRange(permission)
}

func describePermissionRange(m message) string {
	if len(m.content(3)) == 0 {
		return fmt.Sprintf("%.80q", m.content(2))
	}
	return fmt.Sprintf("%.80q up to %.80q", m.content(2), m.content(3))
}

func describeAlarm(m message) string {
	if m.varint(1) == 0 {
		return "list"
	}
	return fmt.Sprintf("%s %s of member %x", m.enum(1, "list", "raise", "disarm"), m.enum(3, "NONE", "NOSPACE", "CORRUPT"), m.varint(2))
}

// findRequest returns the field of an entry's InternalRaftRequest that holds the request, or the zero field.
func findRequest(entry message) field {
	if entry.varint(entryType) == normalEntry {
		for f := range entry.content(entryData).fields() {
			if f.content != nil && f.number != requestHeader {
				return f
			}
		}
	}
	return field{}
}

// decodeEntry converts a raftpb.Entry, except for its State.
func decodeEntry(entry message, withValues bool) Entry {
	payload, request := entry.content(entryData), findRequest(entry)
	e := Entry{Index: entry.varint(entryIndex), Term: entry.varint(entryTerm), Size: len(payload)}
	switch requestType, isKnown := requestTypes[request.number]; {
	case entry.varint(entryType) == confChangeEntry:
		e.Type, e.Detail = describeConfChange(payload)
	case len(payload) == 0:
		e.Type, e.Detail = "NoOp", "an empty entry, as a new leader writes first"
	case request.number == v2Request:
		e.Type, e.Detail = "V2", describeV2Request(payload)
	case isKnown:
		e.Type, e.User = requestType.name, payload.content(requestHeader).text(2)
		if requestType.describe != nil {
			e.Detail = requestType.describe(request.content)
		}
		e.addOperations(request, withValues)
	default:
		e.Type, e.Detail = "Unknown", fmt.Sprintf("this build does not know request %d, and does not show its content", request.number)
	}
	e.Detail = limitText(e.Detail)
	return e
}

// describeV2Request describes a request of the v2 API, which etcd 3.5 still uses internally. It omits the value, because
// v2 stores password hashes as values.
func describeV2Request(m message) string {
	const method, path = 2, 3
	if m.content(path) == nil { // The request is wrapped in an InternalRaftRequest.
		m = m.content(v2Request)
	}
	return m.text(method) + " " + m.text(path)
}

// describeConfChange describes a raftpb.ConfChange.
func describeConfChange(m message) (name, detail string) {
	const changeType, memberID, changeContext = 2, 3, 4
	var member struct {
		PeerURLs  []string
		IsPromote bool
	}
	_ = json.Unmarshal(m.content(changeContext), &member) // A removal has no context.
	if name = m.enum(changeType, "MemberAdd", "MemberRemove", "MemberUpdate", "MemberAddAsLearner"); member.IsPromote {
		name = "MemberPromote"
	}
	if detail = fmt.Sprintf("member %x", m.varint(memberID)); len(member.PeerURLs) > 0 {
		detail += " at " + strings.Join(member.PeerURLs, " ")
	}
	return name, detail
}
