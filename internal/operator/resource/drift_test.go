package resource_test

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	kresource "k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/pki"
	"github.com/quorate/quorate/internal/operator/resource"
)

// loadLiveObjects returns the objects of a golden case as a real API server (kube-apiserver 1.37.2) stored them, with
// all defaults. See record_test.go.
func loadLiveObjects(t *testing.T, name string, objects []client.Object) []client.Object {
	t.Helper()
	text, err := os.ReadFile(filepath.Join("testdata", "live", name+".yaml"))
	must(t, err)
	var loaded []client.Object
	recorded := bytes.Split(bytes.TrimPrefix(text, []byte("---\n")), []byte("\n---\n"))
	if len(recorded) != len(objects) {
		t.Fatalf("%s: %d objects recorded, %d built", name, len(recorded), len(objects))
	}
	for i, document := range recorded {
		obj := resource.EmptyLike(objects[i])
		must(t, yaml.UnmarshalStrict(document, obj))
		loaded = append(loaded, obj)
	}
	return loaded
}

// TestUntouchedNeverDrifts verifies that the API server's defaults are not drift, so that the operator writes nothing
// in steady state.
func TestUntouchedNeverDrifts(t *testing.T) {
	for name, in := range goldenCases() {
		objects := resource.BuildObjects(in)
		for i, got := range loadLiveObjects(t, name, objects) {
			if reason := resource.FindDrift(got, objects[i]).String(); reason != "" {
				t.Errorf("%s: %T: drift at %s", name, got, reason)
			}
		}
	}
}

