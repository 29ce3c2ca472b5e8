//go:build envtest

package controllers

import (
	"errors"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/lib/etcd"
	"github.com/quorate/quorate/internal/member/memberapi"
	builders "github.com/quorate/quorate/internal/operator/resource"
	"github.com/quorate/quorate/test/simcluster"
)

// simulator takes a fixture through the simulation of package simcluster, one step at a time. It implements simcluster.Nodes.
type simulator struct {
	*clusterFixture
	// volumes holds the contents of each volume as an agent report, by PVC UID.
	volumes map[types.UID]memberapi.Report
	// runningPods holds the agent and the PVC of each pod, by pod UID.
	runningPods map[types.UID]simulatedPod
	clock       time.Time
	// onJoin, if set, intercepts the operator's join requests to agents.
	onJoin func(join func() error) error
	// onStart, if set, adapts the report of a new pod to the settings of its template.
	onStart func(*memberapi.Report)
}

type simulatedPod struct {
	agent  *simcluster.Member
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
	changed, err := s.workload().SyncPods(s.t.Context(), s)
	if err != nil {
		s.t.Fatal(err)
	}
	return s.syncMembers() || changed
}

func (s *simulator) listPodsAndPVCs() (pods corev1.PodList, pvcs corev1.PersistentVolumeClaimList) {
	s.t.Helper()
	options := []client.ListOption{client.InNamespace(s.cluster.Namespace), client.MatchingLabels(builders.Selector("demo"))}
	listInto(s.t, &pods, options...)
	listInto(s.t, &pvcs, options...)
	return pods, pvcs
}

func (s *simulator) Schedule(ordinal int) string { return s.ensureNode(ordinal) }

// StartPod starts an agent on the contents of the pod's volume.
func (s *simulator) StartPod(ordinal int, pod *corev1.Pod, pvc *corev1.PersistentVolumeClaim) {
	report, isUsed := s.volumes[pvc.UID]
	if !isUsed {
		report = simcluster.WaitingReport(s.memberName(ordinal), string(pvc.UID))
	}
	if s.onStart != nil {
		s.onStart(&report)
	}

	agent := s.startAgent(pod, report)
	agent.OnJoin = func(r memberapi.JoinRequest) error {
		join := func() error { return agent.Join(s.etcd, r) }
		if s.onJoin == nil {
			return join()
		}
		return s.onJoin(join)
	}
	s.runningPods[pod.UID] = simulatedPod{agent, pvc.UID}
	s.setDown(report, false)
}

// StopPod stops the pod's agent, and saves its state on the volume.
func (s *simulator) StopPod(_ int, pod *corev1.Pod) {
	stopped := s.runningPods[pod.UID]
	delete(s.runningPods, pod.UID)
	s.volumes[stopped.pvcUID] = stopped.agent.Stop()
	s.setDown(s.volumes[stopped.pvcUID], true)
}

// setDown tells the fake etcd that the member on a volume has stopped or started, if there is one.
func (s *simulator) setDown(volume memberapi.Report, down bool) {
	if a := volume.Volume.Authorization; a != nil {
		s.etcd.SetDown(a.MemberID, down)
	}
}

// syncMembers updates the agent reports and the readiness of pods from the member list and the leader of the fake etcd.
func (s *simulator) syncMembers() (changed bool) {
	s.t.Helper()
	members, leader := s.etcd.Members(), s.etcd.Leader()
	pods, _ := s.listPodsAndPVCs()
	for _, pod := range pods.Items {
		agent := s.runningPods[pod.UID].agent
		agent.UpdateReport(func(r *memberapi.Report) { changed = simcluster.FollowCluster(r, members, leader) || changed })

		if readiness := toConditionStatus(simcluster.IsReady(agent.Report())); pod.Status.Conditions[0].Status != readiness {
			pod.Status.Conditions[0].Status = readiness
			updateStatus(s.t, &pod)
			changed = true
		}
	}
	return changed
}

// allowRollout lets each validation pod succeed, and updates the PodDisruptionBudget for the next eviction.
func (s *simulator) allowRollout() {
	s.t.Helper()
	if err := errors.Join(s.workload().CompleteValidators(s.t.Context()), s.workload().SyncBudget(s.t.Context())); err != nil {
		s.t.Fatal(err)
	}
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
