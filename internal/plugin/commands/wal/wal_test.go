package wal

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"go.etcd.io/etcd/api/v3/etcdserverpb"

	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/plugintest"
	"github.com/quorate/quorate/test/realetcd"
)

// TestCopiedDirectory reads a copy of a running etcd's directory. Only its database proves that the last write is committed.
func TestCopiedDirectory(t *testing.T) {
	member, dir := realetcd.StartCluster(t, "a")[0], t.TempDir()
	_, err := member.Server.Put(t.Context(), &etcdserverpb.PutRequest{Key: []byte("greeting"), Value: []byte("hello")})
	plugintest.Must(t, err)
	member.Server.KV().Commit()
	plugintest.Must(t, os.CopyFS(dir, os.DirFS(member.Config().Dir)))
	check := func(args string, wantCode int, want string) {
		t.Helper()
		sess := plugintest.NewSession(t, nil)
		cmd := NewCommand(sess)
		cmd.SilenceUsage, cmd.SilenceErrors = true, true
		cmd.SetArgs(strings.Fields("--dir=" + dir + args))
		err := cmd.ExecuteContext(t.Context())
		if got := strings.Join(strings.Fields(fmt.Sprint(sess.Out, err)), " "); exit.Code(err) != wantCode || !strings.Contains(got, want) {
			t.Errorf("%s: got exit code %d, want %d and %q: %s", args, exit.Code(err), wantCode, want, got)
		}
	}
	for _, below := range []string{"", "/member", "/member/wal"} {
		check(below, 0, " committed Put put greeting (5 B)")
	}
	check(" --limit=1", 0, "--before")
	check(" --prefix=greet -o yaml", 0, "key: greeting")
	check(" --prefix=other", 0, "No entries")
	check(" --index=999", exit.Failed, "no entry 999")
	check(" --limit=999", exit.Usage, "--before")
	check("/member/snap", exit.Failed, "has no write-ahead log")
	check("/member/snap/db", exit.Failed, "is a file")

	plugintest.Must(t, os.Truncate(filepath.Join(dir, "member/snap/db"), 8192))
	check("", 0, "put greeting")
	segment := filepath.Join(dir, "member/wal/0000000000000000-0000000000000000.wal")
	content, err := os.ReadFile(segment)
	plugintest.Must(t, err)
	plugintest.Must(t, os.WriteFile(segment, bytes.Replace(content[:1<<16], []byte("hello"), []byte("jello"), 1), 0o600))
	check("", exit.Failed, "wrong checksum")
	check("", exit.Failed, "MemberAdd")
}
