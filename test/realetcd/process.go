package realetcd

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// Process is an etcd member in a separate process. Unlike a Member, it can be killed, and has its own metrics.
type Process struct {
	Name, ClientURL    string
	binary, configFile string
	cmd                *exec.Cmd
}

// StartProcesses builds etcd, and starts a new cluster with the named members. It does not wait until they are ready.
// settings has the format of etcd's --config-file.
func StartProcesses(t testing.TB, settings string, names ...string) []*Process {
	t.Helper()
	binary := filepath.Join(t.TempDir(), "etcd")
	if out, err := exec.CommandContext(t.Context(), "go", "build", "-o", binary, "github.com/quorate/quorate/test/realetcd/server").CombinedOutput(); err != nil {
		t.Fatalf("build etcd: %v\n%s", err, out)
	}
	return StartProcessesOf(t, binary, settings, names...)
}

// StartProcessesOf is StartProcesses with a given build of ./server.
func StartProcessesOf(t testing.TB, binary, settings string, names ...string) (processes []*Process) {
	t.Helper()
	dir := t.TempDir()
	var members []*Member
	var initialCluster []string
	for _, name := range names {
		m := New(t, name)
		members, initialCluster = append(members, m), append(initialCluster, name+"="+m.PeerURL)
	}
	for _, m := range members {
		p := &Process{Name: m.Name, ClientURL: m.ClientURL, binary: binary, configFile: filepath.Join(dir, m.Name+".yaml")}
		config := fmt.Sprintf("name: %[1]s\ndata-dir: %[2]s/%[1]s\nlog-level: fatal\nlisten-client-urls: %[3]s\nadvertise-client-urls: %[3]s\n"+
			"listen-peer-urls: %[4]s\ninitial-advertise-peer-urls: %[4]s\ninitial-cluster: %[5]s\n%[6]s\n",
			m.Name, dir, m.ClientURL, m.PeerURL, strings.Join(initialCluster, ","), settings)
		if err := os.WriteFile(p.configFile, []byte(config), 0o600); err != nil {
			t.Fatal(err)
		}
		p.Start(t)
		t.Cleanup(p.Kill)
		processes = append(processes, p)
	}
	return processes
}

// Start starts a killed member with its previous data.
func (p *Process) Start(t testing.TB) {
	t.Helper()
	p.cmd = exec.Command(p.binary, p.configFile)
	p.cmd.Stderr = os.Stderr
	if err := p.cmd.Start(); err != nil {
		t.Fatal(err)
	}
}

// Kill sends SIGKILL and waits until the process has exited. It is idempotent.
func (p *Process) Kill() {
	_ = p.cmd.Process.Kill()
	_ = p.cmd.Wait()
}
