//go:build !etcd35

package server

import (
	"testing"
	"time"

	"go.etcd.io/etcd/server/v3/embed"
	"go.etcd.io/etcd/server/v3/features"
)

func TestCompactionPace(t *testing.T) {
	t.Parallel()
	c, err := EmbedConfig(Config{Options: []string{"compaction-sleep-interval=7ms"}}.withDefaults())
	must(t, err)
	if c.CompactionBatchLimit != compactionBatchLimit || c.CompactionSleepInterval != 7*time.Millisecond {
		t.Errorf("batches of %d, each %s", c.CompactionBatchLimit, c.CompactionSleepInterval)
	}
}

// TestOnlySlowRequestsAreLogged verifies a default without which etcd 3.6 logs a warning for every request.
func TestOnlySlowRequestsAreLogged(t *testing.T) {
	t.Parallel()
	c, err := EmbedConfig(Config{Options: []string{"corrupt-check-time=4h"}}.withDefaults())
	must(t, err)
	if c.WarningUnaryRequestDuration != embed.DefaultWarningUnaryRequestDuration {
		t.Errorf("requests are logged above %s", c.WarningUnaryRequestDuration)
	}
}

func TestSettingsSince36(t *testing.T) {
	t.Parallel()
	c := embed.NewConfig()
	must(t, applySettings(c, []string{"corrupt-check-time=4h", "feature-gates=InitialCorruptCheck=true"}))
	if c.CorruptCheckTime != 4*time.Hour || !c.ServerFeatureGate.Enabled(features.InitialCorruptCheck) {
		t.Errorf("got %+v", c)
	}
}
