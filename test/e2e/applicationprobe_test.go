//go:build e2e

package e2e

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"strconv"
	"strings"
	"sync"
	"time"
)

const (
	// probeInterval is the time between the calls of a probe, and so the shortest gap that can be measured.
	probeInterval = 200 * time.Millisecond
	// probeConcurrency limits the calls of one probe that are in flight. etcd can drop a write without a response while its leader changes.
	// That call then takes seven seconds, but the application serves others meanwhile.
	probeConcurrency = 4
	// probeLog is the name of the log with the errors of an application's probes.
	probeLog = "probes"
)

// probe tracks whether an application makes progress. The values that it writes and watches are Unix times in milliseconds.
type probe struct {
	name string

	mu          sync.Mutex
	newest      time.Time // the newest value that the application has confirmed
	progressAt  time.Time
	lastErr     error // since progressAt
	longest     probeGap
	slowestCall time.Duration
}

// probeGap is a time without progress. cause is the last error in it, if there was one.
type probeGap struct {
	probe    string
	duration time.Duration
	cause    string
}

func (p *probe) record(value string, err error, elapsed time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.slowestCall = max(p.slowestCall, elapsed)
	millis, parseErr := strconv.ParseInt(value, 10, 64)
	switch {
	case err != nil:
		p.lastErr = err
	case parseErr != nil:
		p.lastErr = parseErr
	case time.UnixMilli(millis).After(p.newest):
		if gap := time.Since(p.progressAt); gap > p.longest.duration {
			p.longest = probeGap{probe: p.name, duration: gap}
			if p.lastErr != nil {
				p.longest.cause = strings.Join(strings.Fields(p.lastErr.Error()), " ")
			}
		}
		p.newest, p.progressAt, p.lastErr = time.UnixMilli(millis), time.Now(), nil
	}
}

// takeLongest returns the longest gap and the longest call that have ended since it was last called.
func (p *probe) takeLongest() (gap probeGap, call time.Duration) {
	p.mu.Lock()
	defer p.mu.Unlock()
	gap, call = p.longest, p.slowestCall
	p.longest, p.slowestCall = probeGap{}, 0
	return gap, call
}

func (p *probe) checkWorksSince(start time.Time) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.newest.After(start) {
		return nil
	}
	return errors.Join(fmt.Errorf("%s has made no progress for %s", p.name, time.Since(p.progressAt).Round(time.Second)), p.lastErr)
}

// repeat calls step every probeInterval until the test ends, and adds its errors to the application's probeLog.
func (a *application) repeat(concurrency int, step func(context.Context) error) {
	a.t.Helper()
	log, err := os.OpenFile(a.logPath(probeLog), os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o644)
	must(a.t, err)
	var workers sync.WaitGroup
	a.t.Cleanup(func() {
		workers.Wait()
		_ = log.Close()
	})
	ctx, ticks := a.t.Context(), time.Tick(probeInterval)
	for range concurrency {
		workers.Go(func() {
			for <-ticks; ctx.Err() == nil; <-ticks {
				if err := step(ctx); err != nil {
					_, _ = fmt.Fprintln(log, err)
				}
			}
		})
	}
}

func (a *application) startProbe(kind string, confirm func(context.Context) (string, error)) {
	p := &probe{name: a.name + " " + kind, progressAt: time.Now()}
	a.set.probes = append(a.set.probes, p)
	a.repeat(probeConcurrency, func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, shortTimeout)
		defer cancel()
		start := time.Now()
		value, err := confirm(ctx)
		p.record(value, err, time.Since(start))
		return err
	})
}

func newProbeValue() string { return strconv.FormatInt(time.Now().UnixMilli(), 10) }

// probeWrites repeatedly makes the application write a value to etcd.
func (a *application) probeWrites(write func(ctx context.Context, value string) error) {
	a.startProbe("write", func(ctx context.Context) (string, error) {
		value := newProbeValue()
		return value, write(ctx, value)
	})
}

// probeWatch repeatedly writes a value to a key that the application watches, and asks the application for the last value that it has seen.
// format turns the value into the key's content.
func (a *application) probeWatch(key, format string, readSeen func(context.Context) (string, error)) {
	a.repeat(probeConcurrency, func(ctx context.Context) error {
		ctx, cancel := context.WithTimeout(ctx, time.Second)
		defer cancel()
		return errorOf(a.set.publisher.Put(ctx, key, fmt.Sprintf(format, newProbeValue())))
	})
	a.startProbe("watch", readSeen)
}

// callApplication sends an HTTP request to an application, and returns the body of a successful response.
func callApplication(ctx context.Context, method, url, body string) (string, error) {
	request, err := http.NewRequestWithContext(ctx, method, url, strings.NewReader(body))
	if err != nil {
		return "", err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return "", err
	}
	defer func() { _ = response.Body.Close() }()
	text, err := io.ReadAll(response.Body)
	if err == nil && response.StatusCode >= 300 {
		err = fmt.Errorf("%s: %s", response.Status, bytes.TrimSpace(text))
	}
	return string(text), err
}
