package objectcache

import (
	"reflect"
	"slices"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/internal/operator/resource"
)

// Shrink is a cache transform. It removes large fields that the operator never reads, and compacts the rest in place.
// Quorate's own kinds, and the kinds that are checked for drift, lose only their managed fields.
//
// A cached pod or Job is therefore incomplete. Change it only with a patch, and not in its containers or volumes, because
// a merge patch replaces a list as a whole. The tests of the controllers read through Shrink, and check their writes.
func Shrink(in any) (any, error) {
	o, ok := in.(client.Object)
	if !ok {
		return in, nil
	}
	o.SetManagedFields(nil)
	switch o := o.(type) {
	case *corev1.Pod:
		shrinkPod(o)
	case *batchv1.Job:
		shrinkJob(o)
	case *corev1.Node:
		o.Status = corev1.NodeStatus{}
	case *discoveryv1.EndpointSlice:
		o.Ports, o.Annotations = nil, nil
	}
	compact(reflect.ValueOf(o))
	return o, nil
}

// shrinkPod keeps all inputs of quota usage: resources, init containers, overhead, priority class and affinity.
func shrinkPod(pod *corev1.Pod) {
	spec := &pod.Spec
	spec.Volumes, spec.Tolerations, spec.TopologySpreadConstraints, spec.SecurityContext = nil, nil, nil, nil
	for _, containers := range [][]corev1.Container{spec.Containers, spec.InitContainers} {
		for i := range containers {
			c := &containers[i]
			c.Command, c.Args, c.Env, c.EnvFrom, c.Ports, c.VolumeMounts = nil, nil, nil, nil, nil, nil
			c.LivenessProbe, c.ReadinessProbe, c.StartupProbe, c.SecurityContext = nil, nil, nil, nil
		}
	}
	for _, statuses := range [][]corev1.ContainerStatus{pod.Status.ContainerStatuses, pod.Status.InitContainerStatuses} {
		for i := range statuses {
			s := &statuses[i]
			s.ImageID, s.ContainerID, s.VolumeMounts, s.User = "", "", nil, nil
		}
	}
}

// readContainers are the containers of Jobs whose arguments the operator reads. Those of a move name the volumes. The others name what
// the Job's result is about.
var readContainers = []string{
	resource.ContainerSend, resource.ContainerRead, resource.ContainerStoreCheck, resource.ContainerPrune, resource.ContainerExempt, resource.ContainerConfirm,
}

// shrinkJob keeps the PVC of the store, and the readContainers. After a failure, it keeps all volumes and containers, from which the advice is built.
// The Job of a cold start always keeps them, because it also explains the failure of the Job before it.
func shrinkJob(job *batchv1.Job) {
	spec := job.Spec.Template.Spec
	hasFailed := job.Status.Failed > 0 || slices.ContainsFunc(job.Status.Conditions, func(c batchv1.JobCondition) bool { return c.Type == batchv1.JobFailed })
	needsAdvice := hasFailed || job.Labels[resource.LabelWitnessFor] != ""

	job.Spec.Selector = nil
	job.Spec.Template = corev1.PodTemplateSpec{Spec: corev1.PodSpec{
		Volumes: slices.DeleteFunc(spec.Volumes, func(v corev1.Volume) bool { return !needsAdvice && v.PersistentVolumeClaim == nil }),
		Containers: slices.DeleteFunc(spec.Containers, func(c corev1.Container) bool {
			return !needsAdvice && !slices.Contains(readContainers, c.Name)
		}),
	}}
}
