package importer

import (
	"context"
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

// statefulSetSource is an etcd that runs as a StatefulSet of this namespace. A pod with its own etcdctl copies it to a PVC.
type statefulSetSource struct {
	oldEtcd
	options     importOptions
	statefulSet *appsv1.StatefulSet
	// pod runs the member that is queried, fenced and copied. The etcd client connects only to this member.
	pod *corev1.Pod
	// hostname is the name under which the copy pod connects to the member.
	hostname    string
	credentials *credentials
	// pvc is the member's PVC, or nil if it has none.
	pvc *corev1.PersistentVolumeClaim
}

// openStatefulSet connects to a voter of the named StatefulSet. The caller must close the result.
func openStatefulSet(ctx context.Context, sess *session.Session, name string, options importOptions) (*statefulSetSource, error) {
	s := &statefulSetSource{statefulSet: &appsv1.StatefulSet{}, options: options}
	s.name, s.undoCommand = name, strings.TrimSpace(fmt.Sprintf("kubectl quorate import %s --undo %s", name, options.credentials.formatFlags()))
	err := sess.Get(ctx, client.ObjectKey{Namespace: sess.Namespace, Name: name}, s.statefulSet)
	switch {
	case apierrors.IsNotFound(err):
		return nil, fmt.Errorf("there is no StatefulSet %s in the namespace %s. Run `kubectl get statefulsets -A` to list all StatefulSets", name, sess.Namespace)
	case err != nil:
		return nil, err
	case s.statefulSet.Labels[v1alpha1.LabelCluster] != "":
		return nil, exit.UsageErrorf("%s is already managed by Quorate. To create a second cluster with its data, see `kubectl quorate restore --help`", name)
	}
	if s.credentials, err = loadCredentials(ctx, sess, name, options.credentials); err != nil {
		return nil, err
	}
	pods, err := listRunningPods(ctx, sess, s.statefulSet)
	if err != nil {
		return nil, err
	}
	if err := s.connectToPod(ctx, sess, pods); err != nil {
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

// connectToPod connects to the first voter that responds, and records its pod.
func (s *statefulSetSource) connectToPod(ctx context.Context, sess *session.Session, pods []corev1.Pod) error {
	target := keyspace.Target{
		TLS:      s.credentials.tls,
		Username: s.credentials.user,
		Password: s.credentials.password,
		Dial:     etcdconn.NewPodDialer(sess, s.statefulSet.Namespace),
	}
	for _, p := range pods {
		target.Endpoints = append(target.Endpoints, fmt.Sprintf("%s://%s:%d", s.credentials.scheme(), p.Name, etcdPort(&p)))
	}
	if err := s.retry(ctx, func() error { return s.connectToVoter(ctx, target) }); err != nil {
		return explainConnectError(err)
	}
	s.pod = &pods[slices.Index(target.Endpoints, s.endpoint)]
	return nil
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
