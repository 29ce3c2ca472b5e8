//go:build e2e

package e2e

import (
	"bufio"
	"context"
	"fmt"
	"strings"

	clientv3 "go.etcd.io/etcd/client/v3"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/quorate/quorate/test/promise"
)

// clientImage is test/e2e/client, which hack/make/e2e.mk builds and loads.
const clientImage = "quorate.dev/e2e-client:e2e"

// restrictedSecurityContext returns a security context that satisfies the restricted Pod Security level.
func restrictedSecurityContext() *corev1.SecurityContext {
	enabled, disabled := true, false
	return &corev1.SecurityContext{
		RunAsNonRoot: &enabled, AllowPrivilegeEscalation: &disabled, ReadOnlyRootFilesystem: &enabled,
		Capabilities:   &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}},
		SeccompProfile: &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault},
	}
}

// smallCPURequest returns the resources of the tests' helper pods. A pod without a CPU request gets only a thousandth
// of a busy node.
func smallCPURequest() corev1.ResourceRequirements {
	return corev1.ResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("50m")}}
}

// newClientPod returns a pod that connects to the cluster through its client Service.
func (c *cluster) newClientPod(name string, args ...string) *corev1.Pod {
	disabled, gracePeriod := false, int64(1)
	return &corev1.Pod{
		Name: name,
		Spec: corev1.PodSpec{
			RestartPolicy:                 corev1.RestartPolicyNever,
			AutomountServiceAccountToken:  &disabled,
			TerminationGracePeriodSeconds: &gracePeriod,
			Containers: []corev1.Container{{
				Name: "client", Image: clientImage, ImagePullPolicy: corev1.PullNever, SecurityContext: restrictedSecurityContext(), Resources: smallCPURequest(),
				Args:         append([]string{"--endpoint=https://" + c.serviceHost() + ":2379"}, args...),
				VolumeMounts: []corev1.VolumeMount{{Name: "tls", MountPath: "/tls", ReadOnly: true}},
			}},
			Volumes: []corev1.Volume{{Name: "tls", VolumeSource: corev1.VolumeSource{
				Secret: &corev1.SecretVolumeSource{SecretName: c.name + "-client-tls"},
			}}},
		},
	}
}

// runClientPod runs a command of test/e2e/client in a pod and returns its output.
func (c *cluster) runClientPod(name string, args ...string) string {
	c.t.Helper()
	return c.runPodToCompletion(c.newClientPod(name, args...))
}

// runPodToCompletion creates a pod that must succeed, and returns its output.
func (c *cluster) runPodToCompletion(pod *corev1.Pod) string {
	c.t.Helper()
	name := pod.Name
	c.create(pod)
	p := c.waitForPod(name, "has ended", func(p *corev1.Pod) error {
		if p.Status.Phase == corev1.PodSucceeded || p.Status.Phase == corev1.PodFailed {
			return nil
		}
		return fmt.Errorf("it has not ended")
	})
	out, err := c.podLog(callContext(c.t), name)
	if err != nil {
		c.t.Fatalf("read the log of %s: %v", name, err)
	}
	if p.Status.Phase != corev1.PodSucceeded {
		c.t.Fatalf("client %v failed: %s", pod.Spec.Containers[0].Args, out)
	}
	return out
}

// writer writes numbered keys from a pod until the test ends.
type writer struct {
	c              *cluster
	pod, keyPrefix string
}

// startWriter starts a writer on the given node, or on any node if node is empty. The writer uses the Service's IP
// address, so that it does not depend on the nodes that run DNS.
func (c *cluster) startWriter(node string) *writer {
	c.t.Helper()
	service := &corev1.Service{}
	c.read(c.name+"-client", service)
	w := &writer{c, "writer", "writer"}
	p := c.newClientPod(w.pod, "--endpoint=https://"+service.Spec.ClusterIP+":2379", "--server-name="+c.serviceHost(), "writer", w.keyPrefix)
	if node != "" {
		p.Spec.NodeSelector = map[string]string{corev1.LabelHostname: node}
	}
	c.create(p)
	w.waitForWrites(20)
	return w
}

// ackedKeys returns the numbers of the keys that etcd has acknowledged.
func (w *writer) ackedKeys(ctx context.Context) (map[string]bool, error) {
	out, err := w.c.podLog(ctx, w.pod)
	if err != nil {
		return nil, err
	}
	acked := map[string]bool{}
	for lines := bufio.NewScanner(strings.NewReader(out)); lines.Scan(); {
		if n, ok := strings.CutPrefix(lines.Text(), "acked "); ok {
			acked[n] = true
		}
	}
	return acked, nil
}

// waitForWrites waits until count more writes are acknowledged.
func (w *writer) waitForWrites(count int) {
	w.c.t.Helper()
	start := -1
	eventually(w.c.t, mediumTimeout, fmt.Sprintf("the writer gets %d more writes acknowledged", count), func(ctx context.Context) error {
		acked, err := w.ackedKeys(ctx)
		if err != nil {
			return err
		}
		if start < 0 {
			start = len(acked)
		}
		if len(acked) < start+count {
			return fmt.Errorf("%d acknowledged, %d before", len(acked), start)
		}
		return nil
	})
}

// verify stops the writer and reads every acknowledged key back.
func (w *writer) verify(client *clientv3.Client) {
	w.c.t.Helper()
	acked, err := w.ackedKeys(callContext(w.c.t))
	if err != nil {
		w.c.t.Fatalf("read the writer's log: %v", err)
	}
	w.c.remove(&corev1.Pod{Name: w.pod})
	got, err := client.Get(callContext(w.c.t), w.keyPrefix+"/", clientv3.WithPrefix(), clientv3.WithKeysOnly())
	if err != nil {
		w.c.t.Fatalf("read the writer's keys: %v", err)
	}
	found := map[string]bool{}
	for _, kv := range got.Kvs {
		found[strings.TrimPrefix(string(kv.Key), w.keyPrefix+"/")] = true
	}
	for n := range acked {
		if !found[n] {
			promise.Broken(w.c.t, "write %s was acknowledged and is lost", n)
		}
	}
	w.c.t.Logf("%d writes were acknowledged", len(acked))
}
