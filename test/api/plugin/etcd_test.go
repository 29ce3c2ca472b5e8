//go:build envtest

package plugin

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/cli-runtime/pkg/genericiooptions"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin"
	"github.com/quorate/quorate/internal/plugin/commands/inspect"
)

// TestPluginStatus verifies that status combines the EtcdCluster's status with data from etcd, as text and as JSON.
func TestPluginStatus(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	c.startEtcd()
	user := c.newUserFor("status")
	assertContains(t, user.run(0, "", "status"), "NAME", "demo", "Steady")
	assertContains(t, user.run(0, "", "status", "demo"), "is Ready", "KiB in use", "0% of 2.0 GiB", "Alarms        none")
	s := inspect.Summary{}
	if err := json.Unmarshal([]byte(user.run(0, "", "status", "demo", "-o", "json")), &s); err != nil {
		t.Fatal(err)
	}
	if !s.Ready || len(s.Members) != 1 || s.Members[0].Size == 0 || s.Members[0].Lag == nil || s.Members[0].Node != nodeName || s.QueryError != "" {
		t.Errorf("got summary %+v", s)
	}
	// A user without access to etcd still gets the rest of the status.
	assertContains(t, c.newUserFor("wake").run(0, "", "status", "demo"), "is Ready", "Not shown", "forbidden")
}

// TestPluginEtcdctl verifies that etcdctl reaches members through the API server, including endpoints from the member
// list, and leaves no files behind.
func TestPluginEtcdctl(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	c.startEtcd()
	user := c.newUserFor("etcdctl")
	home := t.TempDir()
	etcdctl := func(args ...string) string {
		t.Helper()
		cmd := user.newSubprocess(append([]string{"etcdctl", "demo", "--"}, args...)...)
		cmd.Env = append(cmd.Env, "TMPDIR="+home, "HOME="+home, "ETCDCTL_CACERT=/nowhere", "NO_PROXY=*")
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("etcdctl %v: %v\n%s", args, err, out)
		}
		return string(out)
	}
	assertContains(t, etcdctl("put", "greeting", "hello"), "OK")
	assertContains(t, etcdctl("get", "greeting"), "greeting\nhello\n")
	assertContains(t, etcdctl("endpoint", "status", "--cluster"), "https://demo-0.demo-peers."+c.namespace+".svc:2379")
	if err := user.newSubprocess("etcdctl", "demo", "--", "no-such-word").Run(); err == nil {
		t.Error("an unknown etcdctl command succeeded")
	}
	watch := user.newSubprocess("etcdctl", "demo", "--", "watch", "greeting", "--rev=1")
	if reader, err := watch.StdoutPipe(); err != nil || reader.Close() != nil {
		t.Fatal("cannot close the output:", err)
	}
	if err := watch.Run(); err == nil || !strings.Contains(err.Error(), "broken pipe") {
		t.Errorf("a watch without a reader ended with %v", err)
	}
	c.updateStatus(func(o *v1alpha1.EtcdCluster) {
		setCondition(o, v1alpha1.ConditionQuorumAvailable, metav1.ConditionFalse, "QuorumLost", "No linearizable read is answered.")
	})
	assertContains(t, etcdctl("get", "greeting"), user.suggestedCommand("status demo"), "hello")
	if err := filepath.WalkDir(home, func(path string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() { // envtest creates a directory when the test binary starts.
			t.Errorf("the file %s was left behind", path)
		}
		return err
	}); err != nil {
		t.Error(err)
	}
}

var errNotYet = errors.New("not yet")

var explorerURLPattern = regexp.MustCompile(`http://127\.0\.0\.1:\d+/\?token=\S+`)

