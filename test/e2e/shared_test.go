//go:build e2e

package e2e

import (
	"context"
	"os"
	"sync"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/rand"
)

// sharedFixture tracks a three-member cluster that is shared by tests that do not reconfigure or disrupt it.
var sharedFixture struct {
	once sync.Once
	ns   string
	err  error
}

// sharedCluster returns the shared cluster once it is ready. The first caller creates it.
func sharedCluster(t *testing.T) *cluster {
	t.Helper()
	sharedFixture.once.Do(func() {
		sharedFixture.ns = "e2e-shared-" + rand.String(4)
		ctx, cancel := context.WithTimeout(context.Background(), shortTimeout)
		defer cancel()
		if sharedFixture.err = createNamespace(ctx, sharedFixture.ns); sharedFixture.err != nil {
			return
		}
		o := newEtcdCluster("demo", 3)
		o.Namespace = sharedFixture.ns
		sharedFixture.err = testEnv.Create(ctx, o)
	})
	if sharedFixture.err != nil {
		t.Fatalf("create the shared cluster: %v", sharedFixture.err)
	}
	t.Cleanup(func() {
		if t.Failed() {
			dumpNamespace(t, sharedFixture.ns)
		}
	})
	c := &cluster{&namespace{t, sharedFixture.ns}, "demo"}
	c.waitForReady()
	return c
}

// deleteSharedCluster deletes the shared cluster's namespace after the last test.
func deleteSharedCluster() {
	if sharedFixture.ns == "" || os.Getenv("E2E_KEEP") != "" {
		return
	}
	ns := &corev1.Namespace{Name: sharedFixture.ns}
	ctx, cancel := context.WithTimeout(context.Background(), shortTimeout)
	defer cancel()
	_ = testEnv.Delete(ctx, ns)
}
