//go:build lines

package importer

import (
	"strings"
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
	plugintest.RequireExitCode(t, f.runImport(), exit.Usage, "Set spec.version to a release of 3.5")
	f.file = strings.Replace(f.file, "3.7", "3.5", 1)
	f.onFinalBackup = func(*v1alpha1.EtcdBackup) {
		f.setNoSpace(etcdserverpb.AlarmRequest_ACTIVATE)
		f.setNoSpace(etcdserverpb.AlarmRequest_DEACTIVATE)
		f.requireWritable(true)
	}
	plugintest.RequireExitCode(t, f.runImport(), exit.Failed, "may be missing writes")
	f.onFinalBackup = nil
	f.importAndUndo()
}