// TestPluginUI verifies that the printed URL gives access to the page and the keys, also with etcd's authentication,
// and that the server stops with the command.
func TestPluginUI(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	c.startEtcd()
	user := c.newUserFor("ui")
	if out, err := c.newAdmin().newSubprocess("etcdctl", "--", "put", "greeting", "hello").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	greeting := base64.RawURLEncoding.EncodeToString([]byte("greeting"))
	ui := user.withConnectionFlags([]string{"ui", "demo", "--no-browser"})
	assertContains(t, fetchFromUI(t, ui, "targets/demo/level"), greeting)

	for _, line := range []string{"user add root:secret", "auth enable"} {
		if out, err := user.newSubprocess(strings.Fields("etcdctl demo -- " + line)...).CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
	}
	file := filepath.Join(t.TempDir(), "password")
	if err := os.WriteFile(file, []byte("secret\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	assertContains(t, fetchFromUI(t, ui, "targets"), "authentication enabled", "--etcd-user")
	assertContains(t, fetchFromUI(t, append(ui, "--etcd-user", "root", "--etcd-password-file", file), "targets/demo/level"), greeting)
	assertContains(t, user.run(1, "", "ui", "demo", "--etcd-user", "other", "--etcd-password-file", file), "no etcd user other with this password")
	assertContains(t, user.run(2, "", "ui", "demo", "--etcd-user", "root:secret"), "takes no password")
}

// fetchFromUI runs the ui command for one API request. It returns the command's output, followed by the response.
func fetchFromUI(t *testing.T, args []string, path string) string {
	t.Helper()
	ctx, stop := context.WithCancel(t.Context())
	out, exitCodes := &syncBuffer{}, make(chan int, 1)
	go func() {
		streams := genericiooptions.IOStreams{In: strings.NewReader(""), Out: out, ErrOut: out}
		exitCodes <- plugin.Run(ctx, args, streams)
	}()
	eventually(t, "it prints the link", func(context.Context) error {
		if !explorerURLPattern.MatchString(out.String()) {
			return errNotYet
		}
		return nil
	})
	loginURL := explorerURLPattern.FindString(out.String())
	jar, _ := cookiejar.New(nil)
	browser := &http.Client{Jar: jar}
	httpGet(t, browser, loginURL)
	parsed, _ := url.Parse(loginURL)
	response := httpGet(t, browser, "http://"+parsed.Host+"/api/v1/"+path)
	stop()
	if code := <-exitCodes; code != 0 {
		t.Errorf("got exit code %d:\n%s", code, out)
	}
	if _, err := browser.Get(loginURL); err == nil {
		t.Error("the server is still running")
	}
	return out.String() + response
}

func httpGet(t *testing.T, browser *http.Client, url string) string {
	t.Helper()
	response, err := browser.Get(url)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = response.Body.Close() }()
	text, err := io.ReadAll(response.Body)
	if err != nil || response.StatusCode != http.StatusOK {
		t.Fatalf("%s: %s, %v\n%s", url, response.Status, err, text)
	}
	return string(text)
}

// TestPluginOverview verifies that the overview gets etcd's metrics through a port-forward with TLS, and that the
// documented permissions suffice.
func TestPluginOverview(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	c.startEtcd()
	args := c.newUserFor("ui").withConnectionFlags([]string{"ui", "demo", "--no-browser"})
	assertContains(t, fetchFromUI(t, args, "targets/demo/health"), `"name":"demo-0","state":"healthy"`, `"commit":{`)
	assertContains(t, fetchFromUI(t, args, "targets/demo/cluster"), "Steady", `"demo-0":"`+nodeName, `"backups":[]`)
}

// TestPluginLogs verifies that the logs of all members are merged by time, and that -f streams new lines.
func TestPluginLogs(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3)
	setPodLog(c.pods[0], "2026-12-22T20:00:01.1Z first\n2026-12-22T20:00:03Z third\n")
	setPodLog(c.pods[1], "2026-12-22T20:00:02Z second\n")
	user := c.newUserFor("logs")
	if got, want := user.run(0, "", "logs", "demo"), "demo-0  first\ndemo-1  second\ndemo-0  third\n"; got != want {
		t.Errorf("got\n%swant\n%s", got, want)
	}
	ctx, stop := context.WithCancel(t.Context())
	out, exitCodes := &syncBuffer{}, make(chan int, 1)
	go func() {
		exitCodes <- plugin.Run(ctx, user.withConnectionFlags([]string{"logs", "demo", "-f"}), genericiooptions.IOStreams{Out: out, ErrOut: out})
	}()
	eventually(t, "the existing lines are printed", func(context.Context) error {
		if !strings.Contains(out.String(), "third") {
			return errNotYet
		}
		return nil
	})
	setPodLog(c.pods[2], "2026-12-22T20:00:04Z fourth\n")
	eventually(t, "the new line is printed", func(context.Context) error {
		if !strings.HasSuffix(out.String(), "demo-2  fourth\n") {
			return errNotYet
		}
		return nil
	})
	stop()
	if code := <-exitCodes; code != 0 || strings.Count(out.String(), "third") != 1 {
		t.Errorf("got exit code %d:\n%s", code, out)
	}
}

// TestPluginReport verifies that the archive contains objects, logs and etcd's status, but no secrets.
func TestPluginReport(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	c.startEtcd()
	setPodLog(c.pods[0], "2026-12-22T20:00:01Z a line\n"+`2026-12-22T20:00:02Z {"msg":"slow","request":"`+secretValue+`"}`+"\n")
	createObjects(t, &corev1.Secret{
		Namespace: c.namespace, Name: "demo-other",
		StringData: map[string]string{"password": secretValue},
	})
	files := extractArchive(t, c.newUserFor("report").run(0, "", "report", "demo", "-o", "-"))
	assertContains(t, files["objects/pods.yaml"], "name: demo-0", "name: PASSWORD", "(left out)")
	assertContains(t, files["objects/etcdclusters.yaml"], "All voters serve.")
	assertContains(t, files["logs/demo-0.log"], "a line")
	assertContains(t, files["status.txt"], "Alarms        none")
	for name, text := range files {
		for _, secret := range []string{secretValue, base64.StdEncoding.EncodeToString([]byte(secretValue)), "PRIVATE KEY"} {
			if strings.Contains(text, secret) {
				t.Errorf("%s has a secret", name)
			}
		}
	}
	if missing := files["missing.txt"]; missing != "" {
		t.Errorf("with the documented permissions, the report lacks:\n%s", missing)
	}
}

func extractArchive(t *testing.T, compressed string) map[string]string {
	t.Helper()
	gzipReader, err := gzip.NewReader(strings.NewReader(compressed))
	if err != nil {
		t.Fatal(err)
	}
	files := map[string]string{}
	for archive := tar.NewReader(gzipReader); ; {
		header, err := archive.Next()
		if errors.Is(err, io.EOF) {
			return files
		}
		if err != nil {
			t.Fatal(err)
		}
		var text bytes.Buffer
		if _, err := io.Copy(&text, archive); err != nil {
			t.Fatal(err)
		}
		_, name, _ := strings.Cut(header.Name, "/")
		files[name] = text.String()
	}
}
