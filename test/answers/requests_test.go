package answers

import (
	"encoding/base64"
	"fmt"
	"net/http"
	"strings"
)

// request is sent over one protocol. body is JSON, also for gRPC.
type request struct {
	name       string
	send       func(c *connection, path, body string) string
	path, body string
}

// listRequests returns all requests in the order of sending. Before the first one, /app/k exists, and so does the lease 7.
// The caller "user" may read and write the prefix /app/.
func listRequests() (requests []request) {
	for path := range strings.FieldsSeq(`/ /version /health /health?serializable=true /health?exclude=NOSPACE /livez /readyz /readyz/linearizable_read
		/metrics /debug/vars /debug/pprof/ /v2/keys /v2/members /v3alpha/kv/range /members /config/local/log /v3/kv/range /nothing`) {
		requests = append(requests, request{"GET " + path, withMethod(http.MethodGet), path, ""})
	}
	requests = append(requests, request{"OPTIONS", withMethod(http.MethodOptions), "/v3/kv/range", ""})
	for _, group := range []struct {
		prefix string
		send   func(*connection, string, string) string
		calls  []call
	}{{"gRPC ", (*connection).sendGRPC, grpcCalls}, {"WebSocket ", (*connection).sendWebSocket, webSocketCalls}, {"", withMethod(http.MethodPost), jsonCalls}} {
		for _, c := range group.calls {
			requests = append(requests, request{group.prefix + c.name, group.send, c.path, c.body})
		}
	}
	return requests
}

type call struct{ name, path, body string }

var (
	ownKey, otherKey     = format(`{"key": %q}`, "/app/k"), format(`{"key": %q}`, "/other")
	ownWatch, otherWatch = `{"create_request": ` + ownKey + `}`, `{"create_request": ` + otherKey + `}`
)

var grpcCalls = []call{
	{"range", "etcdserverpb.KV.Range", ownKey},
	{"range of another prefix", "etcdserverpb.KV.Range", otherKey},
	{"put", "etcdserverpb.KV.Put", putKiB(0)},
	{"put of 1600 KiB", "etcdserverpb.KV.Put", putKiB(1600)},
	{"put of 2100 KiB", "etcdserverpb.KV.Put", putKiB(2100)},
	{"watch", "etcdserverpb.Watch.Watch", ownWatch},
	{"watch of another prefix", "etcdserverpb.Watch.Watch", otherWatch},
	{"keepalive", "etcdserverpb.Lease.LeaseKeepAlive", `{"ID": 7}`},
	{"member list", "etcdserverpb.Cluster.MemberList", `{}`},
	{"status", "etcdserverpb.Maintenance.Status", `{}`},
	{"user list", "etcdserverpb.Auth.UserList", `{}`},
	{"login", "etcdserverpb.Auth.Authenticate", `{"name": "user", "password": "` + password + `"}`},
	{"health", "grpc.health.v1.Health.Check", `{}`},
}

var webSocketCalls = []call{
	{"watch", "/v3/watch", ownWatch},
	{"watch of another prefix", "/v3/watch", otherWatch},
	{"keepalive", "/v3/lease/keepalive", `{"ID": 7}`},
}

