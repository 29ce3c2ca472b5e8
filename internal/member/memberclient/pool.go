package memberclient

import (
	"context"
	"crypto/tls"
	"sync"

	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// Agent is one agent to speak to.
type Agent struct {
	// Cluster is the one whose member it is, in any form that names it.
	Cluster string
	// Address is the pod's IP; ServerName the name its certificate must bear.
	Address, ServerName string
	TLS                 *tls.Config
	// Version names the credentials, so that a client with old ones is dropped.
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

// Client returns the client for an agent. One to a former address, or with former
// credentials, is closed.
func (p *Pool) Client(agent Agent) *Client {
	p.mu.Lock()
	defer p.mu.Unlock()
	agents := p.clusters[agent.Cluster]
	if agents == nil {
		agents = map[string]pooledAgent{}
		p.clusters[agent.Cluster] = agents
	}
	have, ok := agents[agent.ServerName]
	if ok && have.address == agent.Address && have.version == agent.Version {
		return have.Client
	}
	if ok {
		have.Close()
	}
	made := New(agent.Address, agent.ServerName, agent.TLS, bounds.TellAgent)
	agents[agent.ServerName] = pooledAgent{made, agent.Address, agent.Version}
	return made
}

// Drop closes the connections to a cluster that is gone.
func (p *Pool) Drop(cluster string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, agent := range p.clusters[cluster] {
		agent.Close()
	}
	delete(p.clusters, cluster)
}

// Report asks one agent.
func (p *Pool) Report(ctx context.Context, agent Agent) (*memberapi.Report, error) {
	ctx, cancel := context.WithTimeout(ctx, bounds.AskAgent)
	defer cancel()
	report, err := p.Client(agent).Report(ctx)
	if err != nil {
		return nil, err
	}
	return &report, nil
}
