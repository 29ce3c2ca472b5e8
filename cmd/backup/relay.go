package main

import (
	"context"
	"flag"
	"net"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/transfer"
)

func (o *options) bindRelayFlags(flags *flag.FlagSet) {
	o.bindListenFlags(flags, &o.tokenHash)
	flags.Func("address", "HOST:PORT to which the plugin may connect; can be repeated", func(s string) error {
		o.endpoints = append(o.endpoints, s)
		return nil
	})
}

// runRelay connects kubectl quorate to the etcd that it imports.
func runRelay(ctx context.Context, o *options, _ *backupformat.Result) error {
	listener, err := net.Listen("tcp", o.listenAddress)
	if err != nil {
		return err
	}
	return transfer.Relay(ctx, listener, o.tokenHash, o.endpoints)
}
