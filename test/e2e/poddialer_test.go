//go:build e2e

package e2e

import (
	"context"
	"net"
	"sync"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
)

// podDialer connects to a port of a pod that may be replaced. It starts a new port-forward when the pod changes or the
// previous port-forward has closed, which happens as soon as the pod resets one connection.
type podDialer struct {
	port   int
	getPod func(ctx context.Context) (*corev1.Pod, error)

	mu      sync.Mutex
	podUID  types.UID
	address string
	stop    func()
}

// newPodDialer returns a podDialer that is closed when the test ends.
func (ns *namespace) newPodDialer(port int, getPod func(ctx context.Context) (*corev1.Pod, error)) *podDialer {
	d := &podDialer{port: port, getPod: getPod}
	ns.t.Cleanup(func() {
		d.mu.Lock()
		defer d.mu.Unlock()
		d.closeForward()
	})
	return d
}

// dial implements http.Transport.DialContext. It ignores the address argument.
func (d *podDialer) dial(ctx context.Context, network, _ string) (net.Conn, error) {
	p, err := d.getPod(ctx)
	if err != nil {
		return nil, err
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.stop != nil && d.podUID == p.UID {
		if conn, err := (&net.Dialer{}).DialContext(ctx, network, d.address); err == nil {
			return conn, nil
		}
	}
	d.closeForward()
	address, stop, err := startPortForward(p.Namespace, p.Name, d.port)
	if err != nil {
		return nil, err
	}
	d.podUID, d.address, d.stop = p.UID, address, stop
	return (&net.Dialer{}).DialContext(ctx, network, address)
}

func (d *podDialer) closeForward() {
	if d.stop != nil {
		d.stop()
		d.stop = nil
	}
}
