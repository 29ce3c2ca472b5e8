package catalog

import (
	"cmp"
	"context"
	"path"
	"time"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/session"
	"github.com/quorate/quorate/internal/plugin/storejob"
)

// options holds the argument and the flags of the command.
type options struct {
	cluster, image string
	format         output.Format
	store          string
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

The default store is the one that the cluster's bootstrap reads or, for a copy, its own. The command names the cluster's
other stores. The list marks the backup that a recovery would take. With -o wide, it shows each name as NAME.UID.
With an archive, a second table shows the periods in which --at and --revision can name any moment.`,
		Example: `  kubectl quorate backups demo
  kubectl quorate backups -f production.yaml
  kubectl quorate backups --store production -A -o wide`,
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
	storejob.AddStoreFlag(cmd, sess, &o.store)
	flags.StringArrayVarP(&o.files, "filename", "f", nil, "manifests to take the store and the Job's settings from, or - for stdin; they are not applied")
	flags.BoolVarP(&o.all, "all-namespaces", "A", false, "list the whole store, with the backups of all namespaces and clusters")
	flags.StringVar(&o.image, "image", "", "image of the Job; defaults to the operator's backup image")
	o.format.AddWideFlag(cmd)
	flags.DurationVar(&o.timeout, "timeout", storejob.ListTimeout, "how long to wait for the Job")
	return cmd
}

func loadInventory(ctx context.Context, sess *session.Session, files []string) (*storejob.Inventory, error) {
	if len(files) > 0 {
		return storejob.ReadInventory(ctx, sess, files)
	}
	return storejob.LoadInventory(ctx, sess)
}

func run(ctx context.Context, sess *session.Session, o options) error {
	if o.timeout < time.Second {
		return exit.UsageErrorf("--timeout must be at least 1s")
	}
	inv, err := loadInventory(ctx, sess, o.files)
	if err != nil {
		return err
	}
	source := o.cluster
	if source == "" && len(inv.Clusters) == 1 {
		source = inv.Clusters[0].Name
	}
	store, err := inv.StoreToRead(source, o.store)
	if err != nil {
		return err
	}
	defer inv.PrintOtherStores(sess, source, store.Name)
	c := cmp.Or(inv.Cluster(source), &v1alpha1.EtcdCluster{Namespace: sess.Namespace, Name: source})
	l := listing{store: store, dirs: inv.Directories(o.cluster, store), timeline: c.Status.ClusterID, deletionTimes: listDeletionTimes(inv, store)}
	if o.all {
		l.dirs = []string{""}
	}
	var selection backupformat.Selection
	if inv.BootstrapReads(source, store) {
		selection, l.selector = backuppod.SelectForBootstrap(c), "A recovery of "+source
	} else if source != "" {
		selection, l.selector = backuppod.Select(c, v1alpha1.BackupSelector{}), "No bootstrap of "+source+" reads this store. A recovery from it"
		selection.NewCluster = path.Clean(selection.Dir())
	}
	jobs := &storejob.Jobs{Session: sess, Image: o.image}
	defer jobs.Close()
	if l.Catalog, err = jobs.List(ctx, inv.Settings(source, store), l.dirs, selection, o.timeout); err != nil {
		return err
	}
	l.Recovery.Problem = describeProblemFor(c, l.Recovery)
	if findsNothing := l.Recovery.Backup == "" && l.Recovery.Problem == ""; findsNothing && inv.BootstrapReads(source, store) {
		if l.withoutBackup, err = predictWithoutBackup(ctx, jobs, inv.Settings(source, store), c, o.timeout); err != nil {
			return err
		}
	}
	if inv.BootstrapReads(source, store) && len(o.files) > 0 {
		l.retainedPVCs = describeRetainedPVCs(ctx, sess, c)
	}
	return l.print(sess, o.format, time.Now())
}
