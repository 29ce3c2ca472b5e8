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

// waiting is how long a person waits for what was begun.
type waiting struct {
	wait    bool
	timeout time.Duration
}

func (w *waiting) addFlags(flags *pflag.FlagSet) {
	flags.BoolVar(&w.wait, "wait", true, "wait for completion and show progress; with --wait=false the operation continues in the background")
	flags.DurationVar(&w.timeout, "timeout", 0, "how long to wait, such as 5m; 0 means no limit")
}

const (
	pollInterval = 500 * time.Millisecond
	// unseenFor is how long the operator may take to notice a change before one wonders.
	unseenFor = 20 * time.Second
	// stalledFor is how long it has to be stalled until nobody waits any more: a step that failed may succeed the next time.
	stalledFor = 5 * time.Second
)

// look asks how far something is. said is what the operator says of it now.
type look func(context.Context) (said string, done bool, err error)

// follow prints what the operator says, each thing once, until it is done. goesOn tells who leaves before
// what happens without them.
func (k *kube) follow(ctx context.Context, w waiting, goesOn string, ask look) error {
	if !w.wait {
		k.sayf(k.Out, "%s", goesOn)
		return nil
	}
	if w.timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, w.timeout)
		defer cancel()
	}
	var since time.Time // it is stalled
	for before := ""; ; {
		said, done, err := ask(ctx)
		switch {
		case err == nil || ctx.Err() != nil:
			since = time.Time{}
		case exitCode(err) == exitStalled && (since.IsZero() || time.Since(since) < stalledFor):
			if since.IsZero() {
				since = time.Now()
			}
		case !isTransient(err):
			return err
		default:
			said = err.Error()
		}
		if said != "" && said != before && ctx.Err() == nil {
			k.sayf(k.Out, "%s  %s", time.Now().Format(time.TimeOnly), said)
			before = said
		}
		if done {
			return nil
		}
		if err := w.pause(ctx, goesOn); err != nil {
			return err
		}
	}
}

// pause lets some time pass, or says why nobody waits any more.
func (w *waiting) pause(ctx context.Context, goesOn string) error {
	select {
	case <-time.After(pollInterval):
		return nil
	case <-ctx.Done():
		if errors.Is(ctx.Err(), context.DeadlineExceeded) {
			return fmt.Errorf("timed out after %s. %s", w.timeout, goesOn)
		}
		return endWith(exitInterrupted, "interrupted. %s", goesOn)
	}
}

// isTransient reports whether an error may be gone the next time.
func isTransient(err error) bool {
	var own exitError
	return !errors.As(err, &own) && !apierrors.IsForbidden(err) && !apierrors.IsUnauthorized(err) && !apierrors.IsNotFound(err) && !meta.IsNoMatchError(err)
}

// followObject reads an object again before each look at it.
func (k *kube) followObject(ctx context.Context, o client.Object, w waiting, goesOn string, ask look) error {
	return k.follow(ctx, w, goesOn, func(ctx context.Context) (string, bool, error) {
		if err := k.Get(ctx, client.ObjectKeyFromObject(o), o); err != nil {
			return "", false, err
		}
		return ask(ctx)
	})
}

// followCluster follows an EtcdCluster until done says so. An error from done ends it, too.
func (k *kube) followCluster(ctx context.Context, w waiting, c *v1alpha1.EtcdCluster, goesOn string, done func(*v1alpha1.EtcdCluster) (bool, error)) error {
	began := time.Now()
	return k.followObject(ctx, c, w, goesOn, func(context.Context) (string, bool, error) {
		if c.Status.ObservedGeneration < c.Generation {
			return unseen(began), false, nil
		}
		end, err := done(c)
		if !end && err == nil {
			err = paused(c)
		}
		return conditionText(c.Status.Conditions, v1alpha1.ConditionReady), end, err
	})
}

// unseen is what there is to say while the operator has not looked.
func unseen(since time.Time) string {
	if time.Since(since) < unseenFor {
		return ""
	}
	return "The operator has not observed the change yet. Check that it is running: kubectl get pods -A -l app.kubernetes.io/name=quorate"
}
