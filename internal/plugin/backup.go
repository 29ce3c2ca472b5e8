package plugin

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
)

// backupOptions is what a person says of a backup.
type backupOptions struct {
	name, store, secret string
	dryRun              bool
}

func (k *kube) backupCommand() *cobra.Command {
	var options backupOptions
	var w waiting
	cmd := &cobra.Command{
		Use:   "backup [NAME]",
		Short: "Create a backup and wait until it is verified",
		Long: `Create a backup of a cluster now, and wait until it has been read back from the store and verified. Without --store,
the command uses the store, encryption and signing settings of the cluster's EtcdBackupSchedule or, if there is none,
of the last complete EtcdBackup.`,
		Example: `  kubectl quorate backup demo
  kubectl quorate backup demo --store s3://my-bucket/etcd --secret s3-credentials`,
		Args:              atMost(1),
		ValidArgsFunction: k.complete(k.clusterNames),
		RunE: k.onCluster(func(ctx context.Context, c *v1alpha1.EtcdCluster, _ []string) error {
			return k.backup(ctx, c, options, w)
		}),
	}
	flags := cmd.Flags()
	flags.StringVar(&options.name, "name", "", "name of the EtcdBackup; defaults to the cluster name plus a timestamp")
	flags.StringVar(&options.store, "store", "", "destination: s3://BUCKET/PREFIX, gs://..., azblob://... or volume://CLAIM/PREFIX")
	flags.StringVar(&options.secret, "secret", "", "Secret with the credentials for --store")
	flags.BoolVar(&options.dryRun, "dry-run", false, "only print where the backup would be stored")
	w.addFlags(flags)
	return cmd
}

func (k *kube) backup(ctx context.Context, c *v1alpha1.EtcdCluster, options backupOptions, w waiting) error {
	if c.Spec.Hibernated {
		return active(c) // the backup would wait until somebody wakes it
	}
	template, from, err := k.backupTemplate(ctx, c, options)
	if err != nil {
		return err
	}
	if err := k.claimOf(ctx, c, template.Store.URL); err != nil {
		return err
	}
	where := fmt.Sprintf("of %s: destination %s%s.", c.Name, template.Store.URL, from)
	b := &v1alpha1.EtcdBackup{
		ObjectMeta: metav1.ObjectMeta{Namespace: c.Namespace, Name: options.name},
		Spec:       v1alpha1.EtcdBackupSpec{ClusterName: c.Name, BackupTemplate: template},
	}
	var how []client.CreateOption
	if options.dryRun {
		how = append(how, client.DryRunAll) // Kubernetes looks at it, and keeps nothing
	}
	if options.name == "" {
		err = k.createDated(ctx, b, c.Name, how...)
	} else {
		err = k.Create(ctx, b, how...)
	}
	switch {
	case apierrors.IsAlreadyExists(err):
		return fmt.Errorf("EtcdBackup %s already exists and cannot be run again. Choose another --name", b.Name)
	case err != nil:
		return invalidAsUsage(err)
	case options.dryRun:
		fmt.Fprintf(k.Out, "Backup %s\nNothing was done (dry run).\n", where)
		return nil
	}
	fmt.Fprintf(k.Out, "EtcdBackup %s %s\n", b.Name, where)
	if err := k.followBackup(ctx, w, b); err != nil || !w.wait {
		return err
	}
	k.sayf(k.Out, "To restore it: kubectl quorate restore %s --backup %s", c.Name, b.Name)
	return nil
}

// claimOf is an error where a backup goes to a claim that does not exist: it would be made whenever somebody creates that.
// Who may not read claims finds out by waiting.
func (k *kube) claimOf(ctx context.Context, c *v1alpha1.EtcdCluster, store string) error {
	path, isClaim := strings.CutPrefix(store, "volume://")
	if !isClaim {
		return nil
	}
	name, _, _ := strings.Cut(path, "/")
	err := k.Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: name}, &corev1.PersistentVolumeClaim{})
	if apierrors.IsNotFound(err) {
		return endWith(exitStalled, "there is no PersistentVolumeClaim %s in the namespace %s, so nothing was done. Create it, or specify another one with --store", name, c.Namespace)
	}
	if apierrors.IsForbidden(err) {
		return nil
	}
	return err
}

