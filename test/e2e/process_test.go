//go:build e2e

package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/quorate/quorate/test/storeserver"
	"github.com/quorate/quorate/test/tier"
)

// TestPodsAskNoMetadataServer verifies that the tests' Kubernetes gives its pods the variables that keep an SDK from looking
// for a cloud identity. A store without a Secret would otherwise get that of the host.
func TestPodsAskNoMetadataServer(t *testing.T) {
	tier.Declare(t, 1*tier.Seconds, tier.MainPath)
	t.Parallel()
	sharedCluster(t).assertMetadataOverridden()
}

// TestContainersAskNoMetadataServer verifies the same for the local Kubernetes, which sets the variables in another way.
func TestContainersAskNoMetadataServer(t *testing.T) {
	tier.Declare(t, 10*tier.Seconds, tier.Promise, tier.Kubelets)
	t.Parallel()
	newNamespace(t).createReadyCluster("demo", 1).assertMetadataOverridden()
}

func (c *cluster) assertMetadataOverridden() {
	t := c.t
	t.Helper()
	environment, err := os.ReadFile(fmt.Sprintf("/proc/%d/environ", c.findMemberProcess(c.memberName(0))))
	must(t, err)

	variables := strings.Split(string(environment), "\x00")
	for name, value := range storeserver.MetadataOverrides() {
		if !slices.Contains(variables, name+"="+value) {
			t.Errorf("the pod lacks %s=%s", name, value)
		}
	}
}

// findMemberProcess returns the ID of a member's process. All nodes run on this machine, so the process can be found by the
// pod UID: in its cgroup, or on the embedded Kubernetes in its arguments.
func (c *cluster) findMemberProcess(name string) int {
	c.t.Helper()
	uid := string(c.pods()[name].UID)
	directories, err := filepath.Glob("/proc/[0-9]*")
	must(c.t, err)

	for _, dir := range directories {
		read := func(file string) string {
			content, _ := os.ReadFile(filepath.Join(dir, file)) // the process may have exited
			return string(content)
		}
		if strings.HasPrefix(read("comm"), "member") && strings.Contains(read("cgroup")+read("cmdline"), uid) {
			pid, err := strconv.Atoi(filepath.Base(dir))
			must(c.t, err)
			return pid
		}
	}
	c.t.Fatalf("no process of %s is on this machine", name)
	return 0
}
