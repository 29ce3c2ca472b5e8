package explorer

import (
	"cmp"
	"context"
	"io"
	"math"
	"net/http"
	"runtime"
	"runtime/metrics"
	"time"
)

// The shared explorer sheds load before it runs out of memory: it cancels all requests to the cluster with the most
// traffic. It measures the heap, because gRPC and the etcd client hold much memory that cannot be attributed to a
// request (decision 0052).
const (
	// maxHeapBytes is a quarter of the pod's memory limit, because received data is copied several times before the
	// next check.
	maxHeapBytes = 128 << 20
	// exemptTrafficBytes is the recent traffic up to which a connection is never delayed or canceled.
	exemptTrafficBytes = 256 << 10
	// trafficHalfLife equals the time for which a slow reader can keep a response in memory.
	trafficHalfLife = writeTimeout
	// shedGracePeriod is how long a canceled request may still read and write.
	shedGracePeriod = 250 * time.Millisecond
)

var errLowMemory = Errorf(CodeBusy, "The shared explorer is low on memory and canceled the requests to this cluster. "+
	"Try again. For very large keys and values, use kubectl quorate ui.")

// trafficCounter is an exponentially decaying count of a connection's bytes: from etcd, and from and to browsers.
type trafficCounter struct {
	bytes     float64
	updatedAt time.Time
}

func (t *trafficCounter) add(n int) float64 {
	now := time.Now()
	t.bytes, t.updatedAt = t.bytes*math.Exp2(-float64(now.Sub(t.updatedAt))/float64(trafficHalfLife))+float64(n), now
	return t.bytes
}

// recordTraffic adds n bytes to the traffic of conn, and blocks while memory is low. It fails once conn is canceled.
func (c *connectionPool) recordTraffic(conn *connection, n int) error {
	c.mu.Lock()
	recentBytes := conn.traffic.add(n)
	c.mu.Unlock()
	if recentBytes > exemptTrafficBytes && liveHeapBytes() > maxHeapBytes {
		select {
		case <-c.shedGroup.DoChan("", func() (any, error) { c.shedLoad(); return struct{}{}, nil }):
		case <-conn.lifetime.Done():
		}
	}
	return context.Cause(conn.lifetime)
}

// shedLoad cancels connections until the heap is within maxHeapBytes.
func (c *connectionPool) shedLoad() {
	for {
		runtime.GC()
		runtime.GC() // gRPC's pooled buffers survive one collection.
		if liveHeapBytes() <= maxHeapBytes {
			return
		}
		busiest := c.cancelBusiest()
		if busiest == nil {
			return
		}
		select {
		case <-busiest.closed:
		case <-time.After(connectTimeout):
		}
	}
}

func (c *connectionPool) cancelBusiest() (busiest *connection) {
	c.mu.Lock()
	defer c.mu.Unlock()
	maxBytes := float64(exemptTrafficBytes)
	for conn := range c.open {
		if recentBytes := conn.traffic.add(0); recentBytes > maxBytes && conn.lifetime.Err() == nil {
			busiest, maxBytes = conn, recentBytes
		}
	}
	if busiest != nil {
		c.log.Warn("Low on memory: canceling the requests to the cluster with the most traffic", "target", busiest.targetID)
		busiest.cancel(errLowMemory)
		c.drop(busiest)
	}
	return busiest
}

// liveHeapBytes returns the live heap after the last garbage collection. Above Go's memory limit, collections run
// continuously.
func liveHeapBytes() uint64 {
	sample := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(sample)
	return sample[0].Value.Uint64()
}

// startMetering counts the request's traffic, and cancels the request when its connection is canceled.
func (c *call) startMetering(cancel context.CancelCauseFunc) (stop func()) {
	m := meteredIO{c.w, c.r.Body, func(n int) error { return c.connections.recordTraffic(c.connection, n) }}
	c.w, c.r.Body = m, m
	done := make(chan struct{})
	stopAfterFunc := context.AfterFunc(c.lifetime, func() {
		cancel(errLowMemory)
		m.shortenDeadlines()
		close(done)
	})
	return func() {
		if !stopAfterFunc() {
			<-done // A ResponseWriter must not be used after its handler returns.
		}
	}
}

// meteredIO wraps a request's body and response writer to count their bytes.
type meteredIO struct {
	http.ResponseWriter
	io.ReadCloser
	count func(int) error
}

// Read implements io.Reader.
func (m meteredIO) Read(p []byte) (int, error) {
	n, err := m.ReadCloser.Read(p)
	return n, cmp.Or(m.count(n), err)
}

// Write implements io.Writer. It still writes after cancellation, so that the browser receives the reason.
func (m meteredIO) Write(p []byte) (int, error) {
	if m.count(len(p)) != nil {
		m.shortenDeadlines()
	}
	return m.ResponseWriter.Write(p)
}

// Unwrap is for http.ResponseController.
func (m meteredIO) Unwrap() http.ResponseWriter { return m.ResponseWriter }

func (m meteredIO) shortenDeadlines() {
	controller, deadline := http.NewResponseController(m), time.Now().Add(shedGracePeriod)
	_, _ = controller.SetReadDeadline(deadline), controller.SetWriteDeadline(deadline)
}
