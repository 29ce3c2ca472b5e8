package importer

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/podsettings"
	"github.com/quorate/quorate/internal/plugin/etcdcluster"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/session"
)

// importOptions holds the flags of the import command.
type importOptions struct {
	into, image string
	credentials credentialOptions
	undo        bool
	metadata    v1alpha1.Metadata
	userID      int64
}

// applyTo adds the flags that a namespace's policies may require to the new cluster. All other objects inherit them.
func (o importOptions) applyTo(target *v1alpha1.EtcdCluster) {
	target.Spec.CommonMetadata = o.metadata
	podsettings.AddMetadata(target, o.metadata)
	if o.userID != 0 {
		target.Spec.PodTemplate.SecurityContext = &corev1.PodSecurityContext{RunAsUser: &o.userID}
	}
}

// NewCommand returns the command `kubectl quorate import`.
func NewCommand(sess *session.Session) *cobra.Command {
	var options importOptions
	var confirmation session.ConfirmOptions
	var w session.WaitOptions
	cmd := &cobra.Command{
		Use:   "import STATEFULSET --into NAME",
		Short: "Create a cluster from the data of another etcd, such as a Bitnami chart release",
		Long: `Create a cluster with all data of another etcd in this namespace: keys, leases, users and passwords. That etcd must
run as a StatefulSet. The StatefulSet and its volumes are not changed.

Writes to the old etcd are blocked before the final copy, so no acknowledged write is lost. Reads still work. If the
copy fails, writes are unblocked. You can also unblock them later with --undo, until applications use the new cluster.

The root password is read from the Secret of the Bitnami chart, or from the Secret specified with --password-secret.`,
		Example: `  kubectl quorate import my-release-etcd --into demo --dry-run
  kubectl quorate import my-release-etcd --into demo
  kubectl quorate import my-release-etcd --undo`,
		Args: session.MaxArgs(1),
		RunE: sess.RunE(func(ctx context.Context, args []string) error {
			switch {
			case len(args) == 0:
				return exit.UsageErrorf("specify the StatefulSet that runs the old etcd. Run `kubectl get statefulsets` to list them")
			case options.undo == (options.into != ""):
				return exit.UsageErrorf("specify either --into NAME to name the new cluster, or --undo to roll back an earlier import")
			}
			name, err := session.StatefulSets.ParseName(args[0])
			if err != nil {
				return err
			}
			src, err := openSource(ctx, sess, name, options.credentials)
			if err != nil {
				return err
			}
			defer src.etcd.Close()
			if options.undo {
				return undoImport(ctx, sess, src, confirmation)
			}
			return runImport(ctx, sess, src, options, confirmation, w)
		}),
	}
	flags := cmd.Flags()
	flags.StringVar(&options.into, "into", "", "name of the new cluster")
	flags.BoolVar(&options.undo, "undo", false, "let the old etcd accept writes again")
	flags.StringVar(&options.image, "image", "", "image with etcdctl, used to copy the data; defaults to the image of the old etcd")
	flags.StringToStringVar(&options.metadata.Labels, "labels", nil, "labels for all new objects, such as team=a,tier=db")
	flags.StringToStringVar(&options.metadata.Annotations, "annotations", nil, "annotations for all new objects")
	flags.Int64Var(&options.userID, "run-as-user", 0, "user ID of all new pods; defaults to 65532, unless the platform assigned the ID of the old etcd")
	options.credentials.addFlags(flags)
	confirmation.AddFlags(flags)
	w.AddFlags(flags)
	return cmd
}

func runImport(
	ctx context.Context, sess *session.Session, src *source, options importOptions, confirmation session.ConfirmOptions, w session.WaitOptions,
) error {
	if err := src.checkAlarms(ctx); err != nil {
		return err
	}
	target, err := src.buildCluster(options.into)
	if err != nil {
		return err
	}
	options.applyTo(target)
	if err := sess.CheckNameAvailable(ctx, target); err != nil {
		return err
	}
	if err := checkQuotas(ctx, sess, target, src.buildCopyPVC(target)); err != nil {
		return err
	}
	if err := sess.Create(ctx, target.DeepCopy(), client.DryRunAll); err != nil {
		return fmt.Errorf("%w. Nothing was done", exit.InvalidAsUsage(err))
	}
	if confirmation.DryRun {
		if err := printManifest(sess, target); err != nil {
			return err
		}
	}
	if proceed, err := sess.Confirm(ctx, confirmation, src.describeImport(target)); !proceed {
		return err
	}
	if err := waitForOperator(ctx, sess, target, w.Timeout); err != nil {
		return err
	}
	if err := copyAndFence(ctx, sess, src, target, options.image); err != nil {
		return err
	}
	return createClusterAndWait(ctx, sess, src, target, w)
}

