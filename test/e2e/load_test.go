//go:build e2e

package e2e

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/test/promise"
)

// load is a pod that writes and reads at a constant rate through the client Service, and records each attempt. It must
// be the only client that ever writes to the cluster, so that the complete history can be checked.
type load struct {
	c       *cluster
	address string
	phases  []phase
	// lostWrites is the number of acknowledged writes that were missing at the end.
	lostWrites int
	// attempts and events are set by stopAndVerify.
	attempts []attempt
	events   []event
}

// phase is a part of the history that is reported on its own.
type phase struct {
	name  string
	start int64
}

const loadPort = 8080

// loadProfile holds the interval between writes, the timeout of one attempt, and the timeout of a write including its
// retries.
type loadProfile struct{ interval, attemptTimeout, writeTimeout time.Duration }

// lightLoad suits a client that shares two CPUs and a disk with other tests. At a higher rate, the backlog from a
// stall of the machine would never drain.
var lightLoad = loadProfile{50 * time.Millisecond, time.Second, 10 * time.Second}

// electionTimeout is etcd's election timeout. No write succeeds for at least this long when a leader stops without
// transferring leadership.
const electionTimeout = time.Second

// startLoad starts a load pod and waits until its first writes are acknowledged.
func (c *cluster) startLoad(profile loadProfile) *load {
	c.t.Helper()
	const pod = "load"
	client := c.newClientPod(pod, "--pause="+profile.interval.String(), "--attempt="+profile.attemptTimeout.String(), "--patience="+profile.writeTimeout.String(),
		"--connections=4", "steady", fmt.Sprintf(":%d", loadPort))
	// The client uses 30m CPU, and twice that when it retries. With a request of 50m, a busy node gives it as little
	// as 10m.
	client.Spec.Containers[0].Resources.Requests[corev1.ResourceCPU] = resource.MustParse("200m")
	c.create(client)
	c.waitForPod(pod, "is ready", checkPodReady)
	l := &load{c: c, address: c.portForward(pod, loadPort)}
	l.waitForWrites(20)
	l.startPhase("start")
	return l
}

// startPhase starts the next phase of the history with new connections. Otherwise, connections opened while there was
// one member would stay on that member.
func (l *load) startPhase(name string) {
	l.c.t.Helper()
	if _, err := l.sendRequest(callContext(l.c.t), http.MethodPost, "/redial"); err != nil {
		l.c.t.Fatalf("reconnect: %v", err)
	}
	l.phases = append(l.phases, phase{name, time.Now().UnixNano()})
}

// waitForWrites waits until count more writes are acknowledged.
func (l *load) waitForWrites(count int) {
	l.c.t.Helper()
	start := -1
	eventually(l.c.t, mediumTimeout, fmt.Sprintf("%d more writes are acknowledged", count), func(ctx context.Context) error {
		body, err := l.sendRequest(ctx, http.MethodGet, "/acked")
		if err != nil {
			return err
		}
		acked, err := strconv.Atoi(strings.TrimSpace(string(body)))
		if err != nil {
			return err
		}
		if start < 0 {
			start = acked
		}
		if acked < start+count {
			return fmt.Errorf("%d acknowledged, %d before", acked, start)
		}
		return nil
	})
}

func (l *load) sendRequest(ctx context.Context, method, path string) ([]byte, error) {
	request, err := http.NewRequestWithContext(ctx, method, "http://"+l.address+path, nil)
	if err != nil {
		return nil, err
	}
	resp, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, err
	}
	defer func() { _ = resp.Body.Close() }()
	if resp.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("%s %s: %s", method, path, resp.Status)
	}
	return io.ReadAll(resp.Body)
}

// attempt is one operation of the history. The type operation in test/e2e/client documents the fields.
type attempt struct {
	Kind   string `json:"kind"`
	Write  int    `json:"write"`
	Value  string `json:"value"`
	Call   int64  `json:"call"`
	Return int64  `json:"return"`
	Error  string `json:"error"`
}

