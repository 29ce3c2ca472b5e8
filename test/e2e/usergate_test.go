//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"net"
	"sync"
	"testing"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/status"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/test/tier"
)

// TestUserGate verifies that a fork whose users cannot be reconciled refuses clients at the pod, also after a restart, and
// that the advice in its status leads back to a ready cluster.
func TestUserGate(t *testing.T) {
	tier.Declare(t, 156*tier.Seconds)
	t.Parallel()
	for name, tc := range map[string]struct {
		replicas int32
		fork     func(*cluster)
	}{
		"backup": {1, func(c *cluster) {
			c.create(newBackupPVC(), newPVCStore())
			c.createBackup("many-roles", pvcStore).waitForComplete()
			c.createRestore("many-roles", "back")
		}},
		"survivor": {3, func(c *cluster) {
			releaseFirst, releaseSecond := c.stopMember(1), c.stopMember(2)
			must(c.t, wipeVolume(c.volumeDir(1)))
			must(c.t, wipeVolume(c.volumeDir(2)))
			releaseFirst()
			releaseSecond()
			c.createSurvivorRestore("back")
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			c := newNamespace(t).createReadyCluster("demo", tc.replicas, withAuth(v1alpha1.AuthEnabled))
			c.create(c.newEtcdUser("app", v1alpha1.CredentialsCertificate, "/a/"))
			app, admin, roles := c.waitForUser("app"), c.client(), make([]string, bounds.MaxAuthResponseBytes/1000+1)
			for i := range roles {
				roles[i] = fmt.Sprintf("%01000d", i)
				must(t, errorOf(admin.RoleAdd(callContext(t), roles[i])))
			}
			keys := c.writeKeys("/a/kept", 3)
			tc.fork(c)
			c.waitForStalled(string(reason.TooManyUsers), "serves no clients", "set spec.auth to null")
			app.assertGated(0)
			c.stopMember(0)()
			app.assertGated(0)

			c.update(func(o *v1alpha1.EtcdCluster) { o.Spec.Auth = nil })
			(&restore{c.namespace, "back"}).waitForReason(reason.Complete)
			admin = c.client()
			for _, role := range roles {
				must(t, errorOf(admin.RoleDelete(callContext(t), role)))
			}
			c.update(withAuth(v1alpha1.AuthEnabled))
			c.waitForReady()
			waitForAccess(t, app.dial(0), "/a/1", "/b/1")
			keys.verifyWith(app.dial(0))
		})
	}
}

// connectToPod returns a connection that follows a member's pod, ready or not. A call waits until the pod accepts it.
func (u *issuedUser) connectToPod(ordinal int) *grpc.ClientConn {
	c := u.c
	config, err := tlsConfigFromSecret(u.secret)
	must(c.t, err)
	dialer := c.newPodDialer(clientPort, func(ctx context.Context) (*corev1.Pod, error) {
		pod := &corev1.Pod{}
		return pod, testEnv.Get(ctx, c.key(c.memberName(ordinal)), pod)
	})
	const delay = 50 * time.Millisecond
	conn, err := grpc.NewClient("passthrough:///"+c.serviceHost(), grpc.WithTransportCredentials(credentials.NewTLS(config)),
		grpc.WithContextDialer(func(ctx context.Context, _ string) (net.Conn, error) { return dialer.dial(ctx, "tcp", "") }),
		grpc.WithConnectParams(grpc.ConnectParams{Backoff: backoff.Config{BaseDelay: delay, Multiplier: 1, MaxDelay: delay}, MinConnectTimeout: callTimeout}),
		grpc.WithDefaultCallOptions(grpc.WaitForReady(true)))
	must(c.t, err)
	c.t.Cleanup(func() { _ = conn.Close() })
	return conn
}

// assertGated checks that a member accepts the user's connection, and refuses to read /a/1.
func (u *issuedUser) assertGated(ordinal int) {
	u.c.t.Helper()
	ctx, cancel := context.WithTimeout(u.c.t.Context(), longTimeout)
	defer cancel()
	_, err := etcdserverpb.NewKVClient(u.connectToPod(ordinal)).Range(ctx, &etcdserverpb.RangeRequest{Key: []byte("/a/1"), Serializable: true})
	if status.Code(err) != codes.Unavailable {
		u.c.t.Fatalf("%s reads a key with the error %v, want Unavailable", u.object.Name, err)
	}
}

// keepTryingPod reads /b/1 and adds a user at a member's pod until stop is called. The test fails if either succeeds.
func (u *issuedUser) keepTryingPod(ordinal int) (stop func()) {
	t, conn := u.c.t, u.connectToPod(ordinal)
	ctx, cancel := context.WithCancel(t.Context())
	var running sync.WaitGroup
	running.Go(func() {
		results := map[codes.Code]int{}
		for tick := time.Tick(50 * time.Millisecond); ctx.Err() == nil; <-tick {
			results[status.Code(errorOf(etcdserverpb.NewKVClient(conn).Range(ctx, &etcdserverpb.RangeRequest{Key: []byte("/b/1")})))]++
			results[status.Code(errorOf(etcdserverpb.NewAuthClient(conn).UserAdd(ctx, &etcdserverpb.AuthUserAddRequest{Name: "spare"})))]++
		}
		if results[codes.OK] > 0 || results[codes.PermissionDenied] == 0 {
			t.Errorf("the calls of %s ended with %v, want only refusals", u.object.Name, results)
		}
	})
	return func() { cancel(); running.Wait() }
}
