package top

import (
	"context"
	"net/netip"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/explorer/usage"
	"github.com/quorate/quorate/internal/plugin/session"
)

const (
	// maxNameAge is short because Kubernetes gives the address of a deleted pod to another.
	maxNameAge = 30 * time.Second
	// lookupTimeout keeps a slow API server from delaying the figures. Its etcd may be the one that is slow.
	lookupTimeout = 2 * time.Second
)

// names finds the Kubernetes objects behind etcd's users and addresses, as far as the caller may list them.
type names struct {
	sess    *session.Session
	cluster *v1alpha1.EtcdCluster

	readAt    time.Time
	etcdUsers map[string]string     // by name in etcd
	pods      map[netip.Addr]string // empty for an address without a known pod
}

// refresh forgets the pods and reads the EtcdUsers, unless that was done recently.
func (n *names) refresh(ctx context.Context) {
	if time.Since(n.readAt) < maxNameAge {
		return
	}
	n.readAt, n.etcdUsers, n.pods = time.Now(), map[string]string{}, map[netip.Addr]string{}

	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	users, _ := n.sess.ListEtcdUsers(ctx, n.cluster)
	for _, u := range users {
		n.etcdUsers[u.Status.Username] = u.Name
	}
}

// ofUser returns the printable name of an etcd user.
func (n *names) ofUser(user string) string {
	if name, exists := n.etcdUsers[user]; exists && user != "" {
		return name
	}
	return usage.EscapeKey(user)
}

// addPods sets the pod of each client.
func (n *names) addPods(ctx context.Context, clients []clientRow) {
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()

	var lookups sync.WaitGroup
	for i, c := range clients {
		if pod, isKnown := n.pods[c.Address]; isKnown || !c.Address.IsValid() {
			clients[i].Pod = pod
		} else {
			lookups.Go(func() { clients[i].Pod = n.findPod(ctx, c.Address) })
		}
	}
	lookups.Wait()

	for _, c := range clients {
		n.pods[c.Address] = c.Pod
	}
}

// findPod returns NAMESPACE/NAME, or "". It searches only the cluster's namespace if the caller may not list all.
func (n *names) findPod(ctx context.Context, address netip.Addr) string {
	pods := &corev1.PodList{}
	list := func(namespace string) error {
		fromCache := &client.ListOptions{Namespace: namespace, Raw: &metav1.ListOptions{ResourceVersion: "0"}}
		return n.sess.List(ctx, pods, fromCache, client.MatchingFields{"status.podIP": address.String()})
	}
	if err := list(metav1.NamespaceAll); apierrors.IsForbidden(err) {
		_ = list(n.cluster.Namespace)
	}

	// A finished pod keeps its former address. A pod in the network of its node shares the address with that node.
	candidates := slices.DeleteFunc(pods.Items, func(pod corev1.Pod) bool {
		return pod.Spec.HostNetwork || pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed
	})
	if len(candidates) != 1 {
		return ""
	}
	return candidates[0].Namespace + "/" + candidates[0].Name
}
