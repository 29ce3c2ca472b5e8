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

// restoreOptions holds the flags of the restore command.
type restoreOptions struct {
	backup, into string
	survivor     bool
	lostMembers  []string
}

func (k *kube) restoreCommand() *cobra.Command {
	var options restoreOptions
	var confirmation confirmOptions
	var w waitOptions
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
		Args:              maxArgs(1),
		ValidArgsFunction: k.completeWith(k.clusterNames),
		RunE: k.runEWithCluster(func(ctx context.Context, c *v1alpha1.EtcdCluster, _ []string) error {
			switch {
			case options.survivor && (options.backup != "" || options.into != ""):
				return usageErrorf("--survivor restores from a member's data and cannot be combined with --backup or --into")
			case !options.survivor && options.backup == "":
				return k.missingBackupFlagError(ctx, c)
			}
			if err := k.checkRestorable(ctx, options.backup); err != nil {
				return err
			}
			if options.into != "" {
				return k.restoreIntoNewCluster(ctx, c, options, confirmation, w)
			}
			return k.restoreInPlace(ctx, c, options, confirmation, w)
		}),
	}
	flags := cmd.Flags()
	flags.StringVar(&options.backup, "backup", "", "name of the EtcdBackup")
	flags.StringVar(&options.into, "into", "", "restore into a new cluster with this name and the same spec")
	flags.BoolVar(&options.survivor, "survivor", false, "restore from the most up-to-date member; only when quorum is lost")
	flags.StringSliceVar(&options.lostMembers, "lost-member", nil, "with --survivor: ID of a member that will never run again, anywhere")
	confirmation.addFlags(flags)
	w.addFlags(flags)
	_ = cmd.RegisterFlagCompletionFunc("backup", k.completeWith(k.backupNames))
	return cmd
}

// missingBackupFlagError returns a usage error that lists the complete backups of the cluster.
func (k *kube) missingBackupFlagError(ctx context.Context, c *v1alpha1.EtcdCluster) error {
	backups, err := k.listBackups(ctx, c)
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
		return usageErrorf("no EtcdBackup of %s is complete. See %s to restore directly from a store", c.Name, docsURL("restore.md#from-a-store"))
	}
	return usageErrorf("specify a backup. Available backups, newest first:\n%s", strings.Join(names, "\n"))
}

// checkRestorable returns an error if the named backup is missing, incomplete or being deleted. An empty name is accepted.
func (k *kube) checkRestorable(ctx context.Context, name string) error {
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
		return usageErrorf("there is no EtcdBackup %s in the namespace %s, so nothing was done. Omit --backup to list the available backups", name, k.namespace)
	case list.Items[i].DeletionTimestamp != nil, list.Items[i].Annotations[v1alpha1.AnnotationDeleteData] == "true":
		return usageErrorf("EtcdBackup %s is being deleted, so nothing was done. Omit --backup to list the available backups", name)
	case !isComplete(list.Items[i]):
		return usageErrorf("EtcdBackup %s is not complete, so nothing was done. Omit --backup to list the available backups", name)
	}
	return nil
}

// restoreIntoNewCluster creates a cluster with the spec of c that bootstraps from the backup.
func (k *kube) restoreIntoNewCluster(ctx context.Context, c *v1alpha1.EtcdCluster, options restoreOptions, confirmation confirmOptions, w waitOptions) error {
	target := &v1alpha1.EtcdCluster{ObjectMeta: metav1.ObjectMeta{Namespace: c.Namespace, Name: options.into}, Spec: *c.Spec.DeepCopy()}
	target.Spec.Bootstrap = &v1alpha1.Bootstrap{Restore: &v1alpha1.RestoreSource{BackupName: options.backup}}
	target.Spec.Hibernated, target.Spec.Paused = false, false
	if err := k.checkNameAvailable(ctx, target); err != nil {
		return err
	}
	if proceed, err := k.confirm(ctx, confirmation, fmt.Sprintf("A new cluster %s will be created from EtcdBackup %s. It gets the size and settings of %s, which is not changed.", target.Name, options.backup, c.Name)); !proceed {
		return err
	}
	if err := k.Create(ctx, target); err != nil {
		return invalidAsUsage(err)
	}
	return k.waitForCluster(ctx, w, target, "Creation of the new cluster continues in the background.", readyOrStalled)
}
