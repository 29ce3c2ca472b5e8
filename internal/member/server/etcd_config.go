package server

import (
	"fmt"
	"net/url"
	"time"

	"go.etcd.io/etcd/client/pkg/v3/tlsutil"
	"go.etcd.io/etcd/server/v3/embed"
	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"

	"github.com/quorate/quorate/internal/member/etcdline"
	"github.com/quorate/quorate/internal/member/volume"
)

// A compaction blocks writes for one batch at a time. etcd's defaults are 1,000 revisions and 10 ms.
const compactionBatchLimit, compactionSleepInterval = 100, 2 * time.Millisecond

// EmbedConfig returns etcd's validated configuration for this member, which always starts on existing data. Settings
// that it does not set keep etcd's defaults.
func EmbedConfig(c Config) (*embed.Config, error) {
	e := etcdline.NewConfig()
	e.MaxWalFiles = minSegments
	etcdline.SetCompactionPace(e, compactionBatchLimit, compactionSleepInterval)
	if err := applySettings(e, c.Options); err != nil {
		return nil, err
	}
	if c.CommitEachEntry {
		e.BackendBatchLimit = 1
	}
	e.Name = string(c.Name)
	e.Dir = volume.Layout(c.Dir).EtcdDir()
	e.StrictReconfigCheck = true
	e.PreVote = true
	e.ZapLoggerBuilder = embed.NewZapLoggerBuilder(zap.NewNop()) // no logging during validation
	if err := setURLs(e, c); err != nil {
		return nil, err
	}
	setTLS(e, c)
	if _, err := tlsutil.GetCipherSuites(e.CipherSuites); err != nil { // Validate does not check them.
		return nil, err
	}
	e.InitialCluster = ""
	e.ClusterState = embed.ClusterStateFlagExisting
	if err := e.Validate(); err != nil {
		return nil, fmt.Errorf("etcd refuses its configuration: %w", err)
	}
	return e, nil
}

// LogLevel validates etcd's entire configuration and returns its log level.
func (c Config) LogLevel() (zapcore.Level, error) {
	e, err := EmbedConfig(c)
	if err != nil {
		return 0, err
	}
	return zapcore.ParseLevel(e.LogLevel)
}

// Validate checks etcd's settings as a member does before it starts etcd. It does not need a pod or a volume.
func (c Config) Validate() error {
	_, err := c.withDefaults().LogLevel()
	return err
}

func setURLs(e *embed.Config, c Config) error {
	peer, err := url.Parse(c.PeerURL)
	if err != nil {
		return fmt.Errorf("peer URL: %w", err)
	}
	client, err := url.Parse(c.ClientURL)
	if err != nil {
		return fmt.Errorf("client URL: %w", err)
	}
	e.AdvertisePeerUrls, e.AdvertiseClientUrls = []url.URL{*peer}, []url.URL{*client}
	e.ListenPeerUrls = []url.URL{{Scheme: peer.Scheme, Host: c.Listen.Address(c.Listen.Peer)}}
	e.ListenClientUrls = nil // clientPort listens for clients
	return nil
}
