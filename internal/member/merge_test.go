package member

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"golang.org/x/sync/errgroup"

	"github.com/quorate/quorate/internal/backup/archive"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/lib/records"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/member/memberclient"
)

// TestMergeIsExact reads the records from changing members under load, and starts etcd on the merge for each of twenty targets.
func TestMergeIsExact(t *testing.T) {
	t.Parallel()
	targets, forkTargets := 16, 4
	if testing.Short() {
		targets, forkTargets = 4, 1
	}
	pods := newFormedCluster(t, 3, withLongElectionTimeout)
	original := newRecordedCluster(t, pods)
	var base testSnapshot
	original.pollDuringWrites(func() { base = takeSnapshot(t, pods[1]) })
	pods[0].enablePasswords() // The base has no authentication yet.
	last := original.verifyTargets(base, targets)

	pods = newCluster(t, 1)
	restoreInto(t, pods, pods, last, last.restoreOptions())
	newRecordedCluster(t, pods).verifyTargets(takeSnapshot(t, pods[0]), forkTargets) // This base ends with the fork's placeholder.
}

// recordedCluster collects the answers of a cluster's agents.
type recordedCluster struct {
	t      *testing.T
	pods   []*pod
	etcd   *clientv3.Client
	agents []*memberclient.Client
	next   memberapi.RecordsRequest
	spool  *archive.Spool
}

func newRecordedCluster(t *testing.T, pods []*pod) *recordedCluster {
	spool, err := archive.NewSpool(t.TempDir())
	must(t, err)
	t.Cleanup(func() { _ = spool.Close() })
	r := &recordedCluster{t: t, pods: pods, etcd: pods[0].etcd(), spool: spool, next: memberapi.RecordsRequest{ClusterID: pods[0].authorization().ClusterID}}
	for _, p := range pods {
		r.agents = append(r.agents, p.archiveClient())
	}
	r.poll()
	return r
}

func (r *recordedCluster) poll() {
	b, err := r.agents[rand.N(len(r.agents))].Records(r.t.Context(), r.next)
	must(r.t, err)
	must(r.t, r.spool.Add(archive.Segment{Name: backupformat.SegmentName{After: b.After, Last: b.Last}, Content: b.AppendTo(nil)}))
	if r.next.After, r.next.Checksum = b.Last, b.LastChecksum(); b.HasAuth() {
		r.next.Auth = records.AuthChecksum(b.Auth[0])
	}
}

func (r *recordedCluster) pollDuringWrites(meanwhile func()) {
	var writers errgroup.Group
	for range 4 {
		writers.Go(func() (err error) {
			for range 20 {
				err = errors.Join(err, writeRandomly(r.t.Context(), r.etcd))
			}
			return err
		})
	}
	done, start := make(chan error, 1), r.next.After
	go func() { done <- writers.Wait() }()
	waitFor(r.t, "the first writes", func() bool { r.poll(); return r.next.After > start+10 || len(done) > 0 })
	meanwhile()
	waitFor(r.t, "the last write", func() bool { r.poll(); return len(done) > 0 })
	must(r.t, <-done)
}

func writeRandomly(ctx context.Context, c *clientv3.Client) (err error) {
	key, value := fmt.Sprintf("/k/%03d", rand.N(150)), fmt.Sprint(rand.Int())
	switch n := rand.N(100); {
	case n < 4:
		_, err = c.Delete(ctx, key[:5], clientv3.WithPrefix())
	case n < 12:
		_, err = c.Delete(ctx, key)
	case n < 35:
		_, err = c.Txn(ctx).If(clientv3.Compare(clientv3.Version(key), ">", 1)).
			Then(clientv3.OpPut(key+"a", value), clientv3.OpDelete(key)).Else(clientv3.OpPut(key, value), clientv3.OpPut(key+"b", "")).Commit()
	case n < 50:
		lease, grantErr := c.Grant(ctx, 3600+rand.N[int64](100))
		if grantErr != nil {
			return grantErr
		}
		leased := clientv3.WithLease(lease.ID)
		if _, err = c.Txn(ctx).Then(clientv3.OpPut(key, value, leased), clientv3.OpPut(key+"l", value, leased)).Commit(); err == nil && n < 42 {
			_, err = c.Revoke(ctx, lease.ID)
		}
	default:
		_, err = c.Put(ctx, key, value)
	}
	return err
}

