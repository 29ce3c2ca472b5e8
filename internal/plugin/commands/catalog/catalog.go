package catalog

import (
	"context"
	"fmt"
	"io"
	"path"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/util/duration"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/session"
)

// options holds the argument and the flags of the command.
type options struct {
	cluster, image string
	format         output.Format
	store          v1alpha1.BackupStore
	files          []string
	all            bool
	timeout        time.Duration
}

// NewCommand returns the command `kubectl quorate backups`.
func NewCommand(sess *session.Session) *cobra.Command {
	var o options
	cmd := &cobra.Command{
		Use:   "backups [NAME]",
		Short: "List the backups in a store",
		Long: `List the backups in a store, including those without an EtcdBackup. A temporary Job reads the store with the settings
of the cluster's backup Jobs. If the cluster no longer exists, name the store with --store, or pass your manifests with -f.
The list shows what the store contains: only a restore checks signatures and data.`,
		Example: `  kubectl quorate backups demo
  kubectl quorate backups -f production.yaml
  kubectl quorate backups --store s3://my-bucket/etcd --secret s3-credentials -A`,
		Args:              session.MaxArgs(1),
		ValidArgsFunction: sess.CompleteWith(sess.ClusterNames),
		RunE: sess.RunE(func(ctx context.Context, args []string) (err error) {
			if len(args) > 0 {
				if o.cluster, err = session.Clusters.ParseName(args[0]); err != nil {
					return err
				}
			}
			return run(ctx, sess, o)
		}),
	}
	flags := cmd.Flags()
	flags.StringVar(&o.store.URL, "store", "", "s3://BUCKET/PREFIX, gs://..., azblob://... or volume://CLAIM/PREFIX; defaults to the cluster's store")
	flags.StringVar(&o.store.SecretName, "secret", "", "Secret with the credentials for --store")
	flags.StringVar(&o.store.Region, "region", "", "region of the S3 bucket in --store")
	flags.StringArrayVarP(&o.files, "filename", "f", nil, "manifests to take the store and the Job's settings from, or - for stdin; they are not applied")
	flags.BoolVarP(&o.all, "all-namespaces", "A", false, "list the whole store, with the backups of all namespaces and clusters")
	flags.StringVar(&o.image, "image", "", "image of the Job; defaults to the operator's backup image")
	o.format.AddFlag(cmd)
	flags.DurationVar(&o.timeout, "timeout", 5*time.Minute, "how long to wait for the Job")
	return cmd
}

func run(ctx context.Context, sess *session.Session, o options) error {
	switch {
	case o.store.URL == "" && o.store != v1alpha1.BackupStore{}:
		return exit.UsageErrorf("--secret and --region require --store")
	case o.timeout < time.Second:
		return exit.UsageErrorf("--timeout must be at least 1s")
	}
	src, err := findSource(ctx, sess, o)
	if err != nil {
		return err
	}
	dir := path.Join(sess.Namespace, o.cluster) + "/"
	if o.all {
		dir = ""
	}
	progress := *sess
	progress.Out = sess.ErrOut // Only the list goes to stdout.
	fmt.Fprintf(sess.ErrOut, "Reading %s with a temporary Job.\n", src.Store.URL)
	entries, err := runJob(ctx, &progress, buildJob(sess.Namespace, src, dir, o.timeout), o.timeout)
	switch {
	case err != nil:
		return err
	case o.format.IsStructured():
		return o.format.Print(sess.Out, entries)
	case len(entries) > 0:
		return printTable(sess.Out, entries, src.timeline, time.Now())
	case o.all:
		fmt.Fprintln(sess.ErrOut, "The store has no backups.")
	default:
		fmt.Fprintf(sess.ErrOut, "The store has no backups under %s. Add -A to list all of it.\n", dir)
	}
	return nil
}

// printTable prints one line for each backup, and marks the current timeline.
func printTable(out io.Writer, entries []backupformat.CatalogEntry, currentTimeline string, now time.Time) error {
	w := tabwriter.NewWriter(out, 0, 0, 3, ' ', 0)
	fmt.Fprintln(w, "CLUSTER\tBACKUP\tTIME\tAGE\tREVISION\tSIZE\tTIMELINE")
	for _, e := range entries {
		fmt.Fprintf(w, "%s\t%s\t", path.Dir(e.Name), backupformat.OwnerName(e.Name))
		if e.Problem != "" {
			fmt.Fprintf(w, "-\t-\t-\t-\tunreadable: %s\n", e.Problem)
			continue
		}
		timeline := e.Timeline.String()
		if timeline == currentTimeline {
			timeline += " (current)"
		}
		at := e.CreatedAt.Add(time.Second - 1).UTC().Format(time.RFC3339) // Rounded up, so that it selects this backup in a restore.
		fmt.Fprintf(w, "%s\t%s\t%d\t%s\t%s\n", at, duration.HumanDuration(now.Sub(e.CreatedAt)), e.Revision, output.FormatBytes(e.Size), timeline)
	}
	return w.Flush()
}
