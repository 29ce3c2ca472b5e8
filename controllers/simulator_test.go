//go:build envtest

package controllers

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	builders "github.com/quorate/quorate/internal/operator/resource"
)

// simulator simulates the environment of a cluster: the StatefulSet controller, the kubelets, the volumes and the members.
type simulator struct {
	*clusterFixture
	// volumes holds the contents of each volume as an agent report, by PVC UID.
	volumes map[types.UID]memberapi.Report
	// runningPods holds the agent and the PVC of each pod, by pod UID.
	runningPods map[types.UID]simulatedPod
	clock       time.Time
	// onJoin intercepts the operator's join requests to agents.
	onJoin func(authorize func()) error
	// onStart, if set, adapts the report of a new pod to the settings of its template.
	onStart func(*memberapi.Report)
}

type simulatedPod struct {
	agent  *fakeAgent
	pvcUID types.UID
}

func newSimulator(f *clusterFixture) *simulator {
	s := &simulator{clusterFixture: f, volumes: map[types.UID]memberapi.Report{}, runningPods: map[types.UID]simulatedPod{}, clock: time.Now()}
	for i, a := range f.agents {
		s.runningPods[f.getPod(i).UID] = simulatedPod{a, f.getPVC(i).UID}
	}
	return s
}

// step advances the simulation by one second and reports whether anything changed.
func (s *simulator) step() bool {
	s.t.Helper()
	s.clock = s.clock.Add(time.Second)
	sts := getAs[appsv1.StatefulSet](s.t, client.ObjectKeyFromObject(s.cluster))
	replicas := int(*sts.Spec.Replicas)
	changed := s.removePods(replicas)
	changed = s.finalizePVCs() || changed
	changed = s.startPods(replicas) || changed
	return s.syncMembers() || changed
}

func (s *simulator) listPodsAndPVCs() (pods corev1.PodList, pvcs corev1.PersistentVolumeClaimList) {
	s.t.Helper()
	options := []client.ListOption{client.InNamespace(s.cluster.Namespace), client.MatchingLabels(builders.Selector("demo"))}
	listInto(s.t, &pods, options...)
	listInto(s.t, &pvcs, options...)
	return pods, pvcs
}

func parseOrdinal(name string) int {
	i, _ := strconv.Atoi(name[strings.LastIndex(name, "-")+1:])
	return i
}

// removePods removes the pods that are terminating or beyond the replica count. Each member's state is saved on its volume.
func (s *simulator) removePods(replicas int) (changed bool) {
	pods, _ := s.listPodsAndPVCs()
	for _, pod := range pods.Items {
		if pod.DeletionTimestamp == nil && parseOrdinal(pod.Name) < replicas {
			continue
		}
		if err := apiServer.Delete(s.t.Context(), &pod, client.GracePeriodSeconds(0)); client.IgnoreNotFound(err) != nil {
			s.t.Fatal(err)
		}
		removed := s.runningPods[pod.UID]
		delete(s.runningPods, pod.UID)
		report := removed.agent.stop()
		s.volumes[removed.pvcUID] = report
		if a := report.Volume.Authorization; a != nil {
			s.etcd.SetDown(a.MemberID, true)
		}
		changed = true
	}
	return changed
}

// finalizePVCs removes the finalizers of terminating PVCs that no pod uses.
func (s *simulator) finalizePVCs() (changed bool) {
	pods, pvcs := s.listPodsAndPVCs()
	used := map[int]bool{}
	for _, pod := range pods.Items {
		used[parseOrdinal(pod.Name)] = true
	}
	for _, pvc := range pvcs.Items {
		if pvc.DeletionTimestamp != nil && !used[parseOrdinal(pvc.Name)] {
			pvc.Finalizers = nil
			update(s.t, &pvc)
			changed = true
		}
	}
	return changed
}

// startPods creates the missing pods, each with its existing PVC or with a new, empty one.
func (s *simulator) startPods(replicas int) (changed bool) {
	pods, pvcs := s.listPodsAndPVCs()
	hasPod, pvcByOrdinal := map[int]bool{}, map[int]*corev1.PersistentVolumeClaim{}
	for _, pod := range pods.Items {
		hasPod[parseOrdinal(pod.Name)] = true
	}
	for _, pvc := range pvcs.Items {
		pvcByOrdinal[parseOrdinal(pvc.Name)] = &pvc
	}
	for i := range replicas {
		pvc := pvcByOrdinal[i]
		if hasPod[i] || pvc != nil && pvc.DeletionTimestamp != nil {
			continue
		}
		if pvc == nil {
			pvc = s.addPVC(i, nil)
			s.volumes[pvc.UID] = waitingReport(s.memberName(i), string(pvc.UID))
		}
		report := s.volumes[pvc.UID]
		if s.onStart != nil {
			s.onStart(&report)
		}
		pod := s.addPod(i, report)
		a := s.agents[len(s.agents)-1]
		a.onJoin = func(r memberapi.JoinRequest) error {
			return s.onJoin(func() { s.join(a, s.memberName(i), r) })
		}
		s.runningPods[pod.UID] = simulatedPod{a, pvc.UID}
		if authorization := report.Volume.Authorization; authorization != nil {
			s.etcd.SetDown(authorization.MemberID, false)
		}
		changed = true
	}
	return changed
}