func (k *kube) followBackup(ctx context.Context, w waiting, b *v1alpha1.EtcdBackup) error {
	began := time.Now()
	var refused error
	err := k.followObject(ctx, b, w, "The backup continues in the background: kubectl get etcdbackup "+b.Name, func(context.Context) (string, bool, error) {
		if failed := trueCondition(b.Status.Conditions, v1alpha1.ConditionFailed); failed != nil {
			return "", false, endWith(exitFailed, "EtcdBackup %s failed (%s): %s Then create a new backup", b.Name, failed.Reason, failed.Message)
		}
		if refused = refusedBackup(b); refused != nil {
			return "", true, nil
		}
		said := conditionText(b.Status.Conditions, v1alpha1.ConditionComplete)
		return cmp.Or(said, unseen(began)), isComplete(*b), nil
	})
	if refused == nil {
		return err
	}
	if b.Status.StartedAt != nil {
		return refused
	}
	if err := k.deleteOwn(ctx, b); err != nil {
		return endWith(exitStalled, "%w\nEtcdBackup %s could not be deleted (%w). Delete it with `kubectl delete etcdbackup %s`", refused, b.Name, err, b.Name)
	}
	return endWith(exitStalled, "%w\nNothing was written, and EtcdBackup %s was deleted. Fix the cause, then run this command again", refused, b.Name)
}

// refusedBackup is an error where a backup waits for a person to change what it names.
func refusedBackup(b *v1alpha1.EtcdBackup) error {
	c := meta.FindStatusCondition(b.Status.Conditions, v1alpha1.ConditionComplete)
	if c == nil || c.Status == metav1.ConditionTrue || c.Reason != reasonMembersVolume && c.Reason != string(reason.SecretInvalid) {
		return nil
	}
	return endWith(exitStalled, "the backup cannot start (%s): %s", c.Reason, c.Message)
}

// backupTemplate says where a backup goes and how, and in words from where that is known.
func (k *kube) backupTemplate(ctx context.Context, c *v1alpha1.EtcdCluster, options backupOptions) (v1alpha1.BackupTemplate, string, error) {
	if options.store != "" {
		return v1alpha1.BackupTemplate{
			Store: v1alpha1.BackupStore{URL: options.store, SecretName: options.secret},
			Job:   v1alpha1.JobTemplate{ImagePullSecrets: c.Spec.PodTemplate.ImagePullSecrets},
		}, "", nil
	}
	if options.secret != "" {
		return v1alpha1.BackupTemplate{}, "", badUsage("--secret requires --store")
	}
	schedules := &v1alpha1.EtcdBackupScheduleList{}
	if err := k.List(ctx, schedules, client.InNamespace(c.Namespace)); err != nil {
		return v1alpha1.BackupTemplate{}, "", err
	}
	for _, s := range schedules.Items {
		if s.Spec.ClusterName == c.Name {
			return s.Spec.Template.BackupTemplate, " (from EtcdBackupSchedule " + s.Name + ")", nil
		}
	}
	backups, err := k.backupsOf(ctx, c)
	if err != nil {
		return v1alpha1.BackupTemplate{}, "", err
	}
	// One that was refused or has failed may name a store that takes none.
	last := slices.IndexFunc(backups, isComplete)
	if last < 0 {
		return v1alpha1.BackupTemplate{}, "", badUsage("%s has no backup schedule and no complete backup. Specify a destination: --store s3://BUCKET/PREFIX --secret NAME. See docs/backup.md for all store types", c.Name)
	}
	return backups[last].Spec.BackupTemplate, " (from EtcdBackup " + backups[last].Name + ")", nil
}

// backupsOf are the EtcdBackups of a cluster, the newest first.
func (k *kube) backupsOf(ctx context.Context, c *v1alpha1.EtcdCluster) ([]v1alpha1.EtcdBackup, error) {
	list := &v1alpha1.EtcdBackupList{}
	if err := k.List(ctx, list, client.InNamespace(c.Namespace)); err != nil {
		return nil, err
	}
	all := slices.DeleteFunc(list.Items, func(b v1alpha1.EtcdBackup) bool { return b.Spec.ClusterName != c.Name })
	slices.SortFunc(all, func(a, b v1alpha1.EtcdBackup) int {
		return cmp.Or(b.CreationTimestamp.Compare(a.CreationTimestamp.Time), cmp.Compare(b.Name, a.Name))
	})
	return all, nil
}

func isComplete(b v1alpha1.EtcdBackup) bool {
	return meta.IsStatusConditionTrue(b.Status.Conditions, v1alpha1.ConditionComplete)
}
