package main

import (
	"bufio"
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/cookiejar"
	"net/url"
	"os"
	"os/exec"
	"regexp"
	"runtime/debug"
	"strings"
	"syscall"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/explorer"
	"github.com/quorate/quorate/internal/explorer/keyspace"
)

// serveExplorerCommand is the first argument that makes this binary run as the explorer. The explorer needs a separate
// process so that its memory can be measured.
const serveExplorerCommand = "serve-explorer"

// serveExplorer serves the explorer for one etcd endpoint, like the pod of cmd/explorer.
func serveExplorer(ctx context.Context, endpoint string) error {
	debug.SetMemoryLimit(80 << 20)
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	server := &explorer.LocalServer{Listener: listener, Targets: []explorer.ResolvedTarget{{
		Target: explorer.Target{ID: "etcd", Title: "etcd"},
		Connect: func(ctx context.Context) (*keyspace.Client, error) {
			return keyspace.Open(ctx, keyspace.Target{Endpoints: []string{endpoint}})
		},
	}}}
	fmt.Println(server.URL())
	return server.Serve(ctx)
}

// explorerClient sends requests to an explorer process, as a browser would.
type explorerClient struct {
	http.Client
	baseURL string
	process *exec.Cmd
}

var linkPattern = regexp.MustCompile(`(http://\S+)/\?token=\S+`)

// startExplorer runs a program that prints an explorer's link, signs in, and selects the first target. The caller must
// call stop.
func startExplorer(ctx context.Context, program string, args ...string) (*explorerClient, error) {
	c := &explorerClient{process: exec.CommandContext(ctx, program, args...)}
	c.process.Stderr = os.Stderr
	out, err := c.process.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := c.process.Start(); err != nil {
		return nil, err
	}
	if err := c.signIn(out); err != nil {
		c.stop()
		return nil, err
	}
	return c, nil
}

func (c *explorerClient) signIn(out io.Reader) error {
	var link []string
	for lines := bufio.NewScanner(out); link == nil; link = linkPattern.FindStringSubmatch(lines.Text()) {
		if !lines.Scan() {
			return errors.New("the explorer did not start")
		}
	}
	c.Jar, _ = cookiejar.New(nil)
	resp, err := c.Get(link[0])
	if err != nil {
		return err
	}
	_ = resp.Body.Close()
	if resp, err = c.Get(link[1] + "/api/v1/targets"); err != nil {
		return err
	}
	defer func() { _ = resp.Body.Close() }()
	var list explorer.TargetList
	if err := json.NewDecoder(resp.Body).Decode(&list); err != nil || len(list.Targets) == 0 {
		return cmp.Or(err, errors.New("the explorer has no target"))
	}
	c.baseURL = link[1] + "/api/v1/targets/" + url.PathEscape(list.Targets[0].ID) + "/"
	return nil
}

func (c *explorerClient) stop() {
	_ = c.process.Process.Signal(syscall.SIGTERM) // The plugin then deletes its temporary files.
	_ = c.process.Wait()
}

// response holds the ends of a streamed response, and the latency of its first line.
type response struct {
	firstLine, lastLine string
	latency             time.Duration
}

func (c *explorerClient) request(ctx context.Context, path string, query map[string]string) (r response, err error) {
	values := url.Values{}
	for name, value := range query {
		values.Set(name, base64.RawURLEncoding.EncodeToString([]byte(value)))
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, c.baseURL+path+"?"+values.Encode(), nil)
	if err != nil {
		return r, err
	}
	start := time.Now()
	resp, err := c.Do(request)
	if err != nil {
		return r, err
	}
	defer func() { _ = resp.Body.Close() }()
	lines := bufio.NewScanner(resp.Body)
	for lines.Buffer(nil, 32<<20); lines.Scan(); {
		if r.lastLine = lines.Text(); r.firstLine == "" {
			r.firstLine, r.latency = r.lastLine, time.Since(start)
		}
	}
	if resp.StatusCode != http.StatusOK {
		return r, fmt.Errorf("%s: %d %s", path, resp.StatusCode, r.firstLine)
	}
	return r, lines.Err()
}

