//go:build envtest

package plugin

import (
	"fmt"
	"os"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/plugin"
	"github.com/quorate/quorate/internal/plugin/session"
	"github.com/quorate/quorate/test/apiserver"
)

const repoRoot = "../../.."

// runAsPluginEnv makes the test binary run the plugin. Tests need this for commands that exit the process.
const runAsPluginEnv = "QUORATE_TEST_AS_PLUGIN"

// server is the kube-apiserver that all tests share.
var server struct {
	client.Client
	env *apiserver.Server
}

func TestMain(m *testing.M) {
	if os.Getenv(runAsPluginEnv) != "" {
		ctx, streams := session.NotifyInterrupt(os.Stdin, os.Stdout, os.Stderr)
		os.Exit(plugin.Run(ctx, os.Args[1:], streams))
	}
	os.Exit(runWithAPIServer(m))
}

func runWithAPIServer(m *testing.M) int {
	env, err := apiserver.Start(apiserver.Options{})
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		return 1
	}
	defer func() { _ = env.Stop() }()

	server.Client, server.env = env.Client, env
	return m.Run()
}
