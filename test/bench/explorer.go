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
	"runtime/debug"
	"slices"
	"strings"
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

func startExplorer(ctx context.Context, endpoint string) (*explorerClient, error) {
	executable, err := os.Executable()
	if err != nil {
		return nil, err
	}
	c := &explorerClient{process: exec.CommandContext(ctx, executable, serveExplorerCommand, endpoint)}
	c.process.Stderr = os.Stderr
	out, err := c.process.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := c.process.Start(); err != nil {
		return nil, err
	}
	link, err := bufio.NewReader(out).ReadString('\n')
	if err != nil {
		return nil, fmt.Errorf("the explorer did not start: %w", err)
	}
	if c.Jar, err = cookiejar.New(nil); err != nil {
		return nil, err
	}
	c.baseURL, _, _ = strings.Cut(link, "/?")
	resp, err := c.Get(strings.TrimSpace(link))
	if err != nil {
		return nil, err
	}
	return c, resp.Body.Close()
}

// timeFirstLine sends a request and returns the first line of the response and its latency. It discards the rest of
// the response.
func (c *explorerClient) timeFirstLine(path string, query map[string]string) (latency time.Duration, line string, err error) {
	values := url.Values{}
	for name, value := range query {
		values.Set(name, base64.RawURLEncoding.EncodeToString([]byte(value)))
	}
	start := time.Now()
	resp, err := c.Get(c.baseURL + "/api/v1/targets/etcd/" + path + "?" + values.Encode())
	if err != nil {
		return 0, "", err
	}
	defer func() { _ = resp.Body.Close() }()
	lines := bufio.NewReader(resp.Body)
	line, err = lines.ReadString('\n')
	latency = time.Since(start)
	if err != nil && !errors.Is(err, io.EOF) || resp.StatusCode != http.StatusOK {
		return latency, "", fmt.Errorf("%s: %d %s: %w", path, resp.StatusCode, line, cmp.Or(err, errors.New("it was refused")))
	}
	_, err = io.Copy(io.Discard, lines)
	return latency, line, err
}

// measureExplorer measures the explorer on a database with a million keys. It does not need Kubernetes.
func (b *bench) measureExplorer(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	endpoint, stop, err := startEtcd(ctx)
	if err != nil {
		return err
	}
	defer stop()
	etcd, err := clientv3.New(clientv3.Config{Endpoints: []string{endpoint}})
	if err != nil {
		return err
	}
	defer func() { _ = etcd.Close() }()
	if err := fillRegistry(ctx, etcd); err != nil {
		return err
	}
	browser, err := startExplorer(ctx, endpoint)
	if err != nil {
		return err
	}
	defer func() { cancel(); _ = browser.process.Wait() }()

	slowestMillis, slowestLevel := 0.0, ""
	for _, level := range []string{"", "/registry/", "/registry/pods/", "/registry/pods/ns-1000/", "/registry/leases/all/"} {
		millis, err := browser.medianFirstLineMillis("level", func(int) map[string]string { return map[string]string{"prefix": level} })
		if err != nil {
			return err
		}
		if millis > slowestMillis {
			slowestMillis, slowestLevel = millis, level
		}
	}
	printNote("the slowest level is %q", slowestLevel)
	printResult("explorer.first.ms", slowestMillis, "ms", atMost(200))
	jumpMillis, err := browser.medianFirstLineMillis("level", func(i int) map[string]string {
		return map[string]string{"prefix": "/registry/leases/all/", "from": fmt.Sprintf("/registry/leases/all/lease-%06d", 9000*i)}
	})
	if err != nil {
		return err
	}
	printResult("explorer.jump.ms", jumpMillis, "ms", atMost(50))
	var ratios []float64
	for range 3 {
		ratio, err := browser.measureSearchImpact(ctx, etcd)
		if err != nil {
			return err
		}
		ratios = append(ratios, ratio)
	}
	printResult("explorer.search.writes.p99.ratio", median(ratios), "", atMost(2))
	if err := browser.readLargeObject(ctx, etcd); err != nil {
		return err
	}
	mib, err := readPeakMiB(browser.process.Process.Pid)
	if err != nil {
		return err
	}
	printResult("explorer.rss.mib", mib, "MiB", atMost(100))
	return nil
}

func (c *explorerClient) medianFirstLineMillis(path string, query func(i int) map[string]string) (float64, error) {
	var millis []float64
	for i := range 11 {
		latency, line, err := c.timeFirstLine(path, query(i))
		if err != nil {
			return 0, err
		}
		var decoded explorer.LevelLine
		if err := json.Unmarshal([]byte(line), &decoded); err != nil || decoded.Row == nil {
			return 0, fmt.Errorf("no row came first: %s", line)
		}
		millis = append(millis, latency.Seconds()*1000)
	}
	return median(millis), nil
}

// measureSearchImpact returns the p99 write latency during a search of all keys, divided by the p99 before the search.
func (c *explorerClient) measureSearchImpact(ctx context.Context, etcd *clientv3.Client) (float64, error) {
	baselineP99, err := measureWriteP99(ctx, etcd, func() bool { return true })
	if err != nil {
		return 0, err
	}
	searchDone := make(chan error, 1)
	go func() {
		_, _, err := c.timeFirstLine("search", map[string]string{"text": "nowhere"})
		searchDone <- err
	}()
	searchP99, err := measureWriteP99(ctx, etcd, func() bool { return len(searchDone) == 0 })
	if err != nil {
		return 0, err
	}
	if err := <-searchDone; err != nil {
		return 0, err
	}
	printNote("p99 of writes: %.1f ms, and %.1f ms while a million keys are searched", baselineP99, searchP99)
	return searchP99 / baselineP99, nil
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
			_, line, err := c.timeFirstLine("value", map[string]string{"key": key})
			if err == nil && !strings.Contains(line, "kind: Large") {
				err = fmt.Errorf("the large object is not shown as YAML: %.300s", line)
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

// measureWriteP99 writes every 5 ms while shouldContinue returns true, and returns the p99 latency in milliseconds. It
// stops after 30 s, which is long enough to include a garbage collection in etcd.
func measureWriteP99(ctx context.Context, etcd *clientv3.Client, shouldContinue func() bool) (float64, error) {
	var millis []float64
	tick := time.NewTicker(5 * time.Millisecond)
	defer tick.Stop()
	for deadline := time.Now().Add(30 * time.Second); shouldContinue() && time.Now().Before(deadline); <-tick.C {
		start := time.Now()
		if _, err := etcd.Put(ctx, "/registry/leases/all/lease-000001", "renewed"); err != nil {
			return 0, err
		}
		millis = append(millis, time.Since(start).Seconds()*1000)
	}
	if len(millis) < 100 {
		return 0, fmt.Errorf("only %d writes were measured", len(millis))
	}
	slices.Sort(millis)
	return millis[len(millis)*99/100], nil
}
