package ui

import (
	"context"
	"fmt"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/internal/explorer"
	"github.com/quorate/quorate/internal/explorer/snapshot"
	"github.com/quorate/quorate/internal/plugin/exit"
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
	case len(options.external.endpoints) > 0:
		target, err := resolveExternalTarget(ctx, sess, options)
		return []explorer.ResolvedTarget{target}, err
	case len(args) > 0:
		return resolveClusterTargets(ctx, sess, args, options)
	}
	return nil, nil
}

func serveBackup(ctx context.Context, sess *session.Session, options uiOptions, clusters []explorer.ResolvedTarget) error {
	options.backup.Image = options.image
	backup, err := options.backup.Resolve(ctx, sess, "") // NAME is only the cluster to compare with.
	if err != nil {
		return err
	}
	if c := backup.Cluster; c != nil && len(clusters) == 0 {
		if clusters, err = resolveClusterTargets(ctx, sess, []string{c.Name}, options); err != nil { // The cluster may be the reason to open a backup.
			sess.PrintLinef(sess.ErrOut, "Warning: the backup cannot be compared with %s now: %s", c.Name, output.FormatError(err))
		}
	}
	path, err := storejob.PrepareDownload(sess, backup).SaveTemporary(ctx, "", "quorate-backup-")
	if err != nil {
		return err
	}
	defer os.Remove(path)
	file, err := snapshot.Open(ctx, path)
	if err != nil {
		return err
	}
	defer file.Close()
	_ = os.Remove(path) // Except on Windows, this succeeds, and a killed process leaves no copy.
	targets := prependSnapshot(file, backup.ShortName(), clusters)
	targets[0].Snapshot.TakenAt, targets[0].Snapshot.NewerBackup = backup.CreatedAt, backup.Newer
	return serveExplorer(ctx, sess, options, targets...)
}

func prependSnapshot(file *snapshot.File, title string, clusters []explorer.ResolvedTarget) []explorer.ResolvedTarget {
	target := explorer.Target{
		ID: snapshotTargetID, Title: title, CanReveal: true, ReadOnly: "This is a snapshot. The explorer never changes it.",
		Snapshot: &explorer.Snapshot{Revision: file.Revision, Keys: file.Keys, Size: file.Size, Verified: file.Verified},
	}
	if len(clusters) > 0 {
		target.Snapshot.Cluster = clusters[0].ID
	}
	return append([]explorer.ResolvedTarget{{Target: target, Connect: file.Connect}}, clusters...)
}
