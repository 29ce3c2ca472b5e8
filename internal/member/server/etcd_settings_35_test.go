//go:build etcd35

package server

import (
	"strings"
	"testing"
	"time"

	"go.etcd.io/etcd/server/v3/embed"
)

// TestSettingsOf35 verifies that the flags which etcd 3.5 defines only in its main package reach embed.Config.
func TestSettingsOf35(t *testing.T) {
	t.Parallel()
	c := embed.NewConfig()
	must(t, applySettings(c, []string{
		"experimental-corrupt-check-time=4h", "experimental-initial-corrupt-check=true",
		"experimental-snapshot-catchup-entries=77", "experimental-compaction-batch-limit=500", "auth-token-ttl=60",
		"experimental-bootstrap-defrag-threshold-megabytes=9", "backend-batch-interval=20ms", "log-level=warn",
		"socket-reuse-address=true", "max-txn-ops=200", "grpc-keepalive-interval=1h", "raft-read-timeout=6s",
	}))
	if c.ExperimentalCorruptCheckTime != 4*time.Hour || !c.ExperimentalInitialCorruptCheck || c.SnapshotCatchUpEntries != 77 ||
		c.ExperimentalCompactionBatchLimit != 500 || c.AuthTokenTTL != 60 || c.ExperimentalBootstrapDefragThresholdMegabytes != 9 ||
		c.BackendBatchInterval != 20*time.Millisecond || c.LogLevel != "warn" || !c.SocketOpts.ReuseAddress ||
		c.MaxTxnOps != 200 || c.GRPCKeepAliveInterval != time.Hour {
		t.Errorf("got %+v", c)
	}
	withRetention := embed.NewConfig()
	must(t, applySettings(withRetention, []string{"auto-compaction-retention=8h"}))
	if withRetention.AutoCompactionMode != embed.CompactorModePeriodic {
		t.Errorf("a retention without a mode: %q", withRetention.AutoCompactionMode)
	}
	for option, wantMessage := range map[string]string{
		"feature-gates=InitialCorruptCheck=true": "no setting", // since 3.6
		"corrupt-check-time=4h":                  "no setting",
		"experimental-snapshot-catch-up-entries": "want KEY=VALUE",
		"enable-v2=true":                         "set by Quorate", // 3.6 does not start on data of the v2 API
		"experimental-enable-v2v3=/x":            "set by Quorate",
		"v2-deprecation=not-yet":                 "set by Quorate",
	} {
		if err := applySettings(embed.NewConfig(), []string{option}); err == nil || !strings.Contains(err.Error(), wantMessage) {
			t.Errorf("%s: %v", option, err)
		}
	}
}
