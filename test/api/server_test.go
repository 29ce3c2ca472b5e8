//go:build envtest

package api

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/quorate/quorate/api/v1alpha1"
)

const repoRoot = "../.."

// server is the kube-apiserver that all tests of this package share.
var server struct {
	client     client.Client // rejects unknown fields, as kubectl does
	kubectl    string
	kubeconfig string
	etcdURL    string
}

func TestMain(m *testing.M) {
	os.Exit(runOnServer(m))
}

func runOnServer(m *testing.M) int {
	binDir, err := findBinaries()
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	env := &envtest.Environment{
		BinaryAssetsDirectory: binDir,
		CRDDirectoryPaths:     []string{filepath.Join(repoRoot, "config", "crd", "bases")},
		ErrorIfCRDPathMissing: true,
	}
	defer func() { _ = env.Stop() }()
	if err := startServer(env, binDir); err != nil {
		fmt.Fprintln(os.Stderr, "starting a kube-apiserver:", err)
		return 1
	}
	defer func() { _ = os.Remove(server.kubeconfig) }()
	return m.Run()
}

// findBinaries returns the directory with kube-apiserver, etcd and kubectl.
func findBinaries() (string, error) {
	dir := os.Getenv("KUBEBUILDER_ASSETS")
	if dir == "" {
		dir = filepath.Join(repoRoot, ".embedded", "bin")
	}
	dir, err := filepath.Abs(dir)
	if err != nil {
		return "", err
	}
	for _, name := range []string{"kube-apiserver", "etcd", "kubectl"} {
		if _, err := exec.LookPath(filepath.Join(dir, name)); err != nil {
			return "", fmt.Errorf("%s is not in %s: run `make kubernetes-programs`", name, dir)
		}
	}
	return dir, nil
}

func startServer(env *envtest.Environment, binDir string) error {
	config, err := env.Start()
	if err != nil {
		return err
	}
	scheme := runtime.NewScheme()
	utilruntime.Must(v1alpha1.AddToScheme(scheme))
	utilruntime.Must(corev1.AddToScheme(scheme))
	utilruntime.Must(appsv1.AddToScheme(scheme))
	utilruntime.Must(apiextensionsv1.AddToScheme(scheme))
	baseClient, err := client.New(config, client.Options{Scheme: scheme})
	if err != nil {
		return err
	}
	server.client = client.WithFieldValidation(baseClient, metav1.FieldValidationStrict)
	server.etcdURL = env.ControlPlane.Etcd.URL.String()
	server.kubectl = filepath.Join(binDir, "kubectl")
	return writeKubeconfig(env)
}

func writeKubeconfig(env *envtest.Environment) error {
	user, err := env.AddUser(envtest.User{Name: "tester", Groups: []string{"system:masters"}}, nil)
	if err != nil {
		return err
	}
	kubeconfig, err := user.KubeConfig()
	if err != nil {
		return err
	}
	file, err := os.CreateTemp("", "quorate-kubeconfig-")
	if err != nil {
		return err
	}
	server.kubeconfig = file.Name()
	if _, err := file.Write(kubeconfig); err != nil {
		return err
	}
	return file.Close()
}
