//go:build e2e

package e2e

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	kscheme "k8s.io/client-go/kubernetes/scheme"

	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/controller-runtime/pkg/client"

	apiruntime "k8s.io/apimachinery/pkg/runtime"

	"github.com/quorate/quorate/api/v1alpha1"
)

// These constants are the namespace and name of the operator that config/default installs.
const (
	systemNamespace = "quorate-system"
	operatorName    = "quorate-operator"
)

// environment holds the clients of the Kubernetes cluster and the path of the checkout that the tests run from.
type environment struct {
	client.WithWatch
	clientset  kubernetes.Interface
	config     *rest.Config
	kubeconfig string
	root       string
	// isEmbedded is true if pods are processes on this host. TestMain sets it.
	isEmbedded bool
}

// newEnvironment connects with E2E_KUBECONFIG, or with the kubeconfig of this checkout's local cluster. It never reads
// KUBECONFIG or the home directory.
func newEnvironment() (*environment, error) {
	root, err := findRepoRoot()
	if err != nil {
		return nil, err
	}
	path := os.Getenv("E2E_KUBECONFIG")
	if path == "" {
		path = filepath.Join(root, ".cluster", "kubeconfig")
	}
	if _, err := os.Stat(path); errors.Is(err, os.ErrNotExist) {
		return nil, fmt.Errorf("there is no %s\nRun: make e2e (it brings a local Kubernetes up)", path)
	}
	config, err := clientcmd.BuildConfigFromFlags("", path)
	if err != nil {
		return nil, fmt.Errorf("read %s: %w", path, err)
	}
	config.QPS = -1 // no client-side rate limit: pollInterval already limits the requests
	config.WarningHandler = rest.NoWarnings{}
	scheme := apiruntime.NewScheme()
	for _, add := range []func(*apiruntime.Scheme) error{kscheme.AddToScheme, apiextensionsv1.AddToScheme, v1alpha1.AddToScheme} {
		if err := add(scheme); err != nil {
			return nil, err
		}
	}
	c, err := client.NewWithWatch(config, client.Options{Scheme: scheme})
	if err != nil {
		return nil, fmt.Errorf("no Kubernetes answers at %s: %w\nRun: make e2e (it brings one up)", config.Host, err)
	}
	clientset, err := kubernetes.NewForConfig(config)
	if err != nil {
		return nil, err
	}
	return &environment{WithWatch: c, clientset: clientset, config: config, kubeconfig: path, root: root}, nil
}

// findRepoRoot returns the repository's root. It relies on `go test` running tests in their package directory.
func findRepoRoot() (string, error) {
	dir, err := os.Getwd()
	if err != nil {
		return "", err
	}
	root := filepath.Dir(filepath.Dir(dir))
	if _, err := os.Stat(filepath.Join(root, "go.mod")); err != nil {
		return "", fmt.Errorf("%s is not this package's directory in a checkout: %w\nRun: make e2e", dir, err)
	}
	return root, nil
}

// toolPath returns the path of a binary of the local Kubernetes cluster. The binaries are stored next to its kubeconfig.
func (e *environment) toolPath(name string) string {
	return filepath.Join(e.stateDir(), "bin", name)
}

// stateDir returns the state directory of the local Kubernetes cluster.
func (e *environment) stateDir() string { return filepath.Dir(e.kubeconfig) }

// repoPath returns a path inside the checkout.
func (e *environment) repoPath(elements ...string) string {
	return filepath.Join(append([]string{e.root}, elements...)...)
}