// measureExplorer measures the explorer on a database with a million keys, on its snapshot, and over a slow link. It
// does not need Kubernetes.
func (b *bench) measureExplorer(ctx context.Context) error {
	snapshot, err := os.CreateTemp("", "quorate-bench-*.db")
	if err != nil {
		return err
	}
	defer func() { _, _ = snapshot.Close(), os.Remove(snapshot.Name()) }()
	remoteErr := withRegistry(ctx, remoteKeys, func(etcd *clientv3.Client) error { return measureRemoteSearch(ctx, etcd, b.options) })
	err = withRegistry(ctx, b.options.explorerKeys, func(etcd *clientv3.Client) error {
		if err := measureLiveExplorer(ctx, etcd, b.options); err != nil {
			return err
		}
		return saveSnapshot(ctx, etcd, b.options.databaseMiB, snapshot)
	})
	if err == nil {
		err = measureSnapshot(ctx, b.options.plugin, snapshot.Name())
	}
	return errors.Join(remoteErr, err)
}

func measureLiveExplorer(ctx context.Context, etcd *clientv3.Client, o options) error {
	browser, err := startExplorer(ctx, os.Args[0], serveExplorerCommand, etcd.Endpoints()[0])
	if err != nil {
		return err
	}
	defer browser.stop()
	slowestMillis, slowestLevel := 0.0, ""
	for _, level := range []string{"", "/registry/", "/registry/pods/", "/registry/pods/ns-1000/", "/registry/leases/all/"} {
		millis, err := browser.medianFirstRowMillis(ctx, func(int) map[string]string { return map[string]string{"prefix": level} })
		if err != nil {
			return err
		}
		if millis > slowestMillis {
			slowestMillis, slowestLevel = millis, level
		}
	}
	printNote("the slowest level is %q", slowestLevel)
	printResult("explorer.first.ms", slowestMillis, "ms", atMost(200))
	jumpMillis, err := browser.medianFirstRowMillis(ctx, func(i int) map[string]string {
		return map[string]string{"prefix": "/registry/leases/all/", "from": fmt.Sprintf("/registry/leases/all/lease-%06d", 9000*i)}
	})
	if err != nil {
		return err
	}
	printResult("explorer.jump.ms", jumpMillis, "ms", atMost(50))
	if err := browser.measureScans(ctx, etcd, o); err != nil {
		return err
	}
	scanMiB, scanErr := readMemoryMiB(browser.process.Process.Pid, "VmHWM")
	if err := browser.readLargeObject(ctx, etcd); err != nil {
		return err
	}
	mib, err := readMemoryMiB(browser.process.Process.Pid, "VmHWM")
	if err := errors.Join(scanErr, err); err != nil {
		return err
	}
	printNote("the peak memory was %.0f MiB after the scans, before a large object was decoded", scanMiB)
	printResult("explorer.rss.mib", mib, "MiB", atMost(100))
	return nil
}

func (c *explorerClient) medianFirstRowMillis(ctx context.Context, query func(i int) map[string]string) (float64, error) {
	var millis []float64
	for i := range 11 {
		latency, err := c.timeFirstRow(ctx, query(i))
		if err != nil {
			return 0, err
		}
		millis = append(millis, latency.Seconds()*1000)
	}
	return median(millis), nil
}

func (c *explorerClient) timeFirstRow(ctx context.Context, query map[string]string) (time.Duration, error) {
	r, err := c.request(ctx, "level", query)
	if err != nil {
		return 0, err
	}
	var line explorer.LevelLine
	if err := json.Unmarshal([]byte(r.firstLine), &line); err != nil || line.Row == nil {
		return 0, fmt.Errorf("no row came first: %s", r.firstLine)
	}
	return r.latency, nil
}

// readLargeObject sends concurrent requests for an object of the largest size that the explorer renders. This is its
// most memory-intensive workload.
func (c *explorerClient) readLargeObject(ctx context.Context, etcd *clientv3.Client) error {
	const key = "/registry/example.com/large/one"
	object := `{"apiVersion":"example.com/v1","kind":"Large","metadata":{"name":"one"},"spec":{"texts":["` +
		strings.Repeat(strings.Repeat("x", 40)+`","`, 24_000) + `"]}}`
	if _, err := etcd.Put(ctx, key, object); err != nil {
		return err
	}
	const readers = 16
	results := make(chan error, readers)
	for range readers {
		go func() {
			r, err := c.request(ctx, "value", map[string]string{"key": key})
			if err == nil && !strings.Contains(r.firstLine, "kind: Large") {
				err = fmt.Errorf("the large object is not shown as YAML: %.300s", r.firstLine)
			}
			results <- err
		}()
	}
	for range readers {
		if err := <-results; err != nil {
			return err
		}
	}
	return nil
}
