package dbscan

import (
	"testing"

	"go.etcd.io/etcd/server/v3/embed"
	"go.uber.org/zap"
	"go.uber.org/zap/zaptest/observer"

	"github.com/quorate/quorate/internal/member/volume"
	"github.com/quorate/quorate/test/startrace"
)

func startScanner(t *testing.T) *Scanner {
	t.Helper()
	s, _ := startLoggedScanner(t)
	return s
}

// startLoggedScanner returns the scanner of a single etcd without ports, and the errors that they log. No scan runs in the background.
func startLoggedScanner(t *testing.T) (*Scanner, *observer.ObservedLogs) {
	t.Helper()
	core, logs := observer.New(zap.ErrorLevel)
	config := embed.NewConfig()
	config.Dir, config.ListenPeerUrls, config.ListenClientUrls = t.TempDir(), nil, nil
	config.TickMs, config.ElectionMs = 10, 50
	config.ZapLoggerBuilder = embed.NewZapLoggerBuilder(zap.New(core, startrace.Ignore()))
	e, err := embed.StartEtcd(config)
	must(t, err)
	t.Cleanup(e.Close)
	<-e.Server.ReadyNotify()
	s := New(e.Server, volume.Layout(config.Dir), func() bool { return true })
	t.Cleanup(s.Close)
	return s, logs
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
