package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// measurePuts compares the write throughput of both contenders. One pod writes to them alternately.
func (b *bench) measurePuts(ctx context.Context) error {
	quorateName, bareName := quorateCluster{}.name(), bareCluster{}.name()
	out, err := b.runLoad(ctx, "compare", []string{quorateName, bareName},
		"--endpoints="+memberEndpoints(quorateName), "--b-endpoints="+memberEndpoints(bareName),
		"--tls=/tls/"+quorateName, "--b-tls=/tls/"+bareName, "compare")
	if err != nil {
		return fmt.Errorf("compare puts: %w", err)
	}
	return printComparison(out, "puts", 0.97)
}

// measurePlaintextPuts is measurePuts for a user with a password and without TLS. It replaces both clusters.
func (b *bench) measurePlaintextPuts(ctx context.Context) error {
	quorate, bare := quorateCluster{plaintext: true}, bareCluster{plaintext: true}
	if err := b.removeClusters(ctx, quorate, bare); err != nil {
		return err
	}
	if err := errors.Join(quorate.create(ctx, b), bare.prepare(ctx, b), bare.create(ctx, b)); err != nil {
		return err
	}
	plaintextEndpoints := func(c contender) string { return strings.ReplaceAll(memberEndpoints(c.name()), "https://", "http://") }
	out, err := b.runLoad(ctx, "compare", nil,
		"--endpoints="+plaintextEndpoints(quorate), "--b-endpoints="+plaintextEndpoints(bare), "--tls=", "--b-tls=", "compare-logged-in")
	if err != nil {
		return fmt.Errorf("compare puts: %w", err)
	}
	return errors.Join(printComparison(out, "plaintext.puts", 0.95), b.removeClusters(ctx, quorate, bare))
}

// printComparison prints the output of the load's comparison as figures with the given prefix.
func printComparison(out, prefix string, minRatio float64) error {
	for lines := bufio.NewScanner(strings.NewReader(out)); lines.Scan(); {
		name, value, _ := strings.Cut(lines.Text(), " ")
		number, err := strconv.ParseFloat(value, 64)
		switch {
		case name == "turn":
			printNote("%s, A is %s, B is %s", lines.Text(), quorateCluster{}.name(), bareCluster{}.name())
		case err != nil:
			return fmt.Errorf("the load's line %q: %w", lines.Text(), err)
		case name == "ratio":
			printResult(prefix+".ratio", number, "ratio", atLeast(minRatio))
		case name == "a.puts":
			printResult(prefix+".rate", number, "puts/s", goal{})
		case name == "b.puts":
			printResult(prefix+".bare.rate", number, "puts/s", goal{})
		}
	}
	return nil
}

// checkVoters verifies that the cluster has three started voters. It queries etcd over mTLS through the client Service.
func (b *bench) checkVoters(ctx context.Context, name string) error {
	out, err := b.runLoad(ctx, "check", []string{name},
		"--endpoints="+clientServiceURL(name), "--tls=/tls/"+name, "members")
	if err != nil {
		return fmt.Errorf("ask %s for its members: %w", name, err)
	}
	voters := 0
	for line := range strings.Lines(out) {
		if fields := strings.Fields(line); len(fields) == 3 && isPodOf(fields[1], name) && fields[2] == "voter" {
			voters++
		}
	}
	if voters != replicas {
		return fmt.Errorf("%s has not %d voters:\n%s", name, replicas, out)
	}
	return nil
}

func memberEndpoints(name string) string {
	var urls []string
	for i := range replicas {
		urls = append(urls, fmt.Sprintf("https://%s-%d.%s-peers.%s.svc:2379", name, i, name, namespace))
	}
	return strings.Join(urls, ",")
}

// runLoad runs test/load in a pod that mounts the client certificates of the given clusters, and returns its output.
func (b *bench) runLoad(ctx context.Context, podName string, clusters []string, args ...string) (string, error) {
	return b.runPod(ctx, b.newLoadPod(podName, clusters, args))
}

// runPod runs a pod to completion and returns its log.
func (b *bench) runPod(ctx context.Context, object *corev1.Pod) (string, error) {
	return b.runPodAfter(ctx, object, 0)
}

// runPodAfter is like runPod for a pod that runs for at least minDuration. It does not poll until then.
func (b *bench) runPodAfter(ctx context.Context, object *corev1.Pod, minDuration time.Duration) (string, error) {
	podName := object.Name
	if err := b.Create(ctx, object); err != nil {
		return "", err
	}
	defer b.deletePod(context.WithoutCancel(ctx), object)
	select {
	case <-ctx.Done():
	case <-time.After(minDuration):
	}
	err := waitUntil(ctx, "the pod "+podName+" has ended", func() (bool, error) {
		err := b.Get(ctx, client.ObjectKeyFromObject(object), object)
		return object.Status.Phase == corev1.PodSucceeded || object.Status.Phase == corev1.PodFailed, err
	})
	if err != nil {
		return "", err
	}
	out, err := b.clientset.CoreV1().Pods(namespace).GetLogs(podName, &corev1.PodLogOptions{}).DoRaw(ctx)
	if err != nil {
		return "", err
	}
	if object.Status.Phase != corev1.PodSucceeded {
		return "", fmt.Errorf("the pod %s failed: %s", podName, out)
	}
	return string(out), nil
}

func (b *bench) deletePod(ctx context.Context, pod *corev1.Pod) {
	if err := b.Delete(ctx, pod, client.GracePeriodSeconds(0)); err != nil {
		printNote("the pod %s is left behind: %v", pod.Name, err)
		return
	}
	_ = waitUntil(ctx, "the pod is gone", func() (bool, error) {
		err := b.Get(ctx, client.ObjectKeyFromObject(pod), &corev1.Pod{})
		return err != nil, client.IgnoreNotFound(err)
	})
}

func (b *bench) newLoadPod(podName string, clusters, args []string) *corev1.Pod {
	container := corev1.Container{
		Name: "load", Image: b.options.loadImage, ImagePullPolicy: corev1.PullNever, Args: args, SecurityContext: containerSecurityContext(),
	}
	var volumes []corev1.Volume
	for _, name := range clusters {
		container.VolumeMounts = append(container.VolumeMounts, corev1.VolumeMount{Name: name, MountPath: "/tls/" + name, ReadOnly: true})
		volumes = append(volumes, corev1.Volume{Name: name, VolumeSource: corev1.VolumeSource{
			Secret: &corev1.SecretVolumeSource{SecretName: name + "-client-tls"},
		}})
	}
	return &corev1.Pod{
		Name: podName, Namespace: namespace,
		Spec: corev1.PodSpec{
			RestartPolicy: corev1.RestartPolicyNever, AutomountServiceAccountToken: new(false),
			SecurityContext: podSecurityContext(), Containers: []corev1.Container{container}, Volumes: volumes,
		},
	}
}
