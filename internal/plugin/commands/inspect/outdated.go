package inspect

import (
	"context"
	"fmt"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/fleet"
	"github.com/quorate/quorate/internal/plugin/etcdcluster"
	"github.com/quorate/quorate/internal/plugin/session"
)

// memberPod is the part of a pod that a status shows. A list keeps no more, because a fleet has thousands.
type memberPod struct {
	node    string
	isReady bool
}

// memberPods has the pods of one cluster by their names.
type memberPods map[string]memberPod

// listMemberPods returns the pods of each cluster in a namespace, or in all if that is empty. cluster may be empty too.
// Read them after the status, so that they are the newer of the two.
func listMemberPods(ctx context.Context, sess *session.Session, namespace, cluster string) (map[client.ObjectKey]memberPods, error) {
	selector := etcdcluster.MemberLabels(cluster)
	if cluster == "" {
		delete(selector, v1alpha1.LabelCluster)
	}

	byCluster := map[client.ObjectKey]memberPods{}
	err := sess.VisitPages(ctx, &corev1.PodList{}, func(o runtime.Object) error {
		pod := o.(*corev1.Pod)
		key := client.ObjectKey{Namespace: pod.Namespace, Name: pod.Labels[v1alpha1.LabelCluster]}
		if byCluster[key] == nil {
			byCluster[key] = memberPods{}
		}
		byCluster[key][pod.Name] = memberPod{pod.Spec.NodeName, etcdcluster.IsPodReady(pod)}
		return nil
	}, client.InNamespace(namespace), client.MatchingLabels(selector))
	return byCluster, err
}

// readPodsOf is listMemberPods and addPods for one cluster. A user who may not list pods still gets the rest of the status.
func (s *Summary) readPodsOf(ctx context.Context, sess *session.Session, c *v1alpha1.EtcdCluster) {
	if pods, err := listMemberPods(ctx, sess, c.Namespace, c.Name); err == nil {
		s.addPods(pods[client.ObjectKeyFromObject(c)])
	}
}

// addPods adds the nodes, and withdraws a status that the pods contradict. Without a running operator, the last status stays forever.
func (s *Summary) addPods(pods memberPods) {
	var failed []string
	for i := range s.Members {
		m := &s.Members[i]
		m.Node = pods[m.Name].node
		if m.Ready && !pods[m.Name].isReady {
			m.Ready, failed = false, append(failed, m.Name)
			if m.Role != string(v1alpha1.RoleLearner) {
				s.HealthyVoters--
			}
		}
	}
	if len(failed) == 0 {
		return
	}

	s.isOutdated, s.Quorum = true, fmt.Sprintf("%d/%d", s.HealthyVoters, s.Voters)
	s.hasLostQuorum = s.hasLostQuorum || s.HealthyVoters <= s.Voters/2
	s.quorumCondition = metav1.Condition{Status: metav1.ConditionUnknown, Message: fmt.Sprintf("At most %s voters are healthy.", s.Quorum)}
	if slices.Contains(failed, s.Leader) {
		s.Leader = ""
	}
	if s.Ready {
		s.Ready, s.isObserved, s.State, s.advice[v1alpha1.ConditionReady] = false, false, fleet.Unknown, nil
		s.Reason, s.Message = "Outdated", "The operator has not reported yet that these pods are missing or not ready: "+strings.Join(failed, ", ")+"."
	}
}

// operatorCheck remembers for each value of status.operator whether that operator is down.
type operatorCheck map[string]bool

// isDown reports whether the Deployment of an operator has no ready pod, and warns of that once. It is false if the Deployment cannot be read.
func (known operatorCheck) isDown(ctx context.Context, sess *session.Session, operator string) bool {
	if isDown, ok := known[operator]; ok || operator == "" {
		return isDown
	}

	namespace, name, _ := strings.Cut(operator, "/")
	deployment := &appsv1.Deployment{}
	err := sess.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, deployment)
	known[operator] = err == nil && deployment.Status.ReadyReplicas == 0
	if known[operator] {
		sess.PrintLinef(sess.ErrOut, "Warning: the operator %s has no ready pod. Nothing is repaired or backed up, and this status may be outdated. "+
			"To see why: kubectl -n %s describe deployment %s", operator, namespace, name)
	}
	return known[operator]
}
