package undo

import (
	"bytes"
	"fmt"
	"maps"
	"regexp"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	clientv3 "go.etcd.io/etcd/client/v3"
	"k8s.io/cli-runtime/pkg/genericiooptions"

	"github.com/quorate/quorate/internal/plugin/commands/ui"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/plugintest"
	"github.com/quorate/quorate/internal/plugin/session"
	"github.com/quorate/quorate/test/realetcd"
)

// etcdUnderTest runs history and revert against a real etcd.
type etcdUnderTest struct {
	*clientv3.Client
	t *testing.T
}

func newEtcdUnderTest(t *testing.T) etcdUnderTest {
	t.Parallel()
	etcd, err := clientv3.New(clientv3.Config{Endpoints: []string{realetcd.StartCluster(t, "a")[0].ClientURL}})
	plugintest.Must(t, err)
	t.Cleanup(func() { _ = etcd.Close() })
	return etcdUnderTest{etcd, t}
}

func (e etcdUnderTest) do(operations ...clientv3.Op) (revision int64) {
	e.t.Helper()
	resp, err := e.Txn(e.t.Context()).Then(operations...).Commit()
	plugintest.Must(e.t, err)
	return resp.Header.Revision
}

// dump returns the value and the lease of each key.
func (e etcdUnderTest) dump() map[string]string {
	resp, err := e.Get(e.t.Context(), "", clientv3.WithPrefix())
	plugintest.Must(e.t, err)
	keys := map[string]string{}
	for _, kv := range resp.Kvs {
		keys[string(kv.Key)] = fmt.Sprint(string(kv.Value), " ", kv.Lease)
	}
	return keys
}

func (e etcdUnderTest) requireKeys(want map[string]string) {
	e.t.Helper()
	if got := e.dump(); !maps.Equal(got, want) {
		e.t.Fatalf("the keys are %q, want %q", got, want)
	}
}

// run answers yes to the prompt, and checks the exit code and that the output and the error contain all substrings.
func (e etcdUnderTest) run(code int, commandLine string, substrings ...string) string {
	e.t.Helper()
	var out bytes.Buffer
	sess := session.New(genericiooptions.IOStreams{In: strings.NewReader("y\n"), Out: &out, ErrOut: &out})
	root := &cobra.Command{SilenceErrors: true, SilenceUsage: true}
	sess.AddEtcdUserFlags(root)
	root.AddCommand(NewHistoryCommand(sess), NewRevertCommand(sess), ui.NewCommand(sess))
	if !strings.Contains(commandLine, "--endpoints") {
		commandLine += " --endpoints " + e.Endpoints()[0]
	}
	root.SetArgs(strings.Fields(commandLine))
	err := root.ExecuteContext(e.t.Context())
	printed := fmt.Sprint(out.String(), err)
	if e.t.Logf("%s\n%s", commandLine, printed); exit.Code(err) != code {
		e.t.Fatalf("got exit code %d, want %d", exit.Code(err), code)
	}
	for _, substring := range substrings {
		if !strings.Contains(printed, substring) {
			e.t.Fatalf("the output lacks %q", substring)
		}
	}
	return printed
}

// suggestion returns the command in the line that starts with lead.
func (e etcdUnderTest) suggestion(printed, lead string) string {
	e.t.Helper()
	match := regexp.MustCompile(`(?m)^` + lead + `.*: kubectl quorate (.*)$`).FindStringSubmatch(printed)
	if match == nil {
		e.t.Fatalf("no command follows %q", lead)
	}
	return match[1]
}

// requireAdvice checks that history prints these sentences about undoing, and no others.
func (e etcdUnderTest) requireAdvice(commandLine string, want ...string) string {
	e.t.Helper()
	printed := e.run(exit.OK, commandLine, want...)
	if got := strings.Count(printed, "To undo the") + strings.Count(printed, "needs no undo"); got != len(want) {
		e.t.Fatalf("got %d sentences about undoing, want %q", got, want)
	}
	return printed
}

