package adopt

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/backup/backupformat"
	"github.com/quorate/quorate/internal/backup/storeref"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/session"
	"github.com/quorate/quorate/internal/plugin/storejob"
)

// options holds the flags of the command.
type options struct {
	confirmation     session.ConfirmOptions
	allowUnprotected bool
	image            string
	timeout          time.Duration
}

// NewCommand returns the command `kubectl quorate adopt-backups`.
func NewCommand(sess *session.Session) *cobra.Command {
	var o options
	cmd := &cobra.Command{
		Use:   "adopt-backups [NAME]",
		Short: "Let retention delete the backups from before a disaster",
		Long: `Put the scheduled backups of a cluster's ancestors under the retention of its schedules. Until then, they are never
deleted. The command shows which backups retention will delete, and asks. It then creates an EtcdBackup for each one.
If it is interrupted, run it again. For an etcd that Quorate does not run, NAME is external.SECRETNAME.`,
		Example: `  kubectl quorate adopt-backups demo --dry-run
  kubectl quorate adopt-backups demo`,
		Args:              session.MaxArgs(1),
		ValidArgsFunction: sess.CompleteWith(sess.ClusterNames),
		RunE:              sess.RunE(func(ctx context.Context, args []string) error { return run(ctx, sess, args, o) }),
	}
	flags := cmd.Flags()
	o.confirmation.AddFlags(flags)
	flags.BoolVar(&o.allowUnprotected, "allow-unprotected", false, "also adopt backups without the encryption or signature that the store requires")
	flags.StringVar(&o.image, "image", "", "image of the Job that lists the store; defaults to the operator's backup image")
	flags.DurationVar(&o.timeout, "timeout", storejob.ListTimeout, "how long to wait for each Job")
	return cmd
}

func run(ctx context.Context, sess *session.Session, args []string, o options) error {
	if o.timeout < time.Second {
		return exit.UsageErrorf("--timeout must be at least 1s")
	}
	c, err := sess.GetSource(ctx, args)
	if err != nil {
		return err
	}
	if t := c.Status.Timeline; !session.IsExternal(c.Name) && (t == nil || t.ID != c.Status.ClusterID) {
		return exit.Errorf(exit.Stalled, "%s has no timeline yet, so its ancestors are unknown. Wait until it is Ready: kubectl quorate status %[1]s --watch", c.Name)
	}
	plans, err := makePlans(ctx, sess, c, o)
	if err != nil {
		return err
	}
	var adopted, deleted int
	for _, p := range plans {
		adopted += len(p.adopted)
		deleted += p.print(sess.Out)
	}
	if adopted == 0 {
		fmt.Fprintf(sess.Out, "%s has no backup to adopt in the stores of its schedules.\n", c.Name)
		return nil
	}
	description := fmt.Sprintf("Backups to adopt: %d. Retention then deletes %d after a day, and more as new backups are made.\n"+
		"Continue only if the cluster that made them no longer needs them.", adopted, deleted)
	if proceed, err := sess.Confirm(ctx, o.confirmation, description); !proceed {
		return err
	}
	for _, p := range plans {
		if err := p.apply(ctx, sess, o.timeout); err != nil {
			return err
		}
	}
	return nil
}

// makePlans returns one plan for each schedule of the cluster. It lists each store once.
func makePlans(ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster, o options) (plans []*plan, _ error) {
	inv, err := storejob.LoadInventory(ctx, sess)
	if err != nil {
		return nil, err
	}
	catalogs, jobs := map[string]storejob.Catalog{}, &storejob.Jobs{Session: sess, Image: o.image, WithSummaries: true}
	defer jobs.Close()
	for _, s := range inv.Schedules {
		name := storeref.Name(s.Spec.StoreName, c)
		if s.Spec.SourceName() != c.Name || name == "" {
			continue
		}
		store, err := inv.StoreToWrite(c.Name, name)
		if err != nil {
			return nil, exit.Errorf(exit.Stalled, "EtcdBackupStore %s is missing or read-only, so EtcdBackupSchedule %s cannot delete backups. "+
				"Check it: kubectl describe etcdbackupstore %[1]s", name, s.Name)
		}
		if _, listed := catalogs[name]; !listed {
			settings := inv.Settings(c.Name, store)
			if catalogs[name], err = jobs.List(ctx, settings, []string{c.Namespace + "/" + c.Name + "/"}, backupformat.Selection{}, o.timeout); err != nil {
				return nil, err
			}
		}
		p := &plan{inv: inv, cluster: c, schedule: &s, store: store, allowUnprotected: o.allowUnprotected}
		if err := p.decide(catalogs[name].Entries, time.Now()); err != nil {
			return nil, err
		}
		plans = append(plans, p)
	}
	if len(plans) == 0 {
		return nil, exit.Errorf(exit.Stalled, "%s has no EtcdBackupSchedule with a store. Apply the schedule under its former name, then run this again", c.Name)
	}
	inv.PrintOtherStores(sess, c.Name, slices.Collect(maps.Keys(catalogs))...)
	return plans, nil
}
