package main

import (
	"context"
	"fmt"
	"os/exec"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
)

// helmCluster is an EtcdCluster that is managed by a second operator, newly installed from the Helm chart.
type helmCluster struct{ quorateCluster }

func (helmCluster) name() string { return "installed" }

func (i helmCluster) create(ctx context.Context, b *bench) error {
	if err := b.runHelm(ctx, "install", i.name(), "charts/quorate", "--wait", "--set", "watchNamespaces={"+namespace+"}"); err != nil {
		return err
	}
	cluster := i.newEtcdCluster(b)
	cluster.Name = i.name()
	metav1.SetMetaDataAnnotation(&cluster.ObjectMeta, v1alpha1.AnnotationOperator, namespace+"/quorate-operator")
	return b.createAndWaitReady(ctx, cluster)
}

// measureInstall measures the time from `helm install` until a three-member cluster is Ready. All images are already
// on the nodes.
func (b *bench) measureInstall(ctx context.Context) error {
	i := helmCluster{}
	var seconds []float64
	for range b.options.rounds {
		elapsed, err := b.timeCreation(ctx, i)
		if err != nil {
			return err
		}
		printNote("install: %.2f s", elapsed)
		seconds = append(seconds, elapsed)
		cluster := i.newEtcdCluster(b)
		cluster.Name = i.name()
		if err := b.Delete(ctx, cluster); err != nil {
			return err
		}
		if err := b.runHelm(ctx, "uninstall", i.name(), "--wait"); err != nil {
			return err
		}
		// Helm removes the operator's permissions before it can release its Lease. The next round would wait for the
		// Lease to expire, unlike a first installation.
		if err := b.Delete(ctx, &coordinationv1.Lease{Namespace: namespace, Name: "quorate-operator"}); err != nil {
			return err
		}
		if err := b.waitForDeletion(ctx, i.name()); err != nil {
			return err
		}
	}
	printResult("install.seconds", median(seconds), "seconds", atMost(15))
	return nil
}

func (b *bench) runHelm(ctx context.Context, args ...string) error {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Minute)
	defer cancel()
	out, err := exec.CommandContext(ctx, "bin/helm", append(args, "--kubeconfig", b.options.kubeconfig, "-n", namespace)...).CombinedOutput()
	if err != nil {
		return fmt.Errorf("helm %s: %w\n%s", args[0], err, out)
	}
	return nil
}
