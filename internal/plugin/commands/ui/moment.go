package ui

import (
	"cmp"
	"context"
	"fmt"

	"github.com/quorate/quorate/internal/explorer"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/keysource"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/session"
	"github.com/quorate/quorate/internal/plugin/storejob"
)

// serveMoment serves `ui --at` and `ui --revision`.
func serveMoment(ctx context.Context, sess *session.Session, args []string, options uiOptions) error {
	if options.controlPlane || options.snapshot != "" || options.backup.Backup != "" {
		return exit.UsageErrorf("--at and --revision cannot be combined with --control-plane, --snapshot or --backup. Choose a revision in the explorer's History")
	}
	if options.backup != (storejob.Request{}) {
		return serveStoredMoment(ctx, sess, args, options, true)
	}
	source, err := keysource.PastOptions{Etcd: options.etcd, Moment: options.moment}.Connect(ctx, sess, args)
	if err != nil && len(args) > 0 && sess.Client != nil && ctx.Err() == nil { // The cluster may be the reason to look at its past.
		sess.PrintLinef(sess.ErrOut, "Warning: the past cannot be compared with %s now: %s", args[0], output.FormatError(err))
		return serveStoredMoment(ctx, sess, args, options, false)
	}
	if err != nil {
		return err
	}
	defer source.Close()
	moment, err := source.ResolveMoment(ctx, options.moment, false)
	if err != nil {
		return err
	}
	if moment.Backup != nil {
		return serveSelected(ctx, sess, options, moment.Backup, []explorer.ResolvedTarget{source.Target})
	}
	_, origin, err := source.OpenMoment(ctx, moment)
	if err != nil {
		return err
	}
	fmt.Fprintf(sess.ErrOut, "Showing revision %d from %s.\n", moment.Revision, origin)
	options.startRevision = moment.Revision
	return serveExplorer(ctx, sess, options, source.Target)
}

// serveStoredMoment selects the moment as a restore does, which needs no running cluster.
func serveStoredMoment(ctx context.Context, sess *session.Session, args []string, options uiOptions, compare bool) error {
	if len(args) == 0 && options.backup.From == "" {
		return exit.UsageErrorf("a moment in a store needs the name of a cluster, or --from")
	}
	if err := sess.LoadConfig(); err != nil {
		return err
	}
	request := options.backup
	request.Moment, request.KeepHistory, request.Image = options.moment, storejob.ExplorerHistory, options.etcd.Image
	selected, err := request.Resolve(ctx, sess, cmp.Or(args...))
	if err != nil {
		return err
	}
	var clusters []explorer.ResolvedTarget
	if compare {
		if clusters, err = resolveComparedCluster(ctx, sess, args, options); err != nil {
			sess.PrintLinef(sess.ErrOut, "Warning: the past cannot be compared with the cluster now: %s", output.FormatError(err))
		}
	}
	return serveSelected(ctx, sess, options, selected, clusters)
}
