package etcdclient

import (
	"fmt"
	"maps"
	"slices"
	"sync"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/internal/lib/bounds"
)

// Pool caches the connections to the members of each cluster. It is safe for concurrent use.
type Pool struct {
	mu          sync.Mutex
	clusters    map[string]*connections
	getOverride func(cluster string, target Target) (Changer, error)
}

// connections holds the clients for one cluster, keyed by endpoint.
type connections struct {
	credentialsVersion string
	members            map[string]*clientv3.Client
}

// NewPool returns an empty pool.
func NewPool() *Pool { return &Pool{clusters: map[string]*connections{}} }

// NewFakePool returns a pool for tests. Its Get method calls get instead of connecting.
func NewFakePool(get func(cluster string, target Target) (Changer, error)) *Pool {
	return &Pool{clusters: map[string]*connections{}, getOverride: get}
}

// Get returns the client for a cluster, which is identified by any unique key. It recreates all connections when
// credentialsVersion changes, and closes connections to endpoints that are no longer in target. It returns an error if
// target has no endpoints or more than bounds.MaxItems.
func (p *Pool) Get(cluster string, target Target, credentialsVersion string) (Changer, error) {
	if n := len(target.Endpoints); n == 0 || n > bounds.MaxItems {
		return nil, fmt.Errorf("create etcd client: %d members have an address", n)
	}
	if p.getOverride != nil {
		return p.getOverride(cluster, target)
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	cached := p.clusters[cluster]
	if cached == nil || cached.credentialsVersion != credentialsVersion {
		cached.closeAll()
		cached = &connections{credentialsVersion: credentialsVersion, members: map[string]*clientv3.Client{}}
		p.clusters[cluster] = cached
	}
	for endpoint, member := range cached.members {
		if !slices.Contains(target.Endpoints, endpoint) {
			_ = member.Close()
			delete(cached.members, endpoint)
		}
	}
	for _, endpoint := range target.Endpoints {
		if cached.members[endpoint] != nil {
			continue
		}
		member, err := dial(target, endpoint, boundedDialOptions(endpoint)...)
		if err != nil {
			return nil, err
		}
		cached.members[endpoint] = member
	}
	c := &client{readTimeout: target.readTimeout()}
	for _, endpoint := range slices.Sorted(maps.Keys(cached.members)) {
		c.members = append(c.members, cached.members[endpoint])
	}
	return c, nil
}

// Drop closes the connections to a cluster.
func (p *Pool) Drop(cluster string) {
	p.mu.Lock()
	cached := p.clusters[cluster]
	delete(p.clusters, cluster)
	p.mu.Unlock() // Closing waits for the connection, and must not delay other clusters.
	cached.closeAll()
}

func (c *connections) closeAll() {
	if c != nil {
		for _, member := range c.members {
			_ = member.Close()
		}
	}
}
