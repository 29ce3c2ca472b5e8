//go:build envtest

package controllers

import (
	"testing"
	"testing/synctest"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

// What was written is newer than a cache that lags behind. After the API server was restored
// from a backup nothing that was written before is, though its number is higher.
func TestNewerForAWhile(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		at := func(version string) *v1alpha1.EtcdCluster {
			return &v1alpha1.EtcdCluster{ObjectMeta: metav1.ObjectMeta{Name: "demo", UID: "u", ResourceVersion: version}}
		}
		var l latest
		l.remember(at("900000"))
		if got := l.newer(at("500123")).ResourceVersion; got != "900000" {
			t.Errorf("a moment after the write it is decided on %s", got)
		}
		time.Sleep(lag)
		if got := l.newer(at("500123")).ResourceVersion; got != "500123" {
			t.Errorf("for ever it is decided on %s", got)
		}
	})
}
