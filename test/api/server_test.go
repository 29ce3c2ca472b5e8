//go:build envtest

package api

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/test/apiserver"
)

const repoRoot = "../.."

// server is the kube-apiserver that all tests of this package share.
var server struct {
	client     client.Client // rejects unknown fields, as kubectl does
	kubeconfig string
	etcdURL    string
}

func TestMain(m *testing.M) {
	os.Exit(runOnServer(m))
}

func runOnServer(m *testing.M) int {
	s, err := apiserver.Start(apiserver.Options{})
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	defer func() { _ = s.Stop() }()

	dir, err := os.MkdirTemp("", "quorate-api-")
	if err == nil {
		defer func() { _ = os.RemoveAll(dir) }()
		err = useServer(s, dir)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "write a kubeconfig:", err)
		return 1
	}
	return m.Run()
}

// useServer makes s the server of the tests, and writes its kubeconfig to dir.
func useServer(s *apiserver.Server, dir string) error {
	server.client = client.WithFieldValidation(s.Client, metav1.FieldValidationStrict)
	server.etcdURL = s.ControlPlane.Etcd.URL.String()
	server.kubeconfig = filepath.Join(dir, "kubeconfig")
	return os.WriteFile(server.kubeconfig, s.KubeConfig, 0o600)
}
