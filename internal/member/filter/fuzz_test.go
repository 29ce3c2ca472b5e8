package filter

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/authpb"
	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc/metadata"
	"google.golang.org/protobuf/types/known/emptypb"

	"github.com/quorate/quorate/internal/member/filter/etcdrpc"
)

const requestsPerInput = 300

// FuzzRequests sends generated requests through the filter to a real etcd, as root and as a user with the prefix a/.
// etcd must not crash, and the user must see no other key. The keys must then be the same after a compaction, after a
// restart, and after replaying the whole log, which is how another member would apply it.
func FuzzRequests(f *testing.F) {
	for seed := range byte(12) {
		f.Add([]byte{seed})
	}
	f.Fuzz(func(t *testing.T, input []byte) {
		dir, g := t.TempDir(), newGenerator(input)
		var firstDatabase bytes.Buffer
		var revision int64
		var want string
		requireSameKeys := func(when string) func(filteredEtcd) {
			return func(e filteredEtcd) {
				if got := e.listKeys(t, revision); got != want {
					t.Fatalf("%s, the keys are\n%s\ninstead of\n%s", when, got, want)
				}
			}
		}
		runEtcd(t, dir, func(e filteredEtcd) {
			snapshot := e.Server.Backend().Snapshot()
			_, err := snapshot.WriteTo(&firstDatabase)
			must(t, err)
			must(t, snapshot.Close())
			e.sendRequests(t, g)
			revision, want = e.compact(t)
		})
		runEtcd(t, dir, requireSameKeys("after a restart"))
		must(t, os.WriteFile(filepath.Join(dir, "member", "snap", "db"), firstDatabase.Bytes(), 0o600))
		runEtcd(t, dir, requireSameKeys("after replaying the log"))
	})
}

// compact checks that a compaction of the whole history changes no key. It returns the revision and its keys.
func (e filteredEtcd) compact(t *testing.T) (revision int64, keys string) {
	revision = e.Server.KV().Rev()
	keys = e.listKeys(t, revision)
	_, _ = e.Server.Compact(t.Context(), &pb.CompactionRequest{Revision: revision, Physical: true}) // may be compacted already
	if got := e.listKeys(t, revision); got != keys {
		t.Fatalf("after a compaction, the keys are\n%s\ninstead of\n%s", got, keys)
	}
	return revision, keys
}

// listKeys describes all keys at a revision, and whether their leases exist.
func (e filteredEtcd) listKeys(t *testing.T, revision int64) string {
	ctx := e.Server.AuthStore().WithRoot(t.Context())
	// The only member has all keys. A linearizable read would fail if it overlaps with the election after a restart.
	all, err := e.Server.Range(ctx, &pb.RangeRequest{Key: []byte{0}, RangeEnd: []byte{0}, Revision: revision, Serializable: true})
	must(t, err)
	var text strings.Builder
	for _, kv := range all.Kvs {
		_, err := e.Server.LeaseTimeToLive(ctx, &pb.LeaseTimeToLiveRequest{ID: kv.Lease})
		fmt.Fprintf(&text, "%v, lease exists: %t\n", kv, err == nil)
	}
	return text.String()
}

func (e filteredEtcd) sendRequests(t *testing.T, g *generator) {
	root, user := t.Context(), t.Context()
	if g.oneIn(2) {
		root, user = e.enableAuth(t)
	}
	checkResponse := func(ctx context.Context, response *emptypb.Empty) {
		if ctx != root && bytes.Contains(response.ProtoReflect().GetUnknown(), []byte("\x03b/")) {
			t.Errorf("the user has read a key outside its prefix: %q", response)
		}
	}
	watches := map[context.Context]pb.Watch_WatchClient{}
	for range requestsPerInput {
		if g.revision != e.Server.KV().Rev() && g.oneIn(4) {
			e.compact(t)
		}
		g.revision = e.Server.KV().Rev()
		ctx, c := pick(g, root, user), g.call()
		if c.method != etcdrpc.WatchMethod {
			checkResponse(ctx, e.invoke(ctx, c))
			continue
		}
		if watches[ctx] == nil || watches[ctx].SendMsg(c.message) != nil {
			stream, err := pb.NewWatchClient(e.conn).Watch(ctx)
			must(t, err)
			watches[ctx] = stream
			go func() {
				for response := new(emptypb.Empty); stream.RecvMsg(response) == nil; {
					checkResponse(ctx, response)
				}
			}()
		}
	}
}

// invoke returns the response as unknown fields. Any error is a valid answer.
func (e filteredEtcd) invoke(ctx context.Context, c rpc) *emptypb.Empty {
	timeout := time.Minute
	if strings.HasPrefix(c.method, "/v3") { // Locks and elections may wait for ever.
		timeout = 20 * time.Millisecond
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	response := &emptypb.Empty{}
	_ = e.conn.Invoke(ctx, c.method, c.message, response)
	return response
}

// enableAuth returns contexts with the tokens of root and of a user with the prefix a/.
func (e filteredEtcd) enableAuth(t *testing.T) (root, user context.Context) {
	ctx, auth := t.Context(), pb.NewAuthClient(e.conn)
	succeed := func(_ any, err error) { t.Helper(); must(t, err) }
	for _, name := range []string{"root", "user"} {
		succeed(auth.RoleAdd(ctx, &pb.AuthRoleAddRequest{Name: name}))
		succeed(auth.UserAdd(ctx, &pb.AuthUserAddRequest{Name: name, Password: name}))
		succeed(auth.UserGrantRole(ctx, &pb.AuthUserGrantRoleRequest{User: name, Role: name}))
	}
	prefix := &authpb.Permission{PermType: authpb.Permission_Type(authpb.Permission_Type_value["READWRITE"]), Key: []byte("a/"), RangeEnd: []byte("a0")}
	succeed(auth.RoleGrantPermission(ctx, &pb.AuthRoleGrantPermissionRequest{Name: "user", Perm: prefix}))
	succeed(auth.AuthEnable(ctx, &pb.AuthEnableRequest{}))
	logIn := func(name string) context.Context {
		login, err := auth.Authenticate(ctx, &pb.AuthenticateRequest{Name: name, Password: name})
		must(t, err)
		return metadata.AppendToOutgoingContext(ctx, "token", login.Token)
	}
	return logIn("root"), logIn("user")
}
