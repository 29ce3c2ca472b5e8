package observe

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/member/memberapi"
	"github.com/quorate/quorate/internal/operator/plan/state"
)

func newNode(name string, options ...func(*corev1.Node)) *corev1.Node {
	n := &corev1.Node{Name: name, Labels: map[string]string{corev1.LabelHostname: "host-" + name}}
	return applyOptions(n, options)
}

func withTaint(key string) func(*corev1.Node) {
	return func(n *corev1.Node) {
		n.Spec.Taints = append(n.Spec.Taints, corev1.Taint{Key: key, Effect: corev1.TaintEffectNoExecute})
	}
}

func setNotReady(n *corev1.Node) {
	n.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionUnknown}}
}

func newPV(terms ...corev1.NodeSelectorTerm) *corev1.PersistentVolume {
	pv := &corev1.PersistentVolume{Name: "pv"}
	if terms != nil {
		pv.Spec.NodeAffinity = &corev1.VolumeNodeAffinity{Required: &corev1.NodeSelector{NodeSelectorTerms: terms}}
	}
	return pv
}

func labelTerm(requirements ...corev1.NodeSelectorRequirement) corev1.NodeSelectorTerm {
	return corev1.NodeSelectorTerm{MatchExpressions: requirements}
}

func keyIn(key string, values ...string) corev1.NodeSelectorRequirement {
	return corev1.NodeSelectorRequirement{Key: key, Operator: corev1.NodeSelectorOpIn, Values: values}
}

// nodeNameTerm returns a term that selects a node by name.
func nodeNameTerm(name string) corev1.NodeSelectorTerm {
	return corev1.NodeSelectorTerm{MatchFields: []corev1.NodeSelectorRequirement{keyIn("metadata.name", name)}}
}

func TestVolumeLoss(t *testing.T) {
	host, zone := corev1.LabelHostname, corev1.LabelTopologyZone
	outOfService := withTaint(corev1.TaintNodeOutOfService)
	for _, tc := range []struct {
		name      string
		modifyPVC func(*corev1.PersistentVolumeClaim)
		objects   []client.Object
		want      string // Empty means no evidence.
	}{
		{"the volume was deleted", nil, nil, "its volume pv was deleted"},
		{"never bound", func(c *corev1.PersistentVolumeClaim) { c.Spec.VolumeName = "" }, nil, ""},
		{"a network volume", nil, []client.Object{newPV()}, ""},
		{"the PVC is lost", func(c *corev1.PersistentVolumeClaim) { c.Status.Phase = corev1.ClaimLost }, []client.Object{newPV()}, "has lost its volume pv"},
		{"pinned to a node that is there", nil, []client.Object{newPV(labelTerm(keyIn(host, "host-a"))), newNode("a")}, ""},
		{
			"pinned to a node that is not ready", nil,
			[]client.Object{newPV(labelTerm(keyIn(host, "host-a"))), newNode("a", setNotReady, withTaint("node.kubernetes.io/unreachable"))},
			"",
		},
		{
			"pinned to a node that was deleted", nil, []client.Object{newPV(labelTerm(keyIn(host, "host-a"))), newNode("b")},
			`pinned to node "host-a", which was deleted`,
		},
		{
			"pinned to a node that is out of service", nil,
			[]client.Object{newPV(labelTerm(keyIn(host, "host-a"))), newNode("a", outOfService)},
			`pinned to node "host-a", which is tainted node.kubernetes.io/out-of-service`,
		},
		{"the node lost its label", nil, []client.Object{newPV(labelTerm(keyIn(host, "a"))), &corev1.Node{Name: "a"}}, ""},
		{"pinned by the node's name, deleted", nil, []client.Object{newPV(nodeNameTerm("a")), newNode("b")}, `node "a", which was deleted`},
		{"pinned by the node's name, there", nil, []client.Object{newPV(nodeNameTerm("a")), newNode("a")}, ""},
		{"two nodes, one is left", nil, []client.Object{newPV(labelTerm(keyIn(host, "host-a", "host-b"))), newNode("b")}, ""},
		{"two nodes in two terms, one is left", nil, []client.Object{newPV(labelTerm(keyIn(host, "host-a")), labelTerm(keyIn(host, "host-b"))), newNode("b")}, ""},
		{
			"two nodes, none is left", nil,
			[]client.Object{newPV(labelTerm(keyIn(host, "host-a"), keyIn(zone, "z")), nodeNameTerm("b")), newNode("b", outOfService)},
			`node "host-a", which was deleted and to node "b", which is tainted`,
		},
		{"a zone without nodes", nil, []client.Object{newPV(labelTerm(keyIn(zone, "z")))}, ""},
		{"a node, or anywhere in a zone", nil, []client.Object{newPV(labelTerm(keyIn(host, "host-a")), labelTerm(keyIn(zone, "z")))}, ""},
		{
			"anywhere but on a node", nil,
			[]client.Object{newPV(labelTerm(corev1.NodeSelectorRequirement{Key: host, Operator: corev1.NodeSelectorOpNotIn, Values: []string{"host-a"}}))},
			"",
		},
		{"an affinity that selects nothing", nil, []client.Object{newPV(corev1.NodeSelectorTerm{})}, ""},
	} {
		pvc := newPVC("data-demo-0")
		if tc.modifyPVC != nil {
			tc.modifyPVC(pvc)
		}
		res := newUnreachableResult(nil, pvc)
		must(t, newTestObserver(nil, tc.objects...).observeLossEvidence(t.Context(), res))
		if got := res.Observation.Members[0].VolumeLossEvidence; (got == "") != (tc.want == "") || !strings.Contains(got, tc.want) {
			t.Errorf("%s: %q, want %q", tc.name, got, tc.want)
		}
	}
}

