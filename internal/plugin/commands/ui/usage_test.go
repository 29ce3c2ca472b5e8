package ui

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/explorer"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/plugintest"
	"github.com/quorate/quorate/test/realetcd"
)

const wantUsageTables = `Keys at revision 6: 4, with 13 KiB.

    SIZE       KEYS     SHARE   PREFIX
 8.8 KiB          1     68.9%   /registry/secrets/
 3.0 KiB          1     23.1%   /registry/pods/
 1.0 KiB          2      8.0%   (other)

    SIZE       KEYS     SHARE   KIND
 8.8 KiB          1     69.1%   secrets
 3.0 KiB          1     23.1%   pods
  1019 B          1      7.8%   (other)

    SIZE       KEYS     SHARE   NAMESPACE
  12 KiB          2     92.2%   shop
  1019 B          1      7.8%   (cluster-scoped)

    SIZE     WRITES   LARGEST KEYS
 8.8 KiB          1   /registry/secrets/shop/\x1b
 3.0 KiB          1   /registry/pods/shop/web

    SIZE     WRITES   MOST REWRITTEN KEYS
  1019 B          2   /registry/minions/a

    FILE     IN USE      FREE   MEMBER
`

func TestUsageCommand(t *testing.T) {
	endpoint := realetcd.StartCluster(t, "a")[0].ClientURL
	etcd, err := clientv3.New(clientv3.Config{Endpoints: []string{endpoint}})
	plugintest.Must(t, err)
	defer func() { _ = etcd.Close() }()
	for i, key := range []string{"/registry/secrets/shop/\x1b", "/registry/pods/shop/web", "/registry/minions/a", "/registry/minions/a", "compact_rev_key"} {
		_, err := etcd.Put(t.Context(), key, strings.Repeat("x", []int{9000, 3000, 1, 1000, 10}[i]))
		plugintest.Must(t, err)
	}
	run := func(args ...string) (string, error) {
		sess := plugintest.NewSession(t, nil)
		out, cmd := sess.Out, NewUsageCommand(sess)
		sess.AddEtcdUserFlags(cmd)
		cmd.SilenceErrors, cmd.SilenceUsage = true, true
		cmd.SetArgs(append(args, "--endpoints", endpoint))
		err := cmd.ExecuteContext(t.Context())
		return fmt.Sprint(out), err
	}
	if out, err := run("--top=2"); err != nil || !strings.HasPrefix(out, wantUsageTables) || !strings.Contains(out, "Defragmentation would free") {
		t.Errorf("got the error %v and:\n%s", err, out)
	}

	realetcd.EnableAuthWithReader(t, etcd, "reader", "/registry/secrets/")
	password := filepath.Join(t.TempDir(), "password")
	plugintest.Must(t, os.WriteFile(password, []byte(realetcd.Password), 0o600))
	_, err = run()
	plugintest.RequireExitCode(t, err, exit.Failed, "--etcd-user")
	_, err = run("--etcd-user=reader", "--etcd-password-file", password)
	plugintest.RequireExitCode(t, err, exit.Failed, "no permission", "--prefix")
	out, err := run("--etcd-user=reader", "--etcd-password-file", password, "--prefix=/registry/secrets/", "-ojson")
	var report explorer.UsageReport
	if err != nil || json.Unmarshal([]byte(out), &report) != nil || !report.Complete || report.Bytes != 9024 || strings.Contains(out, "xxx") {
		t.Errorf("got the error %v and:\n%s", err, out)
	}
}

func TestUsageErrorsOfThePod(t *testing.T) {
	for _, test := range []struct {
		status     int
		body, want string
	}{
		{200, `{"keys":1}{"error":{"code":"compacted","message":"It was compacted."}}`, "It was compacted."},
		{200, `{"keys":1}`, "ended during the scan"},
		{503, `{"code":"unavailable","message":"No member answers."}`, "No member answers."},
		{404, "404 page not found", "--image"},
	} {
		response := &http.Response{StatusCode: test.status, Body: io.NopCloser(strings.NewReader(test.body))}
		plugintest.RequireExitCode(t, readUsageReports(response, func(explorer.UsageReport) error { return nil }), exit.Failed, test.want)
	}
}
