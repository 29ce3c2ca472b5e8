package resource_test

import (
	"crypto/tls"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/names"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/operator/resource"
)

func TestBudget(t *testing.T) {
	// want is minAvailable, or 0 for no budget.
	for voters, want := range map[int]int{0: 0, 1: 0, 2: 2, 3: 2, 4: 3, 5: 3, 9: 5} {
		in := defaultInputs()
		in.Voters = voters
		got := 0
		if pdb := resource.PodDisruptionBudget(in); pdb != nil {
			got = pdb.Spec.MinAvailable.IntValue()
		}
		if got != want {
			t.Errorf("%d voters: %d, want %d", voters, got, want)
		}
	}
}

// TestSelectorsSelectThePods verifies that every selector matches the pod template, regardless of the user's labels.
func TestSelectorsSelectThePods(t *testing.T) {
	in := fullInputs()
	sts := resource.StatefulSet(in)
	pod := labels.Set(sts.Spec.Template.Labels)
	if pod["team"] != "storage" || pod[v1alpha1.LabelCluster] != "demo" {
		t.Errorf("pod labels %v", pod)
	}
	selector := func(s *metav1.LabelSelector) labels.Selector {
		parsed, err := metav1.LabelSelectorAsSelector(s)
		must(t, err)
		return parsed
	}
	for name, s := range map[string]labels.Selector{
		"StatefulSet":         selector(sts.Spec.Selector),
		"PodDisruptionBudget": selector(resource.PodDisruptionBudget(in).Spec.Selector),
		"NetworkPolicy":       selector(new(resource.NetworkPolicy(in).Spec.PodSelector)),
		"peers Service":       labels.SelectorFromSet(resource.PeersServiceObject(in).Spec.Selector),
		"client Service":      labels.SelectorFromSet(resource.ClientServiceObject(in).Spec.Selector),
		"spread":              selector(sts.Spec.Template.Spec.TopologySpreadConstraints[0].LabelSelector),
	} {
		if !s.Matches(pod) {
			t.Errorf("%s selects %s, the pods have %v", name, s, pod)
		}
		if s.Empty() {
			t.Errorf("%s selects everything", name)
		}
	}
	pod[v1alpha1.LabelServing] = "false"
	if labels.SelectorFromSet(resource.ClientServiceObject(in).Spec.Selector).Matches(pod) {
		t.Error("clients are sent to a member that left the Service")
	}
	if !selector(sts.Spec.Selector).Matches(pod) {
		t.Error("the StatefulSet lost a member that left the Service")
	}
}

// TestPVCTemplateIsMinimal verifies that the volume claim template has only the required metadata. It is immutable,
// so a change could not be applied to existing clusters.
func TestPVCTemplateIsMinimal(t *testing.T) {
	pvc := resource.StatefulSet(defaultInputs()).Spec.VolumeClaimTemplates[0]
	if pvc.Name != "data" || len(pvc.Labels) != 3 || len(pvc.Annotations) != 0 || len(pvc.OwnerReferences) != 0 {
		t.Errorf("claim template %+v", pvc.ObjectMeta)
	}
	if pvc.Labels[resource.ManagedByLabel] != resource.ManagedByValue {
		t.Error("the operator's caches would not show the PVCs")
	}
}

func TestOwners(t *testing.T) {
	for _, retention := range []v1alpha1.RetentionPolicy{v1alpha1.RetentionRetain, v1alpha1.RetentionDelete, ""} {
		cluster := defaultInputs().Cluster
		cluster.Spec.Storage.WhenDeleted = retention
		deletesVolumes := retention == v1alpha1.RetentionDelete
		for _, kind := range resource.PKIPlan(cluster, nil).Kinds() {
			want := !kind.IsCA() || deletesVolumes
			if got := metav1.IsControlledBy(resource.Secret(cluster, kind, nil), cluster); got != want {
				t.Errorf("%q: %s is owned: %t, want %t", retention, kind, got, want)
			}
		}
		if got := len(resource.VolumeOwnerRefs(cluster)) == 1; got != deletesVolumes {
			t.Errorf("%q: PVCs are owned: %t", retention, got)
		}
	}
	for _, obj := range resource.BuildObjects(defaultInputs()) {
		owner := metav1.GetControllerOf(obj)
		if owner == nil || owner.Kind != "EtcdCluster" || owner.APIVersion != "etcd.quorate.dev/v1alpha1" || !*owner.BlockOwnerDeletion {
			t.Errorf("%T: owner %+v", obj, owner)
		}
	}
}

