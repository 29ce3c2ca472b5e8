//go:build e2e

package e2e

import (
	"context"
	"crypto/x509/pkix"
	"errors"
	"fmt"
	"maps"
	"net"
	"os"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
)

// clientRow is a row of the table in clientsPage.
type clientRow struct {
	prefix        string
	needsPassword bool
	readsOnce     bool // the client reads its certificate only at startup
}

func readClientRow(t testing.TB, client string) clientRow {
	t.Helper()
	page, err := os.ReadFile(testEnv.repoPath(clientsPage))
	must(t, err)
	cells := regexp.MustCompile(`(?m)^\| \[` + regexp.QuoteMeta(client) + "\\]\\S+ \\| `(.+)` \\| (.+) \\| (.+) \\|$").FindStringSubmatch(string(page))
	if cells == nil {
		t.Fatalf("%s has no row for %s", clientsPage, client)
	}
	return clientRow{cells[1], cells[2] == "password", cells[3] == "once"}
}

// newUser returns the EtcdUser that clientsPage advises for the client. With TLS, it has a password only if the client needs one.
func (r clientRow) newUser(t testing.TB, name string, hasTLS bool) *v1alpha1.EtcdUser {
	t.Helper()
	u := &v1alpha1.EtcdUser{}
	must(t, yaml.UnmarshalStrict([]byte(readCodeBlock(t, clientsPage, "user")), u))
	u.Name, u.Spec.Permissions[0].Prefix = name, r.prefix
	if hasTLS && !r.needsPassword {
		u.Spec.Credentials = ""
	}
	if hasTLS && r.readsOnce {
		u.Spec.Validity = &v1alpha1.Duration{Duration: 1825 * 24 * time.Hour}
	}
	return u
}

// application is one running program with its own EtcdUser.
type application struct {
	*fakePod
	clientRow
	set    *applicationSet
	name   string
	hasTLS bool
	user   *issuedUser
}

// applicationSet runs each of applicationKinds with and without TLS, and probes them until the test ends.
type applicationSet struct {
	*cluster
	applications []*application
	probes       []*probe
	// firstExpiry is when the first certificate expires for the applications that reload theirs.
	firstExpiry time.Time
	// publisher writes the keys that the applications watch.
	publisher *clientv3.Client
	// leaderLocks holds the lock of each Patroni by its scope.
	leaderLocks map[string]leaderLock
	// patroniURLs holds the address of each Patroni's API.
	patroniURLs []string
}

// startApplications returns when all applications work. The cluster needs authentication and spec.tls.plaintext.
func (c *cluster) startApplications() *applicationSet {
	c.t.Helper()
	s := &applicationSet{cluster: c, leaderLocks: map[string]leaderLock{}}
	var starts []func(*application)
	for _, kind := range applicationKinds {
		for _, transport := range []string{"plaintext", "tls"} {
			a := s.addApplication(kind.name, kind.client, transport)
			c.create(a.newUser(c.t, a.name, a.hasTLS))
			starts = append(starts, kind.start)
		}
	}
	for _, a := range s.applications {
		a.user = c.waitForUser(a.name)
	}
	s.publisher, s.firstExpiry = c.dialPublisher(), time.Now().Add(90*time.Second)
	for i, a := range s.applications {
		a.mountFirstSecret()
		starts[i](a)
	}
	s.waitForStartup()
	return s
}

// addApplication adds an application that has no user yet, and does not start it. transport is plaintext or tls.
func (s *applicationSet) addApplication(kind, client, transport string) *application {
	s.t.Helper()
	a := &application{fakePod: s.newFakePod(hostNode), clientRow: readClientRow(s.t, client), set: s, name: kind + "-" + transport, hasTLS: transport == "tls"}
	a.prefix = strings.Replace(a.prefix, patroniScope, a.name, 1) // each Patroni leads its own PostgreSQL cluster
	s.applications = append(s.applications, a)
	return a
}

// waitForStartup waits until all applications work, and records their locks.
func (s *applicationSet) waitForStartup() {
	s.t.Helper()
	s.waitForProbes("startup")
	for scope := range s.leaderLocks {
		s.leaderLocks[scope] = s.readLeaderLock(s.publisher, scope)
	}
}

