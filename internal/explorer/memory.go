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

// The shared explorer sheds load before it runs out of memory: it ends all requests to the cluster with the most
// traffic. It measures the heap, because gRPC and etcd's client hold much that no request could count (decision 0053).
const (
	// maxHeap is a quarter of the pod's limit: what has arrived is copied several times before the next check.
	maxHeap = 128 << 20
	// minTraffic is how many bytes a connection moves without ever being delayed or ended.
	minTraffic = 256 << 10
	// trafficHalfLife is as long as a slow reader can keep an answer in memory.
	trafficHalfLife = writeTimeout
	// shedGrace is how long an ended request may still read and write.
	shedGrace = 250 * time.Millisecond
)

var errShed = Refuse(Busy, "The shared explorer is low on memory and canceled the requests to this cluster. "+
	"Try again. For very large keys and values, use kubectl quorate ui.")

// traffic counts the recent bytes of a connection: from etcd, and from and to browsers.
type traffic struct {
	bytes float64
	at    time.Time
}

func (t *traffic) add(n int) float64 {
	now := time.Now()
	t.bytes, t.at = t.bytes*math.Exp2(-float64(now.Sub(t.at))/float64(trafficHalfLife))+float64(n), now
	return t.bytes
}

// count adds traffic, and waits while memory is short. It fails once the connection has ended.
func (c *connections) count(to *connection, n int) error {
	c.mu.Lock()
	recent := to.traffic.add(n)
	c.mu.Unlock()
	if recent > minTraffic && liveHeap() > maxHeap {
		select {
		case <-c.shedding.DoChan("", func() (any, error) { c.shed(); return struct{}{}, nil }):
		case <-to.lifetime.Done():
		}
	}
	return context.Cause(to.lifetime)
}

// shed ends connections until there is memory again.
func (c *connections) shed() {
	for {
		runtime.GC()
		runtime.GC() // gRPC's pooled buffers survive one
		if liveHeap() <= maxHeap {
			return
		}
		ended := c.endBusiest()
		if ended == nil {
			return
		}
		select {
		case <-ended.closed:
		case <-time.After(connectTimeout):
		}
	}
}

func (c *connections) endBusiest() (busiest *connection) {
	c.mu.Lock()
	defer c.mu.Unlock()
	most := float64(minTraffic)
	for to := range c.open {
		if recent := to.traffic.add(0); recent > most && to.lifetime.Err() == nil {
			busiest, most = to, recent
		}
	}
	if busiest != nil {
		c.log.Warn("Low on memory: canceling the requests to the cluster with the most traffic", "target", busiest.id)
		busiest.end(errShed)
		c.drop(busiest)
	}
	return busiest
}

// liveHeap is as of the last garbage collection. Beyond Go's memory limit, one follows the other.
func liveHeap() uint64 {
	sample := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(sample)
	return sample[0].Value.Uint64()
}

// meter counts a request's traffic, and ends the request with its connection.
func (c *call) meter(cancel context.CancelCauseFunc) (stop func()) {
	m := metered{c.w, c.r.Body, func(n int) error { return c.connections.count(c.connection, n) }}
	c.w, c.r.Body = m, m
	ended := make(chan struct{})
	prevent := context.AfterFunc(c.lifetime, func() {
		cancel(errShed)
		m.shortenDeadlines()
		close(ended)
	})
	return func() {
		if !prevent() {
			<-ended // a ResponseWriter must not be used after its handler
		}
	}
}

// metered is a request's answer and body.
type metered struct {
	http.ResponseWriter
	io.ReadCloser
	count func(int) error
}

// Read implements io.Reader.
func (m metered) Read(p []byte) (int, error) {
	n, err := m.ReadCloser.Read(p)
	return n, cmp.Or(m.count(n), err)
}

// Write implements io.Writer. An ended request can still say why.
func (m metered) Write(p []byte) (int, error) {
	if m.count(len(p)) != nil {
		m.shortenDeadlines()
	}
	return m.ResponseWriter.Write(p)
}

// Unwrap is for http.ResponseController.
func (m metered) Unwrap() http.ResponseWriter { return m.ResponseWriter }

func (m metered) shortenDeadlines() {
	browser, soon := http.NewResponseController(m), time.Now().Add(shedGrace)
	_, _ = browser.SetReadDeadline(soon), browser.SetWriteDeadline(soon)
}
