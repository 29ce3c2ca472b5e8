package main

import (
	"context"

	"github.com/quorate/quorate/internal/backup/job"
	"github.com/quorate/quorate/internal/backup/transfer"
)

// serve sends the plain snapshot of one backup or past moment to kubectl quorate, once.
func (o *operation) serve(ctx context.Context, reader job.Reader) error {
	listener, err := o.listen()
	if err != nil {
		return err
	}
	conn, err := transfer.Accept(ctx, listener, o.Serve.TokenHash)
	if err != nil {
		return err
	}
	defer conn.Close()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	stopKeepAlive := transfer.KeepAlive(conn, cancel)
	src, fetched, err := reader.Open(ctx, o.Selection)
	if stopKeepAlive(); err != nil {
		return err
	}
	defer src.Close()
	return o.recordFetched(reader.Store, fetched, transfer.Send(conn, fetched.Plain, src))
}
