package etcdsettings

import (
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"time"
)

// Setting is an etcd flag that spec.etcd.extraConfig may set.
type Setting struct {
	// Name is the name of the flag, without ExperimentalPrefix.
	Name   string
	Lines  Lines
	Values Values
}

// Lines specifies which release lines of etcd have a flag.
type Lines int

// Only etcd 3.5 differs from the other lines.
const (
	AllLines         Lines = iota
	ExperimentalIn35       // has ExperimentalPrefix in 3.5
	Only35                 // has ExperimentalPrefix, and became a feature gate
	Since36
)

// ExperimentalPrefix starts the names of some flags in etcd 3.5.
const ExperimentalPrefix = "experimental-"

// Allowed lists all settings of spec.etcd.extraConfig. No number or duration may be negative: etcd panics or spins on several.
var Allowed = []Setting{
	{"auth-token-ttl", AllLines, integers(0, math.MaxInt32)},
	{"backend-batch-interval", AllLines, durationsFrom(time.Millisecond).orZero()},
	{"backend-batch-limit", AllLines, integers(0, math.MaxInt32)},
	{"backend-bbolt-freelist-type", AllLines, oneOf("array", "map")},
	{"bcrypt-cost", AllLines, integers(4, 16)}, // Each step doubles the CPU time of a login.
	{"bootstrap-defrag-threshold-megabytes", ExperimentalIn35, integers(0, math.MaxInt32)},
	{"compact-hash-check-enabled", Only35, booleans},
	{"compact-hash-check-time", ExperimentalIn35, durationsFrom(time.Second)},
	{"compaction-batch-limit", ExperimentalIn35, integers(0, math.MaxInt32)},
	{"compaction-sleep-interval", ExperimentalIn35, durations(0, time.Minute)}, // A compaction sleeps after each batch.
	{"corrupt-check-time", ExperimentalIn35, durationsFrom(time.Second).orZero()},
	{"cors", AllLines, anyText},
	{"distributed-tracing-address", ExperimentalIn35, anyText},
	{"distributed-tracing-instance-id", ExperimentalIn35, anyText},
	{"distributed-tracing-sampling-rate", ExperimentalIn35, integers(0, 1_000_000)},
	{"distributed-tracing-service-name", ExperimentalIn35, anyText},
	{"downgrade-check-time", ExperimentalIn35, durations(time.Second, time.Minute)}, // This check ends a downgrade.
	{"enable-distributed-tracing", ExperimentalIn35, booleans},
	{"enable-lease-checkpoint", Only35, booleans},
	{"enable-lease-checkpoint-persist", Only35, booleans},
	{"enable-pprof", AllLines, booleans},
	{"feature-gates", Since36, anyText},
	{"grpc-keepalive-interval", AllLines, durationsFrom(time.Second).orZero()}, // gRPC's own minimum
	{"grpc-keepalive-min-time", AllLines, durationsFrom(0)},
	{"grpc-keepalive-timeout", AllLines, durationsFrom(time.Second).orZero()},
	{"host-whitelist", AllLines, anyText},
	{"initial-corrupt-check", Only35, booleans},
	{"log-level", AllLines, oneOf("debug", "info", "warn", "error", "panic", "fatal")},
	{"max-concurrent-streams", AllLines, integers(16, math.MaxUint32).orZero()}, // Watches and leases keep their streams.
	{"max-snapshots", AllLines, integers(1, math.MaxInt32)},                     // With 0, old files are never deleted.
	{"max-txn-ops", AllLines, integers(1, math.MaxInt32)},
	{"max-wals", AllLines, integers(2, math.MaxInt32)}, // The agent purges the WAL, and needs two segments.
	{"metrics", AllLines, oneOf("basic", "extensive")},
	{"raft-read-timeout", AllLines, durations(5*time.Second, time.Minute)},  // etcd's main enforces this minimum; package embed does not.
	{"raft-write-timeout", AllLines, durations(5*time.Second, time.Minute)}, // Only these timeouts end a dead peer connection.
	{"snapshot-catchup-entries", ExperimentalIn35, integers(0, 1_000_000)},  // These entries stay in memory.
	{"socket-reuse-address", AllLines, booleans},
	{"stop-grpc-service-on-defrag", Only35, booleans},
	{"txn-mode-write-with-shared-buffer", Only35, booleans},
	{"warning-apply-duration", ExperimentalIn35, durationsFrom(0)},
	{"warning-unary-request-duration", Since36, durationsFrom(0)},
	{"watch-progress-notify-interval", ExperimentalIn35, durationsFrom(100 * time.Millisecond).orZero()}, // etcd's own minimum
}

