package explorer

import (
	"context"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/quorate/quorate/internal/explorer/health"
)

// HealthSample is the health of a cluster at one time.
type HealthSample struct {
	Time time.Time `json:"time"`
	health.Cluster
}

const (
	// sampleLifetime is how long all pages share a sample, so that the load on etcd does not grow with their number.
	sampleLifetime = 800 * time.Millisecond
	// sampleTimeout limits how long a hung member delays the reports of the other members.
	sampleTimeout = 2 * time.Second
	// minReconnectInterval limits the reconnections that look for the endpoint of a new member.
	minReconnectInterval = 10 * time.Second
)

// healthCache holds the latest sample of a connection.
type healthCache struct {
	mu                        sync.Mutex
	sample                    HealthSample
	err                       error
	firstSampledAt, expiresAt time.Time
}

// serveHealth responds with a recent HealthSample.
func (c *call) serveHealth() error {
	sample, err := c.sampleHealth()
	if err == nil {
		sendJSON(c.w, http.StatusOK, sample)
	}
	return err
}

func (c *call) sampleHealth() (HealthSample, error) {
	cache := &c.healthCache
	cache.mu.Lock()
	defer cache.mu.Unlock()
	now, timeout := time.Now(), sampleTimeout
	if now.Before(cache.expiresAt) {
		return cache.sample, cache.err
	}
	if cache.firstSampledAt.IsZero() {
		cache.firstSampledAt, timeout = now, connectTimeout // The first sample opens the connections.
	}
	ctx, cancel := context.WithTimeout(c.lifetime, timeout) // Other requests use the sample, even if this one is canceled.
	defer cancel()
	cache.sample.Cluster, cache.err = c.Health(ctx)
	cache.sample.Time, cache.expiresAt = now, time.Now().Add(sampleLifetime)

	// The endpoints of an EtcdCluster are those of the pods that were running when the connection was opened.
	lacksEndpoint := slices.ContainsFunc(cache.sample.Members, func(m health.Member) bool { return m.State == health.Connected })
	if lacksEndpoint && c.resolved.ReadClusterStatus != nil && now.Sub(cache.firstSampledAt) > minReconnectInterval {
		c.connections.discard(c.connection)
	}
	return cache.sample, cache.err
}

// serveClusterStatus responds with the status of the target's EtcdCluster, or with null if it has none. It does not
// connect to etcd, because the conditions matter most when etcd is down.
func (s *Server) serveClusterStatus(w http.ResponseWriter, r *http.Request) {
	c := &call{Server: s, w: w, r: r}
	if err := c.resolveTarget(PermissionRead); err != nil {
		sendError(w, err)
		return
	}
	if c.resolved.ReadClusterStatus == nil {
		sendJSON(w, http.StatusOK, nil)
		return
	}
	ctx, cancel := context.WithTimeout(r.Context(), connectTimeout)
	defer cancel()
	sendJSON(w, http.StatusOK, c.resolved.ReadClusterStatus(ctx))
}
