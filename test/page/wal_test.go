//go:build page

package page

import (
	"bytes"
	"context"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/explorer"
	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/lib/raftlog"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/memberclient"
	"github.com/quorate/quorate/internal/plugin/commands/wal"
	"github.com/quorate/quorate/internal/plugin/plugintest"
	"github.com/quorate/quorate/test/chromium"
	"github.com/quorate/quorate/test/realetcd"
)

// walLines are the etcd releases to test. The build tag "lines" adds the older ones.
var walLines = []string{newestLine}

const loggedSecret = "correct horse battery"

// TestWALView reads the log of a real member through its agent, the page and `kubectl quorate wal --dir`.
func TestWALView(t *testing.T) {
	for _, line := range walLines {
		t.Run(line, func(t *testing.T) {
			a := startAgent(t, line)
			token := writeLogHistory(t, a)
			b := browseTargets(t,
				explorer.ResolvedTarget{Target: explorer.Target{ID: "demo", Title: "demo", CanReveal: true}, Connect: a.connect, WAL: a.logs},
				explorer.ResolvedTarget{Target: explorer.Target{ID: "no-agent"}, Connect: a.connect},
				explorer.ResolvedTarget{Target: explorer.Target{ID: "no-etcd"}, WAL: a.logs,
					Connect: func(context.Context) (*keyspace.Client, error) { return nil, errors.New("etcd is down") }})
			checkScreen := b.checkScreen
			if line != newestLine {
				checkScreen = func(string) {}
			}
			checkNoCredentials(t, a, b, token)

			b.Navigate("demo?folder=")
			b.Click("Raft log")
			b.WaitForText("NoOp", "user reader", "by root", "LeaseGrant", "MemberAddAsLearner", "http://127.0.0.1:2", "MemberRemove",
				"if shop/leader has create_revision = 0", "else get shop/leader", "delete shop/cart/ up to shop/cart0")
			b.WaitUntil("the idle end of the log is committed", `!document.querySelector('.pending')`)
			b.Click("shop/leader")
			b.WaitForText("shop-7d4b9c", "Stored as")

			b.Navigate("demo?screen=wal")
			b.WaitForText("Committed up to")
			b.Find("/registry/")
			b.WaitUntil("one entry matches", `document.querySelectorAll('tbody tr').length === 1`)
			index := chromium.Evaluate[string](b.Tab, `document.querySelector('tbody a').innerText`)
			b.Click(index)
			b.WaitForText("<masked: ")
			checkScreen("wal-entry")
			b.Click("Show them")
			b.WaitForText(base64.StdEncoding.EncodeToString([]byte(loggedSecret)))
			b.Click("demo-1")
			b.WaitForText("The agent of demo-1 does not answer")
			for path, want := range map[string]string{
				"no-etcd/wal?member=demo-0&reveal=true&index=" + index: "denied", "no-agent/wal": "--dir", "demo/wal?member=example.com": "no member",
			} {
				if got := b.fetchTargetPath(path); !strings.Contains(got, want) {
					t.Errorf("%s: got %s, want %q", path, got, want)
				}
			}

			// With a second voter that never starts, the leader appends a write but cannot commit it.
			b.Navigate("demo?screen=wal")
			b.WaitForText("Committed up to")
			chromium.Evaluate[bool](b.Tab, `!document.querySelector('[type=checkbox]').click()`)
			_, err := a.etcd.MemberAdd(t.Context(), []string{"http://127.0.0.1:3"})
			plugintest.Must(t, err)
			ctx, cancel := context.WithCancel(t.Context())
			go func() { _, _ = a.etcd.Put(ctx, "shop/without-quorum", "lost") }()
			b.WaitUntil("the write is uncommitted", `[...document.querySelectorAll('.pending')].some(e => /uncommitted[^]*without-quorum/.test(e.innerText))`)
			cancel()
			checkScreen("wal")

			_, err = a.operator.Leave(t.Context(), memberapi.LeaveRequest{ClusterID: a.report.Etcd.ClusterID, MemberID: a.report.Etcd.MemberID})
			plugintest.Must(t, err)
			a.waitForState(t, memberapi.StateRemoved)
			path, content := a.readSegment(t)
			plugintest.Must(t, os.Truncate(path, int64(bytes.Index(content, []byte("without-quorum")))))
			b.Navigate("no-etcd?screen=wal")
			b.WaitForText("ends with a torn write", "http://127.0.0.1:3")
			printed := a.runWALCommand(t, "--limit=100")
			t.Log(printed)
			if !strings.Contains(printed, "torn write") || strings.Contains(printed, "Unknown") ||
				!regexp.MustCompile(` committed +MemberAdd .*:3\n`).MatchString(printed) {
				t.Error("the command does not show the entries before the torn write")
			}
		})
	}
}

