package embedded

import (
	"context"
	"fmt"
	"math/rand/v2"
	"net"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/klog/v2"

	"github.com/quorate/quorate/hack/cluster/internal/forward"
)

// MemberPorts must be free on the host's wildcard address. Members and the operator dial them directly, so they cannot be moved.
var MemberPorts = []uint16{2379, 2380, 2381, 2382}

// podAddress returns the host's address for a port of a pod. Ports 8000 to 8999 move up by 20000, because development
// servers often occupy them on the wildcard address. Probes, Services and port forwarding use the same mapping.
func podAddress(ip string, port int32) string {
	if port/1000 == 8 {
		port += 20000
	}
	return fmt.Sprintf("%s:%d", ip, port)
}

// resolvePort returns the number of a port, which may be named by one of the containers. An unknown name gives 0.
func resolvePort(port intstr.IntOrString, containers ...corev1.Container) int32 {
	for _, c := range containers {
		for _, p := range c.Ports {
			if port.Type == intstr.String && p.Name == port.StrVal {
				return p.ContainerPort
			}
		}
	}
	return port.IntVal
}

// endpoints returns the pods that would be the ready endpoints of a Service.
func (n *nodeRuntime) endpoints(service *corev1.Service) []*corev1.Pod {
	if len(service.Spec.Selector) == 0 {
		return nil
	}
	pods, _ := n.pods.Pods(service.Namespace).List(labels.SelectorFromSet(service.Spec.Selector)) // a lister's List does not fail
	return slices.DeleteFunc(pods, func(pod *corev1.Pod) bool {
		ready := service.Spec.PublishNotReadyAddresses || isReady(pod) && pod.DeletionTimestamp == nil
		return !ready || pod.Status.PodIP == "" || isTerminal(pod.Status.Phase)
	})
}

// serviceProxy stands in for kube-proxy: it listens on each Service's cluster IP, and passes TCP connections to a random endpoint.
type serviceProxy struct {
	nodes     *nodeRuntime
	listeners map[types.UID][]net.Listener
}

func newServiceProxy(n *nodeRuntime) *serviceProxy {
	return &serviceProxy{nodes: n, listeners: map[types.UID][]net.Listener{}}
}

// syncService replaces the listeners of a Service. Established connections stay open.
func (p *serviceProxy) syncService(ctx context.Context, service *corev1.Service, deleted bool) {
	for _, listener := range p.listeners[service.UID] {
		_ = listener.Close()
	}
	delete(p.listeners, service.UID)
	if deleted || len(service.Spec.Selector) == 0 || !net.ParseIP(service.Spec.ClusterIP).IsLoopback() {
		return
	}
	for _, port := range service.Spec.Ports {
		listener, err := net.Listen("tcp", fmt.Sprintf("%s:%d", service.Spec.ClusterIP, port.Port))
		if err != nil {
			klog.ErrorS(err, "Failed to open a port", "service", klog.KObj(service))
			continue
		}
		p.listeners[service.UID] = append(p.listeners[service.UID], listener)
		go p.servePort(ctx, listener, service, port.TargetPort)
	}
}

func (p *serviceProxy) servePort(ctx context.Context, listener net.Listener, service *corev1.Service, target intstr.IntOrString) {
	for {
		conn, err := listener.Accept()
		if err != nil {
			return
		}
		pods := p.nodes.endpoints(service)
		if len(pods) == 0 {
			_ = conn.Close()
			continue
		}
		pod := pods[rand.N(len(pods))]
		go func() {
			_ = forward.Proxy(ctx, conn, podAddress(pod.Status.PodIP, resolvePort(target, pod.Spec.Containers...)))
		}()
	}
}