// dialPublisher returns a client that reconnects at once, so that its backoff does not count as a gap of the applications' watches.
func (c *cluster) dialPublisher() *clientv3.Client {
	c.t.Helper()
	config := newClientConfig(c.serviceAddress(), c.clientTLS())
	config.DialOptions = append(config.DialOptions, grpc.WithConnectParams(grpc.ConnectParams{
		Backoff: backoff.Config{BaseDelay: probeInterval, Multiplier: 1, MaxDelay: probeInterval}, MinConnectTimeout: callTimeout,
	}))
	publisher, err := clientv3.New(config)
	must(c.t, err)
	c.t.Cleanup(func() { _ = publisher.Close() })
	return publisher
}

// serviceAddress returns the address of the client Service, which is reachable on the embedded Kubernetes.
func (c *cluster) serviceAddress() string {
	c.t.Helper()
	ip, err := c.resolveService(callContext(c.t))
	must(c.t, err)
	return net.JoinHostPort(ip, strconv.Itoa(clientPort))
}

// mountFirstSecret gives a short-lived certificate to an application that reloads it, so that it fails later unless it does.
func (a *application) mountFirstSecret() {
	a.t.Helper()
	data := maps.Clone(a.user.secret.Data)
	if a.hasTLS && !a.readsOnce {
		subject := pkix.Name{Organization: []string{"short-lived"}}
		if !a.needsPassword {
			subject.CommonName = a.user.object.Username()
		}
		maps.Copy(data, a.issueClientSecret(subject, a.set.firstExpiry))
	}
	a.mountSecret(data)
}

// runThrough runs an operation that must not make any application fail or give up a lock, and returns the longest interruption.
func (s *applicationSet) runThrough(phase string, operation func()) probeGap {
	s.t.Helper()
	slowest := s.recoverFrom(phase, operation)
	s.assertLocksKept(phase)
	return slowest
}

func (s *applicationSet) assertLocksKept(phase string) {
	s.t.Helper()
	for scope, old := range s.leaderLocks {
		if current := s.readLeaderLock(s.publisher, scope); current != old {
			s.t.Errorf("%s: the lock of %s was %+v and is %+v", phase, scope, old, current)
		}
	}
	s.assertNotLogged(phase, regexp.MustCompile(`(?im)^.*demot(ed|ing) self.*$`))
}

// loggedOut matches the errors with which etcd refuses a client's identity.
var loggedOut = regexp.MustCompile(`(?m)^.*etcdserver: (invalid auth token|user name is empty|permission denied|authentication failed).*$`)

// recoverFrom runs an operation after which every application must work again, and returns the longest interruption.
func (s *applicationSet) recoverFrom(phase string, operation func()) probeGap {
	s.t.Helper()
	for _, p := range s.probes {
		p.takeLongest()
	}
	operation()
	s.waitForProbes(phase)
	s.assertNotLogged(phase, loggedOut)
	s.assertNotLogged(phase, regexp.MustCompile(`(?m)^.*`+watchErrorLine+`.*$`))
	return s.logGaps(phase)
}

// logGaps logs the longest interruption of each probe since the last call, and returns the longest of all.
func (s *applicationSet) logGaps(phase string) (slowest probeGap) {
	s.t.Helper()
	report := ""
	for _, p := range s.probes {
		gap, call := p.takeLongest()
		report += fmt.Sprintf("\n%-26s %5.2f s %5.2f s  %.120s", p.name, gap.duration.Seconds(), call.Seconds(), gap.cause)
		if gap.duration > slowest.duration {
			slowest = gap
		}
	}
	s.t.Logf("%s: the longest gap, the longest call, and the error in that gap:%s", phase, report)
	return slowest
}

// waitForProbes waits until every application has written, and has seen, a value from after this call.
func (s *applicationSet) waitForProbes(phase string) {
	s.t.Helper()
	start := time.Now()
	eventually(s.t, longTimeout, "all applications work after the "+phase, func(context.Context) (err error) {
		for _, p := range s.probes {
			err = errors.Join(err, p.checkWorksSince(start))
		}
		return err
	})
}

// assertNotLogged fails the test if an application has ever logged a matching line. The logs include the errors of its probes.
func (s *applicationSet) assertNotLogged(phase string, pattern *regexp.Regexp) {
	s.t.Helper()
	for _, a := range s.applications {
		for _, name := range []string{a.name, probeLog} {
			text, err := os.ReadFile(a.logPath(name))
			if !errors.Is(err, os.ErrNotExist) {
				must(s.t, err)
			}
			if line := pattern.Find(text); line != nil {
				s.t.Errorf("%s: %s logged: %s", phase, a.name, line)
			}
		}
	}
}