// FieldByFlag maps the flags that the operator sets from a field of spec.etcd to that field, which has its own validation.
var FieldByFlag = map[string]string{
	"auto-compaction-mode":      "autoCompaction",
	"auto-compaction-retention": "autoCompaction",
	"election-timeout":          "electionTimeout",
	"heartbeat-interval":        "heartbeatInterval",
	"max-request-bytes":         "maxRequestBytes",
	"quota-backend-bytes":       "quotaBackend",
	"snapshot-count":            "snapshotCount",
}

// SecurityFieldByFlag maps the reserved flags for which the spec has a field outside spec.etcd to that field.
var SecurityFieldByFlag = map[string]string{
	"cipher-suites":    "spec.tls.cipherSuites",
	"client-cert-auth": "spec.tls.clientCertificates",
	"tls-min-version":  "spec.tls.minVersion",
}

// ReservedPrefixes start the names of the flags that Quorate sets itself, or whose defaults it relies on. They only
// choose the message: every flag that is not listed above is rejected.
var ReservedPrefixes = []string{
	// Identity and addresses.
	"name", "data-dir", "wal-dir", "config-file", "listen-", "advertise-", "socket-reuse-port", "enable-grpc-gateway", "proxy",
	// Membership and durability.
	"initial-advertise-", "initial-cluster", "initial-election-", "discovery", "force-", "unsafe-", "strict-reconfig-check", "pre-vote", "max-learners",
	// TLS and authentication.
	"auto-tls", "cert-", "cipher-suites", "client-", "key-", "peer-", "self-signed-", "tls-", "trusted-", "auth-token", "experimental-peer-",
	// Logging, locked memory and the v2 API.
	"logger", "log-format", "log-outputs", "log-rotation-", "enable-log-rotation", "memory-mlock", "experimental-memory-mlock",
	"v2-", "enable-v2", "experimental-enable-v2",
}

// NameIn returns the name of the flag in a release line such as "3.5", or "" if that line does not have it.
func (s Setting) NameIn(line string) string {
	switch is35 := line == "3.5"; {
	case is35 && s.Lines == Since36, !is35 && s.Lines == Only35:
		return ""
	case is35 && s.Lines != AllLines:
		return ExperimentalPrefix + s.Name
	default:
		return s.Name
	}
}

// ErrUnknown is returned for a flag that is neither allowed nor reserved.
var ErrUnknown = errors.New("unknown etcd setting")

// Check returns an error unless a member of the release line may start with this flag and value.
func Check(line, name, value string) error {
	i := slices.IndexFunc(Allowed, func(s Setting) bool { return name != "" && s.NameIn(line) == name })
	switch {
	case i >= 0 && !Allowed[i].Values.contains(value):
		return fmt.Errorf("etcd setting %s must be %s, not %q", name, Allowed[i].Values, value)
	case i >= 0, FieldByFlag[name] != "":
		return nil
	case slices.ContainsFunc(ReservedPrefixes, func(prefix string) bool { return strings.HasPrefix(name, prefix) }):
		return fmt.Errorf("etcd setting %q is set by Quorate and cannot be changed; remove it", name)
	default:
		return ErrUnknown
	}
}
