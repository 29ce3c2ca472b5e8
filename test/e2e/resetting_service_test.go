//go:build e2e

package e2e

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/test/tier"
)

// resettingService balances connections as Cilium does for each packet: it resets those to a pod as soon as that leaves the Service.
type resettingService struct {
	mu        sync.Mutex
	endpoints []string
	// targets has the address of each client's newest connection. An older one is only finishing its requests.
	targets map[*tlsRelay]string
	resets  int
	// forwards has a local address for each endpoint.
	forwards map[string]string
}

// setEndpoints applies the current ready addresses.
func (s *resettingService) setEndpoints(endpoints []string) {
	s.mu.Lock()
	defer s.mu.Unlock()

	s.endpoints = endpoints
	for relay, target := range s.targets {
		if !slices.Contains(endpoints, target) {
			relay.closeConnections()
			delete(s.targets, relay)
			s.resets++
		}
	}
}

// addClient returns the address for one more client.
func (s *resettingService) addClient(c *cluster) string {
	relay := c.startTLSRelay(nil)
	relay.setResolver(func(context.Context) (string, error) {
		s.mu.Lock()
		defer s.mu.Unlock()
		if len(s.endpoints) == 0 {
			return "", errors.New("the Service has no endpoints")
		}

		s.targets[relay] = s.endpoints[rand.N(len(s.endpoints))]
		return s.forwardLocked(c, s.targets[relay])
	})
	return relay.address
}

func (s *resettingService) forwardLocked(c *cluster, endpoint string) (string, error) {
	if address := s.forwards[endpoint]; address != "" {
		return address, nil
	}

	pods := &corev1.PodList{}
	if err := testEnv.List(c.t.Context(), pods, inNamespace(c.namespace), client.MatchingFields{"status.podIP": endpoint}); err != nil || len(pods.Items) == 0 {
		return "", errors.Join(err, errors.New("no pod has the address "+endpoint))
	}

	address, stop, err := startPortForward(c.namespace.name, pods.Items[0].Name, clientPort)
	if err == nil {
		s.forwards[endpoint] = address
		c.t.Cleanup(stop)
	}
	return address, err
}

// TestRolloutBehindResettingService has writers that always have a request in flight. If the members left the Service before they
// moved their clients, each writer would be reset at least once.
func TestRolloutBehindResettingService(t *testing.T) {
	tier.Declare(t, 30*tier.Seconds, tier.Kubelets)
	const writers = 60
	c := newNamespace(t).createReadyCluster("demo", 3)
	service := &resettingService{targets: map[*tlsRelay]string{}, forwards: map[string]string{}}

	ctx, stop := context.WithCancel(t.Context())
	var running sync.WaitGroup
	defer func() { stop(); running.Wait() }()
	running.Go(func() {
		for tick := time.Tick(20 * time.Millisecond); ctx.Err() == nil; <-tick {
			if endpoints, err := c.listReadyAddresses(ctx, c.name+"-client"); err == nil {
				service.setEndpoints(endpoints)
			}
		}
	})

	var acknowledged, failed atomic.Int64
	for range writers {
		writer := c.dialWith(service.addClient(c), nil)
		c.put(writer, "key", "first")
		running.Go(func() {
			for ctx.Err() == nil {
				if _, err := writer.Put(ctx, "key", "value"); err == nil {
					acknowledged.Add(1)
				} else if ctx.Err() == nil {
					failed.Add(1)
				}
			}
		})
	}

	c.rollOutSetting()
	stop()
	running.Wait()

	t.Logf("%d connections were reset, %d writes failed, and %d succeeded", service.resets, failed.Load(), acknowledged.Load())
	if service.resets >= writers {
		t.Error("no client was moved before its member left the Service")
	}
}