func TestDriftOfStatefulSet(t *testing.T) {
	type set = *appsv1.StatefulSet
	member := func(s set) *corev1.Container { return &s.Spec.Template.Spec.Containers[0] }
	for _, tc := range []struct {
		name   string
		mutate func(set)
		want   string
	}{
		{"status", func(s set) { s.Status.Replicas = 3 }, ""},
		{"foreign label", func(s set) { s.Labels["theirs"] = "1" }, ""},
		{"foreign annotation", func(s set) { s.Annotations["theirs"] = "1" }, ""},
		{"kubectl rollout restart", func(s set) { s.Spec.Template.Annotations["kubectl.kubernetes.io/restartedAt"] = "now" }, ""},
		{"foreign sidecar", func(s set) {
			s.Spec.Template.Spec.Containers = append([]corev1.Container{{Name: "proxy"}}, s.Spec.Template.Spec.Containers...)
		}, ""},
		{"foreign env variable", func(s set) { member(s).Env = append(member(s).Env, corev1.EnvVar{Name: "A"}) }, ""},
		{"additional owner", func(s set) { s.OwnerReferences = append(s.OwnerReferences, s.OwnerReferences[0]) }, ""},
		{"equal quantity in another format", func(s set) {
			member(s).Resources.Requests[corev1.ResourceMemory] = kresource.MustParse("0.25Gi")
			s.Spec.VolumeClaimTemplates[0].Spec.Resources.Requests[corev1.ResourceStorage] = kresource.MustParse("8192Mi")
		}, ""},
		{"replicas", func(s set) { s.Spec.Replicas = new(int32(1)) }, "spec.replicas is 1, not 3"},
		{"replicas gone", func(s set) { s.Spec.Replicas = nil }, "spec.replicas"},
		{"ordinals", func(s set) { s.Spec.Ordinals = &appsv1.StatefulSetOrdinals{Start: 1} }, "spec.ordinals.start is 1, not 0"},
		{"image", func(s set) { member(s).Image = "evil" }, "spec.template.spec.containers[member].image"},
		{"arguments", func(s set) { member(s).Args = append(member(s).Args, "--etcd=force-new-cluster=true") }, "spec.template.spec.containers[member].args"},
		{"container gone", func(s set) { member(s).Name = "other" }, "spec.template.spec.containers[member]"},
		{"env gone", func(s set) { member(s).Env = member(s).Env[1:] }, "spec.template.spec.containers[member].env[POD_NAME]"},
		{"probe", func(s set) { member(s).ReadinessProbe.PeriodSeconds = 60 }, "spec.template.spec.containers[member].readinessProbe.periodSeconds is 60, not 1"},
		{"security", func(s set) { member(s).SecurityContext.ReadOnlyRootFilesystem = new(false) },
			"spec.template.spec.containers[member].securityContext.readOnlyRootFilesystem is false, not true"},
		{"amount", func(s set) { member(s).Resources.Requests[corev1.ResourceCPU] = kresource.MustParse("2") },
			"spec.template.spec.containers[member].resources.requests.cpu"},
		{"volume", func(s set) { s.Spec.Template.Spec.Volumes[0].Secret = nil }, "spec.template.spec.volumes[tls].secret"},
		{"spread", func(s set) { s.Spec.Template.Spec.TopologySpreadConstraints[0].MaxSkew = 3 },
			"spec.template.spec.topologySpreadConstraints"},
		{"spread's selector", func(s set) {
			s.Spec.Template.Spec.TopologySpreadConstraints[0].LabelSelector.MatchLabels["a"] = "b"
		}, "spec.template.spec.topologySpreadConstraints"},
		{"strategy", func(s set) { s.Spec.UpdateStrategy.Type = appsv1.RollingUpdateStatefulSetStrategyType }, "spec.updateStrategy.type"},
		{"retention", func(s set) {
			s.Spec.PersistentVolumeClaimRetentionPolicy.WhenScaled = appsv1.DeletePersistentVolumeClaimRetentionPolicyType
		}, "spec.persistentVolumeClaimRetentionPolicy.whenScaled"},
		{"label", func(s set) { delete(s.Labels, v1alpha1.LabelCluster) }, "metadata.labels[etcd.quorate.dev/cluster]"},
		{"pod label", func(s set) { s.Spec.Template.Labels[v1alpha1.LabelServing] = "false" }, "spec.template.metadata.labels[etcd.quorate.dev/serving]"},
		{"owner", func(s set) { s.OwnerReferences[0].UID = "other" }, "metadata.ownerReferences[0a1b2c3d-0000-4000-8000-000000000001]"},
		{"a field that is no longer built", func(s set) { s.Annotations[v1alpha1.AnnotationAppliedHash] = "old" },
			"metadata.annotations[etcd.quorate.dev/applied-hash]"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			want := resource.StatefulSet(defaultInputs())
			objects := resource.BuildObjects(defaultInputs())
			got := loadLiveObjects(t, "default", objects)[len(objects)-1].(set)
			tc.mutate(got)
			if reason := resource.FindDrift(got, want).String(); reason != tc.want {
				t.Errorf("drift %q, want %q", reason, tc.want)
			}
		})
	}
}

