package main

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/controllers"
	"github.com/quorate/quorate/internal/lib/bounds"
	"github.com/quorate/quorate/internal/lib/etcdclient"
	"github.com/quorate/quorate/internal/lib/fault"
	"github.com/quorate/quorate/internal/lib/version"
	"github.com/quorate/quorate/internal/member/memberclient"
	"github.com/quorate/quorate/internal/operator/act"
	"github.com/quorate/quorate/internal/operator/observe"
	"github.com/quorate/quorate/internal/operator/resource"
)

func run(ctx context.Context, o *options) error {
	config, err := ctrl.GetConfig()
	if err != nil {
		return fmt.Errorf("find the API server: %w", err)
	}
	config.QPS, config.Burst = 200, 400 // the API server's own fairness is the bound
	config.Wrap(fault.Kubernetes)
	config.Wrap(bounds.Events)
	if err := checkKubernetes(config); err != nil {
		return err
	}
	room := controllers.NewRoom()
	mgr, err := newManager(config, o, room)
	if err != nil {
		return err
	}
	if err := checkDefinitions(ctx, mgr.GetAPIReader()); err != nil {
		return err
	}
	if err := mgr.Add(manager.RunnableFunc(watchDefinitions(mgr.GetAPIReader()))); err != nil {
		return fmt.Errorf("watch the CustomResourceDefinitions: %w", err)
	}
	if err := mgr.Add(rewindWatch{mgr.GetAPIReader(), o.watch}); err != nil {
		return fmt.Errorf("watch the API server's revision: %w", err)
	}
	self := o.namespace + "/" + o.name
	resizes, err := resizesPods(config)
	if err != nil {
		return err
	}
	operator := newOperator(mgr, o, self)
	operator.Room = room
	operator.Observer.Renderer.ResizesPods = resizes
	if seen, err := seesNodes(ctx, config); err != nil {
		return err
	} else if seen {
		operator.Observer.Cordoned = mgr.GetClient()
	} else {
		ctrl.Log.Info("no permission to watch nodes: etcd leadership stays on a cordoned node until its pod is terminated")
	}
	clusters := &controllers.EtcdClusterReconciler{Operator: operator}
	if err := clusters.SetupWithManager(mgr); err != nil {
		return fmt.Errorf("set up the EtcdCluster controller: %w", err)
	}
	if err := (&controllers.EtcdBackupReconciler{Operator: operator}).SetupWithManager(mgr); err != nil {
		return fmt.Errorf("set up the EtcdBackup controller: %w", err)
	}
	if err := (&controllers.EtcdBackupScheduleReconciler{Operator: operator}).SetupWithManager(mgr); err != nil {
		return fmt.Errorf("set up the EtcdBackupSchedule controller: %w", err)
	}
	if err := clusters.Restores().SetupWithManager(mgr); err != nil {
		return fmt.Errorf("set up the EtcdRestore controller: %w", err)
	}
	ctrl.Log.Info("starting", "version", version.Version, "operator", self, "namespaces", o.watch, "clusterDomains", o.domains)
	return mgr.Start(ctx)
}

func newManager(config *rest.Config, o *options, room *controllers.Room) (manager.Manager, error) {
	scheme := runtime.NewScheme()
	if err := clientgoscheme.AddToScheme(scheme); err != nil {
		return nil, fmt.Errorf("register Kubernetes types: %w", err)
	}
	if err := v1alpha1.AddToScheme(scheme); err != nil {
		return nil, fmt.Errorf("register Quorate's types: %w", err)
	}
	options := ctrl.Options{
		Scheme:  scheme,
		Cache:   controllers.Cache(o.watch, room),
		Client:  client.Options{Cache: &client.CacheOptions{DisableFor: []client.Object{&corev1.Secret{}}}},
		Metrics: metricsserver.Options{BindAddress: noPort}, // see openPorts
	}
	if o.leaderElect {
		lock, err := newLock(config, o)
		if err != nil {
			return nil, err
		}
		options.LeaderElection = true
		options.LeaderElectionReleaseOnCancel = true
		options.LeaderElectionResourceLockInterface = lock
	}
	mgr, err := ctrl.NewManager(config, options)
	if err != nil {
		return nil, fmt.Errorf("create the manager: %w", err)
	}
	return mgr, openPorts(mgr, o)
}

func newOperator(mgr manager.Manager, o *options, self string) controllers.Operator {
	secrets := observe.NewSecrets(mgr.GetAPIReader(), o.secretInterval)
	agents := memberclient.NewPool()
	return controllers.Operator{
		Client: mgr.GetClient(),
		Observer: &observe.Observer{
			Cached: mgr.GetClient(), Live: mgr.GetAPIReader(), DryRun: mgr.GetClient(),
			Secrets: secrets, Agents: agents, Etcd: etcdclient.NewPool(),
			Issued:   observe.NewIssued(o.secretInterval),
			Nodes:    &observe.Nodes{},
			Renderer: resource.Renderer{MemberImage: o.memberImage, Digests: o.memberDigests, OperatorNamespace: o.namespace},
			Domains:  o.domains, Self: self, Now: time.Now, CompareEvery: o.compareInterval,
		},
		Actor: &act.Actor{
			Client: mgr.GetClient(), Live: mgr.GetAPIReader(), Agents: agents,
			Forget: secrets.Forget, BackupImage: o.backupImage, Self: self, Now: time.Now,
		},
		Recorder: mgr.GetEventRecorder("quorate"),
	}
}
