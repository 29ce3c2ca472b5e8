package undo

import (
	"io"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/server/v3/embed"
	"k8s.io/cli-runtime/pkg/genericiooptions"

	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/plugintest"
	"github.com/quorate/quorate/internal/plugin/session"
	"github.com/quorate/quorate/test/realetcd"
)

// TestRevertAnsweredLate verifies that a revert keeps a key that was written during the prompt, even if that happened in a new cluster
// at the same address, where the key has the mod revision that the plan expects.
func TestRevertAnsweredLate(t *testing.T) {
	for name, test := range map[string]struct {
		recreate bool
		token    string
		keys     []string // written during the prompt
		message  string
	}{
		"key changed":            {false, "", []string{"key"}, "1 key changed after the preview"},
		"another cluster ID":     {true, "another", []string{"other", "key", "other"}, "was recreated or restored"},
		"recreated with same ID": {true, "", []string{"other", "key"}, "was recreated or restored"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			m := realetcd.StartCluster(t, "a")[0]
			etcd, err := clientv3.New(clientv3.Config{Endpoints: []string{m.ClientURL}})
			plugintest.Must(t, err)
			t.Cleanup(func() { _ = etcd.Close() })
			e := etcdUnderTest{etcd, t}
			e.do(clientv3.OpPut("key", "right"))
			e.do(clientv3.OpPut("key", "wrong"))
			e.do(clientv3.OpPut("other", ""))
			answer := plugintest.LateYes(func() {
				if test.recreate {
					m.Close()
					m.Configure = func(c *embed.Config) { c.InitialClusterToken += test.token }
					m.Start(t, t.TempDir(), embed.ClusterStateFlagNew, "a="+m.PeerURL)
					e.dump() // A read is retried until the client has reconnected.
				}
				for _, key := range test.keys {
					e.do(clientv3.OpPut(key, "newer"))
				}
			})
			cmd := NewRevertCommand(session.New(genericiooptions.IOStreams{In: answer, Out: io.Discard, ErrOut: io.Discard}))
			cmd.SilenceErrors, cmd.SilenceUsage = true, true
			cmd.SetArgs([]string{"--endpoints", m.ClientURL, "--prefix", "key", "--revision", "2"})
			plugintest.RequireExitCode(t, cmd.ExecuteContext(t.Context()), exit.Failed, test.message)
			if got := e.dump()["key"]; got != "newer 0" {
				t.Errorf("the key has the value and lease %q", got)
			}
		})
	}
}