func TestNames(t *testing.T) {
	cluster := defaultInputs().Cluster
	pod := names.Pod("demo", 2)
	for got, want := range map[string]string{
		string(pod):              "demo-2",
		resource.PVCName(1, pod): "data-demo-2",
		names.PodHost(cluster.Namespace, cluster.Name, pod): "demo-2.demo-peers.prod.svc",
		names.PeerURL(cluster, pod):                         "https://demo-2.demo-peers.prod.svc:2380",
		names.ClientURL(cluster, pod):                       "https://demo-2.demo-peers.prod.svc:2379",
		names.PeersService("demo"):                          "demo-peers",
		names.ClientService("demo"):                         "demo-client",
		pki.MemberTLS.SecretName("demo"):                    "demo-member-tls",
	} {
		if got != want {
			t.Errorf("%s, want %s", got, want)
		}
	}
	// Pod names and StatefulSet revision names must be valid DNS labels.
	longest := strings.Repeat("a", 52)
	if n := len(names.Pod(longest, 8)); n > 63 {
		t.Errorf("pod name of %d characters", n)
	}
	for _, kind := range resource.PKIPlan(cluster, nil).Kinds() {
		if n := len(kind.SecretName(longest)); kind.IsCA() && n > 64 {
			t.Errorf("%s: a common name of %d characters, want at most 64", kind, n)
		}
	}
}

// TestCertificatesFitTheNames verifies that the certificates cover the host names that the operator and the peers dial.
func TestCertificatesFitTheNames(t *testing.T) {
	cluster := defaultInputs().Cluster
	cluster.Spec.TLS.Validity = &v1alpha1.Duration{Duration: time.Hour}
	cluster.Spec.TLS.RenewBefore = &v1alpha1.Duration{Duration: time.Minute}
	plan := resource.PKIPlan(cluster, []string{"cluster.local"})
	now := time.Date(2026, 11, 22, 12, 0, 0, 0, time.UTC)
	secrets := map[pki.Kind]pki.Content{}
	for _, kind := range plan.Kinds() {
		var content pki.Content
		var err error
		if kind.IsCA() {
			content, err = pki.NewCA(plan, kind, now)
		} else {
			content, err = pki.Issue(plan, kind, secrets, now)
		}
		must(t, err)
		secrets[kind] = content
	}
	member := secrets[pki.MemberTLS]
	for _, name := range []string{"peer", "server", "control"} {
		pair, err := tls.X509KeyPair(member[name+".crt"], member[name+".key"])
		must(t, err)
		for _, host := range []string{"demo-0.demo-peers.prod.svc", "demo-8.demo-peers.prod.svc.cluster.local"} {
			if err := pair.Leaf.VerifyHostname(host); err != nil {
				t.Errorf("%s.crt: %v", name, err)
			}
		}
	}
	a := pki.Assess(plan, secrets, now)
	if want := now.Add(59 * time.Minute); !a.NextCheck.Equal(want) || !a.EarliestExpiry.Equal(now.Add(time.Hour)) {
		t.Errorf("validity and renewBefore: next check %s, want %s; expiry %s", a.NextCheck, want, a.EarliestExpiry)
	}
}

func TestEnvironment(t *testing.T) {
	env := func(change func(*v1alpha1.PodTemplate)) []corev1.EnvVar {
		in := fullInputs()
		change(&in.Cluster.Spec.PodTemplate)
		return resource.StatefulSet(in).Spec.Template.Spec.Containers[0].Env
	}
	names := func(env []corev1.EnvVar) (names []string) {
		for _, e := range env {
			names = append(names, e.Name)
		}
		return names
	}
	if got := names(env(func(*v1alpha1.PodTemplate) {})); !slices.Equal(got, []string{"POD_NAME", "POD_NAMESPACE", "GODEBUG", "ZONE"}) {
		t.Errorf("env %v", got)
	}
	withMemLimit := env(func(p *v1alpha1.PodTemplate) { p.Env = []corev1.EnvVar{{Name: "GOMEMLIMIT", Value: "1GiB"}} })
	if got := withMemLimit[len(withMemLimit)-1]; len(withMemLimit) != 3 || got.Value != "1GiB" {
		t.Errorf("the user's GOMEMLIMIT: %v", withMemLimit)
	}
}
