package main

import (
	"context"
	"errors"
	"flag"
	"net"
	"time"

	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/store"
	"github.com/quorate/quorate/internal/lib/etcd"
)

func (o *options) bindQueryFlags(flags *flag.FlagSet) {
	o.bindListenFlags(flags, &o.query.TokenHash)
	flags.DurationVar(&o.query.CatchUp, "catch-up", 0, "how long a query waits for writes that are not archived yet")
	flags.DurationVar(&o.query.IdleTimeout, "idle-timeout", 2*time.Minute, "time without a query after which the command ends")
	flags.Func("timeline-id", "ID of the current timeline; repeat it for those that this one supersedes", func(s string) error {
		var id etcd.ClusterID
		err := id.UnmarshalText([]byte(s))
		o.query.Timelines = append(o.query.Timelines, id)
		return err
	})
}

// runQuery answers the queries of kubectl quorate about the archive of one cluster.
func runQuery(ctx context.Context, o *options, result *backupformat.Result) (err error) {
	if o.query.Identities, err = o.loadReadKeys(); err != nil {
		return err
	}
	return o.withStore(ctx, result, func(st *store.Store) error {
		listener, err := net.Listen("tcp", o.listenAddress)
		if err != nil {
			return err
		}
		o.query.Store, o.query.Selector = st, o.selector
		if err := o.query.Serve(ctx, listener); !errors.Is(ctx.Err(), context.Canceled) { // The plugin deletes the Job when it is done.
			return err
		}
		return nil
	})
}
