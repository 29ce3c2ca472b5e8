//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/test/tier"
)

// TestRevert verifies that an EtcdUser finds the deletion of its prefix far back in the history, and undoes it with the printed command:
// first from etcd's history, and then, after a compaction, from the archive.
func TestRevert(t *testing.T) {
	tier.Declare(t, 64*tier.Seconds, tier.S3Server)
	t.Parallel()
	c := newNamespace(t).createCluster("demo", 3, withAuth(v1alpha1.AuthEnabled))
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
	deleteOrders := func() (revision int64) {
		resp, err := etcd.Delete(callContext(t), "/orders/", clientv3.WithPrefix())
		must(t, err)
		for range 300 {
			must(t, errorOf(etcd.Put(callContext(t), "/orders/0007", "newer")))
		}
		return resp.Header.Revision
	}
	deleteOrders()
	c.undoDeletionOfOrders(etcd, keys, "etcd's history")

	admin := c.newEtcdUser("admin", v1alpha1.CredentialsPassword)
	admin.Spec.Admin = true
	c.create(admin)
	schedule := c.createSchedule("rare", "0 3 1 1 *", c.startStore("store").name,
		func(s *v1alpha1.EtcdBackupSchedule) { s.Spec.Archive = &v1alpha1.Archive{} })
	eventually(t, longTimeout, "the cluster is archived", func(ctx context.Context) error {
		err := testEnv.Get(ctx, client.ObjectKeyFromObject(schedule), schedule)
		if err == nil && !meta.IsStatusConditionTrue(schedule.Status.Conditions, "Archiving") {
			err = fmt.Errorf("the conditions are %v", schedule.Status.Conditions)
		}
		return err
	})
	deletion := deleteOrders()
	// A time after the archive's end makes history wait for the next segment. An earlier compaction could cause a gap.
	c.runPlugin("history", "demo", "--etcd-user", "admin", "--at", time.Now().Format(time.RFC3339Nano))
	must(t, errorOf(c.waitForUser("admin").dial(0).Compact(callContext(t), deletion+1, clientv3.WithCompactPhysical())))
	c.undoDeletionOfOrders(etcd, keys, "the archive")
}

// undoDeletionOfOrders runs the revert that history suggests, and checks its source and the keys.
func (c *cluster) undoDeletionOfOrders(etcd *clientv3.Client, keys int, source string) {
	t := c.t
	printed := c.runPlugin("history", "demo", "--etcd-user", "orders", "--prefix", "/orders/", "--deletions")
	command := regexp.MustCompile(`To undo the deletion of 1000 keys .*: kubectl quorate (.*)`).FindStringSubmatch(printed)
	if command == nil {
		t.Fatalf("history suggests no revert:\n%s", printed)
	}
	if !regexp.MustCompile(`Z +orders +[0-9a-f.:]+ +\d+ +delete +1000 `).MatchString(printed) {
		t.Errorf("history does not name the writer of the deletion:\n%s", printed)
	}
	revert, start := c.pluginCommand(longContext(t), "revert"), time.Now()
	revert.Args = strings.Fields("kubectl quorate " + command[1] + " --yes") // The suggestion has its own --kubeconfig and -n.
	out, err := revert.CombinedOutput()
	t.Logf("%s%sThe revert took %s.", printed, out, time.Since(start))
	must(t, err)
	assertContains(t, string(out), " of "+source)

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
