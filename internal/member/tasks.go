package member

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/quorate/quorate/internal/member/control"
	"github.com/quorate/quorate/internal/memberapi"
)

// request is one task that somebody else asks for.
type request struct {
	task   control.Task
	answer chan answer
}

type answer struct {
	report memberapi.Report
	err    error
}

// errStopped ends the loop in good order.
var errStopped = errors.New("stopped")

// loop runs one task at a time: a boot, a request or the stop. It never blocks
// on any of them, and so goes on answering pings: that is what /livez asks.
// A task that returns an error ends the member.
func (m *Member) loop(ctx context.Context) error {
	busy := true
	go m.run(m.Boot)
	stop := ctx.Done()
	stopping := false
	for {
		requests, retry, restartIt, exited := m.requests, m.retry, m.restartIt, m.exited
		if busy {
			requests, retry, restartIt, exited = nil, nil, nil, nil
		}
		if stopping && !busy {
			busy = true
			go m.run(m.stop)
			continue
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
		case err := <-m.taskDone:
			busy = false
			if errors.Is(err, errStopped) {
				return nil
			}
			if err != nil {
				return err
			}
		case r := <-requests:
			busy = true
			go m.run(func() error { return m.answer(r) })
		case <-retry:
			busy = true
			go m.run(m.bootAgain)
		case s := <-restartIt:
			busy = true
			go m.run(func() error { return m.restart(s) })
		case err := <-exited:
			busy = true
			go m.run(func() error { return m.etcdExited(err) })
		}
	}
}

func (m *Member) run(task func() error) { m.taskDone <- task() }

// answer tells the outcome as soon as that is durable, and may go on afterwards.
func (m *Member) answer(r request) error {
	follows, err := r.task()
	a := answer{err: err}
	if err == nil {
		a.report = m.Report()
	}
	r.answer <- a
	if follows == nil {
		return nil
	}
	return follows()
}

// Do hands a task to the loop and waits for its answer.
func (m *Member) Do(ctx context.Context, task control.Task) (memberapi.Report, error) {
	r := request{task: task, answer: make(chan answer, 1)}
	select {
	case m.requests <- r:
	case <-ctx.Done():
		return memberapi.Report{}, fmt.Errorf("the member is busy: %w", ctx.Err())
	case <-m.quit:
		return memberapi.Report{}, errStopped
	}
	select {
	case answered := <-r.answer:
		return answered.report, answered.err
	case <-ctx.Done():
		return memberapi.Report{}, fmt.Errorf("the member is busy: %w", ctx.Err())
	}
}

// retryAfter has the volume read again later, unless the member has ended.
func (m *Member) retryAfter(d time.Duration) {
	go func() {
		select {
		case <-time.After(d):
			select {
			case m.retry <- struct{}{}:
			default:
			}
		case <-m.quit:
		}
	}()
}
