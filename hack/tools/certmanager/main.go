// Command certmanager runs cert-manager's controllers for the end-to-end tests. The upstream main package is in a
// module that the Go module proxy does not serve.
//
// It omits the parts that the tests do not need: ACME, Vault, Venafi, the ingress and gateway shims, Kubernetes
// certificate signing requests, and the webhook. Without the webhook, the API server validates Certificates only
// against their CRD.
package main

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/signal"
	"slices"
	"syscall"
	"time"

	"github.com/cert-manager/cert-manager/pkg/controller"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificaterequests/approver"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificaterequests/ca"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificaterequests/selfsigned"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificates/issuing"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificates/keymanager"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificates/readiness"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificates/requestmanager"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificates/revisionmanager"
	_ "github.com/cert-manager/cert-manager/pkg/controller/certificates/trigger"
	_ "github.com/cert-manager/cert-manager/pkg/controller/clusterissuers"
	_ "github.com/cert-manager/cert-manager/pkg/controller/issuers"
	_ "github.com/cert-manager/cert-manager/pkg/issuer/ca"
	_ "github.com/cert-manager/cert-manager/pkg/issuer/selfsigned"
	"golang.org/x/sync/errgroup"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := run(ctx); err != nil {
		fmt.Fprintln(os.Stderr, "certmanager:", err)
		stop()
		os.Exit(1)
	}
}

// run starts every controller that the imports above have registered.
func run(ctx context.Context) error {
	group, ctx := errgroup.WithContext(ctx)
	factory, err := controller.NewContextFactory(ctx, controller.ContextOptions{
		Kubeconfig:         os.Getenv("KUBECONFIG"), // empty in a pod
		KubernetesAPIQPS:   50,
		KubernetesAPIBurst: 100,
		IssuerOptions: controller.IssuerOptions{
			ClusterResourceNamespace: cmp.Or(os.Getenv("POD_NAMESPACE"), "cert-manager"),
		},
		CertificateOptions: controller.CertificateOptions{
			// The backoff is short, so that a test does not wait for an hour if an issuer is created late.
			CertificateRequestMinimumBackoffDuration: 10 * time.Second,
			CertificateRequestMaximumBackoffDuration: time.Minute,
		},
	})
	if err != nil {
		return err
	}
	for name, newController := range controller.Known() {
		if slices.Contains(disabledControllers, name) {
			continue
		}
		c, err := newController(factory)
		if err != nil {
			return fmt.Errorf("make controller %s: %w", name, err)
		}
		group.Go(func() error {
			if err := c.Run(2, ctx); err != nil {
				return fmt.Errorf("controller %s: %w", name, err)
			}
			return nil
		})
	}
	controllerContext, err := factory.Build()
	if err != nil {
		return err
	}
	controllerContext.SharedInformerFactory.Start(ctx.Done())
	controllerContext.KubeSharedInformerFactory.Start(ctx.Done())
	fmt.Println("cert-manager runs")
	return group.Wait()
}

// disabledControllers are registered as a side effect of imports, but are not needed.
var disabledControllers = []string{"orders", "challenges"}
