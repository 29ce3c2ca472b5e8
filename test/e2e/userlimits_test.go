//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"golang.org/x/sync/errgroup"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/tier"
)

// TestUserLimits verifies that spec.limits bounds one user on every member and not its neighbour, that the metrics name
// that user, and that limits are changed and removed on open connections, without a restart.
func TestUserLimits(t *testing.T) {
	tier.Declare(t, 13*tier.Seconds)
	t.Parallel()
	c := newNamespace(t).createCluster("demo", 3, withAuth(v1alpha1.AuthEnabled))
	c.create(c.newEtcdUser("noisy", v1alpha1.CredentialsCertificate, "/noisy/"), c.newEtcdUser("neighbour", v1alpha1.CredentialsPassword, "/neighbour/"))
	noisy, neighbour := c.waitForUser("noisy"), c.waitForUser("neighbour")
	c.waitForReady()
	before, noisyClient, neighbourClient := c.identities(), noisy.dial(0), neighbour.dial(0)
	watch := openWatch(t, noisyClient, "/noisy/watched")
	waitForAccess(t, neighbourClient, "/neighbour/1", "")
	setLimits := func(limits string) {
		kubectl(t, "-n", c.namespace.name, "patch", "etcduser", "noisy", "--type", "merge", "-p", `{"spec": {"limits": `+limits+`}}`)
		c.waitForUser("noisy")
	}
	waitUntil := func(description string, check func(context.Context) error) {
		eventually(t, mediumTimeout, description, check)
	}
	small, large := putBurst{"/noisy/1", 1}, putBurst{"/noisy/1", 16 << 10}

	setLimits(`{"requestsPerSecond": 5}`)
	for ordinal, etcd := range []*clientv3.Client{noisyClient, noisy.dial(1), noisy.dial(2)} {
		waitUntil(c.memberName(ordinal)+" limits the requests", func(ctx context.Context) error {
			neighbourErr := make(chan error)
			go func() { neighbourErr <- putBurst{"/neighbour/1", 1}.checkAccepted(ctx, neighbourClient) }()
			return errors.Join(small.checkLimited(ctx, etcd, "requestsPerSecond", 5), <-neighbourErr)
		})
	}

	setLimits(`{"requestsPerSecond": null, "writtenBytesPerSecond": "32Ki"}`)
	waitUntil("small writes pass", func(ctx context.Context) error { return small.checkAccepted(ctx, noisyClient) })
	waitUntil("large writes are limited", func(ctx context.Context) error {
		return large.checkLimited(ctx, noisyClient, "writtenBytesPerSecond", 2)
	})

	setLimits("null")
	waitUntil("large writes pass", func(ctx context.Context) error { return large.checkAccepted(ctx, noisyClient) })
	c.waitForManagedUsers(noisy, neighbour) // No role for limits is left.
	must(t, errorOf(noisyClient.Put(callContext(t), "/noisy/watched", "last")))
	if !watchDelivers(t, watch, "last") {
		t.Error("a change of the limits has ended a watch")
	}
	c.assertUnchanged(before)

	metrics, err := readProbe(c.namespace, c.memberName(0), "/metrics")
	must(t, err)
	isPositive := func(metric string, u *issuedUser) bool {
		return regexp.MustCompile(`quorate_member_user_` + metric + `\{.*user="` + u.object.Status.Username + `"\} [1-9]`).MatchString(metrics)
	}
	for metric, wantNeighbour := range map[string]bool{"requests_total": true, "written_bytes_total": true, "watches": false, "refusals_total": false} {
		if !isPositive(metric, noisy) || isPositive(metric, neighbour) != wantNeighbour {
			t.Errorf("%s is wrong: %q", metric, regexp.MustCompile(`quorate_member_user_`+metric+`\{.*`).FindAllString(metrics, -1))
		}
	}
}

// putBurst is burstPuts concurrent writes of one key.
type putBurst struct {
	key        string
	valueBytes int
}

const burstPuts = 60

// send returns the number of accepted writes, and the first error.
func (b putBurst) send(ctx context.Context, etcd *clientv3.Client) (int64, error) {
	var accepted atomic.Int64
	var writers errgroup.Group
	for range burstPuts {
		writers.Go(func() error {
			_, err := etcd.Put(ctx, b.key, strings.Repeat("x", b.valueBytes))
			if err == nil {
				accepted.Add(1)
			}
			return err
		})
	}
	err := writers.Wait()
	return accepted.Load(), err
}

func (b putBurst) checkAccepted(ctx context.Context, etcd *clientv3.Client) error {
	return errorOf(b.send(ctx, etcd))
}

// checkLimited returns an error unless some writes pass, no more than the rate allows, and a refusal names the limit.
func (b putBurst) checkLimited(ctx context.Context, etcd *clientv3.Client, limit string, putsPerSecond float64) error {
	start := time.Now()
	accepted, err := b.send(ctx, etcd)
	if allowed := int64(putsPerSecond*(time.Since(start)+time.Second).Seconds()) + 1; accepted == 0 || accepted > allowed {
		return errors.Join(fmt.Errorf("%d writes were accepted, want 1 to %d", accepted, allowed), err)
	}
	if status.Code(err) != codes.ResourceExhausted || !strings.Contains(err.Error(), limit) {
		return errors.Join(fmt.Errorf("want a refusal that names %s", limit), err)
	}
	return nil
}
