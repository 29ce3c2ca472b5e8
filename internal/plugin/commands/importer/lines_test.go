//go:build lines

package importer

import (
	"testing"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/plugintest"
	"github.com/quorate/quorate/test/realetcd"
)

// TestLinesImport34 fences a real etcd 3.4 with passwords. It accepts writes under the fence once another alarm was cleared.
func TestLinesImport34(t *testing.T) {
	etcd, _ := realetcd.StartCluster34(t, "a", "b", "c")
	f := newFixtureFor(t, clientv3.Config{Endpoints: etcd.Endpoints(), Logger: zap.NewNop()})
	f.enableAuth()
	plugintest.RequireExitCode(t, f.run(importExternal), exit.Usage, "Set spec.version to a release of 3.5")
	f.whenFenced(func(*v1alpha1.EtcdCluster) {
		f.onStatus = nil
		f.setAlarm(etcdserverpb.AlarmRequest_ACTIVATE, etcdserverpb.AlarmType_NOSPACE, 7)
		f.setAlarm(etcdserverpb.AlarmRequest_DEACTIVATE, etcdserverpb.AlarmType_NOSPACE, 7)
		f.requireWritable(true)
	})
	plugintest.RequireExitCode(t, f.run(importStatefulSet), exit.Failed, "the copy may be incomplete")
	f.requireRestored()
	f.must(f.run(importStatefulSet))
	if spec := f.requireOpen().Spec; spec.Version != "3.5" || spec.TLS.Plaintext != v1alpha1.PlaintextWithPassword {
		t.Errorf("the target has the spec %+v", spec)
	}
}
