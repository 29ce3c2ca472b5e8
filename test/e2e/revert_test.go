//go:build e2e

package e2e

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"

	"github.com/quorate/quorate/api/v1alpha1"
)

// TestRevert verifies that an EtcdUser finds the deletion of its prefix far back in the history, and undoes it with the printed command.
func TestRevert(t *testing.T) {
	t.Parallel()
	c := newNamespace(t).createCluster("demo", 3, withAuthEnabled(true))
	c.create(c.newEtcdUser("orders", v1alpha1.CredentialsPassword, "/orders/"))
	user := c.waitForUser("orders")
	c.waitForReady()
	etcd := user.dial(0)
	waitForAccess(t, etcd, "/orders/0000", "")
	const keys, batchSize = 1000, 100
	for first := 0; first < keys; first += batchSize {
		var puts []clientv3.Op
		for i := first; i < first+batchSize; i++ {
			puts = append(puts, clientv3.OpPut(fmt.Sprintf("/orders/%04d", i), fmt.Sprint(i)))
		}
		must(t, errorOf(etcd.Txn(callContext(t)).Then(puts...).Commit()))
	}
	must(t, errorOf(etcd.Delete(callContext(t), "/orders/", clientv3.WithPrefix())))
	for range 300 {
		must(t, errorOf(etcd.Put(callContext(t), "/orders/0007", "newer")))
	}

	printed := c.runPlugin("history", "demo", "--etcd-user", "orders", "--prefix", "/orders/", "--deletions")
	command := regexp.MustCompile(`To undo the deletion of 1000 keys .*: kubectl quorate (.*)`).FindStringSubmatch(printed)
	if command == nil {
		t.Fatalf("history suggests no revert:\n%s", printed)
	}
	revert, start := c.pluginCommand(longContext(t), "revert"), time.Now()
	revert.Args = strings.Fields("kubectl quorate " + command[1] + " --yes") // The suggestion has its own --kubeconfig and -n.
	out, err := revert.CombinedOutput()
	t.Logf("%s%sThe revert took %s.", printed, out, time.Since(start))
	must(t, err)

	resp, err := etcd.Get(callContext(t), "/orders/", clientv3.WithPrefix())
	if must(t, err); len(resp.Kvs) != keys {
		t.Fatalf("%d keys are back, want %d", len(resp.Kvs), keys)
	}
	for i, kv := range resp.Kvs {
		if want := fmt.Sprint(i); i != 7 && string(kv.Value) != want || i == 7 && string(kv.Value) != "newer" {
			t.Errorf("%s is %q", kv.Key, kv.Value)
		}
	}
}
