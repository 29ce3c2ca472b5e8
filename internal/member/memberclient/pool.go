package memberclient

import (
	"cmp"
	"context"
	"crypto/tls"
	"sync"
	"time"

	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// Agent holds the address and the credentials for one agent.
type Agent struct {
	// Cluster is any key that identifies the agent's cluster.
	Cluster string
	// Address is the pod's IP. ServerName is the name for which its certificate must be valid.
	Address, ServerName string
	TLS                 *tls.Config
	// Version identifies the credentials. The pool replaces a client when it changes.
	Version string
	// ReadTimeout limits Pool.Report. Zero means bounds.AgentReadTimeout.
	ReadTimeout time.Duration
}

// ReportOnce fetches the agent's report on a new connection, and closes it.
func (a Agent) ReportOnce(ctx context.Context, timeout time.Duration) (*memberapi.Report, error) {
	client := New(a.Address, a.ServerName, a.TLS, timeout)
	defer client.Close()
	report, err := client.Report(ctx)
	if err != nil {
		return nil, err
	}
	return &report, nil
}

// Pool keeps a client for each agent, so that a poll costs no handshake.
type Pool struct {
	mu       sync.Mutex
	clusters map[string]map[string]pooledAgent // by cluster and name
}

type pooledAgent struct {
	*Client
	address, version string
}

// NewPool returns an empty pool.
func NewPool() *Pool { return &Pool{clusters: map[string]map[string]pooledAgent{}} }

// Client returns the client for an agent. It closes and replaces a cached client if the address or the credentials
// have changed.
func (p *Pool) Client(agent Agent) *Client {
	p.mu.Lock()
	defer p.mu.Unlock()
	agents := p.clusters[agent.Cluster]
	if agents == nil {
		agents = map[string]pooledAgent{}
		p.clusters[agent.Cluster] = agents
	}
	cached, ok := agents[agent.ServerName]
	if ok && cached.address == agent.Address && cached.version == agent.Version {
		return cached.Client
	}
	if ok {
		cached.Close()
	}
	client := New(agent.Address, agent.ServerName, agent.TLS, bounds.AgentWriteTimeout)
	agents[agent.ServerName] = pooledAgent{client, agent.Address, agent.Version}
	return client
}

// Drop closes the connections to a cluster.
func (p *Pool) Drop(cluster string) {
	p.mu.Lock()
	agents := p.clusters[cluster]
	delete(p.clusters, cluster)
	p.mu.Unlock() // Closing writes to the connection, and must not delay other clusters.
	for _, agent := range agents {
		agent.Close()
	}
}

// Report fetches the report of one agent, with a timeout.
func (p *Pool) Report(ctx context.Context, agent Agent) (*memberapi.Report, error) {
	ctx, cancel := context.WithTimeout(ctx, cmp.Or(agent.ReadTimeout, bounds.AgentReadTimeout))
	defer cancel()
	report, err := p.Client(agent).Report(ctx)
	if err != nil {
		return nil, err
	}
	return &report, nil
}
