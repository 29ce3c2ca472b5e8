package provision

import (
	"context"
	"fmt"
	"time"

	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/sig-storage-lib-external-provisioner/v13/controller"
)

// Run provisions volumes below the directory root for the cluster that kubeconfig points to, until ctx is done.
func Run(ctx context.Context, kubeconfig, root string, backend Backend) error {
	cfg, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	if err != nil {
		return fmt.Errorf("read kubeconfig: %w", err)
	}
	cfg.QPS, cfg.Burst = 200, 400
	client, err := kubernetes.NewForConfig(cfg)
	if err != nil {
		return fmt.Errorf("make a client: %w", err)
	}
	factory := informers.NewSharedInformerFactory(client, 0)
	pvcInformer := factory.Core().V1().PersistentVolumeClaims().Informer()
	if backend.resizable {
		volumeResizer, err := newResizer(client, pvcInformer)
		if err != nil {
			return err
		}
		go volumeResizer.run(ctx)
	}
	c := controller.NewProvisionController(ctx, client, Name, provisioner{root: root, backend: backend},
		controller.LeaderElection(false),
		controller.Threadiness(16),
		controller.ClaimsInformer(pvcInformer),
		controller.FailedProvisionThreshold(0),
		controller.FailedDeleteThreshold(0),
		controller.RateLimiter(workqueue.NewTypedItemExponentialFailureRateLimiter[string](200*time.Millisecond, 10*time.Second)),
	)
	factory.Start(ctx.Done())
	c.Run(ctx)
	return nil
}
