package server

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"go.etcd.io/etcd/server/v3/embed"
	"go.uber.org/zap"

	"github.com/quorate/quorate/internal/lib/etcdsettings"
)

// StartAlone starts a single-member etcd without a client port, and waits until it is ready. The timeout grows for a very large database.
func StartAlone(ctx context.Context, config *embed.Config, timeout time.Duration, log *zap.Logger) (*embed.Etcd, error) {
	if db, err := os.Stat(filepath.Join(config.Dir, "member", "snap", "db")); err == nil {
		timeout = etcdsettings.ScaleTimeout(timeout, db.Size())
	}
	config.TickMs, config.ElectionMs = 10, 100 // short timeouts are safe without peers
	config.ListenClientUrls = nil
	config.ZapLoggerBuilder = embed.NewZapLoggerBuilder(log)
	etcdFlagsMu.RLock()
	defer etcdFlagsMu.RUnlock()
	e, err := embed.StartEtcd(config)
	if err != nil {
		return nil, fmt.Errorf("start etcd: %w", err)
	}
	select {
	case <-e.Server.ReadyNotify():
		return e, nil
	case err = <-e.Err():
	case <-e.Server.StopNotify():
		err = errors.New("etcd stopped")
	case <-time.After(timeout):
		err = fmt.Errorf("etcd did not serve within %s", timeout)
	case <-ctx.Done():
		err = ctx.Err()
	}
	e.Server.HardStop()
	e.Close()
	return nil, err
}