// join simulates an agent that receives an authorization: its member starts and catches up.
func (s *simulator) join(a *fakeAgent, name etcd.MemberName, r memberapi.JoinRequest) {
	a.updateReport(func(report *memberapi.Report) {
		if report.Volume.ID == r.VolumeID && report.Volume.Authorization == nil {
			id := report.Volume.ID
			*report = runningReport(name, r.MemberID)
			report.Volume.ID = id
		}
	})
	s.etcd.Start(r.MemberID, name, "https://"+string(name))
	s.etcd.CatchUp(r.MemberID)
}

// syncMembers updates the agent reports and the readiness of pods from the member list and the leader of the fake etcd.
func (s *simulator) syncMembers() (changed bool) {
	s.t.Helper()
	members, leader := s.etcd.Members(), s.etcd.Leader()
	pods, _ := s.listPodsAndPVCs()
	for _, pod := range pods.Items {
		ready := false
		s.runningPods[pod.UID].agent.updateReport(func(r *memberapi.Report) {
			if r.Etcd == nil {
				return
			}
			m, isListed := members.ByID(r.Etcd.MemberID)
			if !isListed {
				r.State, r.Etcd, r.Message, changed = memberapi.StateRemoved, nil, "The cluster has removed this member.", true
				return
			}
			ready = !m.IsLearner && leader != 0
			changed = changed || r.Etcd.Leader != leader || r.Etcd.Ready != ready
			r.Etcd.Leader, r.Etcd.IsLearner, r.Etcd.Ready = leader, m.IsLearner, ready
		})
		if pod.Status.Conditions[0].Status != toConditionStatus(ready) {
			pod.Status.Conditions[0].Status = toConditionStatus(ready)
			updateStatus(s.t, &pod)
			changed = true
		}
	}
	return changed
}

// passValidations lets each validation pod succeed.
func (s *simulator) passValidations() {
	for _, pod := range s.listValidatorPods() {
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: builders.ContainerName, State: imageWorks}}
		updateStatus(s.t, &pod)
	}
}

// allowDisruption lets the PodDisruptionBudget admit the next eviction.
func (s *simulator) allowDisruption() {
	budget := getAs[policyv1.PodDisruptionBudget](s.t, client.ObjectKeyFromObject(s.cluster))
	budget.Status = policyv1.PodDisruptionBudgetStatus{ObservedGeneration: budget.Generation, DisruptionsAllowed: 1}
	updateStatus(s.t, budget)
}

// describeState summarizes the cluster as text, so that the final states of runs can be compared.
func (s *simulator) describeState() string {
	s.t.Helper()
	var b strings.Builder
	pods, pvcs := s.listPodsAndPVCs()
	c := getCluster(s.t, s.cluster)
	fmt.Fprintf(&b, "quorum %d/%d, leader %q, joining %t\n", c.Status.HealthyVoters, c.Status.Voters, c.Status.Leader, c.Status.Record.Joining != nil)
	for _, m := range c.Status.Members {
		fmt.Fprintf(&b, "member %s %s ready %t\n", m.Name, m.Role, m.Ready)
	}
	for _, pod := range pods.Items {
		fmt.Fprintf(&b, "pod %s serving %s\n", pod.Name, pod.Labels["etcd.quorate.dev/serving"])
	}
	for _, pvc := range pvcs.Items {
		id := etcd.MemberID(0)
		_ = id.UnmarshalText([]byte(pvc.Annotations["etcd.quorate.dev/member"]))
		_, isListed := s.etcd.Members().ByID(id)
		fmt.Fprintf(&b, "PVC %s of %s listed %t\n", pvc.Name, pvc.Annotations["etcd.quorate.dev/formed"], isListed)
	}
	for _, cond := range c.Status.Conditions {
		fmt.Fprintf(&b, "%s %s %s\n", cond.Type, cond.Status, cond.Reason)
	}
	return b.String()
}