// reachTarget changes the cluster, and returns a target with its state.
func (r *recordedCluster) reachTarget(round int) (archive.Target, string) {
	ctx, ok, c := r.t.Context(), mustCall(r.t), r.etcd
	name := func(round int) string { return fmt.Sprint(r.next.ClusterID, "-", round) }
	r.pollDuringWrites(func() {
		ok(c.UserAddWithOptions(ctx, name(round), "", &clientv3.UserAddOptions{NoPassword: true}))
		ok(c.RoleAdd(ctx, name(round)))
		ok(c.UserGrantRole(ctx, name(round), name(round)))
		ok(c.RoleGrantPermission(ctx, name(round), fmt.Sprint("/k/", round), "", clientv3.PermissionType(clientv3.PermRead)))
		switch round % 4 {
		case 1:
			ok(c.Compact(ctx, r.next.After-5, clientv3.WithCompactPhysical()))
		case 2:
			must(r.t, r.pods[len(r.pods)-1].member.View().Server.Server.Backend().Defrag())
		}
	})
	if round%2 == 1 {
		ok(c.UserDelete(ctx, name(round-1)))
	}
	r.poll()
	if round%4 == 3 { // The merge keeps no history, as in a restore.
		ok(c.Compact(ctx, r.next.After, clientv3.WithCompactPhysical()))
	} else { // The lease ends after the target, and before the next poll.
		lease, err := c.Grant(ctx, 777)
		must(r.t, err)
		ok(c.Put(ctx, "/ended", "", clientv3.WithLease(lease.ID)))
		defer func() { ok(c.Revoke(ctx, lease.ID)); r.poll() }()
	}
	at, state, kv := time.Now(), describeData(r.t, r.pods[0]), r.pods[0].member.View().Server.Server.KV()
	return archive.Target{Revision: kv.Rev(), Time: at, KeepHistory: kv.Rev() - max(0, kv.FirstRev())}, strings.ReplaceAll(state, "TTL 777", "TTL 60")
}

// verifyTargets stops the cluster, and returns the snapshot of the last target.
func (r *recordedCluster) verifyTargets(base testSnapshot, count int) (merged testSnapshot) {
	targets, states := make([]archive.Target, count), make([]string, count)
	for i := range count {
		targets[i], states[i] = r.reachTarget(i)
	}
	must(r.t, stopPods(r.pods...))
	for i, target := range targets {
		r.t.Run(fmt.Sprint("target ", i), func(t *testing.T) {
			out := filepath.Join(t.TempDir(), "merged.db")
			mustCall(t)(archive.Merge(t.Context(), base.writeFile(t), r.spool, out, target))
			content, err := os.ReadFile(out)
			must(t, err)
			merged = snapshotFromBytes(content)
			pods, options := newCluster(t, 1), merged.restoreOptions()
			options.MinRevision = 0 // Raising the revision would change the hash.
			restoreInto(t, pods, pods, merged, options)
			got := strings.Split(describeData(t, pods[0]), "\n")
			for line, want := range strings.Split(states[i], "\n") {
				if got[line] != want {
					t.Fatalf("%+v:\n got %s\nwant %s", target, got[line], want)
				}
			}
		})
	}
	return merged
}

// describeData returns a line for each key, lease of a key, user and role, and one with the HashKV.
func describeData(t *testing.T, p *pod) string {
	t.Helper()
	ctx, c, text := t.Context(), p.etcd(), &strings.Builder{}
	all, err := c.Get(ctx, "", clientv3.WithPrefix())
	must(t, err)
	for _, kv := range all.Kvs {
		fmt.Fprintf(text, "%s=%s %d %d %d %x\n", kv.Key, kv.Value, kv.CreateRevision, kv.ModRevision, kv.Version, kv.Lease)
		if kv.Lease != 0 {
			lease, err := c.TimeToLive(ctx, clientv3.LeaseID(kv.Lease), clientv3.WithAttachedKeys())
			must(t, err)
			fmt.Fprintln(text, "TTL", lease.GrantedTTL, "keys", len(lease.Keys))
		}
	}
	users, err := c.UserList(ctx)
	must(t, err)
	for _, name := range users.Users {
		user, err := c.UserGet(ctx, name)
		must(t, err)
		fmt.Fprintln(text, "user", name, user.Roles)
	}
	roles, err := c.RoleList(ctx)
	must(t, err)
	for _, name := range roles.Roles {
		role, err := c.RoleGet(ctx, name)
		must(t, err)
		fmt.Fprintln(text, "role", name, role.Perm)
	}
	s := p.member.View().Server
	mustCall(t)(s.Server.AuthStore().CheckPassword("app", "secret")) // It fails unless authentication is on.
	hash, err := s.Scanner.HashKV(ctx, all.Header.Revision)
	must(t, err)
	fmt.Fprintf(text, "auth revision %d, %+v\n", s.Server.AuthStore().Revision(), hash)
	return text.String()
}
