// Package bareetcd runs a real etcd with one member. It has no ports and does not sync, so it starts in milliseconds.
package bareetcd

import (
	"errors"
	"testing"
	"time"

	"go.etcd.io/etcd/server/v3/embed"
	"go.etcd.io/etcd/server/v3/etcdserver/api/v3client"
	"go.uber.org/zap"
	"go.uber.org/zap/zapcore"
	"go.uber.org/zap/zaptest/observer"

	"github.com/quorate/quorate/test/startrace"
)

// Start returns a ready etcd on dir, and its log entries of level error or higher. The caller must close it.
func Start(t testing.TB, dir string) (*embed.Etcd, *observer.ObservedLogs) {
	t.Helper()
	config := embed.NewConfig()
	config.Dir, config.ListenPeerUrls, config.ListenClientUrls = dir, nil, nil
	config.TickMs, config.ElectionMs, config.UnsafeNoFsync, config.BcryptCost = 5, 25, true, 4
	config.ClientTLSInfo.ClientCertAuth = true

	observed, logs := observer.New(zap.ErrorLevel)
	printed := zap.NewExample(zap.IncreaseLevel(zap.DPanicLevel)).Core()
	config.ZapLoggerBuilder = embed.NewZapLoggerBuilder(zap.New(zapcore.NewTee(printed, observed), startrace.Ignore()))

	e, err := embed.StartEtcd(config)
	if err != nil {
		t.Fatal(err)
	}
	select {
	case <-e.Server.ReadyNotify():
	case <-time.After(time.Minute):
		e.Close()
		t.Fatal("etcd does not become ready")
	}
	for e.Server.ClusterVersion() == nil {
		time.Sleep(time.Millisecond)
	}
	return e, logs
}

// EnableAuth creates the user root, and turns authentication on.
func EnableAuth(t testing.TB, e *embed.Etcd) {
	t.Helper()
	c := v3client.New(e.Server)
	_, addErr := c.UserAdd(t.Context(), "root", "password")
	_, grantErr := c.UserGrantRole(t.Context(), "root", "root")
	_, enableErr := c.AuthEnable(t.Context())
	if err := errors.Join(addErr, grantErr, enableErr); err != nil {
		t.Fatal(err)
	}
}
