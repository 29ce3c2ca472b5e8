package source

import (
	"context"
	"fmt"
	"net"
	"slices"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/transfer"
	"github.com/quorate/quorate/internal/explorer/keyspace"
	"github.com/quorate/quorate/internal/plugin/session"
	"github.com/quorate/quorate/internal/plugin/storejob"
)

const podStartTimeout = 5 * time.Minute

type dialFunc = func(ctx context.Context, address string) (net.Conn, error)

// relay is the pod through which the plugin connects to an external etcd. See transfer.Relay.
type relay struct {
	sess     *session.Session
	settings storejob.Settings
	operator v1alpha1.OperatorJobSettings
	// target has the endpoints and credentials of the members, and addresses their HOST:PORT.
	target    keyspace.Target
	addresses []string
	token     transfer.Token
	// job is nil unless one has started.
	job *storejob.Job
}

// ensureRunning starts the pod, or replaces one that no longer answers, and returns a dialer for the addresses.
func (r *relay) ensureRunning(ctx context.Context) (dialFunc, error) {
	job := r.job
	if job == nil || r.ping(ctx, job) != nil {
		r.stop(ctx)
		fmt.Fprintln(r.sess.Out, "Connecting to the old etcd through a temporary Job.")
		job = r.settings.NewJob(r.sess, r.operator, backupformat.Request{Relay: &backupformat.Relay{TokenHash: r.token.Hash(), Addresses: r.addresses}})
		if err := job.Start(ctx, podStartTimeout, func(ctx context.Context) error { return r.ping(ctx, job) }); err != nil {
			return nil, err
		}
		r.job = job
	}
	return func(ctx context.Context, address string) (net.Conn, error) {
		return r.connect(ctx, job, byte(slices.Index(r.addresses, address)))
	}, nil
}

func (r *relay) stop(ctx context.Context) {
	if r.job != nil {
		r.job.Delete(ctx)
	}
	r.job = nil
}

func (r *relay) ping(ctx context.Context, job *storejob.Job) error {
	ctx, cancel := context.WithTimeout(ctx, 15*time.Second)
	defer cancel()
	conn, err := r.connect(ctx, job, transfer.PingTarget)
	if err == nil {
		_ = conn.Close()
	}
	return err
}

func (r *relay) connect(ctx context.Context, job *storejob.Job, target byte) (net.Conn, error) {
	conn, err := job.Dial(ctx)
	if err != nil {
		return nil, err
	}
	if err := transfer.Connect(conn, r.token, target); err != nil {
		_ = conn.Close()
		return nil, err
	}
	return conn, nil
}
