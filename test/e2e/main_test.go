//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"os"
	"slices"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/tier"
)

// testEnv is the Kubernetes cluster that all tests share.
var testEnv *environment

func TestMain(m *testing.M) {
	var err error
	utilruntime.ErrorHandlers = nil // client-go would log every forwarded connection that the pod closes
	if testEnv, err = newEnvironment(); err == nil {
		err = checkPrerequisites(testEnv)
	}
	if err == nil {
		err = markMissingNeeds(testEnv)
	}
	if err != nil {
		fmt.Fprintf(os.Stderr, "e2e: %v\n", err)
		os.Exit(2)
	}
	code := m.Run()
	deleteSharedCluster()
	os.Exit(code)
}

// markMissingNeeds finds out which Kubernetes this is, so that a test that needs the other one fails at once.
func markMissingNeeds(e *environment) error {
	ctx, cancel := context.WithTimeout(context.Background(), shortTimeout)
	defer cancel()
	pods := &corev1.PodList{}
	if err := e.List(ctx, pods, client.InNamespace(systemNamespace)); err != nil {
		return fmt.Errorf("list the operator's pods: %w", err)
	}

	e.isEmbedded = slices.ContainsFunc(pods.Items, func(p corev1.Pod) bool {
		_, isProcess := embeddedPID(&p)
		return isProcess
	})
	if e.isEmbedded {
		tier.MarkMissing(tier.Kubelets, "Run it with: make e2e RUN=NAME")
	} else {
		tier.MarkMissing(tier.Loopback, "Run it with: make test-embedded RUN=NAME")
	}
	return nil
}

// checkPrerequisites checks that Kubernetes, the CRDs and the operator are available. Its error names the command to run.
func checkPrerequisites(e *environment) error {
	ctx, cancel := context.WithTimeout(context.Background(), 15*time.Second)
	defer cancel()
	if _, err := e.clientset.Discovery().ServerVersion(); err != nil {
		return fmt.Errorf("no Kubernetes answers at %s: %w\nRun: make e2e (it brings one up)", e.config.Host, err)
	}
	if err := e.List(ctx, &v1alpha1.EtcdClusterList{}, client.Limit(1)); err != nil {
		return fmt.Errorf("the kind EtcdCluster is not installed: %w\nRun: make e2e (it installs config/default)", err)
	}
	operator := &appsv1.Deployment{}
	key := client.ObjectKey{Namespace: systemNamespace, Name: operatorName}
	switch err := e.Get(ctx, key, operator); {
	case apierrors.IsNotFound(err):
		return fmt.Errorf("there is no Deployment %s\nRun: make e2e (it installs config/default)", key)
	case err != nil:
		return fmt.Errorf("read Deployment %s: %w", key, err)
	case operator.Status.AvailableReplicas == 0:
		return fmt.Errorf("the Deployment %s has no available pod\nRun: make e2e, or check: kubectl -n %s describe pods", key, systemNamespace)
	}
	return nil
}
