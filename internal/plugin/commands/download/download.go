package download

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/session"
	"github.com/quorate/quorate/internal/plugin/storejob"
)

// NewCommand returns the command `kubectl quorate download`.
func NewCommand(sess *session.Session) *cobra.Command {
	var path string
	var request storejob.Request
	jobs := &storejob.Jobs{Session: sess}
	cmd := &cobra.Command{
		Use:   "download BACKUP|NAME",
		Short: "Download a backup or a past moment as a plain etcd snapshot",
		Long: `Download a backup as a plain etcd snapshot, for etcdutl or the explorer. BACKUP is any name that the backups command
lists: neither its EtcdBackup nor its cluster has to exist. A temporary Job reads and decrypts it. The file appears
only if it has the recorded SHA-256.

With --at or --revision, the argument is the NAME of a cluster, and the Job merges its archive up to that moment.`,
		Example: `  kubectl quorate download nightly-202611280300
  kubectl quorate download demo --at 10m
  kubectl quorate download nightly-202611280300 --store production --from prod/demo --to snapshot.db`,
		Args: session.MaxArgs(1),
		ValidArgsFunction: sess.CompleteWith(func(ctx context.Context, args []string) ([]string, error) {
			if !request.Moment.IsZero() {
				return sess.ClusterNames(ctx, args)
			}
			return storejob.BackupNames(ctx, sess)
		}),
		RunE: sess.RunE(func(ctx context.Context, args []string) error {
			defer jobs.Close()
			b, err := resolve(ctx, jobs, request, cmp.Or(args...))
			if err != nil {
				return err
			}
			return save(ctx, sess, b, cmp.Or(path, defaultFileName(b)))
		}),
	}
	cmd.Flags().StringVar(&path, "to", "", "file to create; defaults to BACKUP.db, or NAME-REVISION.db")
	cmd.Flags().StringVar(&jobs.Image, "image", "", "image of the Job; defaults to the operator's backup image")
	request.AddFlags(cmd, sess)
	request.Moment.AddFlags(cmd)
	return cmd
}

// resolve takes the argument for a cluster, which need not exist, if the request names a moment, and otherwise for a backup.
func resolve(ctx context.Context, jobs *storejob.Jobs, request storejob.Request, argument string) (*storejob.Selected, error) {
	if argument == "" {
		return nil, exit.UsageErrorf("specify a backup, or a cluster with --at or --revision. Run `kubectl quorate backups` to list them")
	}
	if request.Moment.IsZero() {
		request.Backup = argument
		return request.Resolve(ctx, jobs, "")
	}
	cluster, err := session.Clusters.ParseName(argument)
	if err != nil {
		return nil, err
	}
	return request.Resolve(ctx, jobs, cluster)
}

func defaultFileName(b *storejob.Selected) string {
	if b.Point == nil {
		return b.ShortName() + ".db"
	}
	return fmt.Sprintf("%s-%d.db", b.Name.Cluster(), b.Point.Revision)
}

func save(ctx context.Context, sess *session.Session, b *storejob.Selected, path string) error {
	if _, err := os.Lstat(path); err == nil {
		return fmt.Errorf("%s already exists, so nothing was downloaded. Name a new file with --to", path)
	}
	partial, err := b.SaveTemporary(ctx, filepath.Dir(path), filepath.Base(path)+".*.partial")
	if err != nil {
		return err
	}
	if _, err := os.Lstat(path); err == nil {
		return fmt.Errorf("%s was created during the download, and is unchanged. The verified snapshot is %s", path, partial)
	}
	if err := os.Rename(partial, path); err != nil {
		return fmt.Errorf("%w. The verified snapshot is %s", err, partial)
	}
	fmt.Fprintf(sess.Out, "Saved %s and verified its SHA-256. The file is not encrypted.\n", path)
	fmt.Fprintf(sess.Out, "To browse it: kubectl quorate ui %s\n", output.FormatFlag("--snapshot", path))
	return nil
}
