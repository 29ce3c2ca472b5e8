//go:build envtest

package plugin

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/runtime"
	kscheme "k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/plugin"
	"github.com/quorate/quorate/internal/plugin/session"
)

const repoRoot = "../../.."

// runAsPluginEnv makes the test binary run the plugin. Tests need this for commands that exit the process.
const runAsPluginEnv = "QUORATE_TEST_AS_PLUGIN"

// server is the kube-apiserver that all tests share.
var server struct {
	client.Client
	env *envtest.Environment
}

func TestMain(m *testing.M) {
	if os.Getenv(runAsPluginEnv) != "" {
		ctx, streams := session.NotifyInterrupt(os.Stdin, os.Stdout, os.Stderr)
		os.Exit(plugin.Run(ctx, os.Args[1:], streams))
	}
	os.Exit(runWithAPIServer(m))
}

func runWithAPIServer(m *testing.M) int {
	assetsDir := os.Getenv("KUBEBUILDER_ASSETS")
	if assetsDir == "" {
		assetsDir = filepath.Join(repoRoot, ".embedded", "bin")
	}
	assetsDir, err := filepath.Abs(assetsDir)
	if err == nil {
		_, err = os.Stat(filepath.Join(assetsDir, "kube-apiserver"))
	}
	if err != nil {
		fmt.Fprintf(os.Stderr, "%v\nType: make kubernetes-programs\n", err)
		return 1
	}
	server.env = &envtest.Environment{
		BinaryAssetsDirectory: assetsDir,
		CRDDirectoryPaths:     []string{filepath.Join(repoRoot, "config", "crd", "bases")},
		ErrorIfCRDPathMissing: true,
	}
	defer func() { _ = server.env.Stop() }()
	config, err := server.env.Start()
	if err != nil {
		fmt.Fprintln(os.Stderr, "starting a kube-apiserver:", err)
		return 1
	}
	scheme := runtime.NewScheme()
	for _, add := range []func(*runtime.Scheme) error{kscheme.AddToScheme, rbacv1.AddToScheme, v1alpha1.AddToScheme} {
		if err := add(scheme); err != nil {
			fmt.Fprintln(os.Stderr, err)
			return 1
		}
	}
	if server.Client, err = client.New(config, client.Options{Scheme: scheme}); err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	return m.Run()
}
