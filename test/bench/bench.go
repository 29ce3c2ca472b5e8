package main

import (
	"context"
	"fmt"
	"os"
	"runtime"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	kscheme "k8s.io/client-go/kubernetes/scheme"

	apiruntime "k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

const (
	namespace    = "quorate-bench"
	waitTimeout  = 3 * time.Minute
	pollInterval = 50 * time.Millisecond
)

// bench holds the Kubernetes clients and the options of a benchmark run.
type bench struct {
	client.Client
	clientset *kubernetes.Clientset
	options   options
}

func newBench(o options) (*bench, error) {
	config, err := clientcmd.BuildConfigFromFlags("", o.kubeconfig)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w\nType: make bench (it brings a local Kubernetes up)", o.kubeconfig, err)
	}
	config.QPS = -1 // The poll interval already limits the request rate.
	config.WarningHandler = rest.NoWarnings{}
	scheme := apiruntime.NewScheme()
	for _, add := range []func(*apiruntime.Scheme) error{kscheme.AddToScheme, v1alpha1.AddToScheme} {
		if err := add(scheme); err != nil {
			return nil, err
		}
	}
	c, err := client.New(config, client.Options{Scheme: scheme})
	if err != nil {
		return nil, err
	}
	clientset, err := kubernetes.NewForConfig(config)
	if err != nil {
		return nil, err
	}
	return &bench{retryingClient{c}, clientset, o}, nil
}

// printHeader prints the environment in which the benchmarks run.
func (b *bench) printHeader(ctx context.Context) error {
	server, err := b.clientset.Discovery().ServerVersion()
	if err != nil {
		return fmt.Errorf("ask the API server: %w", err)
	}
	nodes, err := b.clientset.CoreV1().Nodes().List(ctx, metav1.ListOptions{})
	if err != nil {
		return fmt.Errorf("list nodes: %w", err)
	}
	fmt.Printf("# %s, %d cores, load %s, kernel %s\n", time.Now().UTC().Format(time.RFC3339), runtime.NumCPU(),
		readFirstFields("/proc/loadavg", 3), readFirstFields("/proc/sys/kernel/osrelease", 1))
	fmt.Printf("# Kubernetes %s, %d nodes on this machine, etcd %s, %s\n", server.GitVersion, len(nodes.Items), b.options.etcdVersion, runtime.Version())
	return nil
}

func readFirstFields(path string, n int) string {
	text, err := os.ReadFile(path)
	if err != nil {
		return "unknown"
	}
	fields := strings.Fields(string(text))
	return strings.Join(fields[:min(n, len(fields))], " ")
}

// setUp recreates the benchmark namespace.
func (b *bench) setUp(ctx context.Context) error {
	if err := b.deleteNamespace(ctx); err != nil {
		return err
	}
	return b.Create(ctx, &corev1.Namespace{
		Name: namespace, Labels: map[string]string{"pod-security.kubernetes.io/enforce": "restricted"},
	})
}

// tearDown deletes the benchmark namespace, even if the run was interrupted.
func (b *bench) tearDown() {
	ctx, cancel := context.WithTimeout(context.Background(), waitTimeout)
	defer cancel()
	if err := b.deleteNamespace(ctx); err != nil {
		printNote("the namespace %s is left behind: %v", namespace, err)
	}
}

func (b *bench) deleteNamespace(ctx context.Context) error {
	ns := &corev1.Namespace{Name: namespace}
	if err := b.Delete(ctx, ns); err != nil && !apierrors.IsNotFound(err) {
		return fmt.Errorf("delete namespace: %w", err)
	}
	return waitUntil(ctx, "the namespace is gone", func() (bool, error) {
		err := b.Get(ctx, client.ObjectKeyFromObject(ns), ns)
		return apierrors.IsNotFound(err), client.IgnoreNotFound(err)
	})
}

// retryingClient repeats failed reads, so that a short outage of the API server on a saturated machine ends no measurement.
type retryingClient struct{ client.Client }

func (c retryingClient) Get(ctx context.Context, key client.ObjectKey, object client.Object, options ...client.GetOption) error {
	return retryRead(ctx, func() error { return c.Client.Get(ctx, key, object, options...) })
}

func (c retryingClient) List(ctx context.Context, list client.ObjectList, options ...client.ListOption) error {
	return retryRead(ctx, func() error { return c.Client.List(ctx, list, options...) })
}

func retryRead(ctx context.Context, read func() error) error {
	for attempt := 1; ; attempt++ {
		if err := read(); client.IgnoreNotFound(err) == nil || attempt == 10 || sleep(ctx, time.Second) != nil {
			return err
		}
	}
}

type polling struct{ timeout, interval time.Duration }

type pollingKey struct{}

// withPolling replaces waitTimeout and pollInterval for every wait that uses the returned context.
func withPolling(ctx context.Context, timeout, interval time.Duration) context.Context {
	return context.WithValue(ctx, pollingKey{}, polling{timeout, interval})
}

// waitUntil polls until condition returns true or an error, or until the timeout expires.
func waitUntil(ctx context.Context, description string, condition func() (bool, error)) error {
	p, found := ctx.Value(pollingKey{}).(polling)
	if !found {
		p = polling{waitTimeout, pollInterval}
	}
	ctx, cancel := context.WithTimeout(ctx, p.timeout)
	defer cancel()
	for {
		done, err := condition()
		if err != nil && ctx.Err() == nil {
			return fmt.Errorf("wait until %s: %w", description, err)
		}
		if done {
			return nil
		}
		select {
		case <-ctx.Done():
			return fmt.Errorf("wait until %s: %w", description, context.Cause(ctx))
		case <-time.After(p.interval):
		}
	}
}
