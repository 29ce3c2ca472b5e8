package member

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/status"

	"github.com/quorate/quorate/internal/lib/etcd"
)

// readMetric returns the value of a series, or -1 if the member does not have it.
func (p *pod) readMetric(series string) float64 {
	var metrics string
	waitFor(p.t, "a scrape", func() bool { code, text := p.probe("/metrics"); metrics = text; return code == http.StatusOK })
	value := -1.0
	_, text, _ := strings.Cut(metrics, "\n"+series+" ")
	_, _ = fmt.Sscan(text, &value)
	return value
}

// limitUsers grants limits of one kind of role, as the operator does.
func (m *sharedMember) limitUsers(limits etcd.UserLimits, users ...string) (remove func()) {
	role := limits.RoleNames()[0]
	m.succeed(m.root.RoleAdd(m.ctx, role))
	for _, user := range users {
		m.succeed(m.root.UserGrantRole(m.ctx, user, role))
	}
	return func() { m.succeed(m.root.RoleDelete(m.ctx, role)) }
}

// TestUserLimits verifies the rate limits and the metrics of a user.
func TestUserLimits(t *testing.T) {
	t.Parallel()
	m := newSharedMember(t)
	c, put := m.addUser("limited"), clientv3.OpPut("/limited/k", "v")
	lease := clientv3.LeaseID(m.grantLease(c))
	limit := func(limits etcd.UserLimits) (remove func()) {
		return m.limitUsers(limits, "limited", "root")
	}

	remove := limit(etcd.UserLimits{RequestsPerSecond: 2})
	var served atomic.Int64
	var flood sync.WaitGroup
	start := time.Now()
	for range 50 {
		flood.Go(func() {
			if err := tryOp(m.ctx, c, put); err == nil {
				served.Add(1)
			} else if status.Code(err) != codes.ResourceExhausted || !strings.Contains(err.Error(), "requestsPerSecond=2") {
				t.Error(err)
			}
			_, err := c.KeepAliveOnce(m.ctx, lease)
			if err := errors.Join(err, tryOp(m.ctx, m.root, put), tryOp(m.ctx, m.green, clientv3.OpGet("/green/k"))); err != nil {
				t.Errorf("a renewal, the operator or a neighbour is limited: %v", err)
			}
		})
	}
	watchCtx, endWatch := context.WithCancel(m.ctx)
	defer endWatch()
	created := <-c.Watch(watchCtx, "/limited/watched", clientv3.WithCreatedNotify())
	must(t, created.Err())
	flood.Wait()
	if got := float64(served.Load()); got < 2 || got > 2*(1+time.Since(start).Seconds()) {
		t.Errorf("%v requests were served in %v", got, time.Since(start))
	}
	if got := m.readMetric(`quorate_member_user_requests_total{user="limited"}`); got < 102 { // The client repeats a renewal that times out.
		t.Errorf("%v of 102 requests were counted", got)
	}
	for series, want := range map[string]int64{
		`refusals_total{check="request-rate",user="limited"}`: 50 - served.Load(), `watches{user="limited"}`: 1,
		`written_bytes_total{user="limited"}`: 3 + 15*served.Load(),
	} {
		if got := m.readMetric("quorate_member_user_" + series); got != float64(want) {
			t.Errorf("%s is %v, want %d", series, got, want)
		}
	}
	for _, series := range []string{
		"etcd_network_client_grpc_sent_bytes_total", "etcd_network_client_grpc_received_bytes_total", `quorate_member_request_duration_seconds_count{kind="write"}`,
	} {
		if m.readMetric(series) <= 0 {
			t.Errorf("%s is not counted", series)
		}
	}
	endWatch()
	waitFor(t, "the end of the watch", func() bool { return m.readMetric(`quorate_member_user_watches{user="limited"}`) == 0 })
	remove()
	must(t, repeatOp(t, c, put, 50, 50))

	limit(etcd.UserLimits{WrittenBytesPerSecond: 1000})
	putKey(t, c, "/limited/large", largeValue)
	m.requireRefused("writtenBytesPerSecond=1000", m.do(c, put))
	must(t, m.do(c, clientv3.OpGet("/limited/k"))())
	m.succeed(c.Delete(m.ctx, "/limited/k"))
	m.succeed(c.Revoke(m.ctx, lease))
	m.restart()
	m.succeed(c.Put(m.ctx, "/limited/large", "", clientv3.WithIgnoreValue()))
	if got := m.readMetric(`quorate_member_user_written_bytes_total{user="limited"}`); got < 2e6 {
		t.Errorf("%v written bytes do not include the rewritten value", got)
	}
	web := m.webClient("limited")
	web.logIn("limited")
	web.requireRefusal("/v3/kv/put", `{"key": "L2xpbWl0ZWQv"}`, "writtenBytesPerSecond=1000")

	m.succeed(m.root.UserDelete(m.ctx, "limited"))
	waitFor(t, "the removal of the metrics", func() bool { return m.readMetric(`quorate_member_user_requests_total{user="limited"}`) < 0 })
}
