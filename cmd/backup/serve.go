package main

import (
	"context"
	"net"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/job"
	"github.com/quorate/quorate/internal/backup/store"
	"github.com/quorate/quorate/internal/backup/stream"
	"github.com/quorate/quorate/internal/backup/transfer"
)

// runServe sends the plain snapshot of one backup or past moment to kubectl quorate, once.
func runServe(ctx context.Context, o *options, result *backupformat.Result) error {
	listener, err := net.Listen("tcp", o.listenAddress)
	if err != nil {
		return err
	}
	conn, err := transfer.Accept(ctx, listener, o.tokenHash)
	if err != nil {
		return err
	}
	defer conn.Close()
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	return o.readBackup(ctx, result, func(st *store.Store, identities stream.Identities) (job.FetchResult, error) {
		stopKeepAlive := transfer.KeepAlive(conn, cancel)
		src, fetched, err := job.Open(ctx, st, o.selector, identities)
		stopKeepAlive()
		if err != nil {
			return fetched, err
		}
		defer src.Close()
		return fetched, transfer.Send(conn, fetched.Plain, src)
	})
}
