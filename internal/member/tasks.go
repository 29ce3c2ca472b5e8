package member

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/quorate/quorate/internal/member/control"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// errStopped ends the loop in good order.
var errStopped = errors.New("stopped")

// loop runs one task at a time: a boot, a request or the stop. It never blocks
// on any of them, and so goes on answering pings: that is what /livez asks.
// A task that returns an error ends the member.
func (m *Member) loop(ctx context.Context) error {
	busy, done := false, make(chan error, 1)
	run := func(task func() error) {
		busy = true
		m.closing.Go(func() { done <- task() }) // a stop does not wait for a boot
	}
	run(m.Boot)
	stop := ctx.Done()
	stopping := false
	for {
		if stopping && !busy {
			run(m.stop)
		}
		tasks, exited := m.tasks, m.exited
		if busy {
			tasks, exited = nil, nil
		}
		select {
		case m.pings <- struct{}{}:
		case <-stop:
			stop, stopping = nil, true
			m.Change(func(v *control.View) { v.Stopping = true })
			if busy && m.View().Server == nil {
				m.stopEarly()
				return nil
			}
		case err := <-done:
			busy = false
			if errors.Is(err, errStopped) {
				return nil
			}
			if err != nil {
				return err
			}
		case task := <-tasks:
			run(task)
		case err := <-exited:
			run(func() error { return m.etcdExited(err) })
		}
	}
}

// Do hands a task to the loop and waits for its answer. That comes as soon as the outcome
// is durable; the task may go on afterwards.
func (m *Member) Do(ctx context.Context, task control.Task) (memberapi.Report, error) {
	type answer struct {
		report memberapi.Report
		err    error
	}
	answered := make(chan answer, 1)
	answering := func() error {
		follows, err := task()
		a := answer{err: err}
		if err == nil {
			a.report = m.Report()
		}
		answered <- a
		if follows == nil {
			return nil
		}
		return follows()
	}
	select {
	case m.tasks <- answering:
	case <-ctx.Done():
		return memberapi.Report{}, fmt.Errorf("the member is busy: %w", ctx.Err())
	case <-m.quit:
		return memberapi.Report{}, errStopped
	}
	select {
	case a := <-answered:
		return a.report, a.err
	case <-ctx.Done():
		return memberapi.Report{}, fmt.Errorf("the member is busy: %w", ctx.Err())
	}
}

// retryAfter has the volume read again later, unless the member has ended.
func (m *Member) retryAfter(d time.Duration) {
	time.AfterFunc(d, func() {
		select {
		case m.tasks <- m.bootAgain:
		case <-m.quit:
		}
	})
}
