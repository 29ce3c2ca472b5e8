package memberclient

import (
	"context"
	"crypto/tls"
	"sync"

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

// Drop closes the connections to a deleted cluster.
func (p *Pool) Drop(cluster string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, agent := range p.clusters[cluster] {
		agent.Close()
	}
	delete(p.clusters, cluster)
}

// Report fetches the report of one agent, with a timeout.
func (p *Pool) Report(ctx context.Context, agent Agent) (*memberapi.Report, error) {
	ctx, cancel := context.WithTimeout(ctx, bounds.AgentReadTimeout)
	defer cancel()
	report, err := p.Client(agent).Report(ctx)
	if err != nil {
		return nil, err
	}
	return &report, nil
}
