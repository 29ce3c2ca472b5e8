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
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/cli-runtime/pkg/genericiooptions"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin"
)

// TestPluginStatus: it shows what the operator says and what etcd says, in words and as JSON.
func TestPluginStatus(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	c.startEtcd()
	p := c.personFor("status")
	wants(t, p.types(0, "", "status"), "NAME", "demo", "Steady")
	wants(t, p.types(0, "", "status", "demo"), "is Ready", "KiB in use", "Alarms        none")
	s := plugin.Summary{}
	if err := json.Unmarshal([]byte(p.types(0, "", "status", "demo", "-o", "json")), &s); err != nil {
		t.Fatal(err)
	}
	if !s.Ready || len(s.Members) != 1 || s.Members[0].Size == 0 || s.Unasked != "" {
		t.Errorf("it says %+v", s)
	}
	// Who may not reach etcd sees the rest.
	wants(t, c.personFor("wake").types(0, "", "status", "demo"), "is Ready", "Not shown", "forbidden")
}

// TestPluginEtcdctl: etcdctl reaches the members through the API server, also those that etcd itself names, and leaves no file.
func TestPluginEtcdctl(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	c.startEtcd()
	p := c.personFor("etcdctl")
	home := t.TempDir()
	etcdctl := func(args ...string) string {
		t.Helper()
		cmd := p.process(append([]string{"etcdctl", "demo", "--"}, args...)...)
		cmd.Env = append(cmd.Env, "TMPDIR="+home, "HOME="+home, "ETCDCTL_CACERT=/nowhere", "NO_PROXY=*")
		out, err := cmd.CombinedOutput()
		if err != nil {
			t.Fatalf("etcdctl %v: %v\n%s", args, err, out)
		}
		return string(out)
	}
	wants(t, etcdctl("put", "greeting", "hello"), "OK")
	wants(t, etcdctl("get", "greeting"), "greeting\nhello\n")
	wants(t, etcdctl("endpoint", "status", "--cluster"), "https://demo-0.demo-peers."+c.namespace+".svc:2379")
	if err := p.process("etcdctl", "demo", "--", "no-such-word").Run(); err == nil {
		t.Error("a wrong word is no error")
	}
	c.status(func(o *v1alpha1.EtcdCluster) {
		says(o, v1alpha1.ConditionQuorumAvailable, metav1.ConditionFalse, "QuorumLost", "No linearizable read is answered.")
	})
	wants(t, etcdctl("get", "greeting"), p.suggestion("status demo"), "hello")
	if err := filepath.WalkDir(home, func(path string, entry fs.DirEntry, err error) error {
		if err == nil && !entry.IsDir() { // the folder of envtest is the test's own
			t.Errorf("it leaves %s", path)
		}
		return err
	}); err != nil {
		t.Error(err)
	}
}

var errNotYet = errors.New("not yet")

var link = regexp.MustCompile(`http://127\.0\.0\.1:\d+/\?token=\S+`)

// TestPluginUI: the link leads to the page and to the keys, for one browser; at the end nobody answers.
func TestPluginUI(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	c.startEtcd()
	p := c.personFor("ui")
	if out, err := c.administrator().process("etcdctl", "--", "put", "greeting", "hello").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	ctx, stop := context.WithCancel(t.Context())
	out, ended := &output{}, make(chan int, 1)
	go func() {
		ended <- plugin.Run(ctx, p.flags([]string{"ui", "demo", "--no-browser"}), genericiooptions.IOStreams{In: strings.NewReader(""), Out: out, ErrOut: out})
	}()
	eventually(t, "it prints the link", func(context.Context) error {
		if !link.MatchString(out.String()) {
			return errNotYet
		}
		return nil
	})
	first := link.FindString(out.String())
	jar, _ := cookiejar.New(nil)
	browser := &http.Client{Jar: jar}
	get(t, browser, first)
	at, _ := url.Parse(first)
	level := get(t, browser, "http://"+at.Host+"/api/v1/targets/demo/level?prefix=")
	wants(t, level, base64.RawURLEncoding.EncodeToString([]byte("greeting")))
	stop()
	if code := <-ended; code != 0 {
		t.Errorf("it ends with %d:\n%s", code, out)
	}
	if _, err := browser.Get(first); err == nil {
		t.Error("somebody still answers")
	}
}

func get(t *testing.T, browser *http.Client, url string) string {
	t.Helper()
	answer, err := browser.Get(url)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = answer.Body.Close() }()
	text, err := io.ReadAll(answer.Body)
	if err != nil || answer.StatusCode != http.StatusOK {
		t.Fatalf("%s: %s, %v\n%s", url, answer.Status, err, text)
	}
	return string(text)
}

// TestPluginLogs: the lines of all members come in the order of time, and those that follow, too.
func TestPluginLogs(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 3)
	writes(c.pods[0], "2026-12-22T20:00:01.1Z first\n2026-12-22T20:00:03Z third\n")
	writes(c.pods[1], "2026-12-22T20:00:02Z second\n")
	p := c.personFor("logs")
	if got, want := p.types(0, "", "logs", "demo"), "demo-0  first\ndemo-1  second\ndemo-0  third\n"; got != want {
		t.Errorf("it prints\n%swant\n%s", got, want)
	}
	ctx, stop := context.WithCancel(t.Context())
	out, ended := &output{}, make(chan int, 1)
	go func() {
		ended <- plugin.Run(ctx, p.flags([]string{"logs", "demo", "-f"}), genericiooptions.IOStreams{Out: out, ErrOut: out})
	}()
	eventually(t, "it has the lines", func(context.Context) error {
		if !strings.Contains(out.String(), "third") {
			return errNotYet
		}
		return nil
	})
	writes(c.pods[2], "2026-12-22T20:00:04Z fourth\n")
	eventually(t, "it goes on", func(context.Context) error {
		if !strings.HasSuffix(out.String(), "demo-2  fourth\n") {
			return errNotYet
		}
		return nil
	})
	stop()
	if code := <-ended; code != 0 || strings.Count(out.String(), "third") != 1 {
		t.Errorf("it ends with %d:\n%s", code, out)
	}
}

// TestPluginReport: it has objects, logs and what etcd says, and no secret.
func TestPluginReport(t *testing.T) {
	t.Parallel()
	c := newCluster(t, 1)
	c.startEtcd()
	writes(c.pods[0], "2026-12-22T20:00:01Z a line\n")
	create(t, &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: c.namespace, Name: "demo-other"}, StringData: map[string]string{"password": secretWord}})
	files := unpack(t, c.personFor("report").types(0, "", "report", "demo", "-o", "-"))
	wants(t, files["objects/pods.yaml"], "name: demo-0", "name: PASSWORD", "(left out)")
	wants(t, files["objects/etcdclusters.yaml"], "All voters serve.")
	wants(t, files["logs/demo-0.log"], "a line")
	wants(t, files["status.txt"], "Alarms        none")
	for name, text := range files {
		for _, secret := range []string{secretWord, base64.StdEncoding.EncodeToString([]byte(secretWord)), "PRIVATE KEY"} {
			if strings.Contains(text, secret) {
				t.Errorf("%s has a secret", name)
			}
		}
	}
	if missing := files["missing.txt"]; missing != "" {
		t.Errorf("with the documented rights it lacks:\n%s", missing)
	}
}

func unpack(t *testing.T, packed string) map[string]string {
	t.Helper()
	zip, err := gzip.NewReader(strings.NewReader(packed))
	if err != nil {
		t.Fatal(err)
	}
	files := map[string]string{}
	for archive := tar.NewReader(zip); ; {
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