// writeLogHistory sends many kinds of requests, and returns a login token.
func writeLogHistory(t *testing.T, a *agentProcess) (token string) {
	ctx, etcd := t.Context(), a.etcd
	check := func(_ any, err error) { t.Helper(); plugintest.Must(t, err) }
	realetcd.EnableAuthWithReader(t, etcd, "reader", "shop/")
	login, err := etcd.Authenticate(ctx, "reader", realetcd.Password)
	plugintest.Must(t, err)
	root, err := clientv3.New(clientv3.Config{Endpoints: a.plaintextEndpoints(), Username: "root", Password: realetcd.Password, Logger: zap.NewNop()})
	plugintest.Must(t, err)
	defer root.Close()
	check(root.UserChangePassword(ctx, "reader", "new-password"))
	check(etcd.AuthDisable(ctx))

	learner, err := etcd.MemberAddAsLearner(ctx, []string{"http://127.0.0.1:2"})
	plugintest.Must(t, err)
	check(etcd.MemberRemove(ctx, learner.Member.ID))
	lease, err := etcd.Grant(ctx, 3600)
	plugintest.Must(t, err)
	check(etcd.Txn(ctx).If(clientv3.Compare(clientv3.CreateRevision("shop/leader"), "=", 0)).
		Then(clientv3.OpPut("shop/leader", "shop-7d4b9c", clientv3.WithLease(lease.ID))).Else(clientv3.OpGet("shop/leader")).Commit())
	check(etcd.Delete(ctx, "shop/cart/", clientv3.WithPrefix()))
	const key = "/registry/secrets/default/database"
	secret := encodeProtobuf(t, &corev1.Secret{ObjectMeta: newObjectMeta("database", "default"), Data: map[string][]byte{"password": []byte(loggedSecret)}})
	check(etcd.Txn(ctx).If(clientv3.Compare(clientv3.Value(key), "=", secret)).Else(clientv3.OpPut(key, secret)).Commit())
	check(etcd.Put(ctx, "shop/\x1b[2J", "\x1b[2J"))
	return login.Token
}

// checkNoCredentials requests the list and every single entry in all ways.
func checkNoCredentials(t *testing.T, a *agentProcess, b *browser, token string) {
	config, err := pki.UserTLS(a.secrets[pki.WALTLS])
	plugintest.Must(t, err)
	reader := memberclient.New(a.address, agentHost, config, 30*time.Second)
	defer reader.Close()
	if _, err := reader.Report(t.Context()); err == nil || !strings.Contains(err.Error(), "not for "+memberapi.WALReaderCommonName) {
		t.Errorf("a reader of the log asked for the report: %v", err)
	}

	list, err := a.logs.Read(t.Context(), "demo-0", raftlog.Query{}, io.Discard)
	plugintest.Must(t, err)
	var unmasked, masked strings.Builder
	for index := range list.LastIndex + 1 { // Index 0 selects the list.
		_, err := a.logs.Read(t.Context(), "demo-0", raftlog.Query{Index: index}, &unmasked)
		plugintest.Must(t, err)
		path, flag := fmt.Sprint("demo/wal?member=demo-0&index=", index), fmt.Sprint("--index=", index)
		masked.WriteString(b.fetchTargetPath(path))
		unmasked.WriteString(b.fetchTargetPath(path + "&reveal=true"))
		if index >= list.Entries[len(list.Entries)-1].Index {
			masked.WriteString(a.runWALCommand(t, flag) + a.runWALCommand(t, flag, "-o=json"))
			unmasked.WriteString(a.runWALCommand(t, flag, "--reveal-secrets"))
		}
	}
	_, segment := a.readSegment(t)
	hashes := regexp.MustCompile(`JDJhJ[\w+/]{75}`).FindAllString(string(segment), -1) // bcrypt's "$2a$", in base64
	if len(hashes) != 3 || !containsInAnyEncoding(unmasked.String(), loggedSecret) {
		t.Fatalf("the log lacks the Secret or hashes (%d), so this test proves nothing", len(hashes))
	}
	if bytes.Contains(segment, []byte(token)) {
		t.Error("the log contains a token")
	}
	for _, credential := range append(hashes, "new-password", "$2a$10$") {
		if containsInAnyEncoding(unmasked.String()+masked.String(), credential) {
			t.Errorf("an answer contains %s", credential)
		}
	}
	if containsInAnyEncoding(masked.String(), loggedSecret) || strings.Contains(masked.String(), "\x1b") {
		t.Error("an answer contains the value of a Secret, or an escape sequence")
	}
}

// containsInAnyEncoding also finds secret at any offset of base64 text.
func containsInAnyEncoding(text, secret string) bool {
	for _, encoding := range []*base64.Encoding{base64.StdEncoding, base64.URLEncoding} {
		for offset := range 3 {
			if part := secret[offset:]; len(part) >= 9 && strings.Contains(text, encoding.EncodeToString([]byte(part[:len(part)/3*3]))) {
				return true
			}
		}
	}
	return strings.Contains(text, secret)
}

func (b *browser) fetchTargetPath(path string) string {
	return chromium.Evaluate[string](b.Tab, `fetch(`+chromium.Quote("/api/v1/targets/"+path)+`).then(r => r.text())`)
}

// readSegment returns the log's only file, without its preallocated rest.
func (a *agentProcess) readSegment(t *testing.T) (path string, content []byte) {
	path = filepath.Join(a.volume, "data", "member", "wal", "0000000000000000-0000000000000000.wal")
	content, err := os.ReadFile(path)
	plugintest.Must(t, err)
	return path, bytes.TrimRight(content, "\x00")
}

func (a *agentProcess) runWALCommand(t *testing.T, args ...string) string {
	t.Helper()
	sess := plugintest.NewSession(t, nil)
	cmd := wal.NewCommand(sess)
	cmd.SetArgs(append(args, "--dir", a.volume))
	plugintest.Must(t, cmd.ExecuteContext(t.Context()))
	return fmt.Sprint(sess.Out, sess.ErrOut)
}
