package main

import (
	"context"
	"fmt"
	"os"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	utilcache "k8s.io/apimachinery/pkg/util/cache"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	corev1client "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/controllers"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/cgroup"
	"github.com/quorate/quorate/internal/lib/etcdclient"
	"github.com/quorate/quorate/internal/lib/fault"
	"github.com/quorate/quorate/internal/lib/version"
	"github.com/quorate/quorate/internal/member/memberclient"
	"github.com/quorate/quorate/internal/operator/act"
	"github.com/quorate/quorate/internal/operator/fair"
	"github.com/quorate/quorate/internal/operator/objectcache"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/resource"
)

// runManager sets up all controllers and runs them until ctx is done.
func runManager(ctx context.Context, o *options) error {
	config, err := ctrl.GetConfig()
	if err != nil {
		return fmt.Errorf("find the API server: %w", err)
	}
	config.QPS, config.Burst = 200, 400 // API Priority and Fairness on the server is the effective limit.
	config.WarningHandlerWithContext = warningFilter{log.NewKubeAPIWarningLogger(log.KubeAPIWarningLoggerOptions{})}
	config.Wrap(fault.Kubernetes)
	config.Wrap(bounds.WrapTransport)

	if err := awaitAPIServer(ctx, config, o); ctx.Err() != nil {
		return nil // A stop is no failure.
	} else if err != nil {
		return err
	}
	if err := checkKubernetesVersion(config); err != nil {
		return err
	}
	applyGCPercent()
	budget := controllers.NewCacheBudgetFor(applyMemoryLimit(cgroup.MemoryLimit()))
	mgr, err := newManager(config, o, budget)
	if err != nil {
		return err
	}
	if err := checkCRDRelease(ctx, mgr.GetAPIReader()); err != nil {
		return err
	}
	if err := mgr.Add(manager.RunnableFunc(watchCRDRelease(mgr.GetAPIReader()))); err != nil {
		return fmt.Errorf("watch the CustomResourceDefinitions: %w", err)
	}
	if err := mgr.Add(revisionMonitor{mgr.GetAPIReader(), o.watchNamespaces}); err != nil {
		return fmt.Errorf("watch the API server's revision: %w", err)
	}
	operatorID := o.namespace + "/" + o.name
	canResize, err := supportsPodResize(config)
	if err != nil {
		return err
	}
	operator := newOperator(mgr, o, operatorID)
	operator.CacheBudget = budget
	operator.IdlePollingAbove = new(int(o.idleAbove))
	operator.Observer.Renderer.CanResizePods = canResize
	if allowed, err := canListNodes(ctx, config); err != nil {
		return err
	} else if allowed {
		operator.Observer.CordonedNodes = mgr.GetClient()
	} else {
		ctrl.Log.Info("no permission to watch nodes: etcd leadership stays on a cordoned node until its pod is terminated")
	}
	if err := setUpControllers(mgr, operator); err != nil {
		return err
	}
	ctrl.Log.Info("starting", "version", version.Version, "operator", operatorID, "namespaces", o.watchNamespaces, "clusterDomains", o.clusterDomains)
	return mgr.Start(ctx)
}

func setUpControllers(mgr manager.Manager, operator controllers.Operator) error {
	clusterReconciler := &controllers.EtcdClusterReconciler{Operator: operator}
	if err := clusterReconciler.SetupWithManager(mgr); err != nil {
		return fmt.Errorf("set up the EtcdCluster controller: %w", err)
	}
	if err := mgr.Add(manager.RunnableFunc(clusterReconciler.ExportMetrics)); err != nil {
		return fmt.Errorf("export the metrics of clusters: %w", err)
	}
	if err := (&controllers.EtcdBackupReconciler{Operator: operator}).SetupWithManager(mgr); err != nil {
		return fmt.Errorf("set up the EtcdBackup controller: %w", err)
	}
	if err := (&controllers.EtcdBackupStoreReconciler{Operator: operator}).SetupWithManager(mgr); err != nil {
		return fmt.Errorf("set up the EtcdBackupStore controller: %w", err)
	}
	if err := (&controllers.EtcdBackupScheduleReconciler{Operator: operator}).SetupWithManager(mgr); err != nil {
		return fmt.Errorf("set up the EtcdBackupSchedule controller: %w", err)
	}
	if err := clusterReconciler.NewRestoreReconciler().SetupWithManager(mgr); err != nil {
		return fmt.Errorf("set up the EtcdRestore controller: %w", err)
	}
	if err := (&controllers.JobReconciler{Operator: operator}).SetupWithManager(mgr); err != nil {
		return fmt.Errorf("set up the Job controller: %w", err)
	}
	if err := clusterReconciler.NewUserReconciler().SetupWithManager(mgr); err != nil {
		return fmt.Errorf("set up the EtcdUser controller: %w", err)
	}
	return nil
}

