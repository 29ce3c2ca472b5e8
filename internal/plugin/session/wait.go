package session

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/pflag"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/etcdcluster"
	"github.com/quorate/quorate/internal/plugin/exit"
)

// WaitOptions holds the --wait and --timeout flags. A zero timeout means no limit.
type WaitOptions struct {
	Wait    bool
	Timeout time.Duration
	// Interval, unless it is zero, replaces PollInterval.
	Interval time.Duration
	// isNeverSilent repeats a sign of life while the progress does not change.
	isNeverSilent bool
}

// NeverSilent returns options for work on a store, whose user could not tell a slow one from a command that hangs.
func (w WaitOptions) NeverSilent() WaitOptions {
	w.isNeverSilent = true
	return w
}

// AddFlags registers --wait and --timeout.
func (w *WaitOptions) AddFlags(flags *pflag.FlagSet) {
	flags.BoolVar(&w.Wait, "wait", true, "wait for completion and show progress; with --wait=false the operation continues in the background")
	flags.DurationVar(&w.Timeout, "timeout", 0, "how long to wait, such as 5m; 0 means no limit")
}

const (
	// PollInterval is the time between two polls of a wait.
	PollInterval = 500 * time.Millisecond
	// unobservedHintDelay is how long the operator may take to observe a change before a hint is printed.
	unobservedHintDelay = 20 * time.Second
)

// A wait that ends early returns an error that wraps one of these, followed by the detach message.
var (
	errTimedOut    = errors.New("timed out")
	errInterrupted = errors.New("interrupted")
)

// IsDetached reports whether a wait ended by timeout or Ctrl-C. The error then includes the detach message.
func IsDetached(err error) bool {
	return errors.Is(err, errTimedOut) || errors.Is(err, errInterrupted)
}

// PollFunc checks an operation once. progress is a line for the user, or "". Transient errors are retried, an
// exit.Stalled error ends the wait if it lasts for the grace period, and any other error ends it immediately. During the grace period,
// only progress is printed, so it should name the cause.
type PollFunc func(context.Context) (progress string, done bool, err error)

// WaitFor polls until the operation is done, and prints its progress whenever that changes. detachMessage describes
// the state of the operation if the command stops waiting early: with --wait=false, on timeout, or on Ctrl-C.
func (s *Session) WaitFor(ctx context.Context, w WaitOptions, detachMessage string, poll PollFunc) error {
	if !w.Wait {
		s.PrintLinef(s.Out, "%s", detachMessage)
		return nil
	}
	if w.Timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, w.Timeout)
		defer cancel()
	}
	if w.isNeverSilent {
		defer s.ShowSignsOfLife(s.Out)()
	}

	var stalledSince time.Time
	printer := progressPrinter{session: s}
	for {
		progress, done, err := poll(ctx)
		switch {
		case err == nil || ctx.Err() != nil:
			stalledSince = time.Time{}
		case exit.Code(err) == exit.Stalled && stalledSince.IsZero(): // Its advice is not printed yet: one slow answer may be the cause.
			stalledSince = time.Now()
			s.PrintLinef(s.ErrOut, "The operation is blocked at the moment. Checking again for up to %s.", s.gracePeriod())
		case exit.Code(err) == exit.Stalled && time.Since(stalledSince) < s.gracePeriod():
		case !isTransient(err):
			return err
		default:
			progress = err.Error()
		}
		if ctx.Err() == nil {
			printer.print(progress)
		}
		if done {
			return nil
		}
		if err := w.sleepUntilNextPoll(ctx, detachMessage); err != nil {
			return err
		}
	}
}

// sleepUntilNextPoll waits for the interval. It returns an error with detachMessage on timeout or Ctrl-C.
func (w *WaitOptions) sleepUntilNextPoll(ctx context.Context, detachMessage string) error {
	select {
	case <-time.After(cmp.Or(w.Interval, PollInterval)):
		return nil
	case <-ctx.Done():
		if errors.Is(ctx.Err(), context.DeadlineExceeded) {
			return fmt.Errorf("%w after %s. %s", errTimedOut, w.Timeout, detachMessage)
		}
		return exit.Errorf(exit.Interrupted, "%w. %s", errInterrupted, detachMessage)
	}
}

// isTransient reports whether a retry may succeed.
func isTransient(err error) bool {
	return !exit.HasCode(err) && !apierrors.IsForbidden(err) && !apierrors.IsUnauthorized(err) && !apierrors.IsNotFound(err) && !meta.IsNoMatchError(err)
}

// WaitForObject is like WaitFor, and reads o from the API server before each poll. It fails if o is recreated.
func (s *Session) WaitForObject(ctx context.Context, o client.Object, w WaitOptions, detachMessage string, poll PollFunc) error {
	uid := o.GetUID()
	return s.WaitFor(ctx, w, detachMessage, func(ctx context.Context) (string, bool, error) {
		if err := s.Get(ctx, client.ObjectKeyFromObject(o), o); err != nil {
			return "", false, err
		}
		if o.GetUID() != uid {
			return "", false, exit.Errorf(exit.Failed, "%s was deleted and created again while this command was waiting, so the result is unknown", o.GetName())
		}
		return poll(ctx)
	})
}

// WaitForCluster is like WaitForObject, with the Ready condition as progress. It calls isDone only after the operator
// has observed the current generation, and fails if the cluster is paused.
func (s *Session) WaitForCluster(
	ctx context.Context, w WaitOptions, c *v1alpha1.EtcdCluster, detachMessage string, isDone func(*v1alpha1.EtcdCluster) (bool, error),
) error {
	start, line := time.Now(), ProgressLine{}
	return s.WaitForObject(ctx, c, w, detachMessage, func(context.Context) (string, bool, error) {
		if c.Status.ObservedGeneration < c.Generation {
			return UnobservedHint(start), false, nil
		}
		done, err := isDone(c)
		if !done && err == nil {
			err = etcdcluster.CheckNotPaused(c)
		}
		return line.Format(etcdcluster.FormatCondition(c.Status.Conditions, c.Status.Diagnoses, v1alpha1.ConditionReady), c.Status.Progress), done, err
	})
}

// UnobservedHint returns the progress line for a change that the operator has not observed since start. It is "" at first.
func UnobservedHint(start time.Time) string {
	if time.Since(start) < unobservedHintDelay {
		return ""
	}
	return "The operator has not observed the change yet. Check that it is running: kubectl get pods -A -l app.kubernetes.io/name=quorate"
}
