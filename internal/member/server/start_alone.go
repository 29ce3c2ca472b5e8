package server

import (
	"context"
	"errors"
	"fmt"
	"time"

	"go.etcd.io/etcd/server/v3/embed"
	"go.uber.org/zap"
)

// StartAlone starts an etcd that serves nobody, and waits until it would.
func StartAlone(ctx context.Context, config *embed.Config, patience time.Duration, log *zap.Logger) (*embed.Etcd, error) {
	config.TickMs, config.ElectionMs = 10, 100 // there is nobody to be patient with
	config.ListenClientUrls = nil
	config.ZapLoggerBuilder = embed.NewZapLoggerBuilder(log)
	etcdFlags.RLock()
	defer etcdFlags.RUnlock()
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
	case <-time.After(patience):
		err = fmt.Errorf("etcd did not serve within %s", patience)
	case <-ctx.Done():
		err = ctx.Err()
	}
	e.Server.HardStop()
	e.Close()
	return nil, err
}
