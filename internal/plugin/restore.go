package plugin

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

// restoreOptions is what a person says of a restore.
type restoreOptions struct {
	backup, into string
	survivor     bool
	lost         []string
}

func (k *kube) restoreCommand() *cobra.Command {
	var options restoreOptions
	var agreed consent
	var w waiting
	cmd := &cobra.Command{
		Use:   "restore [NAME] --backup BACKUP",
		Short: "Restore a backup in place or into a new cluster",
		Long: `Replace the data of a cluster with a backup. Before you confirm, the operator reports what would be lost. The old
volumes are kept for a week. With --into, a new cluster is created and this one is not changed.

With --survivor, the data comes from the most up-to-date member instead of a backup. This is the last resort when
quorum is permanently lost.`,
		Example: `  kubectl quorate restore demo --backup demo-first --dry-run
  kubectl quorate restore demo --backup demo-first
  kubectl quorate restore demo --backup demo-first --into demo-copy`,
		Args:              atMost(1),
		ValidArgsFunction: k.complete(k.clusterNames),
		RunE: k.onCluster(func(ctx context.Context, c *v1alpha1.EtcdCluster, _ []string) error {
			switch {
			case options.survivor && (options.backup != "" || options.into != ""):
				return badUsage("--survivor restores from a member's data and cannot be combined with --backup or --into")
			case !options.survivor && options.backup == "":
				return k.whichBackup(ctx, c)
			}
			if err := k.restorable(ctx, options.backup); err != nil {
				return err
			}
			if options.into != "" {
				return k.restoreInto(ctx, c, options, agreed, w)
			}
			return k.restoreInPlace(ctx, c, options, agreed, w)
		}),
	}
	flags := cmd.Flags()
	flags.StringVar(&options.backup, "backup", "", "name of the EtcdBackup")
	flags.StringVar(&options.into, "into", "", "restore into a new cluster with this name and the same spec")
	flags.BoolVar(&options.survivor, "survivor", false, "restore from the most up-to-date member; only when quorum is lost")
	flags.StringSliceVar(&options.lost, "lost-member", nil, "with --survivor: ID of a member that will never run again, anywhere")
	agreed.addFlags(flags)
	w.addFlags(flags)
	_ = cmd.RegisterFlagCompletionFunc("backup", k.complete(k.backupNames))
	return cmd
}

// whichBackup lists what can be restored.
func (k *kube) whichBackup(ctx context.Context, c *v1alpha1.EtcdCluster) error {
	backups, err := k.backupsOf(ctx, c)
	if err != nil {
		return err
	}
	var names []string
	for _, b := range backups {
		if isComplete(b) {
			names = append(names, fmt.Sprintf("  --backup %s   # %s, %s", b.Name, b.CreationTimestamp.UTC().Format(time.RFC3339), b.Status.Size))
		}
	}
	if len(names) == 0 {
		return badUsage("no EtcdBackup of %s is complete. To restore directly from a store, see docs/restore.md#from-a-store", c.Name)
	}
	return badUsage("specify a backup. Available backups, newest first:\n%s", strings.Join(names, "\n"))
}

// restorable is an error where there is no such backup, or nothing can be restored of it. Without a name it is nil.
func (k *kube) restorable(ctx context.Context, name string) error {
	if name == "" {
		return nil
	}
	list := &v1alpha1.EtcdBackupList{}
	if err := k.List(ctx, list, client.InNamespace(k.namespace)); err != nil {
		return err
	}
	i := slices.IndexFunc(list.Items, func(b v1alpha1.EtcdBackup) bool { return b.Name == name })
	switch {
	case i < 0:
		return badUsage("there is no EtcdBackup %s in the namespace %s, so nothing was done. Omit --backup to list the available backups", name, k.namespace)
	case list.Items[i].DeletionTimestamp != nil, list.Items[i].Annotations[v1alpha1.AnnotationDeleteData] == "true":
		return badUsage("EtcdBackup %s is being deleted, so nothing was done. Omit --backup to list the available backups", name)
	case !isComplete(list.Items[i]):
		return badUsage("EtcdBackup %s is not complete, so nothing was done. Omit --backup to list the available backups", name)
	}
	return nil
}

// restoreInto makes a cluster like this one, which begins with the backup.
func (k *kube) restoreInto(ctx context.Context, c *v1alpha1.EtcdCluster, options restoreOptions, agreed consent, w waiting) error {
	made := &v1alpha1.EtcdCluster{ObjectMeta: metav1.ObjectMeta{Namespace: c.Namespace, Name: options.into}, Spec: *c.Spec.DeepCopy()}
	made.Spec.Bootstrap = &v1alpha1.Bootstrap{Restore: &v1alpha1.RestoreSource{BackupName: options.backup}}
	made.Spec.Hibernated, made.Spec.Paused = false, false
	if err := k.nameFree(ctx, made); err != nil {
		return err
	}
	if goOn, err := k.agree(ctx, agreed, fmt.Sprintf("A new cluster %s will be created from EtcdBackup %s. It gets the size and settings of %s, which is not changed.", made.Name, options.backup, c.Name)); !goOn {
		return err
	}
	if err := k.Create(ctx, made); err != nil {
		return invalidAsUsage(err)
	}
	return k.followCluster(ctx, w, made, "Creation of the new cluster continues in the background.", untilReady)
}
