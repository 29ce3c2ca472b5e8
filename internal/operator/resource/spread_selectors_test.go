package resource

import (
	"reflect"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/quorate/quorate/api/v1alpha1"
)

func newLabelledCluster(name string) *v1alpha1.EtcdCluster {
	c := &v1alpha1.EtcdCluster{Namespace: "shop", Name: name, Spec: v1alpha1.EtcdClusterSpec{Replicas: 3}}
	c.Spec.PodTemplate.Metadata.Labels, c.Spec.CommonMetadata.Labels = map[string]string{"team": "a"}, map[string]string{"site": "b"}
	return c
}

func parseFields[T any](t *testing.T, fields string) (parsed T) {
	t.Helper()
	if err := yaml.UnmarshalStrict([]byte("{topologyKey: kubernetes.io/hostname, "+fields+"}"), &parsed); err != nil {
		t.Fatal(err)
	}
	return parsed
}

// TestSpreadSelectsNothing verifies that a constraint that misses the members is reported and leaves the defaults in place,
// and that any other replaces them with a selector that counts the members.
func TestSpreadSelectsNothing(t *testing.T) {
	t.Parallel()
	const ignored, members = "", "app.kubernetes.io/component=member,etcd.quorate.dev/cluster=demo"
	for fields, want := range map[string]string{
		"labelSelector: {matchLabels: {app.kubernetes.io/instance: demo}}":                           ignored,
		"labelSelector: {matchLabels: {etcd.quorate.dev/cluster: other}}":                            ignored,
		"labelSelector: {matchLabels: {team: a, app: etcd}}, matchLabelKeys: [site]":                 ignored,
		"labelSelector: {matchExpressions: [{key: team, operator: DoesNotExist}]}":                   ignored,
		"labelSelector: {matchLabels: {app.kubernetes.io/name: etcd}}":                               "app.kubernetes.io/name=etcd",
		"labelSelector: {matchLabels: {team: a, site: b}}":                                           "site=b,team=a",
		"labelSelector: {matchExpressions: [{key: apps.kubernetes.io/pod-index, operator: Exists}]}": "apps.kubernetes.io/pod-index",
		"labelSelector: {}, matchLabelKeys: [team]":                                                  "<none> team",
		"labelSelector: {}, matchLabelKeys: [pod-template-hash]":                                     members + " pod-template-hash",
		"labelSelector: {}":   members,
		"labelSelector: null": members,
		"matchLabelKeys: [etcd.quorate.dev/cluster, team]": members + " team",
	} {
		c := newLabelledCluster("demo")
		in := Inputs{Cluster: c, StrictSpread: true}
		defaults := buildSpreadConstraints(in)
		c.Spec.PodTemplate.TopologySpreadConstraints = append(c.Spec.PodTemplate.TopologySpreadConstraints, parseFields[corev1.TopologySpreadConstraint](t, fields))
		spec := c.Spec.DeepCopy()
		got, message := buildSpreadConstraints(in), DescribeIneffectiveSelectors(c).Explanation()
		selected := strings.Join(append([]string{metav1.FormatLabelSelector(got[0].LabelSelector)}, got[0].MatchLabelKeys...), " ")
		switch {
		case !reflect.DeepEqual(*spec, c.Spec):
			t.Errorf("%s: the spec was modified", fields)
		case want == ignored && (!reflect.DeepEqual(got, defaults) || !strings.Contains(message, "topologySpreadConstraints[0]")):
			t.Errorf("%s: got %v and the message %q, want the defaults and a message", fields, got, message)
		case want != ignored && (len(got) != 1 || selected != want || message != ""):
			t.Errorf("%s: got %d constraints that select %s, and the message %q, want one that selects %s", fields, len(got), selected, message, want)
		}
	}
}

// TestAntiAffinitySelectsNothing verifies that a term is reported if it was meant for the members, and not if it names other pods.
func TestAntiAffinitySelectsNothing(t *testing.T) {
	t.Parallel()
	for _, tc := range []struct {
		cluster, fields string
		reported        bool
	}{
		{"demo", "labelSelector: null", true},
		{"demo", "labelSelector: {matchLabels: {app: etcd}}", true},
		{"demo", "labelSelector: {matchLabels: {app: etcd}}, namespaces: [shop]", true},
		{"demo", "labelSelector: {matchExpressions: [{key: app, operator: In, values: [etcd]}]}", true},
		{"demo", "labelSelector: {matchLabels: {app.kubernetes.io/instance: demo}}", true},
		{"demo", "labelSelector: {matchLabels: {app.kubernetes.io/name: etcd, app.kubernetes.io/instance: release}}", true},
		{"demo", "labelSelector: {matchLabels: {etcd.quorate.dev/cluster: demo, role: voter}}", true},
		{"my-etcd", "labelSelector: {matchLabels: {app: my-etcd}}", true},
		{"demo", "labelSelector: {}", false},
		{"demo", "labelSelector: {matchLabels: {app.kubernetes.io/name: etcd, team: a}}", false},
		{"demo", "labelSelector: {matchLabels: {app: postgres}}", false},
		{"demo", "labelSelector: {matchLabels: {app: demo}}", false},
		{"demo", "labelSelector: {matchLabels: {app.kubernetes.io/name: api, app.kubernetes.io/instance: demo}}", false},
		{"demo", "labelSelector: {matchLabels: {app.kubernetes.io/name: etcd, etcd.quorate.dev/cluster: other}}", false},
		{"demo", "labelSelector: {matchExpressions: [{key: app.kubernetes.io/name, operator: NotIn, values: [etcd]}]}", false},
		{"demo", "labelSelector: {matchLabels: {component: etcd}}, namespaces: [kube-system]", false},
		{"demo", "labelSelector: {matchLabels: {component: etcd}}, namespaceSelector: {}", false},
	} {
		c, term := newLabelledCluster(tc.cluster), parseFields[corev1.PodAffinityTerm](t, tc.fields)
		for _, terms := range []corev1.PodAntiAffinity{
			{RequiredDuringSchedulingIgnoredDuringExecution: []corev1.PodAffinityTerm{term}},
			{PreferredDuringSchedulingIgnoredDuringExecution: []corev1.WeightedPodAffinityTerm{{Weight: 1, PodAffinityTerm: term}}},
		} {
			c.Spec.PodTemplate.Affinity = &corev1.Affinity{PodAntiAffinity: &terms}
			if message := DescribeIneffectiveSelectors(c).Explanation(); strings.Contains(message, "podAntiAffinity") != tc.reported {
				t.Errorf("%s: the message is %q, want one: %t", tc.fields, message, tc.reported)
			}
		}
	}
}

// TestDrillReportsNoSelector verifies that a drill is not blamed for a selector that is right in its source.
func TestDrillReportsNoSelector(t *testing.T) {
	t.Parallel()
	source := newLabelledCluster("demo")
	constraint := parseFields[corev1.TopologySpreadConstraint](t, "labelSelector: {matchLabels: {team: a}}")
	source.Spec.PodTemplate.TopologySpreadConstraints = []corev1.TopologySpreadConstraint{constraint}
	schedule := &v1alpha1.EtcdBackupSchedule{Name: "daily"}
	schedule.Spec.Drill = &v1alpha1.BackupDrill{}
	if message := DescribeIneffectiveSelectors(DrillCluster(schedule, source, "drill", "backup", "system/a")).Explanation(); message != "" {
		t.Error(message)
	}
}