var jsonCalls = []call{
	{"range", "/v3/kv/range", ownKey},
	{"range of another prefix", "/v3/kv/range", otherKey},
	{"range without a key", "/v3/kv/range", `{}`},
	{"range at /v3beta", "/v3beta/kv/range", ownKey},
	{"range in the future", "/v3/kv/range", format(`{"key": %q, "revision": 1000000}`, "/app/k")},
	{"range with an unknown field", "/v3/kv/range", format(`{"key": %q, "colour": 1}`, "/app/k")},
	{"range in camel case", "/v3/kv/range", format(`{"key": %q, "countOnly": true}`, "/app/k")},
	{"range with bad base64", "/v3/kv/range", `{"key": "!"}`},
	{"range without a body", "/v3/kv/range", ``},
	{"range with bad JSON", "/v3/kv/range", `{`},
	{"watch", "/v3/watch", ownWatch},
	{"watch of another prefix", "/v3/watch", otherWatch},

	{"txn without operations", "/v3/kv/txn", `{}`},
	{"txn of 50 lists", "/v3/kv/txn", txn(repeat(50, list))},
	{"txn of 9 equal reads", "/v3/kv/txn", txn(repeat(9, func(string) string { return get("/app/k") }))},
	{"txn of a put and 5 lists", "/v3/kv/txn", txn(put("/app/k"), repeat(5, list))},
	{"txn of 128 puts", "/v3/kv/txn", txn(repeat(128, put))},
	{"txn of 129 puts", "/v3/kv/txn", txn(repeat(129, put))},
	{"txn of 100 nested txns", "/v3/kv/txn", txn(repeat(100, func(key string) string {
		return `{"request_txn": {"success": [` + put(key) + `], "failure": [` + get(key) + `]}}`
	}))},
	{"txn that puts into a deleted prefix", "/v3/kv/txn", txn(deleteRange("/app/", "/app0"), put("/app/k"))},
	{"txn that puts into a deleted open range", "/v3/kv/txn", txn(deleteRange("/p", "\x00"), put("/q"))},

	{"put", "/v3/kv/put", putKiB(0)},
	{"put into another prefix", "/v3/kv/put", otherKey},
	{"put with an unknown lease", "/v3/kv/put", format(`{"key": %q, "lease": 5}`, "/app/k")},
	{"put of 8 KiB", "/v3/kv/put", putKiB(8)},
	{"put of 1500 KiB", "/v3/kv/put", putKiB(1500)},
	{"put of 1600 KiB", "/v3/kv/put", putKiB(1600)},
	{"put of 2100 KiB", "/v3/kv/put", putKiB(2100)},
	{"put of 4000 KiB", "/v3/kv/put", putKiB(4000)},
	{"delete", "/v3/kv/deleterange", ownKey},

	{"lease list", "/v3/lease/leases", `{}`},
	{"lease list at /v3/kv", "/v3/kv/lease/leases", `{}`},
	{"lease grant", "/v3/lease/grant", `{"TTL": 600}`},
	{"keepalive", "/v3/lease/keepalive", `{"ID": 7}`},
	{"keepalive of an unknown lease", "/v3/lease/keepalive", `{"ID": 5}`},
	{"time to live", "/v3/kv/lease/timetolive", `{"ID": 7}`},
	{"revoke of an unknown lease", "/v3/kv/lease/revoke", `{"ID": 5}`},
	{"lock", "/v3/lock/lock", format(`{"name": %q, "lease": 7}`, "/app/lock")},
	{"unlock", "/v3/lock/unlock", format(`{"key": %q}`, "/app/lock/7")},
	{"election leader", "/v3/election/leader", format(`{"name": %q}`, "/app/vote")},

	{"member list", "/v3/cluster/member/list", `{}`},
	{"status", "/v3/maintenance/status", `{}`},
	{"alarm list", "/v3/maintenance/alarm", `{}`},
	{"hash", "/v3/maintenance/hash", `{}`},
	{"hashkv", "/v3/maintenance/hashkv", `{}`},
	{"defragment", "/v3/maintenance/defragment", `{}`},
	{"compact in the future", "/v3/kv/compaction", `{"revision": 1000000}`},
	{"snapshot", "/v3/maintenance/snapshot", `{}`},

	{"auth status", "/v3/auth/status", `{}`},
	{"user list", "/v3/auth/user/list", `{}`},
	{"user get", "/v3/auth/user/get", `{"name": "user"}`},
	{"role get", "/v3/auth/role/get", `{"role": "user"}`},
	{"login", "/v3/auth/authenticate", `{"name": "user", "password": "` + password + `"}`},
	{"login with a wrong password", "/v3/auth/authenticate", `{"name": "user", "password": "wrong"}`},
}

// format is like fmt.Sprintf, but encodes each value in base64.
func format(template string, values ...string) string {
	var encoded []any
	for _, value := range values {
		encoded = append(encoded, base64.StdEncoding.EncodeToString([]byte(value)))
	}
	return fmt.Sprintf(template, encoded...)
}

func putKiB(size int) string {
	return format(`{"key": %q, "value": %q}`, "/app/k", strings.Repeat("v", size<<10))
}

func txn(operations ...string) string { return `{"success": [` + strings.Join(operations, ",") + `]}` }
func put(key string) string           { return format(`{"request_put": {"key": %q}}`, key) }
func get(key string) string           { return format(`{"request_range": {"key": %q}}`, key) }
func list(key string) string {
	return format(`{"request_range": {"key": %q, "range_end": %q}}`, key+"/", key+"0")
}

func deleteRange(key, end string) string {
	return format(`{"request_delete_range": {"key": %q, "range_end": %q}}`, key, end)
}

// repeat returns operations on different keys.
func repeat(count int, operation func(key string) string) string {
	var operations []string
	for i := range count {
		operations = append(operations, operation(fmt.Sprint("/app/", i)))
	}
	return strings.Join(operations, ",")
}
