package importer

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
	"github.com/quorate/quorate/internal/lib/names"
	"github.com/quorate/quorate/internal/plugin/etcdconn"
	"github.com/quorate/quorate/internal/plugin/exit"
	"github.com/quorate/quorate/internal/plugin/session"
)

// source is the etcd cluster to import. It runs as a StatefulSet that Quorate does not manage.
type source struct {
	statefulSet *appsv1.StatefulSet
	// pod runs the member that is queried, fenced and copied. The etcd client connects only to this member.
	pod         *corev1.Pod
	etcd        *keyspace.Client
	version     string
	dbSizeBytes int64
	// hostname is the name under which the copy pod connects to the member.
	hostname    string
	credentials *credentials
	// pvc is the member's PVC, or nil if it has none.
	pvc *corev1.PersistentVolumeClaim
	// fence identifies the alarm with which this import blocks writes.
	fence keyspace.Fence
}

// openSource connects to a voter of the named StatefulSet. The caller must close the etcd client of the result.
func openSource(ctx context.Context, sess *session.Session, name string, options credentialOptions) (*source, error) {
	s := &source{statefulSet: &appsv1.StatefulSet{}, fence: keyspace.NewFence()}
	err := sess.Get(ctx, client.ObjectKey{Namespace: sess.Namespace, Name: name}, s.statefulSet)
	switch {
	case apierrors.IsNotFound(err):
		return nil, fmt.Errorf("there is no StatefulSet %s in the namespace %s. Run `kubectl get statefulsets -A` to list all StatefulSets", name, sess.Namespace)
	case err != nil:
		return nil, err
	case s.statefulSet.Labels[v1alpha1.LabelCluster] != "":
		return nil, exit.UsageErrorf("%s is already managed by Quorate. To create a second cluster with its data, see `kubectl quorate restore --help`", name)
	}
	if s.credentials, err = loadCredentials(ctx, sess, name, options); err != nil {
		return nil, err
	}
	pods, err := listRunningPods(ctx, sess, s.statefulSet)
	if err != nil {
		return nil, err
	}
	if err := s.connectToVoter(ctx, sess, pods); err != nil {
		return nil, err
	}
	if s.hostname, err = s.credentials.serverName(s.pod.Name); err == nil {
		s.pvc, err = getFirstPVC(ctx, sess, s.pod)
	}
	if err != nil {
		s.etcd.Close()
	}
	return s, err
}

// listRunningPods returns the running pods of a StatefulSet, or an error if there are none.
func listRunningPods(ctx context.Context, sess *session.Session, set *appsv1.StatefulSet) ([]corev1.Pod, error) {
	selector, err := metav1.LabelSelectorAsSelector(set.Spec.Selector)
	if err != nil {
		return nil, err
	}
	list := &corev1.PodList{}
	if err := sess.List(ctx, list, client.InNamespace(set.Namespace), client.MatchingLabelsSelector{Selector: selector}); err != nil {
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

// connectToVoter connects to the first voter that responds, and records its pod, version and database size.
func (s *source) connectToVoter(ctx context.Context, sess *session.Session, pods []corev1.Pod) error {
	target := keyspace.Target{
		TLS:      s.credentials.tls,
		Username: s.credentials.user,
		Password: s.credentials.password,
		Dial:     etcdconn.NewPodDialer(sess, s.statefulSet.Namespace),
	}
	return retryOnTimeout(ctx, func() error {
		lastErr := errors.New("none of its running members is a voter")
		for i, p := range pods {
			target.Endpoints = []string{fmt.Sprintf("%s://%s:%d", s.credentials.scheme(), p.Name, etcdPort(&p))}
			etcd, err := keyspace.Open(ctx, target)
			if err != nil {
				lastErr = err
				continue
			}
			if m := etcd.Members(ctx)[0]; m.Err == nil && !m.Learner {
				s.pod, s.etcd, s.version, s.dbSizeBytes = &pods[i], etcd, m.Version, m.Size
				return nil
			} else if m.Err != nil {
				lastErr = m.Err
			}
			etcd.Close()
		}
		return explainConnectError(lastErr)
	})
}

// retryOnTimeout repeats a request that times out, because the source may be under heavy load.
func retryOnTimeout(ctx context.Context, request func() error) error {
	const maxAttempts = 5
	for attempt := 1; ; attempt++ {
		err := request()
		if err == nil || attempt == maxAttempts || ctx.Err() != nil || !strings.Contains(err.Error(), context.DeadlineExceeded.Error()) {
			return err
		}
	}
}

// etcdPort returns the container port named "client", or else etcd's default client port.
func etcdPort(pod *corev1.Pod) int {
	for _, c := range pod.Spec.Containers {
		for _, p := range c.Ports {
			if p.Name == "client" {
				return int(p.ContainerPort)
			}
		}
	}
	return names.PortClient
}

// getFirstPVC returns the first PVC among the pod's volumes, or nil if there is none.
func getFirstPVC(ctx context.Context, sess *session.Session, pod *corev1.Pod) (*corev1.PersistentVolumeClaim, error) {
	for _, v := range pod.Spec.Volumes {
		if v.PersistentVolumeClaim == nil {
			continue
		}
		pvc := &corev1.PersistentVolumeClaim{}
		return pvc, sess.Get(ctx, client.ObjectKey{Namespace: pod.Namespace, Name: v.PersistentVolumeClaim.ClaimName}, pvc)
	}
	return nil, nil
}
