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

// importOptions is what a person says of an import.
type importOptions struct {
	into, image string
	login       loginOptions
	undo        bool
}

func (k *kube) importCommand() *cobra.Command {
	var options importOptions
	var agreed consent
	var w waiting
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
		Args: atMost(1),
		RunE: k.verb(func(ctx context.Context, args []string) error {
			switch {
			case len(args) == 0:
				return badUsage("specify the StatefulSet that runs the old etcd. Run `kubectl get statefulsets` to list them")
			case options.undo == (options.into != ""):
				return badUsage("specify either --into NAME to name the new cluster, or --undo to roll back an earlier import")
			}
			old, err := k.source(ctx, clusterName(args[0]), options.login)
			if err != nil {
				return err
			}
			defer old.etcd.Close()
			if options.undo {
				return k.undoImport(ctx, old, agreed)
			}
			return k.importInto(ctx, old, options, agreed, w)
		}),
	}
	flags := cmd.Flags()
	flags.StringVar(&options.into, "into", "", "name of the new cluster")
	flags.BoolVar(&options.undo, "undo", false, "let the old etcd accept writes again")
	flags.StringVar(&options.image, "image", "", "image with etcdctl, used to copy the data; defaults to the image of the old etcd")
	options.login.addFlags(flags)
	agreed.addFlags(flags)
	w.addFlags(flags)
	return cmd
}

func (k *kube) importInto(ctx context.Context, old *source, options importOptions, agreed consent, w waiting) error {
	if err := old.unfenced(ctx); err != nil {
		return err
	}
	made, err := old.successor(options.into)
	if err != nil {
		return err
	}
	if err := k.nameFree(ctx, made); err != nil {
		return err
	}
	if err := k.fitsQuotas(ctx, made, old.copyClaim(made)); err != nil {
		return err
	}
	if err := k.Create(ctx, made.DeepCopy(), client.DryRunAll); err != nil {
		return fmt.Errorf("%w. Nothing was done", invalidAsUsage(err))
	}
	if agreed.dryRun {
		if err := k.printManifest(made); err != nil {
			return err
		}
	}
	if goOn, err := k.agree(ctx, agreed, old.plan(made)); !goOn {
		return err
	}
	if err := k.operatorAnswers(ctx, made, w.timeout); err != nil {
		return err
	}
	if err := k.copyAll(ctx, old, made, options.image); err != nil {
		return err
	}
	return k.makeSuccessor(ctx, old, made, w)
}

// makeSuccessor begins where the old etcd refuses writes. The new cluster is made, whoever waits for it.
func (k *kube) makeSuccessor(ctx context.Context, old *source, made *v1alpha1.EtcdCluster, w waiting) error {
	if err := k.createOrUnfence(ctx, old, made); err != nil {
		return err
	}
	goesOn := fmt.Sprintf("Creation of %s continues in the background. %s still refuses writes. To roll back: %s", made.Name, old.set.Name, old.wayBack())
	err := k.followCluster(ctx, w, made, goesOn, untilReady)
	if exitCode(err) == exitStalled {
		return endWith(exitStalled, "%w %s still refuses writes. To roll back: %s", err, old.set.Name, old.wayBack())
	}
	if err == nil && w.wait {
		if err := old.stillFenced(ctx); err != nil {
			return fmt.Errorf("%w. Delete EtcdCluster %s and its PVCs, then import again", err, made.Name)
		}
		k.sayf(k.Out, "%s", old.whatNext(made))
	}
	return err
}

// operatorAnswers waits until an operator looks after the namespace: without one, writes would stop for a cluster that
// nobody makes. It asks for the preview of a restore, which changes nothing.
func (k *kube) operatorAnswers(ctx context.Context, made *v1alpha1.EtcdCluster, timeout time.Duration) (err error) {
	r := &v1alpha1.EtcdRestore{Spec: v1alpha1.EtcdRestoreSpec{ClusterName: made.Name, Source: v1alpha1.RestoreFromSurvivor, DryRun: true}}
	r.Namespace, r.Labels = made.Namespace, ownLabels
	if err := k.createDated(ctx, r, made.Name); err != nil {
		return err
	}
	defer func() { err = cmp.Or(err, k.deleteOwn(ctx, r)) }()
	silent := fmt.Sprintf("No operator has responded in namespace %s, so nothing was done. Check that the operator is running and that its watchNamespaces include this namespace", made.Namespace)
	return k.followObject(ctx, r, waiting{wait: true, timeout: cmp.Or(timeout, time.Minute)}, silent, func(context.Context) (string, bool, error) {
		return "", len(r.Status.Conditions) > 0, nil
	})
}

// createOrUnfence leaves no fence where there is no new cluster. Ctrl-C comes too late for it: nobody would know
// whether the cluster exists.
func (k *kube) createOrUnfence(ctx context.Context, old *source, made *v1alpha1.EtcdCluster) error {
	once, cancel := context.WithTimeout(context.WithoutCancel(ctx), 30*time.Second)
	defer cancel()
	err := k.Create(once, made)
	if err == nil {
		return nil
	}
	switch there := k.Get(once, client.ObjectKeyFromObject(made), &v1alpha1.EtcdCluster{}); {
	case there == nil && !apierrors.IsAlreadyExists(err):
		return nil // only the answer was lost
	case !apierrors.IsNotFound(there): // what is written to the old etcd would be missing in that cluster
		return endWith(exitStalled, "%w. EtcdCluster %s may exist, so %s still refuses writes. If the EtcdCluster does not exist, unblock writes: %s", err, made.Name, old.set.Name, old.wayBack())
	}
	return old.unfenceAfter(ctx, invalidAsUsage(err))
}

// undoImport is for the time until clients write to the new cluster.
func (k *kube) undoImport(ctx context.Context, old *source, agreed consent) error {
	fences, err := old.fences(ctx)
	if err != nil {
		return err
	}
	if len(fences) == 0 {
		fmt.Fprintf(k.Out, "No import is blocking writes to %s. Nothing was done.\n", old.set.Name)
		return nil
	}
	what := fmt.Sprintf("%s will accept writes again. It does not contain anything that applications wrote to the new cluster.", old.set.Name)
	if goOn, err := k.agree(ctx, agreed, what); !goOn {
		return err
	}
	if err := old.unfence(ctx); err != nil {
		return err
	}
	fmt.Fprintf(k.Out, "Done. Delete the new cluster and its PVCs before you import again under the same name.\n")
	return nil
}
