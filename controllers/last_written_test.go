//go:build envtest

package controllers

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/quorate/quorate/api/v1alpha1"
)

// TestWriteCacheExpires verifies that a written object takes precedence over the informer cache only for maxCacheLag.
// After a restore of the API server, the written object is outdated although its resourceVersion is higher.
func TestWriteCacheExpires(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		clusterWithVersion := func(version string) *v1alpha1.EtcdCluster {
			return &v1alpha1.EtcdCluster{Name: "demo", UID: "u", ResourceVersion: version}
		}
		var lastWritten writeCache
		lastWritten.store(clusterWithVersion("900000"))
		if got := lastWritten.newestVersion(clusterWithVersion("500123")).ResourceVersion; got != "900000" {
			t.Errorf("right after the write, got version %s, want the written one", got)
		}
		time.Sleep(maxCacheLag)
		if got := lastWritten.newestVersion(clusterWithVersion("500123")).ResourceVersion; got != "500123" {
			t.Errorf("after maxCacheLag, got version %s, want the cached one", got)
		}
	})
}
