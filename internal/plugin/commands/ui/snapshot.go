package ui

import (
	"context"
	"fmt"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/internal/explorer"
	"github.com/quorate/quorate/internal/explorer/snapshot"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/keysource"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/session"
	"github.com/quorate/quorate/internal/plugin/storejob"
)

// snapshotTargetID is not a valid name for an EtcdCluster.
const snapshotTargetID = "_snapshot"

func (o *uiOptions) addSnapshotFlags(cmd *cobra.Command, sess *session.Session) {
	cmd.Flags().StringVar(&o.snapshot, "snapshot", "", "etcd snapshot file to browse; add NAME or --endpoints to compare it with a cluster")
	cmd.Flags().StringVar(&o.backup.Backup, "backup", "", "backup to browse, and to compare with its cluster")
	o.backup.AddFlags(cmd, sess)
	_ = cmd.RegisterFlagCompletionFunc("backup", sess.CompleteWith(func(ctx context.Context, _ []string) ([]string, error) {
		return storejob.BackupNames(ctx, sess)
	}))
}

// serveSnapshot serves --snapshot or --backup, together with the cluster to compare it with, if any.
func serveSnapshot(ctx context.Context, sess *session.Session, args []string, options uiOptions) error {
	if options.controlPlane || options.snapshot != "" && options.backup.Backup != "" {
		return exit.UsageErrorf("specify only one of --snapshot, --backup and --control-plane")
	}
	if len(args) > 0 || options.backup.Backup != "" {
		if err := sess.LoadConfig(); err != nil {
			return err
		}
	}
	clusters, err := resolveComparedCluster(ctx, sess, args, options)
	if err != nil {
		return err
	}
	if options.backup.Backup != "" {
		return serveBackup(ctx, sess, options, clusters)
	}
	fmt.Fprintf(sess.ErrOut, "Reading %s.\n", options.snapshot)
	file, err := snapshot.Open(ctx, options.snapshot)
	if err != nil {
		return fmt.Errorf("%w. Nothing was written", err)
	}
	defer file.Close()
	return serveExplorer(ctx, sess, options, prependSnapshot(file, filepath.Base(options.snapshot), clusters)...)
}

// resolveComparedCluster returns the target that the command line names, or none.
func resolveComparedCluster(ctx context.Context, sess *session.Session, args []string, options uiOptions) ([]explorer.ResolvedTarget, error) {
	switch {
	case options.etcd.HasEndpoints():
		target, err := options.etcd.ResolveEndpoints(ctx, sess)
		return []explorer.ResolvedTarget{target}, err
	case len(args) > 0:
		return options.etcd.ResolveClusters(ctx, sess, args)
	}
	return nil, nil
}

func serveBackup(ctx context.Context, sess *session.Session, options uiOptions, clusters []explorer.ResolvedTarget) error {
	backup, err := options.backup.Resolve(ctx, options.jobs, "") // NAME is only the cluster to compare with.
	if err != nil {
		return err
	}
	if c := backup.Cluster; c != nil && len(clusters) == 0 {
		if clusters, err = options.etcd.ResolveClusters(ctx, sess, []string{c.Name}); err != nil { // The cluster may be the reason to open a backup.
			sess.PrintLinef(sess.ErrOut, "Warning: the backup cannot be compared with %s now: %s", c.Name, output.FormatError(err))
		}
	}
	return serveSelected(ctx, sess, options, backup, clusters)
}

func serveSelected(ctx context.Context, sess *session.Session, options uiOptions, selected *storejob.Selected, clusters []explorer.ResolvedTarget) error {
	state, err := keysource.DownloadState(ctx, selected)
	if err != nil {
		return err
	}
	defer state.Close()
	targets := prependSnapshot(state.File, selected.ShortName(), clusters)
	t := &targets[0]
	t.Snapshot.TakenAt, t.Snapshot.NewerBackup = selected.CreatedAt, selected.Newer
	if p := selected.Point; p != nil {
		t.Title, t.Snapshot.TakenAt = fmt.Sprintf("%s at %s", selected.Name.ClusterPath(), options.moment), p.Time
		t.ReadOnly = fmt.Sprintf("These are the keys as of %s, from the archive. They cannot be changed.", options.moment)
	} else if !options.moment.IsZero() {
		t.ReadOnly = fmt.Sprintf("There is no archive, so this is only the newest backup until %s. It lacks all writes after it was taken.", options.moment)
	}
	return serveExplorer(ctx, sess, options, targets...)
}

func prependSnapshot(file *snapshot.File, title string, clusters []explorer.ResolvedTarget) []explorer.ResolvedTarget {
	target := explorer.Target{
		ID: snapshotTargetID, Title: title, CanReveal: true, ReadOnly: "This is a snapshot. The explorer never changes it.",
		Snapshot: &explorer.Snapshot{Revision: file.Revision, Keys: file.Keys, Size: file.Size, Verified: file.Verified, MemberIDs: file.MemberIDs},
	}
	if len(clusters) > 0 {
		target.Snapshot.Cluster = clusters[0].ID
	}
	return append([]explorer.ResolvedTarget{{Target: target, Connect: file.Connect}}, clusters...)
}
