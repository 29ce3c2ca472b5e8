package server

import (
	"flag"
	"fmt"
	"io"
	"path"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"go.etcd.io/etcd/pkg/v3/flags"
	"go.etcd.io/etcd/server/v3/embed"
	"go.uber.org/zap/zapcore"

	"github.com/quorate/quorate/internal/member/etcdline"
)

// reservedSettings matches the settings that Quorate derives itself or that could break a promise: listen addresses,
// identity, trust and fsync.
var reservedSettings = []string{
	"name", "data-dir", "wal-dir", "listen-*", "initial-*", "*advertise*", "discovery*",
	"*cert*", "*tls*", "*crl*", "*trusted-ca*", "*key-file", "peer-*", "client-*",
	"force-new-cluster", "unsafe-*", "strict-reconfig-check", "pre-vote", "enable-grpc-gateway",
	"logger", "log-outputs", "log-format", "*log-rotation*", "config-file", "v2-*", "enable-v2", "socket-reuse-port",
	"experimental-enable-v2v3", "experimental-peer-*",
}

// etcdFlagsMu guards the two package variables of rafthttp that etcd's flags set and a starting server reads.
var etcdFlagsMu sync.RWMutex

// applySettings applies options of the form KEY=VALUE, where KEY is the name of an etcd flag.
func applySettings(c *embed.Config, options []string) error {
	if len(options) == 0 {
		return nil
	}
	etcdFlagsMu.Lock()
	defer etcdFlagsMu.Unlock()
	set := flag.NewFlagSet("etcd", flag.ContinueOnError)
	set.SetOutput(io.Discard)
	etcdline.AddFlags(c, set)
	for _, option := range options {
		key, value, found := strings.Cut(option, "=")
		if !found {
			return fmt.Errorf("etcd setting %q: want KEY=VALUE", option)
		}
		if isReserved(key) {
			return fmt.Errorf("etcd setting %q is set by Quorate and cannot be changed; remove it", key)
		}
		if set.Lookup(key) == nil {
			return fmt.Errorf("etcd %s has no setting %q; check its spelling in extraConfig, or remove it", etcdline.BinaryVersion(), key)
		}
		if err := set.Set(key, value); err != nil {
			return fmt.Errorf("etcd setting %s=%q: %w", key, value, err)
		}
	}
	if err := etcdline.FinishFlags(c, set); err != nil {
		return err
	}
	copyUnboundFlags(c, set)
	return validateStartupSettings(c)
}

func isReserved(key string) bool {
	return slices.ContainsFunc(reservedSettings, func(pattern string) bool {
		match, _ := path.Match(pattern, key)
		return match
	})
}

// copyUnboundFlags copies the values of the flags that AddFlags does not bind to a field.
func copyUnboundFlags(c *embed.Config, set *flag.FlagSet) {
	c.CORS = flags.UniqueURLsMapFromFlag(set, "cors")
	c.HostWhitelist = flags.UniqueStringsMapFromFlag(set, "host-whitelist")
	c.CipherSuites = flags.StringsFromFlag(set, "cipher-suites")
	c.MaxConcurrentStreams = flags.Uint32FromFlag(set, "max-concurrent-streams")
}

// validateStartupSettings checks the settings that package embed checks only at startup, or on which it panics.
func validateStartupSettings(c *embed.Config) error {
	if _, err := zapcore.ParseLevel(c.LogLevel); err != nil {
		return fmt.Errorf("etcd setting log-level: %w", err)
	}
	retention := c.AutoCompactionRetention
	if n, err := strconv.Atoi(retention); err == nil && n >= 0 {
		return nil
	}
	if d, err := time.ParseDuration(retention); err != nil || d < 0 {
		return fmt.Errorf("etcd setting auto-compaction-retention=%q: want a number or a duration such as 8h", retention)
	}
	return nil
}
