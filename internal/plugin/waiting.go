package plugin

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/pflag"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

// waitOptions holds the --wait and --timeout flags. A zero timeout means no limit.
type waitOptions struct {
	wait    bool
	timeout time.Duration
}

// addConnectionFlags registers --wait and --timeout.
func (w *waitOptions) addFlags(flags *pflag.FlagSet) {
	flags.BoolVar(&w.wait, "wait", true, "wait for completion and show progress; with --wait=false the operation continues in the background")
	flags.DurationVar(&w.timeout, "timeout", 0, "how long to wait, such as 5m; 0 means no limit")
}

const (
	// pollInterval is the time between two polls of a wait.
	pollInterval = 500 * time.Millisecond
	// unobservedHintDelay is how long the operator may take to observe a change before a hint is printed.
	unobservedHintDelay = 20 * time.Second
	// stalledGracePeriod is how long a stall must last to end the wait, because a failed step may succeed on retry.
	stalledGracePeriod = 5 * time.Second
)

// A wait that ends early returns an error that wraps one of these, followed by the detach message.
var (
	errTimedOut    = errors.New("timed out")
	errInterrupted = errors.New("interrupted")
)

// isDetached reports whether a wait ended by timeout or Ctrl-C. The error then includes the detach message.
func isDetached(err error) bool { return errors.Is(err, errTimedOut) || errors.Is(err, errInterrupted) }

// pollFunc checks an operation once. progress is a line for the user, or "". Transient errors are retried, an
// exitStalled error ends the wait if it persists, and any other error ends it immediately.
type pollFunc func(context.Context) (progress string, done bool, err error)

// waitFor polls until the operation is done, and prints its progress whenever that changes. detachMessage describes
// the state of the operation if the command stops waiting early: with --wait=false, on timeout, or on Ctrl-C.
func (k *kube) waitFor(ctx context.Context, w waitOptions, detachMessage string, poll pollFunc) error {
	if !w.wait {
		k.printLinef(k.Out, "%s", detachMessage)
		return nil
	}
	if w.timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, w.timeout)
		defer cancel()
	}
	var stalledSince time.Time
	for lastProgress := ""; ; {
		progress, done, err := poll(ctx)
		switch {
		case err == nil || ctx.Err() != nil:
			stalledSince = time.Time{}
		case exitCode(err) == exitStalled && (stalledSince.IsZero() || time.Since(stalledSince) < stalledGracePeriod):
			if stalledSince.IsZero() {
				stalledSince = time.Now()
			}
		case !isTransient(err):
			return err
		default:
			progress = err.Error()
		}
		if progress != "" && progress != lastProgress && ctx.Err() == nil {
			k.printLinef(k.Out, "%s  %s", time.Now().Format(time.TimeOnly), progress)
			lastProgress = progress
		}
		if done {
			return nil
		}
		if err := w.sleepUntilNextPoll(ctx, detachMessage); err != nil {
			return err
		}
	}
}

// sleepUntilNextPoll waits for pollInterval. It returns an error with detachMessage on timeout or Ctrl-C.
func (w *waitOptions) sleepUntilNextPoll(ctx context.Context, detachMessage string) error {
	select {
	case <-time.After(pollInterval):
		return nil
	case <-ctx.Done():
		if errors.Is(ctx.Err(), context.DeadlineExceeded) {
			return fmt.Errorf("%w after %s. %s", errTimedOut, w.timeout, detachMessage)
		}
		return exitErrorf(exitInterrupted, "%w. %s", errInterrupted, detachMessage)
	}
}

// isTransient reports whether a retry may succeed.
func isTransient(err error) bool {
	var exitErr exitError
	return !errors.As(err, &exitErr) && !apierrors.IsForbidden(err) && !apierrors.IsUnauthorized(err) && !apierrors.IsNotFound(err) && !meta.IsNoMatchError(err)
}

// waitForObject is like waitFor, and reads o from the API server before each poll.
func (k *kube) waitForObject(ctx context.Context, o client.Object, w waitOptions, detachMessage string, poll pollFunc) error {
	return k.waitFor(ctx, w, detachMessage, func(ctx context.Context) (string, bool, error) {
		if err := k.Get(ctx, client.ObjectKeyFromObject(o), o); err != nil {
			return "", false, err
		}
		return poll(ctx)
	})
}

// waitForCluster is like waitForObject, with the Ready condition as progress. It calls isDone only after the operator
// has observed the current generation, and fails if the cluster is paused.
func (k *kube) waitForCluster(ctx context.Context, w waitOptions, c *v1alpha1.EtcdCluster, detachMessage string, isDone func(*v1alpha1.EtcdCluster) (bool, error)) error {
	start := time.Now()
	return k.waitForObject(ctx, c, w, detachMessage, func(context.Context) (string, bool, error) {
		if c.Status.ObservedGeneration < c.Generation {
			return unobservedHint(start), false, nil
		}
		done, err := isDone(c)
		if !done && err == nil {
			err = checkNotPaused(c)
		}
		return formatCondition(c.Status.Conditions, v1alpha1.ConditionReady), done, err
	})
}

// unobservedHint returns the progress line for a change that the operator has not observed since start. It is "" at first.
func unobservedHint(start time.Time) string {
	if time.Since(start) < unobservedHintDelay {
		return ""
	}
	return "The operator has not observed the change yet. Check that it is running: kubectl get pods -A -l app.kubernetes.io/name=quorate"
}
