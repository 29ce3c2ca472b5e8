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

// explorerDoor is the first argument of this very program where it is the explorer that is measured: a process of its own
// has its own memory.
const explorerDoor = "explorer-door"

// serveExplorer shows one etcd, as the pod of cmd/explorer does.
func serveExplorer(ctx context.Context, endpoint string) error {
	debug.SetMemoryLimit(80 << 20)
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		return err
	}
	door := &explorer.Local{Listener: listener, Places: []explorer.Place{{
		Target: explorer.Target{ID: "etcd", Title: "etcd"},
		Connect: func(ctx context.Context) (*keyspace.Client, error) {
			return keyspace.Open(ctx, keyspace.Target{Endpoints: []string{endpoint}})
		},
	}}}
	fmt.Println(door.URL())
	return door.Serve(ctx)
}

// explorerPage is a browser at the explorer.
type explorerPage struct {
	http.Client
	base    string
	process *exec.Cmd
}

func openExplorer(ctx context.Context, endpoint string) (*explorerPage, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	p := &explorerPage{process: exec.CommandContext(ctx, self, explorerDoor, endpoint)}
	p.process.Stderr = os.Stderr
	out, err := p.process.StdoutPipe()
	if err != nil {
		return nil, err
	}
	if err := p.process.Start(); err != nil {
		return nil, err
	}
	link, err := bufio.NewReader(out).ReadString('\n')
	if err != nil {
		return nil, fmt.Errorf("the explorer does not begin: %w", err)
	}
	if p.Jar, err = cookiejar.New(nil); err != nil {
		return nil, err
	}
	p.base, _, _ = strings.Cut(link, "/?")
	answer, err := p.Get(strings.TrimSpace(link))
	if err != nil {
		return nil, err
	}
	return p, answer.Body.Close()
}

// first asks for something and tells how long its first line takes.
func (p *explorerPage) first(what string, query map[string]string) (took time.Duration, line string, err error) {
	values := url.Values{}
	for name, value := range query {
		values.Set(name, base64.RawURLEncoding.EncodeToString([]byte(value)))
	}
	began := time.Now()
	answer, err := p.Get(p.base + "/api/v1/targets/etcd/" + what + "?" + values.Encode())
	if err != nil {
		return 0, "", err
	}
	defer func() { _ = answer.Body.Close() }()
	lines := bufio.NewReader(answer.Body)
	line, err = lines.ReadString('\n')
	took = time.Since(began)
	if err != nil && !errors.Is(err, io.EOF) || answer.StatusCode != http.StatusOK {
		return took, "", fmt.Errorf("%s: %d %s: %w", what, answer.StatusCode, line, cmp.Or(err, errors.New("it was refused")))
	}
	_, err = io.Copy(io.Discard, lines)
	return took, line, err
}

// measureExplorer browses a million keys. It needs no Kubernetes.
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
	page, err := openExplorer(ctx, endpoint)
	if err != nil {
		return err
	}
	defer func() { cancel(); _ = page.process.Wait() }()

	slowest, at := 0.0, ""
	for _, level := range []string{"", "/registry/", "/registry/pods/", "/registry/pods/ns-1000/", "/registry/leases/all/"} {
		took, err := page.medianFirst("level", func(int) map[string]string { return map[string]string{"prefix": level} })
		if err != nil {
			return err
		}
		if took > slowest {
			slowest, at = took, level
		}
	}
	note("the slowest level is %q", at)
	figure("explorer.first.ms", slowest, "ms", atMost(200))
	jump, err := page.medianFirst("level", func(i int) map[string]string {
		return map[string]string{"prefix": "/registry/leases/all/", "from": fmt.Sprintf("/registry/leases/all/lease-%06d", 9000*i)}
	})
	if err != nil {
		return err
	}
	figure("explorer.jump.ms", jump, "ms", atMost(50))
	var ratios []float64
	for range 3 {
		ratio, err := page.searchBesideWriter(ctx, etcd)
		if err != nil {
			return err
		}
		ratios = append(ratios, ratio)
	}
	figure("explorer.search.writes.p99.ratio", median(ratios), "", atMost(2))
	if err := page.readLarge(ctx, etcd); err != nil {
		return err
	}
	mib, err := peakMiB(page.process.Process.Pid)
	if err != nil {
		return err
	}
	figure("explorer.rss.mib", mib, "MiB", atMost(100))
	return nil
}

func (p *explorerPage) medianFirst(what string, query func(i int) map[string]string) (float64, error) {
	var all []float64
	for i := range 11 {
		took, line, err := p.first(what, query(i))
		if err != nil {
			return 0, err
		}
		var is explorer.LevelLine
		if err := json.Unmarshal([]byte(line), &is); err != nil || is.Row == nil {
			return 0, fmt.Errorf("no row came first: %s", line)
		}
		all = append(all, took.Seconds()*1000)
	}
	return median(all), nil
}

// searchBesideWriter compares how long writes take while all keys are searched, and before.
func (p *explorerPage) searchBesideWriter(ctx context.Context, etcd *clientv3.Client) (float64, error) {
	quiet, err := writesP99(ctx, etcd, func() bool { return true })
	if err != nil {
		return 0, err
	}
	searched := make(chan error, 1)
	go func() {
		_, _, err := p.first("search", map[string]string{"text": "nowhere"})
		searched <- err
	}()
	busy, err := writesP99(ctx, etcd, func() bool { return len(searched) == 0 })
	if err != nil {
		return 0, err
	}
	if err := <-searched; err != nil {
		return 0, err
	}
	note("p99 of writes: %.1f ms, and %.1f ms while a million keys are searched", quiet, busy)
	return busy / quiet, nil
}

// readLarge has the largest objects that are shown read by many at once: they take most of the memory.
func (p *explorerPage) readLarge(ctx context.Context, etcd *clientv3.Client) error {
	const key = "/registry/example.com/large/one"
	object := `{"apiVersion":"example.com/v1","kind":"Large","metadata":{"name":"one"},"spec":{"texts":["` + strings.Repeat(strings.Repeat("x", 40)+`","`, 24_000) + `"]}}`
	if _, err := etcd.Put(ctx, key, object); err != nil {
		return err
	}
	const readers = 16
	read := make(chan error, readers)
	for range readers {
		go func() {
			_, line, err := p.first("value", map[string]string{"key": key})
			if err == nil && !strings.Contains(line, "kind: Large") {
				err = fmt.Errorf("the large object is not shown as YAML: %.300s", line)
			}
			read <- err
		}()
	}
	for range readers {
		if err := <-read; err != nil {
			return err
		}
	}
	return nil
}

// writesP99 writes every five milliseconds and tells the time of the slowest hundredth in milliseconds. Thirty seconds
// are long enough for etcd to collect its garbage in them.
func writesP99(ctx context.Context, etcd *clientv3.Client, goesOn func() bool) (float64, error) {
	var all []float64
	tick := time.NewTicker(5 * time.Millisecond)
	defer tick.Stop()
	for deadline := time.Now().Add(30 * time.Second); goesOn() && time.Now().Before(deadline); <-tick.C {
		began := time.Now()
		if _, err := etcd.Put(ctx, "/registry/leases/all/lease-000001", "renewed"); err != nil {
			return 0, err
		}
		all = append(all, time.Since(began).Seconds()*1000)
	}
	if len(all) < 100 {
		return 0, fmt.Errorf("only %d writes were measured", len(all))
	}
	slices.Sort(all)
	return all[len(all)*99/100], nil
}
