//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/quorate/quorate/test/tier"
)

const (
	// maxFailedPuts limits consecutive failures. The probes pause for 100 ms after each put, so this is a gap of two seconds on an idle
	// machine. A busy machine makes fewer attempts, not more. An open circuit breaker of npm's etcd3 fails about 50.
	maxFailedPuts = 20
	// maxPutGap catches a put that hangs. It exceeds the seven seconds after which etcd fails a write that it dropped at a leader change.
	maxPutGap = 15 * time.Second
)

// TestClientLibraries verifies that the examples for Node.js, Go and Python in docs/client-examples.md keep writing, keep two leases, and
// receive every event of a watch while `kubectl quorate restart` restarts all members.
func TestClientLibraries(t *testing.T) {
	tier.Declare(t, 30*tier.Seconds, tier.Loopback, tier.Root, tier.Applications)
	t.Parallel()
	c := newNamespace(t).createReadyCluster("demo", 3)
	p := c.newFakePod(hostNode)
	p.mountSecret(c.clientSecret())
	libraries := p.startLibraries()
	for _, name := range libraries {
		must(t, p.waitForLibrary(name))
	}

	before := c.identities()
	c.runPlugin("restart", "demo")
	c.waitForAllRestarted(before)

	for _, name := range libraries {
		if err := p.waitForLibrary(name); err != nil {
			t.Error(err)
		}
		r := p.readLibraryReport(name)
		t.Logf("%s: %d puts, at most %d consecutive failures, longest gap %s", name, r.puts, r.mostFailures, r.longestGap)
		if r.mostFailures > maxFailedPuts || r.longestGap > maxPutGap {
			t.Errorf("%s: %d consecutive puts failed, and none succeeded for %s: %s", name, r.mostFailures, r.longestGap, r.failure)
		}
		for _, fault := range r.faults {
			t.Errorf("%s: %s", name, fault)
		}
	}
}

// startLibraries starts each example with its probe from testdata/libraries, and returns their names. A probe uses the example's client.
// All probes write and watch the same key, so that events also occur while one of them is disconnected.
func (p *fakePod) startLibraries() []string {
	p.t.Helper()
	example := func(name string) string { return clientExample(p.t, name, p.secretDir()) }
	probe := func(name string) string {
		text, err := os.ReadFile(testEnv.repoPath("test", "e2e", "testdata", "libraries", name))
		must(p.t, err)
		return string(text)
	}
	app := filepath.Join(p.dir, "app")
	runCommand(p.t, "go", "-C", testEnv.root, "build", "-o", app,
		p.writeFile("main.go", insertBefore(p.t, example("main.go"), "\n\tfor ", "\n\tgo probe(client)")), p.writeFile("probe.go", probe("probe.go")))
	p.start("Go", app)

	python := insertBefore(p.t, example("app.py"), "\nwhile True:", "\n"+example("watch.py")+"\n"+probe("probe.py"))
	p.start("Python", "/usr/bin/python3", "-u", p.writeFile("app.py", python))

	p.env = append(p.env, "NODE_PATH="+testEnv.repoPath("dist", "etcd3", "node_modules"))
	p.start("Node.js", "node", p.writeFile("app.js", exampleLogin.ReplaceAllString(example("app.js"), "")+probe("probe.js")))
	return []string{"Go", "Python", "Node.js"}
}

func insertBefore(t testing.TB, text, marker, addition string) string {
	t.Helper()
	if strings.Count(text, marker) != 1 {
		t.Fatalf("the example must contain %q once:\n%s", marker, text)
	}
	return strings.Replace(text, marker, addition+marker, 1)
}

// waitForLibrary waits until a probe has written, has received an event, and has renewed both leases, all after this call.
// etcd never renews a lease that has expired.
func (p *fakePod) waitForLibrary(name string) error {
	p.t.Helper()
	old := p.readLibraryReport(name)
	return pollUntil(mediumTimeout, func(context.Context) (err error) {
		r := p.readLibraryReport(name)
		if r.puts == old.puts {
			err = fmt.Errorf("%s: no put succeeds: %s", name, r.failure)
		}
		if r.version == old.version {
			err = errors.Join(err, fmt.Errorf("%s: the watch has no event after version %d", name, r.version))
		}
		for _, lease := range []string{"a", "b"} {
			if r.renewals[lease] == old.renewals[lease] {
				err = errors.Join(err, fmt.Errorf("%s: lease %s is not renewed", name, lease))
			}
		}
		return err
	})
}

// libraryReport summarizes the output of a probe. Its lines are "put UNIX_MILLISECONDS", "failed ERROR", "event KEY_VERSION",
// "renewed LEASE" and "lost DETAIL".
type libraryReport struct {
	puts, mostFailures int
	failure            string // the last error of the longest series of failures
	longestGap         time.Duration
	version            int64 // of the last event
	renewals           map[string]int
	faults             []string // lost leases, and missing or repeated events
}

func (p *fakePod) readLibraryReport(name string) libraryReport {
	p.t.Helper()
	log, err := os.ReadFile(p.logPath(name))
	must(p.t, err)
	r := libraryReport{renewals: map[string]int{}}
	failures, lastPut := 0, int64(0)
	lines := strings.Split(string(log), "\n")
	for _, line := range lines[:len(lines)-1] { // the last line is incomplete
		kind, value, _ := strings.Cut(line, " ")
		number, _ := strconv.ParseInt(value, 10, 64)
		switch kind {
		case "put":
			if r.puts++; lastPut != 0 {
				r.longestGap = max(r.longestGap, time.Duration(number-lastPut)*time.Millisecond)
			}
			failures, lastPut = 0, number
		case "failed":
			if failures++; failures > r.mostFailures {
				r.mostFailures, r.failure = failures, value
			}
		case "event":
			if r.version != 0 && number != r.version+1 {
				r.faults = append(r.faults, fmt.Sprintf("the watch delivered version %d after %d", number, r.version))
			}
			r.version = number
		case "renewed":
			r.renewals[value]++
		case "lost":
			r.faults = append(r.faults, "a lease is lost: "+value)
		}
	}
	return r
}
