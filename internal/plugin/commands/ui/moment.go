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
	request, isNamed := options.backup, len(args) > 0 || options.backup.From != ""
	var clusters []explorer.ResolvedTarget
	if len(args) > 0 || request.From == "" || options.etcd.HasEndpoints() {
		switch source, err := (keysource.PastOptions{Etcd: options.etcd, Moment: options.moment}).Connect(ctx, sess, args); {
		case err == nil:
			defer source.Close()
			if options.jobs, clusters = source.Jobs, append(clusters, source.Target); request == (storejob.Request{}) {
				return serveLiveMoment(ctx, source, options)
			}
		case !isNamed || ctx.Err() != nil:
			return err
		default: // The cluster may be the reason to look at its past.
			sess.PrintLinef(sess.ErrOut, "Warning: the past cannot be compared with the cluster now: %s", output.FormatError(err))
		}
	}
	if !isNamed {
		return exit.UsageErrorf("a moment in a store needs the name of a cluster, or --from")
	}
	if err := sess.LoadConfig(); err != nil {
		return err
	}
	request.Moment, request.KeepHistory = options.moment, storejob.ExplorerHistory
	selected, err := request.Resolve(ctx, options.jobs, cmp.Or(args...)) // This is the selection of a restore, which needs no running cluster.
	if err != nil {
		return err
	}
	return serveSelected(ctx, sess, options, selected, clusters)
}

// serveLiveMoment opens the cluster at the moment. A time without an archive stands for a backup.
func serveLiveMoment(ctx context.Context, source *keysource.Past, options uiOptions) error {
	moment, err := source.ResolveMoment(ctx, options.moment, false)
	if err != nil {
		return err
	}
	if moment.Backup != nil {
		return serveSelected(ctx, source.Session, options, moment.Backup, []explorer.ResolvedTarget{source.Target})
	}
	_, origin, err := source.OpenMoment(ctx, moment)
	if err != nil {
		return err
	}
	fmt.Fprintf(source.Session.ErrOut, "Showing revision %d from %s.\n", moment.Revision, origin)
	options.startRevision = moment.Revision
	return serveExplorer(ctx, source.Session, options, source.Target)
}
