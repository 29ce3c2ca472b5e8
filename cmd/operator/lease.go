package main

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"os"
	"time"

	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/manager"
)

// leaseRequestTimeout is half of the manager's deadline for a renewal, so that one lost request does not stop the operator.
const leaseRequestTimeout = 5 * time.Second

// newLeaderElectionLock creates the Lease lock, with the host name as this replica's identity. In a pod the host name
// is the pod name, so a restarted container need not wait for its own Lease to expire. $HOSTNAME takes precedence, for
// replicas that share a host.
//
// The lock has no rate limit, and its own connection: client-go shares a connection only between clients with the same dialer.
func newLeaderElectionLock(config *rest.Config, o *options) (resourcelock.Interface, error) {
	hostname, err := os.Hostname()
	if err != nil {
		return nil, fmt.Errorf("read the host name: %w", err)
	}
	config = rest.AddUserAgent(rest.CopyConfig(config), "leader-election")
	config.RateLimiter, config.QPS, config.Timeout, config.Dial = nil, -1, leaseRequestTimeout, (&net.Dialer{Timeout: leaseRequestTimeout}).DialContext
	client, err := kubernetes.NewForConfig(config)
	if err != nil {
		return nil, fmt.Errorf("create the leader election client: %w", err)
	}
	return resourcelock.New(resourcelock.LeasesResourceLock, o.namespace, o.name, client.CoreV1(), client.CoordinationV1(),
		resourcelock.ResourceLockConfig{Identity: cmp.Or(os.Getenv("HOSTNAME"), hostname)})
}

// newElectedManager returns a manager that runs its controllers only while it holds the lock. If lock is nil, it always runs them.
func newElectedManager(config *rest.Config, options ctrl.Options, lock resourcelock.Interface) (manager.Manager, error) {
	options.LeaderElection, options.LeaderElectionResourceLockInterface = lock != nil, lock
	mgr, err := ctrl.NewManager(config, options)
	if err != nil || lock == nil {
		return mgr, err
	}
	return electedManager{mgr, lock}, nil
}

// electedManager releases the Lease after a clean shutdown. LeaderElectionReleaseOnCancel would also try that after a failed
// renewal, before it stops the controllers. While the API server hangs, they would then outlive the Lease.
type electedManager struct {
	manager.Manager
	lock resourcelock.Interface
}

// Start implements manager.Manager.
func (m electedManager) Start(ctx context.Context) error {
	if err := m.Manager.Start(ctx); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), leaseRequestTimeout)
	defer cancel()
	record, _, err := m.lock.Get(ctx)
	if err == nil && record.HolderIdentity == m.lock.Identity() {
		record.HolderIdentity, record.LeaseDurationSeconds = "", 1
		err = m.lock.Update(ctx, *record)
	}
	if err != nil {
		ctrl.Log.Info("the Lease was not released: the next replica waits until it expires", "cause", err.Error())
	}
	return nil
}
