//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"strings"
	"testing"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.etcd.io/etcd/client/v3/concurrency"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/test/tier"
)

// TestEvictionsBehindDNSCache evicts a follower, and then the leader as soon as the budget allows it, as an upgrade of the nodes does.
// DNS meanwhile has the follower's former address, to which the third member would forward renewals once that follower leads.
func TestEvictionsBehindDNSCache(t *testing.T) {
	tier.Declare(t, 235*tier.Seconds, tier.Kubelets)
	const rounds, sessions, sessionSeconds = 10, 8, 5
	cacheDNSFor30Seconds(t)
	c := newNamespace(t).createReadyCluster("demo", 3)

	load := c.startLoad(lightLoad) // A follower qualifies as the successor only once it has acknowledged a write.
	ended, exposedRounds := 0, 0
	for round := range rounds {
		leader := c.waitForReady().Status.Leader
		follower, bystander := c.memberName((c.ordinal(leader)+1)%3), c.memberName((c.ordinal(leader)+2)%3)
		if ids := c.identities().memberIDs; fmt.Sprintf("%016s", ids[bystander]) < fmt.Sprintf("%016s", ids[follower]) {
			follower, bystander = bystander, follower // Among equal logs, the lowest ID leads.
		}
		client := c.dial(bystander)

		var open []*concurrency.Session
		for range sessions {
			session, err := concurrency.NewSession(client, concurrency.WithTTL(sessionSeconds))
			must(t, err)
			open = append(open, session)
		}

		c.evictWhenAllowed(follower)
		c.evictWhenAllowed(leader)
		if c.waitForReady().Status.Leader == follower {
			exposedRounds++
		}
		outlastLease(t, c.dial(follower), 2*sessionSeconds)

		lost := 0
		for _, session := range open {
			select {
			case <-session.Done():
				lost++
			default:
				session.Orphan()
			}
		}
		t.Logf("round %d: %s and %s were evicted, and %s leads. Sessions that ended: %d", round+1, follower, leader, c.object().Status.Leader, lost)
		ended += lost
	}

	load.stopAndVerify()
	if ended > 0 || exposedRounds == 0 {
		t.Errorf("%d sessions have ended. The restarted follower became the leader in %d rounds", ended, exposedRounds)
	}
}

// outlastLease returns when a lease that nobody renews has expired.
func outlastLease(t *testing.T, client *clientv3.Client, seconds int64) {
	t.Helper()
	var lease *clientv3.LeaseGrantResponse
	eventually(t, mediumTimeout, "a lease expires", func(context.Context) (err error) {
		if lease == nil {
			if lease, err = client.Grant(callContext(t), seconds); err != nil {
				return err
			}
		}

		left, err := client.TimeToLive(callContext(t), lease.ID)
		if err == nil && left.TTL >= 0 {
			err = fmt.Errorf("it has %d seconds left", left.TTL)
		}
		return err
	})
}

// evictWhenAllowed returns once the new pod is ready.
func (c *cluster) evictWhenAllowed(pod string) {
	c.t.Helper()
	uid, eviction := c.namespace.pod(pod).UID, &policyv1.Eviction{Namespace: c.namespace.name, Name: pod}
	eventually(c.t, longTimeout, "the eviction of "+pod, func(ctx context.Context) error {
		evict := testEnv.clientset.CoreV1().RESTClient().Post().Namespace(c.namespace.name).Resource("pods").Name(pod).SubResource("eviction")
		return evict.Body(eviction).MaxRetries(0).Do(ctx).Error()
	})
	c.namespace.waitForNewPod(pod, uid)
}

// cacheDNSFor30Seconds gives CoreDNS the settings of kubeadm until the test ends.
func cacheDNSFor30Seconds(t *testing.T) {
	configMaps := testEnv.clientset.CoreV1().ConfigMaps(metav1.NamespaceSystem)
	apply := func(change *strings.Replacer) {
		config, err := configMaps.Get(context.Background(), "coredns", metav1.GetOptions{})
		must(t, err)

		changed := change.Replace(config.Data["Corefile"])
		if changed == config.Data["Corefile"] {
			t.Fatalf("the Corefile has other settings:\n%s", changed)
		}
		config.Data["Corefile"] = changed
		_, err = configMaps.Update(context.Background(), config, metav1.UpdateOptions{})
		must(t, err)

		kubectl(t, "-n", metav1.NamespaceSystem, "delete", "pods", "-l", "k8s-app=kube-dns")
		kubectl(t, "-n", metav1.NamespaceSystem, "rollout", "status", "daemonset/coredns")
	}

	apply(strings.NewReplacer("ttl 5", "ttl 30", "success 9984 5 0", "success 9984 30 0"))
	t.Cleanup(func() { apply(strings.NewReplacer("ttl 30", "ttl 5", "success 9984 30 0", "success 9984 5 0")) })
}