// event is one write as an etcd watch reports it.
type event struct {
	Key      string `json:"key"`
	Value    string `json:"value"`
	Revision int64  `json:"revision"`
}

// history holds the operations that the load pod recorded and the watch events of one member.
type history struct {
	Skipped    int               `json:"skipped"`
	Operations []json.RawMessage `json:"operations"`
	Events     []event           `json:"events"`
}

// stopAndVerify stops the load. It fails the test if a write failed on every attempt, an acknowledged write is
// missing, or the history is not linearizable. It returns the longest interval without a successful write. That
// interval depends heavily on the shared machine, so make bench evaluates it.
func (l *load) stopAndVerify() (gap time.Duration) {
	l.c.t.Helper()
	h := l.stop()
	attempts := l.assertNoWriteFailed(h)
	gap = l.logPhases(attempts)
	h.Events = l.c.readAllEvents()
	l.attempts, l.events = attempts, h.Events
	if l.lostWrites = countLostWrites(attempts, h.Events); l.lostWrites > 0 {
		promise.Broken(l.c.t, "%d writes were acknowledged and are not there", l.lostWrites)
	}
	l.assertLinearizable(h)
	return gap
}

// assertNoWriteFailed checks that every write succeeded in one of its attempts, and returns the attempts.
func (l *load) assertNoWriteFailed(h history) []attempt {
	l.c.t.Helper()
	attempts := make([]attempt, len(h.Operations))
	for i, raw := range h.Operations {
		if err := json.Unmarshal(raw, &attempts[i]); err != nil {
			l.c.t.Fatalf("read the history: %v", err)
		}
	}
	if failures := failedWrites(attempts); len(failures) > 0 || h.Skipped > 0 {
		l.c.t.Errorf("%d writes failed and %d were skipped: %v", len(failures), h.Skipped, failures)
	}
	return attempts
}

func (l *load) stop() history {
	l.c.t.Helper()
	body, err := l.sendRequest(callContext(l.c.t), http.MethodPost, "/stop")
	if err != nil {
		l.c.t.Fatalf("fetch the history: %v", err)
	}
	var h history
	if err := json.Unmarshal(body, &h); err != nil {
		l.c.t.Fatalf("read the history: %v", err)
	}
	return h
}

// countLostWrites counts the acknowledged puts that have no watch event. Each attempt writes a unique value.
func countLostWrites(attempts []attempt, events []event) (n int) {
	storedValues := map[string]bool{}
	for _, e := range events {
		storedValues[e.Value] = true
	}
	for _, a := range attempts {
		if a.Kind == "put" && a.Error == "" && !storedValues[a.Value] {
			n++
		}
	}
	return n
}

// failedWrites describes the writes for which no attempt succeeded, each with its last error.
func failedWrites(attempts []attempt) []string {
	lastErrors := map[int]string{}
	succeeded := map[int]bool{}
	for _, a := range attempts {
		switch {
		case a.Kind != "put":
		case a.Error == "":
			succeeded[a.Write] = true
		default:
			lastErrors[a.Write] = a.Error
		}
	}
	maps.DeleteFunc(lastErrors, func(n int, _ string) bool { return succeeded[n] })
	var lines []string
	for _, n := range slices.Sorted(maps.Keys(lastErrors)) {
		lines = append(lines, fmt.Sprintf("%d (%s)", n, lastErrors[n]))
	}
	if len(lines) > 10 {
		lines = append(lines[:10], "...")
	}
	return lines
}

