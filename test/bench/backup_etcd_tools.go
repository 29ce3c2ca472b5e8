package main

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

// toolTiming is the output of test/bench/peer: the run time of etcdctl or etcdutl, and the snapshot size.
type toolTiming struct {
	From  int64 `json:"from"` // nanoseconds since 1970
	To    int64 `json:"to"`
	Bytes int64 `json:"bytes"`
}

func (t toolTiming) duration() time.Duration { return time.Duration(t.To - t.From) }
func (t toolTiming) rate() float64           { return mibPerSecond(t.Bytes, t.duration()) }
func (t toolTiming) window() window          { return window{time.Unix(0, t.From), time.Unix(0, t.To)} }

func parseToolTiming(out string) (toolTiming, error) {
	var t toolTiming
	if err := json.Unmarshal([]byte(out), &t); err != nil {
		return t, fmt.Errorf("read what the peer says, %q: %w", out, err)
	}
	if t.duration() <= 0 || t.Bytes <= 0 {
		return t, fmt.Errorf("the peer says %q: nothing was measured", out)
	}
	return t, nil
}

const toolDataDir = "/data"

// newToolPod returns a pod that runs test/bench/peer with the PVC mounted. It has the same CPU request as a backup pod.
func (b *bench) newToolPod(name, pvcName string, clusters []string, args ...string) *corev1.Pod {
	pod := b.newLoadPod(name, clusters, args)
	c := &pod.Spec.Containers[0]
	c.Image = b.options.peerImage
	c.Resources.Requests = corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("100m"), corev1.ResourceMemory: resource.MustParse("128Mi")}
	c.VolumeMounts = append(c.VolumeMounts, corev1.VolumeMount{Name: "data", MountPath: toolDataDir})
	pod.Spec.Volumes = append(pod.Spec.Volumes, corev1.Volume{Name: "data", VolumeSource: corev1.VolumeSource{
		PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: pvcName},
	}})
	return pod
}

func (b *bench) runToolPod(ctx context.Context, pod *corev1.Pod) (toolTiming, error) {
	out, err := b.runPod(ctx, pod)
	if err != nil {
		return toolTiming{}, err
	}
	return parseToolTiming(out)
}

// newEtcdctlSavePod returns a pod that saves a snapshot of sourceMember to the PVC with etcdctl.
func (d *backupBench) newEtcdctlSavePod(name, pvcName, file string) *corev1.Pod {
	tlsPath := "/tls/" + d.cluster.name()
	return d.b.newToolPod(name, pvcName, []string{d.cluster.name()}, "save", file,
		fmt.Sprintf("--endpoints=https://%s.%s-peers.%s.svc:2379", d.sourceMember, d.cluster.name(), namespace),
		"--cacert="+tlsPath+"/ca.crt", "--cert="+tlsPath+"/tls.crt", "--key="+tlsPath+"/tls.key", "--command-timeout=2m", "--dial-timeout=10s")
}
