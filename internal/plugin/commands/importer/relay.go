package importer

import (
	"context"
	"fmt"
	"net"
	"slices"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/transfer"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/session"
	"github.com/quorate/quorate/internal/plugin/storejob"
)

const (
	podStartTimeout = 5 * time.Minute
	relayLifetime   = 12 * time.Hour
	relayAdvice     = "Set the labels, user, resources and placement that this namespace needs in spec.job of the EtcdBackupStore"
)

type dialFunc = func(ctx context.Context, address string) (net.Conn, error)

// relay is the pod through which the plugin connects to an external etcd. See transfer.Relay.
type relay struct {
	sess     *session.Session
	settings storejob.Settings
	// addresses are the HOST:PORT of the members.
	addresses []string
	dialPod   dialFunc
	token     transfer.Token

	job *batchv1.Job
	pod *corev1.Pod
}

// ensureRunning starts the pod, or replaces one that no longer answers, and returns a dialer for the addresses.
func (r *relay) ensureRunning(ctx context.Context) (dialFunc, error) {
	if r.pod == nil || r.ping(ctx, r.pod.Name) != nil {
		r.stop(ctx)
		if err := r.start(ctx); err != nil {
			return nil, err
		}
	}
	pod := r.pod.Name
	return func(ctx context.Context, address string) (net.Conn, error) {
		return r.connect(ctx, pod, byte(slices.Index(r.addresses, address)))
	}, nil
}

func (r *relay) start(ctx context.Context) error {
	request := backupformat.Request{Timeout: relayLifetime, Relay: &backupformat.Relay{TokenHash: r.token.Hash(), Addresses: r.addresses}}
	job := r.settings.Build(r.sess.Namespace, "import-relay-", request)
	if err := r.sess.Create(ctx, job); err != nil {
		return fmt.Errorf("create the Job that connects to the old etcd: %w", err)
	}
	r.job = job
	fmt.Fprintln(r.sess.Out, "Connecting to the old etcd through a temporary Job.")
	wait := session.WaitOptions{Wait: true, Timeout: podStartTimeout}
	return r.sess.WaitFor(ctx, wait, "The Job has not answered", func(ctx context.Context) (string, bool, error) {
		state, err := storejob.Observe(ctx, r.sess, job, relayAdvice)
		switch {
		case state.Terminated != nil:
			return "", false, exit.Errorf(exit.Failed, "the Job that connects to the old etcd ended with code %d. "+
				"Check that kubectl port-forward works, and that --image is of this release", state.Terminated.ExitCode)
		case state.Running == nil:
			return state.Delay, false, err
		}
		if err := r.ping(ctx, state.Pod.Name); exit.HasCode(err) {
			return "", false, err
		} else if err == nil { // Otherwise the pod does not listen yet.
			r.pod = state.Pod
		}
		return "", r.pod != nil, nil
	})
}

func (r *relay) stop(ctx context.Context) {
	if r.job != nil {
		_ = r.sess.DeleteByUID(ctx, r.job)
	}
	r.job, r.pod = nil, nil
}

func (r *relay) ping(ctx context.Context, pod string) error {
	ctx, cancel := context.WithTimeout(ctx, 15*time.Second)
	defer cancel()
	conn, err := r.connect(ctx, pod, transfer.PingTarget)
	if err == nil {
		_ = conn.Close()
	}
	return err
}

// connect returns an error with an exit code if the port cannot be forwarded.
func (r *relay) connect(ctx context.Context, pod string, target byte) (net.Conn, error) {
	conn, err := r.dialPod(ctx, net.JoinHostPort(pod, transfer.Port))
	if err != nil {
		return nil, exit.Errorf(exit.Stalled, "%w", err)
	}
	if err := transfer.Connect(conn, r.token, target); err != nil {
		_ = conn.Close()
		return nil, err
	}
	return conn, nil
}