// TestUndoDeletion follows the printed commands: history finds the deletion, revert undoes it, and the next command undoes that.
// Later writes of the application survive both.
func TestUndoDeletion(t *testing.T) {
	e := newEtcdUnderTest(t)
	for i := range 340 {
		e.do(clientv3.OpPut(fmt.Sprintf("/orders/%03d", i), fmt.Sprint(i)))
	}
	e.do(clientv3.OpPut("/orders/\x1b[2J", "odd"), clientv3.OpPut("/other", "1"))
	want := e.dump()
	deletion := e.do(clientv3.OpDelete("/orders/", clientv3.WithPrefix()))
	for i := range 40 {
		e.do(clientv3.OpPut("/orders/007", "newer"), clientv3.OpPut("/orders/900", fmt.Sprint(i)), clientv3.OpPut("/other", "2"))
	}
	afterMistake := e.dump()
	maps.Copy(want, afterMistake)

	printed := e.run(exit.OK, "history --prefix /orders/", fmt.Sprintf("Searched the revisions %d to %d", deletion+11, deletion+40))
	printed = e.run(exit.OK, e.suggestion(printed, "To continue"), `delete      341    "/orders/\x1b[2J" to /orders/339`)
	e.run(exit.OK, "history --prefix /orders/ --deletions -o json", fmt.Sprintf(`"revision": %d`, deletion), `"oldest": 1`)
	revert := e.suggestion(printed, "To undo the deletion of 341 keys")
	e.run(exit.OK, revert+" --dry-run", "Create 340 keys:", "and 330 more", "Keep 1 key written again later:\n  /orders/007")
	e.requireKeys(afterMistake)
	undo := e.suggestion(e.run(exit.OK, revert, "Wrote 340 keys."), "To undo this")
	e.requireKeys(want)
	e.run(exit.OK, revert, "nothing to write")
	e.requireAdvice("history --prefix /orders/ --deletions", "341 keys at revision 343 needs no undo")

	e.do(clientv3.OpPut("/orders/001", "edited"), clientv3.OpPut("/orders/901", "new"))
	afterMistake["/orders/001"], afterMistake["/orders/901"] = "edited 0", "new 0"
	e.run(exit.OK, undo, "Delete 339 keys:")
	e.requireKeys(afterMistake)
	e.run(exit.OK, "history --deletions", "deletion of 341 keys", "To undo several changes")
}

// TestUndoOverwrite follows the printed command, and verifies that history advises only changes that are still in effect.
func TestUndoOverwrite(t *testing.T) {
	e, put := newEtcdUnderTest(t), clientv3.OpPut
	const secret = `{"apiVersion":"v1","kind":"Secret","data":{"password":"%s"}}`
	long := strings.Repeat("x", 200)
	e.do(put("a/long", long+"good"+long), put("a/odd", "\x1b[2J\n"), put("a/secret", fmt.Sprintf(secret, "b2xkZXI=")))
	want := e.dump()
	e.requireAdvice("history")
	e.do(put("a/long", long+"bad"+long), put("a/odd", "new"), put("a/secret", fmt.Sprintf(secret, "bmV3ZXI=")))
	revert := e.suggestion(e.requireAdvice("history --prefix a/", "To undo the overwrite at revision 3"), "To undo the overwrite")
	if printed := e.run(exit.OK, revert+" --dry-run"); strings.Contains(printed, "now:") {
		t.Error("the preview has values without --show-values")
	}
	printed := e.run(exit.OK, revert+" --show-values", "  a/odd\n    now:   \"new\"\n    after: \"\\x1b[2J\\n\"\n", "xbadx", "xgoodx", `"... (404 bytes)`,
		"after: Secret data is not shown")
	if strings.Contains(printed, "b2xkZXI") || strings.Contains(printed, "bmV3ZXI") {
		t.Error("the preview has Secret data")
	}
	e.requireKeys(want)
	e.requireAdvice("history")

	// New keys in the range of a deletion do not undo it.
	e.do(clientv3.OpDelete("a/", clientv3.WithPrefix()))
	e.do(put("a/long", ""), put("a/new", ""), put("a/secret", ""))
	e.requireAdvice("history", "To undo the deletion of 3 keys")
}

