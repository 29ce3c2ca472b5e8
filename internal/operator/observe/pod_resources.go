package observe

import (
	"cmp"
	"math"
	"strings"

	corev1 "k8s.io/api/core/v1"
	quantity "k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/api/reason"
	"github.com/quorate/quorate/api/v1alpha1"
	"github.com/quorate/quorate/internal/lib/advice"
	"github.com/quorate/quorate/internal/operator/plan/state"
	"github.com/quorate/quorate/internal/operator/resource"
)

// The amounts in this file are floats, because a tenant can specify a quantity such as 1e3000000, which takes seconds to compare or print.

// defaultRequests are enough for an idle member.
var defaultRequests = resource.MemberResources(v1alpha1.EtcdClusterSpec{}).Requests

func amountOf(list corev1.ResourceList, name corev1.ResourceName) float64 {
	amount := list[name]
	return amount.AsApproximateFloat64()
}

// requestOf returns what the spec requests for a member. Kubernetes takes a limit as the request if there is none.
func requestOf(c *v1alpha1.EtcdCluster, name corev1.ResourceName) float64 {
	resources := resource.MemberResources(c.Spec)
	if _, isSet := resources.Requests[name]; isSet {
		return amountOf(resources.Requests, name)
	}
	return amountOf(resources.Limits, name)
}

func formatMemory(bytes float64) string {
	return quantity.NewQuantity(int64(math.Ceil(min(bytes, 1<<50)/(1<<20)))<<20, quantity.BinarySI).String()
}

func formatCPU(cores float64) string {
	return quantity.NewMilliQuantity(int64(math.Round(min(cores, 1e6)*1000)), quantity.DecimalSI).String()
}

// memoryLimitOf returns the limit of the member container, which a LimitRange or a policy may have set, or 0.
func memoryLimitOf(pod *corev1.Pod) float64 {
	for _, container := range pod.Spec.Containers {
		if container.Name == resource.ContainerName {
			return amountOf(container.Resources.Limits, corev1.ResourceMemory)
		}
	}
	return 0
}

func describeOutOfMemory(c *v1alpha1.EtcdCluster, pod *corev1.Pod, why reason.Reason) *state.Problem {
	cause := "its container ran out of memory. It has no limit, so its node probably has too little"
	if limit := memoryLimitOf(pod); limit > 0 {
		cause = "its container ran out of memory, with a limit of " + formatMemory(limit)
	}
	return newProblem(why, cause, raiseMemory(c, pod))
}

// raiseMemory doubles the limit, to at least the default request. Without a limit it doubles the request, which protects a
// pod when its node runs out of memory.
func raiseMemory(c *v1alpha1.EtcdCluster, pod *corev1.Pod) advice.Advice {
	configured, minimum := c.Spec.PodTemplate.Resources, amountOf(defaultRequests, corev1.ResourceMemory)
	cpu, memory, memoryLimit := "", "", ""
	if len(configured.Requests)+len(configured.Limits)+len(configured.Claims) == 0 { // Any value in the spec replaces both default requests.
		cpu, memory = defaultRequests.Cpu().String(), defaultRequests.Memory().String()
	}
	if limit := max(2*memoryLimitOf(pod), amountOf(configured.Limits, corev1.ResourceMemory)); limit > 0 { // The spec may be ahead of the pod.
		memoryLimit = formatMemory(max(limit, minimum, requestOf(c, corev1.ResourceMemory)))
	} else {
		memory = formatMemory(max(2*requestOf(c, corev1.ResourceMemory), minimum))
	}
	return advice.RaiseMemberMemory.With("cpu", cpu, "memory", memory, "memoryLimit", memoryLimit)
}

// lowerRequests returns to the default for each resource that is short. It is empty if the spec asks for no more than that.
func lowerRequests(c *v1alpha1.EtcdCluster, isShort func(corev1.ResourceName) bool) advice.Advice {
	lowered := map[corev1.ResourceName]string{}
	for name, amount := range defaultRequests {
		if requestOf(c, name) > amount.AsApproximateFloat64() && isShort(name) {
			lowered[name] = amount.String()
		}
	}
	return advice.LowerMemberRequests.With("cpu", lowered[corev1.ResourceCPU], "memory", lowered[corev1.ResourceMemory]).If(len(lowered) > 0)
}

// isNamedIn returns a test whether the message of another program names a resource after a prefix.
func isNamedIn(text, prefix string) func(corev1.ResourceName) bool {
	return func(name corev1.ResourceName) bool { return strings.Contains(text, prefix+string(name)) }
}

// completeResources adds the requests and limits that the spec lacks. The memory limit is the smallest in docs/sizing.md, or
// as little as half of it for a smaller database, so that the members fit into a modest ResourceQuota.
func completeResources(c *v1alpha1.EtcdCluster) advice.Advice {
	limits := c.Spec.PodTemplate.Resources.Limits
	cpu := cmp.Or(requestOf(c, corev1.ResourceCPU), amountOf(defaultRequests, corev1.ResourceCPU))
	memory := cmp.Or(requestOf(c, corev1.ResourceMemory), amountOf(defaultRequests, corev1.ResourceMemory))
	memoryLimit := min(max(2*float64(resource.QuotaBackendBytes(c.Spec)), 1<<30), 2<<30)
	return advice.SetMemberResources.With("cpu", formatCPU(cpu), "cpuLimit", formatCPU(cmp.Or(amountOf(limits, corev1.ResourceCPU), max(cpu, 1))),
		"memory", formatMemory(memory), "memoryLimit", formatMemory(cmp.Or(amountOf(limits, corev1.ResourceMemory), max(memory, memoryLimit))))
}

// adviseOnResize returns the advice for a resize that the kubelet defers or fails to apply, and otherwise nil.
func adviseOnResize(c *v1alpha1.EtcdCluster, pod *corev1.Pod) []advice.Advice {
	for _, condition := range pod.Status.Conditions {
		hasFailed := condition.Type == corev1.PodResizeInProgress && condition.Reason == corev1.PodReasonError
		switch {
		case condition.Type == corev1.PodResizePending:
			return listAdvice(lowerRequests(c, isNamedIn(condition.Message, "")), advice.InspectPod.With("pod", pod.Name))
		case hasFailed && strings.Contains(condition.Message, "memory limit"): // The kubelet sets no limit below the usage.
			return listAdvice(raiseMemory(c, pod))
		case hasFailed:
			return listAdvice(advice.InspectPod.With("pod", pod.Name))
		}
	}
	return nil
}