func newManager(config *rest.Config, o *options, budget *controllers.CacheBudget) (manager.Manager, error) {
	scheme := runtime.NewScheme()
	if err := clientgoscheme.AddToScheme(scheme); err != nil {
		return nil, fmt.Errorf("register Kubernetes types: %w", err)
	}
	if err := v1alpha1.AddToScheme(scheme); err != nil {
		return nil, fmt.Errorf("register Quorate's types: %w", err)
	}
	options := ctrl.Options{
		Scheme:   scheme,
		Cache:    controllers.CacheOptions(o.watchNamespaces, budget),
		NewCache: objectcache.New,
		Client:   client.Options{Cache: &client.CacheOptions{DisableFor: []client.Object{&corev1.Secret{}}}},
		Metrics:  metricsserver.Options{BindAddress: disabledAddress}, // see addHTTPServers

		PprofBindAddress: o.pprofAddress,
	}
	var lock resourcelock.Interface
	if o.leaderElect {
		var err error
		if lock, err = newLeaderElectionLock(config, o); err != nil {
			return nil, err
		}
	}
	mgr, err := newElectedManager(config, options, lock)
	if err != nil {
		return nil, fmt.Errorf("create the manager: %w", err)
	}
	return mgr, addHTTPServers(mgr, o)
}

// maxImageValidations is how many clusters validate a new member image at once.
const maxImageValidations = 10

func newOperator(mgr manager.Manager, o *options, operatorID string) controllers.Operator {
	secrets := observe.NewSecretCache(mgr.GetAPIReader(), o.secretInterval)
	agents := memberclient.NewPool()
	return controllers.Operator{
		Client: mgr.GetClient(),
		Observer: &observe.Observer{
			Cached: mgr.GetClient(), Live: mgr.GetAPIReader(), DryRun: mgr.GetClient(),
			Secrets: secrets, Agents: agents, Etcd: etcdclient.NewPool(),
			Certificates: observe.NewCertificateCache(o.secretInterval),
			JobLogs:      observe.NewJobLogs(corev1client.NewForConfigOrDie(mgr.GetConfig())), // The manager has accepted this configuration.
			Nodes:        &observe.NodeCache{},
			Placements:   utilcache.NewExpiring(),
			Volumes:      utilcache.NewExpiring(),
			Renderer:     resource.Renderer{MemberImage: o.memberImage, Digests: o.memberDigests, OperatorNamespace: o.namespace},
			StartTime:    time.Now().Truncate(time.Second), // the precision of Kubernetes' timestamps
			Domains:      o.clusterDomains, Self: operatorID, Version: version.Version, Now: time.Now, KeyComparisonInterval: o.compareInterval,
		},
		Actor: &act.Actor{
			Client: mgr.GetClient(), APIReader: mgr.GetAPIReader(), DryRun: mgr.GetClient(), Agents: agents,
			InvalidateSecret: secrets.Forget, BackupImage: o.backupImage, ProxyEnv: resource.ProxyEnv(os.Getenv), Self: operatorID, Now: time.Now,
		},
		Recorder: mgr.GetEventRecorder("quorate"),

		BackupSlots: fair.NewSlots(int(o.maxBackups)), RolloutSlots: fair.NewSlots(int(o.maxRollouts)), ValidationSlots: fair.NewSlots(maxImageValidations),
	}
}