// logPhases logs for each phase the attempts, the failures, the longest gap between successful writes, and the slowest
// write including retries. It also logs the client's longest pause, which shows whether the client caused the gap.
func (l *load) logPhases(attempts []attempt) (longestGap time.Duration) {
	l.c.t.Helper()
	puts := slices.DeleteFunc(slices.Clone(attempts), func(a attempt) bool { return a.Kind != "put" })
	slices.SortFunc(puts, func(a, b attempt) int { return cmp.Compare(a.Return, b.Return) })
	startTimes := map[int]int64{}
	for _, a := range puts {
		if first, found := startTimes[a.Write]; !found || a.Call < first {
			startTimes[a.Write] = a.Call
		}
	}
	for i, p := range l.phases {
		end := int64(1<<63 - 1)
		if i+1 < len(l.phases) {
			end = l.phases[i+1].start
		}
		n, failures, gap, gapStart, lastSuccess := 0, map[string]int{}, int64(0), int64(0), int64(0)
		slowestWrite, clientPause := int64(0), int64(0)
		for _, a := range puts {
			if a.Return < p.start || a.Return >= end {
				continue
			}
			n++
			if previousStart, found := startTimes[a.Write-1]; found {
				clientPause = max(clientPause, startTimes[a.Write]-previousStart)
			}
			if a.Error != "" {
				failures[a.Error]++
				continue
			}
			if lastSuccess > 0 && a.Return-lastSuccess > gap {
				gap, gapStart = a.Return-lastSuccess, lastSuccess
			}
			lastSuccess = a.Return
			slowestWrite = max(slowestWrite, a.Return-startTimes[a.Write])
		}
		l.c.t.Logf("load, %s: %d attempts, longest gap %d ms at %s, longest write %d ms, longest pause of the client %d ms, failed attempts %v",
			p.name, n, time.Duration(gap).Milliseconds(), time.Unix(0, gapStart).UTC().Format("15:04:05.000"), time.Duration(slowestWrite).Milliseconds(),
			time.Duration(clientPause).Milliseconds(), failures)
		longestGap = max(longestGap, time.Duration(gap))
	}
	return longestGap
}

// readAllEvents asks a member for every write since the cluster was bootstrapped.
func (c *cluster) readAllEvents() []event {
	c.t.Helper()
	client := c.client()
	var events []event
	eventually(c.t, mediumTimeout, "a member reports all writes", func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, shortTimeout)
		defer cancel()
		head, err := client.Get(ctx, "\x00", clientv3.WithCountOnly())
		if err != nil {
			return err
		}
		events = nil
		for resp := range client.Watch(ctx, "\x00", clientv3.WithFromKey(), clientv3.WithRev(1)) {
			if err := resp.Err(); err != nil {
				return err
			}
			for _, e := range resp.Events {
				events = append(events, event{string(e.Kv.Key), string(e.Kv.Value), e.Kv.ModRevision})
			}
			if len(events) > 0 && events[len(events)-1].Revision >= head.Header.Revision {
				return nil
			}
		}
		return errors.New("the watch ended early")
	})
	return events
}

// assertLinearizable checks the history with the command in test/linearizability.
func (l *load) assertLinearizable(h history) {
	l.c.t.Helper()
	raw, err := json.Marshal(h)
	if err != nil {
		l.c.t.Fatal(err)
	}
	dir, err := os.MkdirTemp("", "quorate-history-")
	if err != nil {
		l.c.t.Fatal(err)
	}
	file := filepath.Join(dir, "history.json")
	if err := os.WriteFile(file, raw, 0o600); err != nil {
		l.c.t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(context.Background(), 2*longTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, "go", "run", "-C", testEnv.repoPath("test", "linearizability"), ".", file)
	cmd.Env = append(os.Environ(), "GOWORK=off") // the checker is a separate Go module
	out, err := cmd.CombinedOutput()
	switch {
	case strings.Contains(string(out), "counterexample: "):
		promise.Broken(l.c.t, "the history in %s: %v\n%s", file, err, out)
		return
	case err != nil:
		l.c.t.Errorf("the history in %s: %v\n%s", file, err, out)
		return
	}
	l.c.t.Logf("%s", strings.TrimSpace(string(out)))
	if os.Getenv("E2E_KEEP") == "" {
		_ = os.RemoveAll(dir)
	}
}
