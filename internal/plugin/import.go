package plugin

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

// importOptions holds the flags of the import command.
type importOptions struct {
	into, image string
	credentials credentialOptions
	undo        bool
}

func (k *kube) importCommand() *cobra.Command {
	var options importOptions
	var confirmation confirmOptions
	var w waitOptions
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
		Args: maxArgs(1),
		RunE: k.runE(func(ctx context.Context, args []string) error {
			switch {
			case len(args) == 0:
				return usageErrorf("specify the StatefulSet that runs the old etcd. Run `kubectl get statefulsets` to list them")
			case options.undo == (options.into != ""):
				return usageErrorf("specify either --into NAME to name the new cluster, or --undo to roll back an earlier import")
			}
			src, err := k.openSource(ctx, objectName(args[0]), options.credentials)
			if err != nil {
				return err
			}
			defer src.etcd.Close()
			if options.undo {
				return k.undoImport(ctx, src, confirmation)
			}
			return k.runImport(ctx, src, options, confirmation, w)
		}),
	}
	flags := cmd.Flags()
	flags.StringVar(&options.into, "into", "", "name of the new cluster")
	flags.BoolVar(&options.undo, "undo", false, "let the old etcd accept writes again")
	flags.StringVar(&options.image, "image", "", "image with etcdctl, used to copy the data; defaults to the image of the old etcd")
	options.credentials.addFlags(flags)
	confirmation.addFlags(flags)
	w.addFlags(flags)
	return cmd
}

func (k *kube) runImport(ctx context.Context, src *source, options importOptions, confirmation confirmOptions, w waitOptions) error {
	if err := src.checkAlarms(ctx); err != nil {
		return err
	}
	target, err := src.buildCluster(options.into)
	if err != nil {
		return err
	}
	if err := k.checkNameAvailable(ctx, target); err != nil {
		return err
	}
	if err := k.checkQuotas(ctx, target, src.buildCopyPVC(target)); err != nil {
		return err
	}
	if err := k.Create(ctx, target.DeepCopy(), client.DryRunAll); err != nil {
		return fmt.Errorf("%w. Nothing was done", invalidAsUsage(err))
	}
	if confirmation.dryRun {
		if err := k.printManifest(target); err != nil {
			return err
		}
	}
	if proceed, err := k.confirm(ctx, confirmation, src.describeImport(target)); !proceed {
		return err
	}
	if err := k.waitForOperator(ctx, target, w.timeout); err != nil {
		return err
	}
	if err := k.copyAndFence(ctx, src, target, options.image); err != nil {
		return err
	}
	return k.createClusterAndWait(ctx, src, target, w)
}

// createClusterAndWait creates the new cluster after the source has been fenced and copied. The operator continues to
// build the cluster if the command stops waiting.
func (k *kube) createClusterAndWait(ctx context.Context, src *source, target *v1alpha1.EtcdCluster, w waitOptions) error {
	if err := k.createOrUnfence(ctx, src, target); err != nil {
		return err
	}
	detachMessage := fmt.Sprintf("Creation of %s continues in the background. %s still refuses writes. To roll back: %s", target.Name, src.statefulSet.Name, src.undoCommand())
	err := k.waitForCluster(ctx, w, target, detachMessage, readyOrStalled)
	if exitCode(err) == exitStalled {
		return exitErrorf(exitStalled, "%w %s still refuses writes. To roll back: %s", err, src.statefulSet.Name, src.undoCommand())
	}
	if err == nil && w.wait {
		if err := src.checkStillFenced(ctx); err != nil {
			return fmt.Errorf("%w. Delete EtcdCluster %s and its PVCs, then import again", err, target.Name)
		}
		k.printLinef(k.Out, "%s", src.describeNextSteps(target))
	}
	return err
}

// waitForOperator verifies that an operator watches the namespace. Otherwise the import would block writes for a
// cluster that is never built. The probe is a dry-run EtcdRestore, which changes nothing.
func (k *kube) waitForOperator(ctx context.Context, target *v1alpha1.EtcdCluster, timeout time.Duration) (err error) {
	r := &v1alpha1.EtcdRestore{Spec: v1alpha1.EtcdRestoreSpec{ClusterName: target.Name, Source: v1alpha1.RestoreFromSurvivor, DryRun: true}}
	r.Namespace, r.Labels = target.Namespace, createdByLabels
	if err := k.createTimestamped(ctx, r, target.Name); err != nil {
		return err
	}
	defer func() { err = cmp.Or(err, k.deleteByUID(ctx, r)) }()
	noResponseMessage := fmt.Sprintf("No operator has responded in namespace %s, so nothing was done. Check that the operator is running and that its watchNamespaces include this namespace", target.Namespace)
	return k.waitForObject(ctx, r, waitOptions{wait: true, timeout: cmp.Or(timeout, time.Minute)}, noResponseMessage, func(context.Context) (string, bool, error) {
		return "", len(r.Status.Conditions) > 0, nil
	})
}

// createOrUnfence creates the EtcdCluster, and removes the fence if the creation has certainly failed. It ignores
// Ctrl-C, because the outcome of a canceled request would be unknown.
func (k *kube) createOrUnfence(ctx context.Context, src *source, target *v1alpha1.EtcdCluster) error {
	createCtx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 30*time.Second)
	defer cancel()
	err := k.Create(createCtx, target)
	if err == nil {
		return nil
	}
	switch getErr := k.Get(createCtx, client.ObjectKeyFromObject(target), &v1alpha1.EtcdCluster{}); {
	case getErr == nil && !apierrors.IsAlreadyExists(err):
		return nil // The cluster was created, but the response was lost.
	case !apierrors.IsNotFound(getErr): // The cluster may exist, and would miss any new write to the source.
		return exitErrorf(exitStalled, "%w. EtcdCluster %s may exist, so %s still refuses writes. If the EtcdCluster does not exist, unblock writes: %s", err, target.Name, src.statefulSet.Name, src.undoCommand())
	}
	return src.unfenceAfterFailure(ctx, invalidAsUsage(err))
}

// undoImport lets the source accept writes again. This loses no data as long as no client has written to the new cluster.
func (k *kube) undoImport(ctx context.Context, src *source, confirmation confirmOptions) error {
	fences, err := src.listFences(ctx)
	if err != nil {
		return err
	}
	if len(fences) == 0 {
		fmt.Fprintf(k.Out, "No import is blocking writes to %s. Nothing was done.\n", src.statefulSet.Name)
		return nil
	}
	description := fmt.Sprintf("%s will accept writes again. It does not contain anything that applications wrote to the new cluster.", src.statefulSet.Name)
	if proceed, err := k.confirm(ctx, confirmation, description); !proceed {
		return err
	}
	if err := src.removeAllFences(ctx); err != nil {
		return err
	}
	fmt.Fprintf(k.Out, "Done. Delete the new cluster and its PVCs before you import again under the same name.\n")
	return nil
}
