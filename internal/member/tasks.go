package member

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/quorate/quorate/internal/member/control"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// errStopped ends the task loop without a failure.
var errStopped = errors.New("stopped")

// runTaskLoop runs one task at a time: a boot, a request or the shutdown. It never blocks on a task, so it keeps
// answering the pings of /livez. A task that returns an error stops the member.
func (m *Member) runTaskLoop(ctx context.Context) error {
	busy, done := false, make(chan error, 1)
	run := func(task func() error) {
		busy = true
		m.background.Go(func() { done <- task() }) // a stop does not wait for a boot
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
			m.UpdateView(func(v *control.View) { v.Stopping = true })
			if busy && m.View().Server == nil {
				m.recordCleanStop()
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
			run(func() error { return m.handleEtcdExit(err) })
		}
	}
}

// RunTask passes a task to the loop and waits for its result. It returns as soon as the outcome is durable; the task's
// follow-up may still be running.
func (m *Member) RunTask(ctx context.Context, task control.Task) (memberapi.Report, error) {
	type result struct {
		report memberapi.Report
		err    error
	}
	results := make(chan result, 1)
	runAndReply := func() error {
		followUp, err := task()
		r := result{err: err}
		if err == nil {
			r.report = m.Report()
		}
		results <- r
		if followUp == nil {
			return nil
		}
		return followUp()
	}
	select {
	case m.tasks <- runAndReply:
	case <-ctx.Done():
		return memberapi.Report{}, fmt.Errorf("the member is busy: %w", ctx.Err())
	case <-m.quit:
		return memberapi.Report{}, errStopped
	}
	select {
	case r := <-results:
		return r.report, r.err
	case <-ctx.Done():
		return memberapi.Report{}, fmt.Errorf("the member is busy: %w", ctx.Err())
	}
}

// retryAfter schedules another boot, which is skipped if the member has stopped by then.
func (m *Member) retryAfter(d time.Duration) {
	time.AfterFunc(d, func() {
		select {
		case m.tasks <- m.retryBoot:
		case <-m.quit:
		}
	})
}