// createClusterAndWait creates the new cluster after the source has been fenced and copied. The operator continues to
// build the cluster if the command stops waiting.
func createClusterAndWait(ctx context.Context, sess *session.Session, src *source, target *v1alpha1.EtcdCluster, w session.WaitOptions) error {
	if err := createOrUnfence(ctx, sess, src, target); err != nil {
		return err
	}
	detachMessage := fmt.Sprintf("Creation of %s continues in the background. %s still refuses writes. To roll back: %s",
		target.Name, src.statefulSet.Name, src.undoCommand())
	err := sess.WaitForCluster(ctx, w, target, detachMessage, etcdcluster.ReadyOrStalled)
	if exit.Code(err) == exit.Stalled {
		return exit.Errorf(exit.Stalled, "%w %s still refuses writes. To roll back: %s", err, src.statefulSet.Name, src.undoCommand())
	}
	if err == nil && w.Wait {
		if err := src.checkStillFenced(ctx); err != nil {
			return fmt.Errorf("%w. Delete EtcdCluster %s and its PVCs, then import again", err, target.Name)
		}
		sess.PrintLinef(sess.Out, "%s", src.describeNextSteps(target))
	}
	return err
}

// waitForOperator verifies that an operator watches the namespace. Otherwise the import would block writes for a
// cluster that is never built. The probe is a dry-run EtcdRestore, which changes nothing.
func waitForOperator(ctx context.Context, sess *session.Session, target *v1alpha1.EtcdCluster, timeout time.Duration) (err error) {
	r := &v1alpha1.EtcdRestore{Spec: v1alpha1.EtcdRestoreSpec{ClusterName: target.Name, Source: v1alpha1.RestoreSourceSurvivor, DryRun: true}}
	r.Namespace, r.Labels = target.Namespace, session.CreatedByLabels
	podsettings.AddMetadata(r, target.Spec.CommonMetadata)
	if err := sess.CreateTimestamped(ctx, r, target.Name); err != nil {
		return err
	}
	defer func() { err = cmp.Or(err, sess.DeleteByUID(ctx, r)) }()
	noResponseMessage := fmt.Sprintf("No operator has responded in namespace %s, so nothing was done. "+
		"Check that the operator is running and that its watchNamespaces include this namespace", target.Namespace)
	waitOptions := session.WaitOptions{Wait: true, Timeout: cmp.Or(timeout, time.Minute)}
	return sess.WaitForObject(ctx, r, waitOptions, noResponseMessage, func(context.Context) (string, bool, error) {
		return "", len(r.Status.Conditions) > 0, nil
	})
}

// createOrUnfence creates the EtcdCluster, and removes the fence if the creation has certainly failed. It ignores
// Ctrl-C, because the outcome of a canceled request would be unknown.
func createOrUnfence(ctx context.Context, sess *session.Session, src *source, target *v1alpha1.EtcdCluster) error {
	createCtx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 30*time.Second)
	defer cancel()
	err := sess.Create(createCtx, target)
	if err == nil {
		return nil
	}
	switch getErr := sess.Get(createCtx, client.ObjectKeyFromObject(target), &v1alpha1.EtcdCluster{}); {
	case getErr == nil && !apierrors.IsAlreadyExists(err):
		return nil // The cluster was created, but the response was lost.
	case !apierrors.IsNotFound(getErr): // The cluster may exist, and would miss any new write to the source.
		return exit.Errorf(exit.Stalled, "%w. EtcdCluster %s may exist, so %s still refuses writes. If the EtcdCluster does not exist, unblock writes: %s",
			err, target.Name, src.statefulSet.Name, src.undoCommand())
	}
	return src.unfenceAfterFailure(ctx, exit.InvalidAsUsage(err))
}

// undoImport lets the source accept writes again. This loses no data as long as no client has written to the new cluster.
func undoImport(ctx context.Context, sess *session.Session, src *source, confirmation session.ConfirmOptions) error {
	fences, err := src.listFences(ctx)
	if err != nil {
		return err
	}
	if len(fences) == 0 {
		fmt.Fprintf(sess.Out, "No import is blocking writes to %s. Nothing was done.\n", src.statefulSet.Name)
		return nil
	}
	description := fmt.Sprintf("%s will accept writes again. It does not contain anything that applications wrote to the new cluster.", src.statefulSet.Name)
	if proceed, err := sess.Confirm(ctx, confirmation, description); !proceed {
		return err
	}
	if err := src.removeAllFences(ctx); err != nil {
		return err
	}
	fmt.Fprintf(sess.Out, "Done. Delete the new cluster and its PVCs before you import again under the same name.\n")
	return nil
}
