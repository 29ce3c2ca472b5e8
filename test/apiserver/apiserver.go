// Package apiserver runs a real kube-apiserver and its etcd for tests, through envtest. There is no kubelet, no
// scheduler and no controller manager.
//
// The programs come from $KUBEBUILDER_ASSETS, or else from `make kubernetes-programs`. If they are missing, a test
// fails and names that command. It never skips.
package apiserver

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
	"time"

	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	"k8s.io/apimachinery/pkg/runtime"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/quorate/quorate/api/v1alpha1"
)

// startTimeout replaces envtest's defaults, which are too short while a compiler is running.
const startTimeout = 2 * time.Minute

// Options describes a server. The zero value is a server with Quorate's CRDs and envtest's flags.
type Options struct {
	// WithoutCRDs leaves the installation of Quorate's CRDs to the test.
	WithoutCRDs bool
	// Flags overrides flags of the kube-apiserver. The names have no leading dashes.
	Flags map[string]string
}

// Server is a running kube-apiserver. Its Config and KubeConfig have all permissions.
type Server struct {
	*envtest.Environment
	// Client has all permissions, no cache and no rate limit. It knows the kinds of Kubernetes and of Quorate.
	Client client.WithWatch
}

// Start starts a server, which the caller must stop. It never uses the cluster of the user's kubeconfig.
func Start(options Options) (*Server, error) {
	programs, err := findPrograms("kube-apiserver", "etcd", "kubectl")
	if err != nil {
		return nil, err
	}

	env := &envtest.Environment{BinaryAssetsDirectory: programs, UseExistingCluster: new(false), ControlPlaneStartTimeout: startTimeout}
	for name, value := range options.Flags {
		env.ControlPlane.GetAPIServer().Configure().Set(name, value)
	}
	if !options.WithoutCRDs {
		root, err := findRepository()
		if err != nil {
			return nil, err
		}
		env.CRDDirectoryPaths, env.ErrorIfCRDPathMissing = []string{filepath.Join(root, "config", "crd", "bases")}, true
		env.CRDInstallOptions.MaxTime = startTimeout
	}

	s := &Server{Environment: env}
	if _, err = env.Start(); err == nil {
		s.Client, err = newClient(env.Config)
	}
	if err != nil {
		_ = env.Stop()
		return nil, fmt.Errorf("start a kube-apiserver: %w", err)
	}
	return s, nil
}

// StartForTest starts a server that runs until the test ends.
func StartForTest(t testing.TB, options Options) *Server {
	t.Helper()
	s, err := Start(options)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = s.Stop() })
	return s
}

func newClient(config *rest.Config) (client.WithWatch, error) {
	scheme := runtime.NewScheme()
	if err := errors.Join(clientgoscheme.AddToScheme(scheme), apiextensionsv1.AddToScheme(scheme), v1alpha1.AddToScheme(scheme)); err != nil {
		return nil, err
	}

	config = rest.CopyConfig(config)
	config.QPS = -1
	config.NextProtos = []string{"http/1.1"} // Small requests cost less processor time than with HTTP/2.
	return client.NewWithWatch(config, client.Options{Scheme: scheme})
}

// WriteKubeconfig adds a user, and returns the path of a kubeconfig for it. The file is removed when the test ends.
// The group system:masters has all permissions.
func (s *Server) WriteKubeconfig(t testing.TB, name string, groups ...string) string {
	t.Helper()
	user, err := s.AddUser(envtest.User{Name: name, Groups: groups}, nil)
	if err != nil {
		t.Fatal(err)
	}
	content, err := user.KubeConfig()
	if err != nil {
		t.Fatal(err)
	}

	path := filepath.Join(t.TempDir(), "kubeconfig")
	if err := os.WriteFile(path, content, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}
