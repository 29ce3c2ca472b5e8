package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"golang.org/x/sync/errgroup"

	"github.com/quorate/quorate/internal/lib/etcd"
)

const (
	// readsMeasurement is the name of a measurement that can run without Kubernetes.
	readsMeasurement = "reads"

	// keysPerRevision relates the sizes: a million keys go with a history of 200,000 revisions.
	keysPerRevision = 5
	readsUser       = "reader"
)

// readsServers is a member and plain etcd with the same data, in this order.
type readsServers struct {
	clusters [2]*servedCluster
	keys     int
	// firstRevisions is where the history of each begins.
	firstRevisions [2]int64
	// tokens is empty until authentication is on.
	tokens [2]string
}

// readsResult is how long some work has taken, and the longest write beside it.
type readsResult struct{ duration, longestWrite time.Duration }

// measureReads compares long lists and old watches with plain etcd. All kinds of work run at a hundredth and a tenth of --keys. At
// the full size, plain etcd takes minutes, so only the list and the catch-up of root over gRPC do.
func (b *bench) measureReads(ctx context.Context) error {
	var tenth map[string]readsResult
	for _, keys := range []int{b.options.explorerKeys / 100, b.options.explorerKeys / 10} {
		err := withReadsServers(ctx, keys, func(s *readsServers) (err error) {
			tenth, err = s.compareAll(ctx)
			return err
		})
		if err != nil {
			return err
		}
	}

	return compareHeadlines(ctx, b.options.explorerKeys, tenth)
}

// compareHeadlines takes the member's results for a tenth of the keys.
func compareHeadlines(ctx context.Context, keys int, tenth map[string]readsResult) error {
	return withReadsServers(ctx, keys, func(s *readsServers) error {
		for _, headline := range []struct {
			work             readsWork
			speedup, longest goal
		}{{pagedList, atLeast(15), goal{}}, {catchUp, atLeast(20), atMost(100)}} {
			name := headline.work.name
			member, plain, err := s.compare(ctx, headline.work, "grpc", "root")
			if err != nil {
				return err
			}
			printResult(name+".speedup", plain.duration.Seconds()/member.duration.Seconds(), "ratio", headline.speedup)
			printResult(name+".growth", member.duration.Seconds()/tenth[name].duration.Seconds(), "ratio", atMost(15))
			printResult(name+".longest.write.ms", float64(member.longestWrite.Milliseconds()), "ms", headline.longest)
		}
		return nil
	})
}

func withReadsServers(ctx context.Context, keys int, measure func(*readsServers) error) error {
	s := &readsServers{keys: keys}
	for i, command := range []string{serveMemberCommand, servePlainCommand} {
		c, err := startServedCluster(ctx, command, 1)
		if err != nil {
			return fmt.Errorf("%s: %w", command, err)
		}
		defer c.stop()

		s.clusters[i] = c
		if err := fillRegistry(ctx, c.Client, keys); err != nil {
			return err
		}
		before, err := c.Put(ctx, "/writer", "")
		if err != nil {
			return err
		}
		s.firstRevisions[i] = before.Header.Revision + 1
		if err := putRevisions(ctx, c.Client, historyPrefix, keys/keysPerRevision); err != nil {
			return err
		}
	}
	return measure(s)
}

// putRevisions writes the keys PREFIX0 to PREFIX499 in turn, each in a revision of its own.
func putRevisions(ctx context.Context, c *clientv3.Client, prefix string, count int) error {
	var writers errgroup.Group
	writers.SetLimit(requestClients)

	value := strings.Repeat("x", 200)
	for i := range count {
		writers.Go(func() error {
			_, err := c.Put(ctx, fmt.Sprint(prefix, i%resumingWatches), value)
			return err
		})
	}
	return writers.Wait()
}

// compareAll runs each kind of work for each caller and protocol. It returns the member's results for root over gRPC.
func (s *readsServers) compareAll(ctx context.Context) (map[string]readsResult, error) {
	results := map[string]readsResult{}
	for _, caller := range []string{"root", "user"} {
		if caller == "user" {
			if err := s.logIn(ctx); err != nil {
				return nil, fmt.Errorf("turn authentication on: %w", err)
			}
		}

		for _, protocol := range []string{"grpc", "json"} {
			for _, work := range readsWorks {
				member, plain, err := s.compare(ctx, work, protocol, caller)
				if err != nil {
					return nil, err
				}
				name := fmt.Sprintf("%s.%s.%s.%d.speedup", work.name, protocol, caller, s.keys)
				printResult(name, plain.duration.Seconds()/member.duration.Seconds(), "ratio", atLeast(1))
				if caller == "root" && protocol == "grpc" {
					results[work.name] = member
				}
			}
		}
	}
	return results, nil
}

// logIn turns authentication on, with a user who may read and write all keys.
func (s *readsServers) logIn(ctx context.Context) (err error) {
	collect := func(_ any, requestErr error) { err = errors.Join(err, requestErr) }
	for i, c := range s.clusters {
		for _, user := range []string{etcd.Root, readsUser} {
			collect(c.UserAdd(ctx, user, neighbourPassword))
			collect(c.RoleAdd(ctx, user))
			collect(c.UserGrantRole(ctx, user, user))
		}
		collect(c.RoleGrantPermission(ctx, readsUser, "/", "0", clientv3.PermissionType(clientv3.PermReadWrite)))
		collect(c.AuthEnable(ctx))

		login, loginErr := c.Authenticate(ctx, readsUser, neighbourPassword)
		if err = errors.Join(err, loginErr); err != nil {
			return err
		}
		s.tokens[i] = login.Token
	}
	return nil
}

func (s *readsServers) compare(ctx context.Context, work readsWork, protocol, caller string) (member, plain readsResult, err error) {
	var results [2]readsResult
	for i := range s.clusters {
		if results[i], err = s.measure(ctx, i, work, protocol); err != nil {
			return member, plain, fmt.Errorf("%s over %s as %s, on server %d: %w", work.name, protocol, caller, i, err)
		}
	}

	member, plain = results[0], results[1]
	printNote("%s over %s as %s at size %d: %d ms in Quorate, and %d ms in plain etcd; the longest writes take %d and %d ms", work.name, protocol, caller,
		s.keys, member.duration.Milliseconds(), plain.duration.Milliseconds(), member.longestWrite.Milliseconds(), plain.longestWrite.Milliseconds())
	return member, plain, nil
}

// measure runs some work on one server, beside a client that writes every 5 ms.
func (s *readsServers) measure(ctx context.Context, server int, work readsWork, protocol string) (result readsResult, _ error) {
	ctx, cancel := context.WithCancel(withToken(ctx, s.tokens[server]))
	defer cancel()

	c := s.clusters[server]
	reader, closeReader, err := c.newReader(protocol)
	if err != nil {
		return result, err
	}
	defer closeReader()

	run, err := work.prepare(ctx, readsSetting{reader: reader, writer: c.Client, keys: s.keys, firstRevision: s.firstRevisions[server]})
	if err != nil {
		return result, err
	}

	var writer errgroup.Group
	writes, done := []time.Duration{0}, make(chan struct{})
	writer.Go(func() error {
		for {
			start := time.Now()
			if _, err := c.Put(ctx, "/writer", ""); err != nil {
				return err
			}
			writes = append(writes, time.Since(start))

			select {
			case <-done:
				return nil
			case <-time.After(5 * time.Millisecond):
			}
		}
	})

	start := time.Now()
	err = run()
	result.duration = time.Since(start)
	close(done)
	err = errors.Join(err, writer.Wait())
	result.longestWrite = slices.Max(writes)
	return result, err
}