func TestDriftOfServicesAndPolicies(t *testing.T) {
	objects := resource.BuildObjects(defaultInputs())
	const peers, clients, policy, budget = 0, 1, 2, 3 // These are indexes into objects.
	service := func(o client.Object) *corev1.ServiceSpec { return &o.(*corev1.Service).Spec }
	rules := func(o client.Object) *networkingv1.NetworkPolicySpec { return &o.(*networkingv1.NetworkPolicy).Spec }
	setMinAvailable := func(n intstr.IntOrString) func(client.Object) {
		return func(o client.Object) { o.(*policyv1.PodDisruptionBudget).Spec.MinAvailable = &n }
	}
	for _, tc := range []struct {
		name        string
		objectIndex int
		mutate      func(client.Object)
		want        string
	}{
		{"allocated cluster IP", clients, func(o client.Object) { service(o).ClusterIP = "10.96.0.7" }, ""},
		{"foreign port", clients, func(o client.Object) {
			service(o).Ports = append([]corev1.ServicePort{{Name: "x", Port: 1, Protocol: "TCP"}}, service(o).Ports...)
		}, ""},
		{"a node port", clients, func(o client.Object) { service(o).Ports[0].NodePort = 30000 }, ""},
		{"Service type", clients, func(o client.Object) { service(o).Type = corev1.ServiceTypeLoadBalancer }, "spec.type"},
		{"a selector that selects nothing", clients, func(o client.Object) { service(o).Selector["a"] = "b" }, "spec.selector"},
		{"a selector that selects too much", clients, func(o client.Object) { delete(service(o).Selector, v1alpha1.LabelServing) }, "spec.selector"},
		{"port", peers, func(o client.Object) { service(o).Ports[0].TargetPort = intstr.FromInt32(1) }, "spec.ports[peer].targetPort is 1, not 2380"},
		{"hidden peers", peers, func(o client.Object) { service(o).PublishNotReadyAddresses = false }, "spec.publishNotReadyAddresses"},
		{"an opened control port", policy, func(o client.Object) { rules(o).Ingress[3].From = nil }, "spec.ingress"},
		{"additional rule", policy, func(o client.Object) {
			rules(o).Ingress = append(rules(o).Ingress, networkingv1.NetworkPolicyIngressRule{})
		}, "spec.ingress"},
		{"budget", budget, setMinAvailable(intstr.FromInt32(1)), "spec.minAvailable is 1, not 2"},
		{"budget in percent", budget, setMinAvailable(intstr.FromString("50%")), "spec.minAvailable is 50%, not 2"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			got := loadLiveObjects(t, "default", objects)[tc.objectIndex]
			tc.mutate(got)
			if reason := resource.FindDrift(got, objects[tc.objectIndex]).String(); reason != tc.want {
				t.Errorf("drift %q, want %q", reason, tc.want)
			}
		})
	}
}

// TestDriftOfSecretQuotesNothing verifies that a drift message has no Secret values. It appears in Events, which more
// users can read than Secrets.
func TestDriftOfSecretQuotesNothing(t *testing.T) {
	cluster := defaultInputs().Cluster
	want := resource.Secret(cluster, pki.MemberTLS, pki.Content{"peer.key": []byte("new secret")})
	got := resource.Secret(cluster, pki.MemberTLS, pki.Content{"peer.key": []byte("old secret"), "more": []byte("x")})
	got.Annotations = want.Annotations
	if reason := resource.FindDrift(got, want).String(); reason != "data[peer.key]" {
		t.Errorf("drift %q", reason)
	}
	got.Data["peer.key"] = want.Data["peer.key"]
	if reason := resource.FindDrift(got, want).String(); reason != "" {
		t.Errorf("drift %q", reason)
	}
}

func TestImmutableDrift(t *testing.T) {
	for _, tc := range []struct {
		name   string
		mutate func(*resource.Inputs)
		want   string
	}{
		{"replicas and image", func(in *resource.Inputs) { in.Replicas, in.MemberImage = 9, "other" }, ""},
		{"the size grows", func(in *resource.Inputs) { in.Cluster.Spec.Storage.Size = *quantity("9Gi") },
			"spec.volumeClaimTemplates"},
		{"another class", func(in *resource.Inputs) { in.Cluster.Spec.Storage.StorageClassName = new("fast") },
			"spec.volumeClaimTemplates"},
	} {
		in := defaultInputs()
		tc.mutate(&in)
		if got := resource.ImmutableDrift(resource.StatefulSet(defaultInputs()), resource.StatefulSet(in)); got != tc.want {
			t.Errorf("%s: %q, want %q", tc.name, got, tc.want)
		}
	}
	if got := resource.ImmutableDrift(resource.NetworkPolicy(defaultInputs()), resource.NetworkPolicy(defaultInputs())); got != "" {
		t.Errorf("of a NetworkPolicy: %q", got)
	}
}
