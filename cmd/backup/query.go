package main

import (
	"cmp"
	"context"
	"errors"
	"net"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/job"
	"github.com/quorate/quorate/internal/backup/query/queryserver"
	"github.com/quorate/quorate/internal/backup/transfer"
)

// listen opens the port for kubectl quorate. It is on the loopback interface, because connections to it are not encrypted.
func (o *operation) listen() (net.Listener, error) {
	return net.Listen("tcp", cmp.Or(o.Listen, "127.0.0.1:"+transfer.Port))
}

// query answers the queries of kubectl quorate about one store.
func (o *operation) query(ctx context.Context, st job.Store) error {
	listener, err := o.listen()
	if err != nil {
		return err
	}
	server := queryserver.Server{
		NewReader: func(s backupformat.Selection) (job.Reader, error) { return o.newReader(st, s) },
		Store:     st, TokenHash: o.Query.TokenHash, IdleTimeout: transfer.IdleTimeout,
	}
	if err := server.Serve(ctx, listener); !errors.Is(ctx.Err(), context.Canceled) { // The plugin deletes the Job when it is done.
		return err
	}
	return nil
}

// relay connects kubectl quorate to the etcd that it imports.
func (o *operation) relay(ctx context.Context) error {
	listener, err := o.listen()
	if err != nil {
		return err
	}
	return transfer.Relay(ctx, listener, o.Relay.TokenHash, o.Relay.Addresses)
}
