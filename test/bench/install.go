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

// installed is an EtcdCluster of an operator that the Helm chart has just installed, beside the usual one.
type installed struct{ ours }

func (installed) name() string { return "installed" }

func (i installed) create(ctx context.Context, b *bench) error {
	if err := b.helm(ctx, "install", i.name(), "charts/quorate", "--wait", "--set", "watchNamespaces={"+namespace+"}"); err != nil {
		return err
	}
	cluster := i.cluster(b)
	cluster.Name = i.name()
	metav1.SetMetaDataAnnotation(&cluster.ObjectMeta, v1alpha1.AnnotationOperator, namespace+"/quorate-operator")
	return b.createReady(ctx, cluster)
}

// measureInstall takes the time from `helm install` until a cluster of three is ready, with all images present.
func (b *bench) measureInstall(ctx context.Context) error {
	i := installed{}
	var seconds []float64
	for range b.options.rounds {
		took, err := b.timed(ctx, i)
		if err != nil {
			return err
		}
		note("install: %.2f s", took)
		seconds = append(seconds, took)
		cluster := i.cluster(b)
		cluster.Name = i.name()
		if err := b.Delete(ctx, cluster); err != nil {
			return err
		}
		if err := b.helm(ctx, "uninstall", i.name(), "--wait"); err != nil {
			return err
		}
		// Helm takes the operator's rights before it can release its Lease. The next round would wait for that, as no first installation does.
		if err := b.Delete(ctx, &coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "quorate-operator"}}); err != nil {
			return err
		}
		if err := b.gone(ctx, i.name()); err != nil {
			return err
		}
	}
	figure("install.seconds", median(seconds), "seconds", atMost(15))
	return nil
}

func (b *bench) helm(ctx context.Context, args ...string) error {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Minute)
	defer cancel()
	out, err := exec.CommandContext(ctx, "bin/helm", append(args, "--kubeconfig", b.options.kubeconfig, "-n", namespace)...).CombinedOutput()
	if err != nil {
		return fmt.Errorf("helm %s: %w\n%s", args[0], err, out)
	}
	return nil
}
