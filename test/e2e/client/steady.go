package main

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

// steadyLoad is an open-loop writer: it starts a write at each interval, even if earlier writes are still in flight. A
// write is retried until writeTimeout. Each attempt has its own deadline and a unique value, so that the history
// distinguishes the attempts. A reader reads the same keys concurrently.
type steadyLoad struct {
	interval       time.Duration // between two writes
	attemptTimeout time.Duration
	writeTimeout   time.Duration // includes all retries
	maxInFlight    int           // maximum number of concurrent writes

	writers  []*connection // used round-robin
	reader   *connection
	recorder *recorder
}

// keyCount is small because the linearizability model holds all keys at each step.
const keyCount = 5

const readInterval = 50 * time.Millisecond

// retryPause prevents a busy loop when attempts fail immediately.
const retryPause = 25 * time.Millisecond

// run waits for one successful read of the empty key space, and then writes and reads until the context is canceled.
func (s *steadyLoad) run(ctx context.Context) {
	for n := 0; !s.read(ctx, n); n++ {
		if !sleep(ctx, readInterval) {
			return
		}
	}
	var wg sync.WaitGroup
	wg.Go(func() {
		for n := 0; sleep(ctx, readInterval); n++ {
			s.read(ctx, n)
		}
	})
	slots := make(chan struct{}, s.maxInFlight)
	ticker := time.NewTicker(s.interval)
	defer ticker.Stop()
	for n := 1; ; n++ {
		select {
		case <-ctx.Done():
			wg.Wait()
			return
		case <-ticker.C:
		}
		select {
		case slots <- struct{}{}:
			wg.Go(func() {
				s.write(n)
				<-slots
			})
		default:
			s.recorder.recordSkip()
		}
	}
}

// write retries until it succeeds or writeTimeout expires. Stopping the load does not cancel it, because a canceled
// attempt would have an unknown outcome.
func (s *steadyLoad) write(n int) {
	ctx, cancel := context.WithTimeout(context.Background(), s.writeTimeout)
	defer cancel()
	key, connection := fmt.Sprintf("steady/%d", n%keyCount), s.writers[n%len(s.writers)]
	for attempt := 1; ; attempt++ {
		o := operation{Kind: "put", Write: n, Key: key, Value: fmt.Sprintf("%d.%d", n, attempt)}
		err := connection.do(ctx, s.attemptTimeout, func(ctx context.Context, c *clientv3.Client) error {
			o.Call = s.recorder.nowNanos()
			got, err := c.Put(ctx, o.Key, o.Value)
			o.Return = s.recorder.nowNanos()
			if err == nil {
				o.Revision, o.Member = got.Header.Revision, got.Header.MemberId
			}
			return err
		})
		s.recorder.add(o, err)
		if err == nil || !sleep(ctx, retryPause) {
			return
		}
	}
}

// read reads one key, linearizably, and reports whether it was answered.
func (s *steadyLoad) read(ctx context.Context, n int) bool {
	o := operation{Kind: "get", Key: fmt.Sprintf("steady/%d", n%keyCount)}
	err := s.reader.do(context.WithoutCancel(ctx), s.attemptTimeout, func(ctx context.Context, c *clientv3.Client) error {
		o.Call = s.recorder.nowNanos()
		got, err := c.Get(ctx, o.Key)
		o.Return = s.recorder.nowNanos()
		if err != nil {
			return err
		}
		o.Revision, o.Member = got.Header.Revision, got.Header.MemberId
		for _, kv := range got.Kvs {
			o.Value, o.ModRevision, o.Version = string(kv.Value), kv.ModRevision, kv.Version
		}
		return nil
	})
	s.recorder.add(o, err)
	return err == nil
}

// sleep waits for the duration. It returns false if the context is canceled.
func sleep(ctx context.Context, duration time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(duration):
		return ctx.Err() == nil
	}
}

// connection wraps an etcd client. It reconnects when an attempt times out and no other request has succeeded since
// that attempt started: the Service address covers several members, and the chosen one may be partitioned. Immediate
// failures are left to gRPC, which waits a second before it reconnects.
type connection struct {
	dial func() (*clientv3.Client, error)

	mu          sync.Mutex
	client      *clientv3.Client
	lastSuccess time.Time
}

func (c *connection) do(ctx context.Context, timeout time.Duration, call func(context.Context, *clientv3.Client) error) error {
	client, err := c.getOrDial()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	startTime := time.Now()
	err = call(ctx, client)
	c.recordResult(client, startTime, err)
	return err
}

func (c *connection) getOrDial() (*clientv3.Client, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.client == nil {
		client, err := c.dial()
		if err != nil {
			return nil, err
		}
		c.client = client
	}
	return c.client, nil
}

func (c *connection) recordResult(client *clientv3.Client, startTime time.Time, err error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	switch {
	case err == nil:
		c.lastSuccess = time.Now()
	case client == c.client && isDeadlineOrTimeout(err) && c.lastSuccess.Before(startTime):
		c.discardClient()
	}
}

// discardClient makes the next call reconnect. The old client is closed later, because other calls may still be using it.
func (c *connection) discardClient() {
	if old := c.client; old != nil {
		c.client = nil
		time.AfterFunc(5*time.Second, func() { _ = old.Close() })
	}
}

func (c *connection) redial() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.discardClient()
}

func isDeadlineOrTimeout(err error) bool {
	return errors.Is(err, context.DeadlineExceeded) || isTimeout(err)
}

func (s *steadyLoad) redial() {
	for _, c := range append([]*connection{s.reader}, s.writers...) {
		c.redial()
	}
}
