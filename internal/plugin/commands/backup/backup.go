package backup

import (
	"cmp"
	"context"
	"fmt"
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
	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/internal/lib/diagnosis"
	"github.com/quorate/quorate/internal/lib/podsettings"
	"github.com/quorate/quorate/internal/plugin/etcdcluster"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/output"
	"github.com/quorate/quorate/internal/plugin/session"
	"github.com/quorate/quorate/internal/plugin/storejob"
)

// backupOptions holds the flags of the backup command.
type backupOptions struct {
	name, store           string
	dryRun, withoutQuorum bool
}

// NewBackupCommand returns the command `kubectl quorate backup`.
func NewBackupCommand(sess *session.Session) *cobra.Command {
	var options backupOptions
	var w session.WaitOptions
	cmd := &cobra.Command{
		Use:   "backup [NAME]",
		Short: "Create a backup and wait until it is verified",
		Long: `Create a backup of a cluster now, and wait until it has been read back from the store and verified. Without --store,
it goes to the store of the cluster, else of its schedule, else of its last backup, else to the only writable store in
the namespace. The store's keys protect it. For an etcd that Quorate does not run, NAME is external.SECRETNAME.`,
		Example: `  kubectl quorate backup demo
  kubectl quorate backup demo --store offsite`,
		Args:              session.MaxArgs(1),
		ValidArgsFunction: sess.CompleteWith(sess.ClusterNames),
		RunE: sess.RunE(func(ctx context.Context, args []string) error {
			c, err := sess.GetSource(ctx, args)
			if err != nil {
				return err
			}
			return runBackup(ctx, sess, c, options, w)
		}),
	}
	flags := cmd.Flags()
	flags.StringVar(&options.name, "name", "", "name of the EtcdBackup; defaults to the cluster name plus a timestamp")
	storejob.AddStoreFlag(cmd, sess, &options.store)
	flags.BoolVar(&options.dryRun, "dry-run", false, "only print where the backup would be stored")
	flags.BoolVar(&options.withoutQuorum, "without-quorum", false, "if there is no quorum, save the data of one member, which may lack acknowledged writes")
	w.AddFlags(flags)
	return cmd
}

func runBackup(ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster, options backupOptions, w session.WaitOptions) error {
	if err := checkReadable(c, options.withoutQuorum); err != nil {
		return err
	}
	inv, err := storejob.LoadInventory(ctx, sess)
	if err != nil {
		return err
	}
	store, err := inv.StoreToWrite(c.Name, options.store)
	if err != nil {
		return err
	}
	template, templateOrigin, err := chooseTemplate(inv, c.Name, store.Name)
	if err != nil {
		return err
	}
	if err := checkStorePVC(ctx, sess, c, store); err != nil {
		return err
	}
	description := fmt.Sprintf("of %s: destination EtcdBackupStore %s (%s)%s.", c.Name, store.Name, store.Spec.URL, templateOrigin)
	b := &v1alpha1.EtcdBackup{
		Namespace: c.Namespace, Name: options.name,
		Spec: template,
	}
	b.Spec.WithoutQuorum = options.withoutQuorum
	podsettings.AddMetadata(b, c.Spec.CommonMetadata)
	var createOptions []client.CreateOption
	if options.dryRun {
		createOptions = append(createOptions, client.DryRunAll) // The API server validates the object without storing it.
	}
	if options.name == "" {
		err = sess.CreateTimestamped(ctx, b, strings.TrimPrefix(c.Name, v1alpha1.ExternalSourcePrefix), createOptions...)
	} else {
		err = sess.Create(ctx, b, createOptions...)
	}
	switch {
	case apierrors.IsAlreadyExists(err):
		return fmt.Errorf("EtcdBackup %s already exists and cannot be run again. Choose another --name", b.Name)
	case err != nil:
		return exit.InvalidAsUsage(err)
	case options.dryRun:
		fmt.Fprintf(sess.Out, "Backup %s\nNothing was done (dry run).\n", description)
		return nil
	}
	fmt.Fprintf(sess.Out, "EtcdBackup %s %s\n", b.Name, description)
	if err := waitForBackup(ctx, sess, w, b); err != nil || !w.Wait {
		return err
	}
	if b.Spec.External != nil {
		sess.PrintLinef(sess.Out, "To save it for etcdutl: kubectl quorate download %s", b.Name)
		return nil
	}
	sess.PrintLinef(sess.Out, "To restore it: kubectl quorate restore %s --backup %s", c.Name, b.Name)
	return nil
}

