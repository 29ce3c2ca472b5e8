package raftlog

import (
	"fmt"
	"strings"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/encoding/protojson"
)

func encodeRequest(t testing.TB, text string) message {
	request := &pb.InternalRaftRequest{}
	must(t, protojson.Unmarshal([]byte(text), request))
	return encode(&raftpb.Entry{Data: encode(request)})
}

func formatEntry(entry message) string {
	e := decodeEntry(entry, true)
	text := e.Type + " " + e.Detail + " " + e.User
	for _, op := range e.Operations {
		text += fmt.Sprintf(" | %s %s %s %s %s", op.Verb, op.Key, op.RangeEnd, op.Detail, op.Value)
	}
	return strings.Join(strings.Fields(text), " ")
}

// requestExamples maps requests to their descriptions. In base64, Yg is "b" and ZA is "d".
var requestExamples = map[string]string{
	`{"put": {"key": "Yg", "value": "ZA", "lease": 255}, "header": {"username": "jane"}}`: "Put jane | put b with lease ff d",
	`{"delete_range": {"key": "Yg", "range_end": "ZA"}}`:                                  "DeleteRange | delete b d",
	`{"txn": {"compare": [{"key": "Yg", "target": "MOD", "mod_revision": 7}, {"key": "Yg", "target": "VALUE", "result": "NOT_EQUAL", "value": "ZA"}],
	  "success": [{"request_put": {"key": "Yg"}}], "failure": [{"request_txn": {"success": [{"request_range": {"key": "ZA"}}]}}]}}`: "Txn" +
		" | if b has mod_revision = 7 | if b has value != d | then put b | else then get d",

	`{"compaction": {"revision": 9}}`:                                        "Compact revision 9",
	`{"lease_grant": {"ID": 255, "TTL": 60}}`:                                "LeaseGrant lease ff, TTL 60 s",
	`{"alarm": {"action": "ACTIVATE", "alarm": "NOSPACE", "memberID": 161}}`: "Alarm raise NOSPACE of member a1",
	`{"auth_enable": {}}`:                                                    "AuthEnable",

	`{"authenticate": {"name": "jane", "password": "x", "simple_token": "x"}}`:                  "Authenticate user jane",
	`{"auth_user_add": {"name": "jane", "password": "x", "hashedPassword": "x"}}`:               "UserAdd user jane",
	`{"auth_user_change_password": {"name": "jane", "password": "x", "hashedPassword": "x"}}`:   "UserChangePassword user jane",
	`{"auth_role_grant_permission": {"name": "r", "perm": {"permType": "WRITE", "key": "Yg"}}}`: `RoleGrantPermission role r, write "b"`,

	`{"downgrade_version_test": {"ver": "x"}}`: "Unknown this build does not know request 9900, and does not show its content",
}

func TestRequests(t *testing.T) {
	for request, want := range requestExamples {
		if got := formatEntry(encodeRequest(t, request)); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	const v2 = "\x08\x01\x12\x03PUT\x1a\x02/2\x22\x04hash"
	for _, payload := range []string{v2, "\x12\x11" + v2} {
		if got := formatEntry(encode(&raftpb.Entry{Data: []byte(payload)})); got != "V2 PUT /2" {
			t.Errorf("got %q", got)
		}
	}
	change := encode(&raftpb.ConfChange{NodeId: new(uint64(0xa1)), Context: []byte(`{"isPromote": true}`)})
	if got := formatEntry(encode(&raftpb.Entry{Type: raftpb.EntryConfChange.Enum(), Data: change})); got != "MemberPromote member a1" {
		t.Errorf("got %q", got)
	}
}

// TestAllRequestsAreKnown fails when a new release of etcd adds a request.
func TestAllRequestsAreKnown(t *testing.T) {
	fields := (&pb.InternalRaftRequest{}).ProtoReflect().Descriptor().Fields()
	for i := range fields.Len() {
		f := fields.Get(i)
		if f.Message() == nil || f.Number() == requestHeader || f.Name() == "downgrade_version_test" {
			continue
		}
		if name := requestTypes[f.Number()].name; name == "" || !strings.Contains(string(f.Message().Name()), name) {
			t.Errorf("%s is shown as %q", f.Message().Name(), name)
		}
	}
}

func TestRangeTouchesPrefix(t *testing.T) {
	entry := encodeRequest(t, `{"delete_range": {"key": "Yg", "range_end": "ZA"}}`)
	for prefix, want := range map[string]bool{"a": false, "b": true, "c/key": true, "d": false} {
		if touchesPrefix(entry, []byte(prefix)) != want {
			t.Errorf("%s: want %t", prefix, want)
		}
	}
}

func FuzzDecodeEntry(f *testing.F) {
	for request := range requestExamples {
		f.Add([]byte(encodeRequest(f, request)))
	}
	f.Fuzz(func(_ *testing.T, entry []byte) { decodeEntry(entry, true) })
}
