package backup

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
	"github.com/quorate/quorate/internal/lib/shape"
	"github.com/quorate/quorate/internal/plugin/etcdcluster"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/session"
)

// restoreOptions holds the flags of the restore command.
type restoreOptions struct {
	backup, into string
	survivor     bool
	lostMembers  []string
	// backupSummary describes the backup in the confirmation.
	backupSummary string
}

// NewRestoreCommand returns the command `kubectl quorate restore`.
func NewRestoreCommand(sess *session.Session) *cobra.Command {
	var options restoreOptions
	var confirmation session.ConfirmOptions
	var w session.WaitOptions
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
		Args:              session.MaxArgs(1),
		ValidArgsFunction: sess.CompleteWith(sess.ClusterNames),
		RunE: sess.RunEWithCluster(func(ctx context.Context, c *v1alpha1.EtcdCluster, _ []string) error {
			switch {
			case options.survivor && (options.backup != "" || options.into != ""):
				return exit.UsageErrorf("--survivor restores from a member's data and cannot be combined with --backup or --into")
			case !options.survivor && options.backup == "":
				return missingBackupFlagError(ctx, sess, c)
			}
			var err error
			if options.backup, err = session.Backups.ParseName(options.backup); err != nil {
				return err
			}
			if options.backupSummary, err = describeRestorable(ctx, sess, options.backup); err != nil {
				return err
			}
			if options.into != "" {
				return restoreIntoNewCluster(ctx, sess, c, options, confirmation, w)
			}
			return restoreInPlace(ctx, sess, c, options, confirmation, w)
		}),
	}
	flags := cmd.Flags()
	flags.StringVar(&options.backup, "backup", "", "name of the EtcdBackup")
	flags.StringVar(&options.into, "into", "", "restore into a new cluster with this name and the same spec")
	flags.BoolVar(&options.survivor, "survivor", false, "restore from the most up-to-date member; only when quorum is lost")
	flags.StringSliceVar(&options.lostMembers, "lost-member", nil, "with --survivor: ID of a member that will never run again, anywhere")
	confirmation.AddFlags(flags)
	w.AddFlags(flags)
	_ = cmd.RegisterFlagCompletionFunc("backup", sess.CompleteWith(func(ctx context.Context, args []string) ([]string, error) {
		return backupNames(ctx, sess, args)
	}))
	return cmd
}

// missingBackupFlagError returns a usage error that lists the complete backups of the cluster.
func missingBackupFlagError(ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster) error {
	backups, err := listBackups(ctx, sess, c)
	if err != nil {
		return err
	}
	var names []string
	for _, b := range backups {
		if isComplete(b) {
			names = append(names, fmt.Sprintf("  --backup %s   # %s, %s", b.Name, backupTime(b).UTC().Format(time.RFC3339), b.Status.Size))
		}
	}
	if len(names) == 0 {
		return exit.UsageErrorf("no EtcdBackup of %s is complete. See %s to restore directly from a store", c.Name, output.DocsURL("restore.md#from-a-store"))
	}
	return exit.UsageErrorf("specify a backup. Available backups, newest first:\n%s", strings.Join(names, "\n"))
}

// describeRestorable summarizes the named backup, or returns an error if it is missing, incomplete or being deleted. An empty name is accepted.
func describeRestorable(ctx context.Context, sess *session.Session, name string) (string, error) {
	if name == "" {
		return "", nil
	}
	list := &v1alpha1.EtcdBackupList{}
	if err := sess.List(ctx, list, client.InNamespace(sess.Namespace)); err != nil {
		return "", err
	}
	i := slices.IndexFunc(list.Items, func(b v1alpha1.EtcdBackup) bool { return b.Name == name })
	switch {
	case i < 0:
		return "", exit.UsageErrorf("there is no EtcdBackup %s in the namespace %s, so nothing was done. Omit --backup to list the available backups",
			name, sess.Namespace)
	case list.Items[i].DeletionTimestamp != nil, list.Items[i].Annotations[v1alpha1.AnnotationDeleteData] == "true":
		return "", exit.UsageErrorf("EtcdBackup %s is being deleted, so nothing was done. Omit --backup to list the available backups", name)
	case !isComplete(list.Items[i]):
		return "", exit.UsageErrorf("EtcdBackup %s is not complete, so nothing was done. Omit --backup to list the available backups", name)
	}
	return summarizeBackup(&list.Items[i], time.Now()), nil
}

// restoreIntoNewCluster creates a cluster with the spec of c that bootstraps from the backup.
func restoreIntoNewCluster(
	ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster, options restoreOptions, confirmation session.ConfirmOptions, w session.WaitOptions,
) error {
	target := &v1alpha1.EtcdCluster{ObjectMeta: metav1.ObjectMeta{Namespace: c.Namespace, Name: options.into}, Spec: *c.Spec.DeepCopy()}
	shape.AddMetadata(target, c.Spec.CommonMetadata)
	target.Spec.Bootstrap = &v1alpha1.Bootstrap{Restore: &v1alpha1.RestoreSource{BackupName: options.backup}}
	target.Spec.Hibernated, target.Spec.Paused = false, false
	if err := sess.CheckNameAvailable(ctx, target); err != nil {
		return err
	}
	description := fmt.Sprintf("A new cluster %s will be created from EtcdBackup %s. It gets the size and settings of %s, which is not changed.",
		target.Name, options.backupSummary, c.Name)
	if c.Spec.Auth.IsEnabled() {
		description += fmt.Sprintf(" EtcdUsers are not copied: create new ones with clusterName: %s.", target.Name)
	}
	if proceed, err := sess.Confirm(ctx, confirmation, description); !proceed {
		return err
	}
	if err := sess.Create(ctx, target); err != nil {
		return exit.InvalidAsUsage(err)
	}
	return sess.WaitForCluster(ctx, w, target, "Creation of the new cluster continues in the background.", etcdcluster.ReadyOrStalled)
}

func backupNames(ctx context.Context, sess *session.Session, args []string) ([]string, error) {
	c, err := sess.GetCluster(ctx, args)
	if err != nil {
		return nil, err
	}
	backups, err := listBackups(ctx, sess, c)
	names := make([]string, len(backups))
	for i, b := range backups {
		names[i] = b.Name
	}
	return names, err
}