// checkReadable returns an error if a backup would stay pending until the cluster is woken or has a quorum again.
func checkReadable(c *v1alpha1.EtcdCluster, withoutQuorum bool) error {
	if c.Spec.Hibernated {
		return etcdcluster.CheckActive(c)
	}
	quorum := meta.FindStatusCondition(c.Status.Conditions, v1alpha1.ConditionQuorumAvailable)
	if withoutQuorum || quorum == nil || quorum.Status == metav1.ConditionTrue {
		return nil
	}
	if quorum.Reason == string(reason.Forming) || quorum.Reason == string(reason.CheckingColdStart) { // Both end by themselves.
		return nil
	}
	return newNoQuorumError(c.Name)
}

func newNoQuorumError(cluster string) error {
	return exit.Errorf(exit.Stalled, "no quorum of %s answers, so a backup could lack acknowledged writes. "+
		"To save the data of one member now, add --without-quorum. To see the cause: kubectl quorate status %[1]s", cluster)
}

// checkStorePVC returns an error if a volume:// store names a PVC that does not exist. The backup would otherwise stay
// pending and start unexpectedly when the PVC is created. The check is skipped if the user may not read PVCs.
func checkStorePVC(ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster, store *v1alpha1.EtcdBackupStore) error {
	name := backuppod.PVCName(store.Spec)
	if name == "" {
		return nil
	}
	err := sess.Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: name}, &corev1.PersistentVolumeClaim{})
	if apierrors.IsNotFound(err) {
		return exit.Errorf(exit.Stalled, "there is no PersistentVolumeClaim %s in the namespace %s, so nothing was done. "+
			"Create it, or specify another store with --store", name, c.Namespace)
	}
	if apierrors.IsForbidden(err) {
		return nil
	}
	return err
}

// waitForBackup waits until the backup completes or fails. It deletes a backup that is rejected before it has started.
func waitForBackup(ctx context.Context, sess *session.Session, w session.WaitOptions, b *v1alpha1.EtcdBackup) error {
	start, line := time.Now(), session.ProgressLine{}
	var rejection error
	afterTimeout := "The backup continues in the background: kubectl get etcdbackup " + b.Name
	err := sess.WaitForObject(ctx, b, w.NeverSilent(), afterTimeout, func(context.Context) (string, bool, error) {
		if failed := etcdcluster.FindTrueCondition(b.Status.Conditions, v1alpha1.ConditionFailed); failed != nil {
			d := diagnosis.ForDisplay(b.Status.Conditions, b.Status.Diagnoses, failed.Type)
			return "", false, exit.Errorf(exit.Failed, "EtcdBackup %s failed (%s): %s", b.Name, failed.Reason, output.FormatDiagnosis(d))
		}
		if rejection = storejob.CheckCanStart(b); rejection != nil {
			return "", true, nil
		}
		if c := meta.FindStatusCondition(b.Status.Conditions, v1alpha1.ConditionComplete); c != nil && c.Reason == string(reason.QuorumLost) {
			return "", false, newNoQuorumError(b.Spec.ClusterName) // The condition advises an edit of the object that the command deletes.
		}
		progress := line.Format(etcdcluster.FormatCondition(b.Status.Conditions, b.Status.Diagnoses, v1alpha1.ConditionComplete), b.Status.Progress)
		return cmp.Or(progress, session.UnobservedHint(start)), storejob.IsComplete(b), nil
	})
	if exit.Code(err) == exit.Stalled {
		rejection = err
	}
	if rejection == nil {
		return err
	}
	if b.Status.StartTime != nil {
		return rejection
	}
	if err := sess.DeleteByUID(ctx, b); err != nil {
		return exit.Errorf(exit.Stalled, "%w\nEtcdBackup %s could not be deleted (%w). Delete it with `kubectl delete etcdbackup %s`", rejection, b.Name, err, b.Name)
	}
	return exit.Errorf(exit.Stalled, "%w\nNothing was written, and EtcdBackup %s was deleted. To try again, repeat this command", rejection, b.Name)
}

// chooseTemplate returns the spec of a new backup, with the settings of a schedule of the source, else of its last complete
// backup. origin names that object, as a suffix for the output.
func chooseTemplate(inv *storejob.Inventory, source, store string) (spec v1alpha1.EtcdBackupSpec, origin string, _ error) {
	spec.ClusterName, spec.StoreName = source, store
	switch s, b := inv.Schedule(source, store), inv.LastBackup(source); {
	case s != nil:
		spec.ClusterName, spec.External, spec.BackupTemplate = s.Spec.ClusterName, s.Spec.External, s.Spec.Template.BackupTemplate
		origin = ", settings from EtcdBackupSchedule " + s.Name
	case b != nil:
		spec.ClusterName, spec.External, spec.BackupTemplate = b.Spec.ClusterName, b.Spec.External, b.Spec.BackupTemplate
		origin = ", settings from EtcdBackup " + b.Name
	case session.IsExternal(source):
		return spec, "", exit.UsageErrorf("%s has no backup schedule and no complete backup. Apply one with its endpoints first: %s",
			source, output.DocsURL("external-etcd.md"))
	}
	return spec, origin, nil
}
