package plugin

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/explorer/keyspace"
)

// source is an etcd that a StatefulSet runs, and that is not ours.
type source struct {
	set *appsv1.StatefulSet
	// pod has the one member that is asked, fenced and copied, and etcd speaks to that member alone.
	pod     *corev1.Pod
	etcd    *keyspace.Client
	version string
	size    int64
	// name is the member's for other pods.
	name  string
	login *login
	// claim is the volume of that member; nil where it has none.
	claim *corev1.PersistentVolumeClaim
	// fence is this import's own.
	fence keyspace.Fence
}

func (k *kube) source(ctx context.Context, name string, options loginOptions) (*source, error) {
	s := &source{set: &appsv1.StatefulSet{}, fence: keyspace.NewFence()}
	err := k.Get(ctx, client.ObjectKey{Namespace: k.namespace, Name: name}, s.set)
	switch {
	case apierrors.IsNotFound(err):
		return nil, fmt.Errorf("there is no StatefulSet %s in the namespace %s. Run `kubectl get statefulsets -A` to list all StatefulSets", name, k.namespace)
	case err != nil:
		return nil, err
	case s.set.Labels[v1alpha1.LabelCluster] != "":
		return nil, badUsage("%s is already managed by Quorate. To create a second cluster with its data, see `kubectl quorate restore --help`", name)
	}
	if s.login, err = k.login(ctx, name, options); err != nil {
		return nil, err
	}
	pods, err := k.podsOf(ctx, s.set)
	if err != nil {
		return nil, err
	}
	if err := s.connect(ctx, pods, k); err != nil {
		return nil, err
	}
	if s.name, err = s.login.nameOf(s.pod.Name); err == nil {
		s.claim, err = k.firstClaim(ctx, s.pod)
	}
	if err != nil {
		s.etcd.Close()
	}
	return s, err
}

// podsOf are the running pods of a StatefulSet.
func (k *kube) podsOf(ctx context.Context, set *appsv1.StatefulSet) ([]corev1.Pod, error) {
	selector, err := metav1.LabelSelectorAsSelector(set.Spec.Selector)
	if err != nil {
		return nil, err
	}
	list := &corev1.PodList{}
	if err := k.List(ctx, list, client.InNamespace(set.Namespace), client.MatchingLabelsSelector{Selector: selector}); err != nil {
		return nil, err
	}
	running := slices.DeleteFunc(list.Items, func(p corev1.Pod) bool {
		return p.Status.Phase != corev1.PodRunning || p.DeletionTimestamp != nil || !metav1.IsControlledBy(&p, set)
	})
	if len(running) == 0 {
		return nil, fmt.Errorf("the StatefulSet %s has no running pods. Start it first: kubectl scale statefulset %s --replicas=N", set.Name, set.Name)
	}
	return running, nil
}

// connect finds a member that serves.
func (s *source) connect(ctx context.Context, pods []corev1.Pod, k *kube) error {
	target := keyspace.Target{TLS: s.login.tls, Username: s.login.user, Password: s.login.password, Dial: k.dialMember(s.set.Namespace)}
	return retryTimeouts(ctx, func() error {
		failed := errors.New("none of its running members is a voter")
		for i, p := range pods {
			target.Endpoints = []string{fmt.Sprintf("%s://%s:%d", s.login.scheme(), p.Name, etcdPort(&p))}
			etcd, err := keyspace.Open(ctx, target)
			if err != nil {
				failed = err
				continue
			}
			if m := etcd.Members(ctx)[0]; m.Err == nil && !m.Learner {
				s.pod, s.etcd, s.version, s.size = &pods[i], etcd, m.Version, m.Size
				return nil
			} else if m.Err != nil {
				failed = m.Err
			}
			etcd.Close()
		}
		return explainRefusal(failed)
	})
}

// retryTimeouts tries again what a busy etcd has not done in time.
func retryTimeouts(ctx context.Context, do func() error) error {
	const tries = 5
	for n := 1; ; n++ {
		err := do()
		if err == nil || n == tries || ctx.Err() != nil || !strings.Contains(err.Error(), context.DeadlineExceeded.Error()) {
			return err
		}
	}
}

// etcdPort is where a pod answers clients: the port that is called so, or etcd's own.
func etcdPort(pod *corev1.Pod) int {
	for _, c := range pod.Spec.Containers {
		for _, p := range c.Ports {
			if p.Name == "client" {
				return int(p.ContainerPort)
			}
		}
	}
	return clientPort
}

// firstClaim is the first volume claim of a pod.
func (k *kube) firstClaim(ctx context.Context, pod *corev1.Pod) (*corev1.PersistentVolumeClaim, error) {
	for _, v := range pod.Spec.Volumes {
		if v.PersistentVolumeClaim == nil {
			continue
		}
		claim := &corev1.PersistentVolumeClaim{}
		return claim, k.Get(ctx, client.ObjectKey{Namespace: pod.Namespace, Name: v.PersistentVolumeClaim.ClaimName}, claim)
	}
	return nil, nil
}