func TestRevertToRevision(t *testing.T) {
	e := newEtcdUnderTest(t)
	grant := func() clientv3.LeaseID {
		lease, err := e.Grant(t.Context(), 3600)
		plugintest.Must(t, err)
		return lease.ID
	}
	live, ended, later := grant(), grant(), grant()
	put, del := clientv3.OpPut, clientv3.OpDelete
	revision := e.do(put("a/changed", "old"), put("a/deleted", "old"), put("a/same", "old"), put("a/live", "old", clientv3.WithLease(live)),
		put("a/lock", "old", clientv3.WithLease(ended)), put("a/large1", strings.Repeat("x", 700<<10)))
	revision = max(revision, e.do(put("a/large2", strings.Repeat("x", 900<<10))))
	want := e.dump()
	_, err := e.Revoke(t.Context(), ended)
	plugintest.Must(t, err)
	e.do(put("a/changed", "new", clientv3.WithLease(later)), del("a/deleted"), del("a/live"), del("a/large1"), del("a/large2"), put("a/new", "new"))
	revert := fmt.Sprint("revert --prefix a/ --revision ", revision)

	delete(want, "a/lock")
	want["a/new"] = "new 0"
	e.run(exit.OK, revert, "Create 4 keys:", "Overwrite 1 key", "Keep 1 key created since", "Skip 1 key whose lease has ended", "Unchanged: 1 key.")
	e.requireKeys(want)
	e.run(exit.Stalled, revert, "nothing was written")

	delete(want, "a/new")
	want["a/lock"] = "old 0"
	e.run(exit.OK, revert+" --prune --include-expired", "Create 1 key:\n  a/lock", "Delete 1 key:\n  a/new")
	e.requireKeys(want)
}

func TestRevertKeepsObjectsOfKubernetes(t *testing.T) {
	e := newEtcdUnderTest(t)
	const object = `{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"a","namespace":"default","uid":"1","creationTimestamp":"2026-01-01T00:00:00Z"}}`
	revision := e.do(clientv3.OpPut("/registry/configmaps/default/a", "x"), clientv3.OpPut("/tenant/configmaps/default/a", object))
	want := e.dump()
	e.do(clientv3.OpDelete("/", clientv3.WithPrefix()))
	revert := fmt.Sprint("revert --prefix / --revision ", revision)
	e.run(exit.Stalled, revert, "Skip 2 keys that Kubernetes manages")
	e.requireKeys(nil)
	undo := e.suggestion(e.run(exit.OK, revert+" --allow-registry-writes"), "To undo this")
	e.requireKeys(want)
	e.run(exit.OK, undo)
	e.requireKeys(nil)
}

func TestUnavailableRevisions(t *testing.T) {
	e := newEtcdUnderTest(t)
	for range 5 {
		e.do(clientv3.OpPut("k", "v"))
	}
	_, err := e.Compact(t.Context(), 4)
	plugintest.Must(t, err)
	for _, command := range []string{"revert --prefix k", "history", "ui"} {
		e.run(exit.Failed, command+" --revision 3", "compacted revision 3", "revisions 4 to 6", "open-backup.md")
		e.run(exit.Usage, command+" --at 10m", "records no times", "revisions 4 to 6")
		e.run(exit.Usage, command+" --revision 7", "no revision 7", "revisions 4 to 6")
	}
	e.run(exit.OK, "history", "Searched the revisions 5 to 6", "compacted the changes up to revision 4")
	e.run(exit.Usage, "revert --revision 5", "--prefix is required")
	e.run(exit.Usage, "revert --prefix k", "--revision is required")
	e.run(exit.Usage, "revert --prefix k --revision 5 --until 5", "--until must be greater")
}
