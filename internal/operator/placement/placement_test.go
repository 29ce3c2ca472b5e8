package placement

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/yaml"
)

// scenario has YAML that is merged into the objects of findObstacle. want is a part of the obstacle, or "" for none.
type scenario struct{ node, pod, neighbor, class, pvc, volume, capacity, want string }

const (
	peer         = `metadata: {namespace: prod, labels: {app: etcd}}`
	peerInZone   = peer + "\nspec: {nodeName: old}"
	terms        = `{requiredDuringSchedulingIgnoredDuringExecution: [{topologyKey: zone, labelSelector: {matchLabels: {app: etcd}}`
	antiAffinity = `spec: {affinity: {podAntiAffinity: ` + terms
	spread       = `spec: {topologySpreadConstraints: [{topologyKey: host, maxSkew: 1, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {app: etcd}}`
	static       = `provisioner: kubernetes.io/no-provisioner`
	tainted      = `spec: {taints: [{key: gpu, effect: NoSchedule}]}`
	twoCPUs      = `spec: {containers: [{resources: {requests: {cpu: 2}}}]}`
	onHost       = `spec: {nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: host, operator: In, values: `
)

var scenarios = map[string]scenario{
	"a free node":              {},
	"all cordoned":             {node: `spec: {unschedulable: true}`, want: "(cordoned)"},
	"an autoscaler's taint":    {node: `spec: {taints: [{key: karpenter.sh/disrupted, effect: NoSchedule}]}`, want: "(cordoned)"},
	"not Ready":                {node: `status: {conditions: [{type: Ready, status: Unknown}]}`, want: "not Ready"},
	"a taint":                  {node: tainted, want: "untolerated"},
	"a tolerated taint":        {node: tainted, pod: `spec: {tolerations: [{key: gpu, operator: Exists}]}`},
	"the old pool's selector":  {pod: `spec: {nodeSelector: {host: old}}`, want: "node selector"},
	"no CPU":                   {neighbor: twoCPUs, want: "insufficient"},
	"a huge request":           {neighbor: `spec: {containers: [{resources: {requests: {cpu: "1e3000000"}}}]}`, want: "insufficient"},
	"a finished pod":           {neighbor: twoCPUs + "\nstatus: {phase: Succeeded}"},
	"too many pods":            {node: `status: {allocatable: {pods: 1}}`, want: "insufficient"},
	"anti-affinity":            {pod: antiAffinity + `}]}}}`, neighbor: peerInZone, want: "anti-affinity"},
	"another namespace's peer": {pod: antiAffinity + `}]}}}`, neighbor: `metadata: {labels: {app: etcd}}`},
	"a neighbor repels it":     {neighbor: antiAffinity + `, namespaceSelector: {}}]}}}`, want: "anti-affinity"},
	"affinity":                 {pod: `spec: {affinity: {podAffinity: ` + terms + `}]}}}`, neighbor: peerInZone},
	"unmet affinity":           {pod: `spec: {affinity: {podAffinity: ` + terms + `}]}}}`, want: "pod affinity"},
	"strict spread":            {pod: spread + `, nodeTaintsPolicy: Honor, minDomains: 3}]}`},
	"strict spread, a peer":    {pod: spread + `, nodeTaintsPolicy: Honor, minDomains: 3}]}`, neighbor: peer, want: "spread"},
	"shared nodes":             {pod: spread + `, nodeTaintsPolicy: Honor}]}`, neighbor: peer},
	"an empty cordoned domain": {pod: spread + `}]}`, neighbor: peer, want: "spread"},
	"a missing class":          {pvc: `spec: {storageClassName: gone}`, want: "no StorageClass"},
	"a named class":            {pvc: `spec: {storageClassName: local}`, class: `metadata: {annotations: null}`},
	"no default class":         {class: `metadata: {annotations: null}`, want: "no StorageClass"},
	"immediate binding":        {class: `volumeBindingMode: Immediate`, want: "WaitForFirstConsumer"},
	"the class's zone":         {class: `allowedTopologies: [{matchLabelExpressions: [{key: zone, values: [a]}]}]`},
	"another zone":             {class: `allowedTopologies: [{matchLabelExpressions: [{key: zone, values: [b]}]}]`, want: "no capacity"},
	"capacity":                 {capacity: `{storageClassName: local, capacity: 2Gi}`},
	"too little capacity":      {capacity: `{storageClassName: local, capacity: 9Gi, maximumVolumeSize: 1Gi}`, want: "no capacity"},
	"capacity elsewhere":       {capacity: `{storageClassName: local, capacity: 2Gi, nodeTopology: {matchLabels: {host: old}}}`, want: "no capacity"},
	"a static volume":          {class: static, volume: onHost + `[new]}]}]}}}`},
	"a static one elsewhere":   {class: static, volume: onHost + `[old]}]}]}}}`, want: "no free PersistentVolume"},
	"a small static volume":    {class: static, volume: `spec: {capacity: {storage: 1Gi}}`, want: "no free PersistentVolume"},
	"a released static volume": {class: static, volume: `status: {phase: Released}`, want: "no free PersistentVolume"},
}

func TestFindObstacle(t *testing.T) {
	for name, s := range scenarios {
		if got, err := s.findObstacle(t); err != nil || !strings.Contains(got, s.want) || s.want == "" && got != "" {
			t.Errorf("%s: got %q, %v; want %q", name, got, err, s.want)
		}
	}
}

// findObstacle checks a Kubernetes with the cordoned node "old", and the node "new" that runs one neighbor.
func (s scenario) findObstacle(t *testing.T) (string, error) {
	const healthy = `status: {allocatable: {cpu: 2, pods: 10}, conditions: [{type: Ready, status: "True"}]}`
	reader := fake.NewClientBuilder().WithObjects(
		decode[corev1.Node](t, healthy, `metadata: {name: old, labels: {host: old, zone: a}}`,
			`spec: {unschedulable: true, taints: [{key: node.kubernetes.io/unschedulable, effect: NoSchedule}]}`),
		decode[corev1.Node](t, healthy, `metadata: {name: new, labels: {host: new, zone: a}}`, s.node),
		decode[corev1.Pod](t, `{metadata: {namespace: other, name: neighbor}, spec: {nodeName: new}}`, s.neighbor),
		decode[storagev1.StorageClass](t, `metadata: {name: local, annotations: {`+annotationDefaultClass+`: "true"}}`,
			`volumeBindingMode: WaitForFirstConsumer`, s.class),
		decode[corev1.PersistentVolume](t, `{metadata: {name: pv}, spec: {storageClassName: local, capacity: {storage: 2Gi}}, status: {phase: Available}}`, s.volume),
		decode[storagev1.CSIStorageCapacity](t, `{metadata: {namespace: csi, name: c}, storageClassName: other, nodeTopology: {}}`, s.capacity),
	).WithIndex(&corev1.Pod{}, "spec.nodeName", func(o client.Object) []string { return []string{o.(*corev1.Pod).Spec.NodeName} }).Build()
	pod := decode[corev1.Pod](t, peer, `spec: {containers: [{resources: {requests: {cpu: 1}}}]}`, s.pod)
	return FindObstacle(t.Context(), reader, pod, decode[corev1.PersistentVolumeClaim](t, `spec: {resources: {requests: {storage: 2Gi}}}`, s.pvc))
}

func decode[T any](t *testing.T, layers ...string) *T {
	t.Helper()
	object := new(T)
	for _, layer := range layers {
		if err := yaml.UnmarshalStrict([]byte(layer), object); err != nil {
			t.Fatalf("%s: %v", layer, err)
		}
	}
	return object
}
