package observe

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	quantity "k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/resource"
)

// TestShortage: three members of 2Gi each need three claims more, and 6Gi.
func TestShortage(t *testing.T) {
	quota := func(name corev1.ResourceName, hard, used string) *corev1.ResourceQuota {
		return &corev1.ResourceQuota{ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: "limits"}, Status: corev1.ResourceQuotaStatus{
			Hard: corev1.ResourceList{name: quantity.MustParse(hard)}, Used: corev1.ResourceList{name: quantity.MustParse(used)},
		}}
	}
	fast := cluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Storage.StorageClassName = new("fast") })
	for _, tc := range []struct {
		name      string
		quota     *corev1.ResourceQuota
		forbidden []string
		want      string
	}{
		{"room for three claims", quota("persistentvolumeclaims", "6", "3"), nil, ""},
		{"room for two", quota("persistentvolumeclaims", "5", "3"), nil, `ResourceQuota "limits" leaves 2 of persistentvolumeclaims, and 3 is needed`},
		{"claims counted as objects", quota("count/persistentvolumeclaims", "5", "3"), nil, "leaves 2 of count/persistentvolumeclaims"},
		{"no room for a second Job", quota("count/jobs.batch", "1", "1"), nil, "leaves 0 of count/jobs.batch"},
		{"nor for its pod", quota("count/pods", "4", "4"), nil, "leaves 0 of count/pods"},
		{"too little storage", quota("requests.storage", "10Gi", "6Gi"), nil, "leaves 4Gi of requests.storage, and 6Gi"},
		{"too little of the class", quota("fast.storageclass.storage.k8s.io/requests.storage", "11Gi", "6Gi"), nil, "leaves 5Gi of fast.storageclass"},
		{"another class", quota("slow.storageclass.storage.k8s.io/requests.storage", "1Gi", "0"), nil, ""},
		{"quotas that may not be read", quota("persistentvolumeclaims", "3", "3"), []string{"ResourceQuota"}, ""},
	} {
		got, err := observer(tc.forbidden, tc.quota).shortage(t.Context(), fast, true)
		if err != nil || (got == "") != (tc.want == "") || !strings.Contains(got, tc.want) {
			t.Errorf("%s: %q, %v; want %q", tc.name, got, err, tc.want)
		}
	}

	unnamed := cluster(func(c *v1alpha1.EtcdCluster) { c.Spec.Storage.StorageClassName = nil })
	claim := &corev1.PersistentVolumeClaim{
		ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: "data-demo-0", Labels: map[string]string{v1alpha1.LabelCluster: unnamed.Name}},
		Spec:       corev1.PersistentVolumeClaimSpec{StorageClassName: new("standard")},
	}
	got, err := observer(nil, claim, quota("standard.storageclass.storage.k8s.io/requests.storage", "11Gi", "6Gi")).shortage(t.Context(), unnamed, true)
	if err != nil || !strings.Contains(got, "leaves 5Gi of standard.storageclass") {
		t.Errorf("too little of the default class: %q, %v", got, err)
	}
}

// TestExceedsQuota: two members request 256Mi each. Their old pods give that back.
func TestExceedsQuota(t *testing.T) {
	memory := func(amount string) corev1.ResourceList {
		return corev1.ResourceList{corev1.ResourceMemory: quantity.MustParse(amount)}
	}
	before := cluster().Spec
	pod := resource.Adjusted(&corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Name: "demo-0", Annotations: map[string]string{}},
		Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: resource.ContainerName, Resources: resource.Resources(before)}}},
	}, before)
	for _, tc := range []struct {
		name, limited, hard string
		wanted              corev1.ResourceRequirements
		scopes              []corev1.ResourceQuotaScope
		want                string
	}{
		{name: "nothing changes", limited: "requests.memory", hard: "512Mi"},
		{name: "nothing changes, in a quota that is overdrawn", limited: "requests.memory", hard: "300Mi", want: "allows 300Mi of requests.memory, and 512Mi is used"},
		{name: "it fits exactly", limited: "requests.memory", hard: "600Mi", wanted: corev1.ResourceRequirements{Requests: memory("300Mi")}},
		{name: "it fits for one member only", limited: "memory", hard: "600Mi", wanted: corev1.ResourceRequirements{Requests: memory("320Mi")}, want: "leaves 88Mi of memory, and 128Mi"},
		{name: "a limit is a request too", limited: "requests.memory", hard: "600Mi", wanted: corev1.ResourceRequirements{Limits: memory("1Gi")}, want: "leaves 88Mi"},
		{name: "less, and the first new pod fits", limited: "requests.memory", hard: "384Mi", wanted: corev1.ResourceRequirements{Requests: memory("128Mi")}},
		{name: "less, but the first new pod does not fit", limited: "requests.memory", hard: "300Mi", wanted: corev1.ResourceRequirements{Requests: memory("128Mi")}, want: "allows 300Mi"},
		{name: "a request is dropped: the API server knows whether it has a default", limited: "requests.cpu", hard: "8", wanted: corev1.ResourceRequirements{Requests: memory("256Mi")}},
		{name: "a quota for other pods", limited: "memory", hard: "600Mi", wanted: corev1.ResourceRequirements{Requests: memory("1Gi")}, scopes: []corev1.ResourceQuotaScope{corev1.ResourceQuotaScopeTerminating}},
	} {
		quota := &corev1.ResourceQuota{ObjectMeta: metav1.ObjectMeta{Namespace: "prod", Name: "limits"}, Spec: corev1.ResourceQuotaSpec{Scopes: tc.scopes}}
		quota.Status.Hard = corev1.ResourceList{corev1.ResourceName(tc.limited): quantity.MustParse(tc.hard)}
		quota.Status.Used = corev1.ResourceList{"memory": quantity.MustParse("512Mi"), "requests.memory": quantity.MustParse("512Mi")}
		c := cluster(func(c *v1alpha1.EtcdCluster) { c.Spec.PodTemplate.Resources = tc.wanted })
		got, err := observer(nil, quota).exceedsQuota(t.Context(), c, []*corev1.Pod{pod, nil, pod})
		if err != nil || (got == "") != (tc.want == "") || !strings.Contains(got, tc.want) {
			t.Errorf("%s: %q, %v; want %q", tc.name, got, err, tc.want)
		}
	}
}
