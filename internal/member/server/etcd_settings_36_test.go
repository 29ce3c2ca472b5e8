//go:build etcd36

package server

import (
	"strings"
	"testing"
	"time"

	"go.etcd.io/etcd/server/v3/embed"
	"go.etcd.io/etcd/server/v3/features"
)

// TestSettingsOf36 verifies that etcd 3.6 still accepts the setting names of 3.5.
func TestSettingsOf36(t *testing.T) {
	t.Parallel()
	c := embed.NewConfig()
	must(t, applySettings(c, []string{"experimental-corrupt-check-time=4h", "experimental-initial-corrupt-check=true"}))
	if c.CorruptCheckTime != 4*time.Hour || !c.ServerFeatureGate.Enabled(features.InitialCorruptCheck) {
		t.Errorf("got %+v", c)
	}
	for _, conflicting := range [][]string{
		{"experimental-corrupt-check-time=4h", "corrupt-check-time=5h"},
		{"experimental-initial-corrupt-check=true", "feature-gates=InitialCorruptCheck=false"},
	} {
		if err := applySettings(embed.NewConfig(), conflicting); err == nil || !strings.Contains(err.Error(), "etcd setting") {
			t.Errorf("%q: %v", conflicting, err)
		}
	}
}