// TestEvidenceIsOnlySoughtWhereItCounts verifies that nodes and volumes are read only for unreachable members of a
// formed cluster. These reads are forbidden here, so any attempt would appear in the member's message.
func TestEvidenceIsOnlySoughtWhereItCounts(t *testing.T) {
	for name, change := range map[string]func(*Result){
		"the agent answers":       func(res *Result) { res.Observation.Members[0].Agent = &memberapi.Report{} },
		"nothing was ever formed": func(res *Result) { res.Observation.Record.ClusterID = 0 },
		"hibernated":              func(res *Result) { res.Desired.Hibernated = true },
		"the pod was just made": func(res *Result) {
			res.Pods["demo-0"] = newPod("demo-0", "set", func(p *corev1.Pod) { p.Spec.NodeName, p.CreationTimestamp = "a", metav1.NewTime(now) })
		},
		"no volume, no pod": func(res *Result) { delete(res.PVCs, "demo-0") },
	} {
		res := newUnreachableResult(nil, newPVC("data-demo-0"))
		change(res)
		must(t, newTestObserver([]string{"Node", "PersistentVolume"}).observeLossEvidence(t.Context(), res))
		if m := res.Observation.Members[0]; m.AgentFailure.Message != "" || m.VolumeLossEvidence != "" || m.NodeDeleted {
			t.Errorf("%s: %+v", name, m)
		}
	}
}

// TestEvidenceIsSoughtUntilItHibernates verifies that a lost volume is still detected while hibernation waits for
// members to move off deleted PVCs. That move requires removing the lost member.
func TestEvidenceIsSoughtUntilItHibernates(t *testing.T) {
	res := newUnreachableResult(nil, newPVC("data-demo-0"))
	res.Desired.Hibernated = true
	res.Observation.Members = append(res.Observation.Members,
		state.Member{Pod: state.PodRunning, Agent: &memberapi.Report{}, PVC: &state.PVC{Deleting: true, MemberID: 1}})
	must(t, newTestObserver(nil).observeLossEvidence(t.Context(), res))
	if res.Observation.Members[0].VolumeLossEvidence == "" {
		t.Error("the deleted volume was not detected")
	}
}

func runOnNodeA(p *corev1.Pod) {
	p.Spec.NodeName, p.Status.Phase = "a", corev1.PodRunning
}

func TestNodeGone(t *testing.T) {
	pinnedPV := newPV(nodeNameTerm("a"))
	setTerminating := func(p *corev1.Pod) {
		p.DeletionTimestamp, p.CreationTimestamp = &metav1.Time{Time: now}, metav1.NewTime(now.Add(-time.Second))
	}
	for _, tc := range []struct {
		name         string
		pod          *corev1.Pod
		objects      []client.Object
		wantNodeGone bool
		wantEvidence string
	}{
		{"the node is there", newPod("demo-0", "set", runOnNodeA), []client.Object{newNode("a"), pinnedPV}, false, ""},
		{"the node is not ready", newPod("demo-0", "set", runOnNodeA), []client.Object{newNode("a", setNotReady), pinnedPV}, false, ""},
		{"the node is gone", newPod("demo-0", "set", runOnNodeA), []client.Object{pinnedPV}, true, `node "a", which was deleted`},
		{"the node is gone, the volume is not pinned", newPod("demo-0", "set", runOnNodeA), []client.Object{newPV()}, true, ""},
		{"the node is gone and the pod ends", newPod("demo-0", "set", runOnNodeA, setTerminating), []client.Object{pinnedPV}, true, `node "a"`},
		{
			"the node is out of service", newPod("demo-0", "set", runOnNodeA),
			[]client.Object{newNode("a", withTaint(corev1.TaintNodeOutOfService)), pinnedPV}, false, `node "a", which is tainted`,
		},
		{"on no node yet", newPod("demo-0", "set"), []client.Object{pinnedPV}, false, `node "a", which was deleted`},
	} {
		res := newUnreachableResult(tc.pod, newPVC("data-demo-0"))
		must(t, newTestObserver(nil, tc.objects...).observeLossEvidence(t.Context(), res))
		m := res.Observation.Members[0]
		if m.NodeDeleted != tc.wantNodeGone || (m.VolumeLossEvidence == "") != (tc.wantEvidence == "") || !strings.Contains(m.VolumeLossEvidence, tc.wantEvidence) {
			t.Errorf("%s: node gone %t, loss %q", tc.name, m.NodeDeleted, m.VolumeLossEvidence)
		}
	}
}

// TestForbiddenEvidence verifies that an operator without read permission reports the missing permission and no loss.
func TestForbiddenEvidence(t *testing.T) {
	for _, kind := range []string{"Node", "PersistentVolume"} {
		res := newUnreachableResult(newPod("demo-0", "set", runOnNodeA),
			newPVC("data-demo-0", func(c *corev1.PersistentVolumeClaim) { c.Status.Phase = corev1.ClaimLost }))
		res.Observation.Members[0].AgentFailure.Message = "no answer in time"
		res.Observation.Members[0].Problem = &state.Problem{Message: "its node is not ready"}
		must(t, newTestObserver([]string{kind}, newNode("a")).observeLossEvidence(t.Context(), res))
		m := res.Observation.Members[0]
		if m.VolumeLossEvidence != "" || m.NodeDeleted {
			t.Errorf("%s: unexpected evidence: %+v", kind, m)
		}
		for _, text := range []string{m.AgentFailure.Message, m.Problem.Message} {
			if !strings.Contains(text, "may not read") {
				t.Errorf("%s: %q does not say why", kind, text)
			}
		}
	}
}
