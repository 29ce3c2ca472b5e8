package server

import (
	"fmt"
	"net"
	"path/filepath"
	"strconv"
	"time"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/filter"
	"github.com/quorate/quorate/internal/member/memberapi"
)

// Config is the configuration of a member, as given on the command line.
type Config struct {
	Name          etcd.MemberName // the pod's name
	Namespace     string
	Cluster       string // the EtcdCluster's name
	PeersService  string // headless Service that gives each pod a DNS name
	ClientService string // Service in front of ready members; for the log only

	Dir    string // mount point of the volume
	TLSDir string // mounted Secret with the certificates
	// SharedCA is true if the peer CA also signs other certificates. A peer's certificate must then be valid for this
	// cluster's members.
	SharedCA bool
	Options  []string // etcd's own settings, KEY=VALUE

	TLSMinVersion string   // as in etcd's flag; empty means TLS1.2
	CipherSuites  []string // for TLS 1.2; empty means the AEAD suites
	// OptionalClientCerts admits TLS clients that have only a password.
	OptionalClientCerts bool
	Plaintext           memberapi.Plaintext

	// Reads says who serves long lists and old watches.
	Reads filter.Reads

	// Gate is the user gate with which etcd starts, or nil. It comes from the volume, and not from a flag.
	Gate *memberapi.UserGate
	// ColdStart comes from the volume too.
	ColdStart ColdStartConfig
	// Fence is the fence with which the timeline began, or zero. It comes from the volume too, and may have been lifted since.
	Fence etcd.Fence

	// DrainDelay is how long a stopping member keeps serving after it became unready, so that its endpoints are
	// removed before its connections close.
	DrainDelay time.Duration

	// CommitEachEntry overrides backend-batch-limit, so that a crash leaves every earlier entry in the database. It is slow.
	CommitEachEntry bool

	// CheckInterval overrides the time between two checks of the member's progress. Only tests set it.
	CheckInterval time.Duration
	// CallerMemory overrides the bytes that one user may hold. Only tests set it.
	CallerMemory int64
	// ReadMemory overrides the bytes that all responses may take. Only tests set it.
	ReadMemory int64

	Listen Listen

	// PeerURL and ClientURL override the URLs that are derived from the names and Services. Only tests on the loopback
	// interface set them.
	PeerURL, ClientURL string
}

// Listen holds the member's listen address and ports.
type Listen struct {
	Host                         string // IP address; empty means AnyHost
	Client, Peer, Probe, Control int
}

// DefaultListen returns the ports that the pod's template declares.
func DefaultListen() Listen {
	return Listen{Client: 2379, Peer: 2380, Probe: 2381, Control: memberapi.Port}
}

// AnyHost returns the wildcard address to listen on. The IPv6 wildcard also
// serves IPv4; it cannot be bound where the kernel has IPv6 switched off.
func AnyHost() string {
	l, err := net.Listen("tcp", "[::]:0")
	if err != nil {
		return "0.0.0.0"
	}
	_ = l.Close()
	return "::"
}

// Address returns host:port for one of the ports.
func (l Listen) Address(port int) string {
	return net.JoinHostPort(l.Host, strconv.Itoa(port))
}

// Complete fills in defaults. It returns an error only for missing values without which the agent cannot even serve a
// report.
func (c Config) Complete() (Config, error) {
	for flag, value := range map[string]string{
		"--name": string(c.Name), "--data": c.Dir, "--tls": c.TLSDir,
	} {
		if value == "" {
			return Config{}, fmt.Errorf("%s must be set", flag)
		}
	}
	if c.PeerURL == "" && (c.Namespace == "" || c.PeersService == "") {
		return Config{}, fmt.Errorf("--namespace and --peers-service must be set")
	}
	return c.withDefaults(), nil
}

func (c Config) withDefaults() Config {
	if c.Listen.Host == "" {
		c.Listen.Host = AnyHost()
	}
	host := fmt.Sprintf("%s.%s.%s.svc", c.Name, c.PeersService, c.Namespace)
	if c.PeerURL == "" {
		c.PeerURL = memberURL(host, c.Listen.Peer)
	}
	if c.ClientURL == "" {
		c.ClientURL = memberURL(host, c.Listen.Client)
	}
	return c
}

// TLSFile returns the path of a file in the mounted Secret.
func (c Config) TLSFile(name string) string { return filepath.Join(c.TLSDir, name) }

func memberURL(host string, port int) string {
	return "https://" + net.JoinHostPort(host, strconv.Itoa(port))
}
