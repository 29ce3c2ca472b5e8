package fleet

import (
	"context"
	"net/http"
	"time"
	"uuid"

	"k8s.io/apimachinery/pkg/types"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/test/hostile"
	"github.com/quorate/quorate/test/simcluster"
)

// member adds faults and etcd's port to the simulation of one ordinal. Except for ServeHTTP, its methods need the cluster's lock.
type member struct {
	*simcluster.Member
	cluster  *Cluster
	name     etcd.MemberName
	node     string
	pvcUID   types.UID // empty before the first pod
	behavior Behavior
	attacks  int
	comparisons
}

// comparisons holds the key hashes that were computed on request. A restart of the member loses them.
type comparisons struct {
	round    int64
	hashes   []memberapi.KeysHash
	hashedAt time.Time
}

func newMember(c *Cluster, name etcd.MemberName, node string) *member {
	m := &member{Member: simcluster.NewMember(newVolumeReport(name)), cluster: c, name: name, node: node}
	m.Hooks = simcluster.Hooks{OnAuthorize: withLock(c, m.authorize), OnJoin: withLock(c, m.join), OnCompare: withLock(c, m.compare)}
	m.AdjustReport = func(r *memberapi.Report) {
		c.mu.Lock()
		defer c.mu.Unlock()
		m.completeReport(r)
	}
	return m
}

func newVolumeReport(name etcd.MemberName) memberapi.Report {
	return simcluster.WaitingReport(name, uuid.New().String())
}

// id returns the member ID on the volume, or zero.
func (m *member) id() etcd.MemberID {
	if a := m.Report().Volume.Authorization; a != nil {
		return a.MemberID
	}
	return 0
}

func (m *member) runsEtcd() bool {
	id := m.id()
	if id == 0 || !m.IsRunning() {
		return false
	}
	_, isListed := m.cluster.raft.Members().ByID(id)
	return isListed && m.behavior != Hanging && m.behavior != Corrupt
}

func (m *member) isReady() bool {
	if !m.runsEtcd() {
		return false
	}
	report := m.Report()
	simcluster.FollowCluster(&report, m.cluster.raft.Members(), m.cluster.leader())
	return simcluster.IsReady(report)
}

// startProcess serves both ports with the certificates of the member Secret.
func (m *member) startProcess(version string, secret pki.Content) error {
	m.comparisons = comparisons{hashedAt: time.Now()}
	cas := memberapi.TrustDigest(secret["peer-ca.crt"], secret["client-ca.crt"])
	m.UpdateReport(func(r *memberapi.Report) {
		r.Binary, r.Trust = version, &memberapi.Trust{
			OnDisk: cas, Loaded: cas, Control: memberapi.TrustDigest(secret["control-ca.crt"]),
			Leaves: memberapi.TrustDigest(secret["peer.crt"], secret["server.crt"], secret["control.crt"]),
		}
	})

	for _, port := range []simcluster.Port{simcluster.AgentPort, simcluster.EtcdPort} {
		config, err := port.TLSConfig(secret)
		if err == nil {
			err = m.Listen(port, config, m)
		}
		if err != nil {
			m.stopProcess()
			return err
		}
	}
	m.cluster.updateRaft()
	return nil
}

func (m *member) stopProcess() {
	m.Stop()
	m.cluster.updateRaft()
}

type memberKey struct{}

// ServeHTTP serves both ports. Only etcd's port offers HTTP/2.
func (m *member) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	c, isAgent := m.cluster, r.ProtoMajor == 1
	var attack hostile.Attack
	c.mu.Lock()
	if isAgent {
		c.stats.LastRequest = time.Now()
		setIfZero(&c.stats.FirstRequest)
	}
	switch {
	case m.behavior == Lying:
		m.attacks++
		attack = hostile.Attacks[m.attacks%len(hostile.Attacks)]
	case m.behavior == Hanging, !isAgent && !m.runsEtcd():
		attack = hostile.NoResponse
	}
	c.mu.Unlock()

	switch {
	case attack != "" && isAgent:
		hostile.Agent{Attack: attack, Member: m.name, RedirectURL: "https://" + m.Address}.ServeHTTP(w, r)
	case attack != "":
		hostile.Etcd{Attack: attack, RedirectAddress: m.Address}.ServeHTTP(w, r)
	case !isAgent:
		etcdHandler().ServeHTTP(w, r.WithContext(context.WithValue(r.Context(), memberKey{}, m)))
	default:
		m.Member.ServeHTTP(w, r)
		if r.URL.Path != memberapi.PathReport { // A command may have changed the readiness of the pods.
			c.fleet.queue.Add(c)
		}
	}
}
