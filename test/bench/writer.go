package main

import (
	"context"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Settings for the "steady" command of test/e2e/client.
const (
	writerPort           = 8080
	writerInterval       = 10 * time.Millisecond
	writerAttemptTimeout = 300 * time.Millisecond
	writerRetryTimeout   = time.Second
)

// writer is a pod that writes through a client Service until it is stopped.
type writer struct {
	b   *bench
	pod *corev1.Pod
}

// startWriter starts a writer and waits until its first 100 writes are acknowledged.
func (b *bench) startWriter(ctx context.Context, cluster string) (*writer, error) {
	return b.startPacedWriter(ctx, cluster, writerPace{writerInterval, writerAttemptTimeout, writerRetryTimeout, 1})
}

// writerPace holds the time between two writes, the timeout of an attempt, and that of a write with its retries.
type writerPace struct {
	interval, attemptTimeout, retryTimeout time.Duration
	connections                            int
}

// startPacedWriter starts a writer and waits until the writes of one second are acknowledged.
func (b *bench) startPacedWriter(ctx context.Context, cluster string, pace writerPace) (*writer, error) {
	w, err := b.createWriter(ctx, cluster, pace)
	if err != nil {
		return nil, err
	}
	pod := w.pod
	err = waitUntil(ctx, "the writer runs", func() (bool, error) {
		err := b.Get(ctx, client.ObjectKeyFromObject(pod), pod)
		if pod.Status.Phase == corev1.PodFailed {
			return false, fmt.Errorf("it failed; see the log of pod %s/%s", pod.Namespace, pod.Name)
		}
		return pod.Status.Phase == corev1.PodRunning, err
	})
	if err == nil {
		err = w.waitForWrites(ctx, int(time.Second/pace.interval))
	}
	if err != nil {
		w.remove(ctx)
		return nil, err
	}
	return w, nil
}

// createWriter creates the pod of a writer. It does not wait.
func (b *bench) createWriter(ctx context.Context, cluster string, pace writerPace) (*writer, error) {
	pod := b.newLoadPod("writer", []string{cluster}, []string{
		"--endpoint=" + clientServiceURL(cluster), "--tls=/tls/" + cluster, "--pause=" + pace.interval.String(),
		"--attempt=" + pace.attemptTimeout.String(), "--patience=" + pace.retryTimeout.String(),
		"--connections=" + strconv.Itoa(pace.connections), "steady", fmt.Sprintf(":%d", writerPort),
	})
	pod.Spec.Containers[0].Image = b.options.clientImage
	// Without a CPU request, the writer would measure its own scheduling delay.
	pod.Spec.Containers[0].Resources.Requests = corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("500m")}
	if err := b.Create(ctx, pod); err != nil {
		return nil, err
	}
	return &writer{b, pod}, nil
}

func clientServiceURL(cluster string) string {
	return fmt.Sprintf("https://%s-client.%s.svc:2379", cluster, namespace)
}

// request calls the writer through the API server's pod proxy, because this process cannot reach the pod network.
func (w *writer) request(ctx context.Context, verb, path string) ([]byte, error) {
	out, err := w.b.clientset.CoreV1().RESTClient().Verb(verb).Namespace(namespace).Resource("pods").
		Name(fmt.Sprintf("%s:%d", w.pod.Name, writerPort)).SubResource("proxy").Suffix(path).DoRaw(ctx)
	if err != nil {
		return nil, fmt.Errorf("ask the writer for %s: %w", path, err)
	}
	return out, nil
}

// waitForWrites waits until count more writes are acknowledged.
func (w *writer) waitForWrites(ctx context.Context, count int) error {
	start := -1
	return waitUntil(ctx, fmt.Sprintf("%d more writes are acknowledged", count), func() (bool, error) {
		body, err := w.request(ctx, "GET", "acked")
		if err != nil {
			return false, nil // The writer is not listening yet, or the proxy has timed out.
		}
		acked, err := strconv.Atoi(strings.TrimSpace(string(body)))
		if start < 0 {
			start = acked
		}
		return acked >= start+count, err
	})
}

// lastMemberID returns the ID of the member that acknowledged the last write.
func (w *writer) lastMemberID(ctx context.Context) (string, error) {
	body, err := w.request(ctx, "GET", "member")
	return strings.TrimSpace(string(body)), err
}

// redial makes the writer reconnect, and waits until it uses the new connection.
func (w *writer) redial(ctx context.Context) error {
	if _, err := w.request(ctx, "POST", "redial"); err != nil {
		return err
	}
	return w.waitForWrites(ctx, 50)
}

// stop stops the writer and returns its history.
func (w *writer) stop(ctx context.Context) (history, error) {
	defer w.remove(ctx)
	ctx, cancel := context.WithTimeout(ctx, waitTimeout)
	defer cancel()
	var h history
	body, err := w.request(ctx, "POST", "stop")
	if err != nil {
		return h, err
	}
	if err := json.Unmarshal(body, &h); err != nil {
		return h, fmt.Errorf("read the writer's history: %w", err)
	}
	return h, nil
}

// remove deletes the writer's pod. It is idempotent.
func (w *writer) remove(ctx context.Context) {
	if w.pod == nil {
		return
	}
	w.b.deletePod(context.WithoutCancel(ctx), w.pod)
	w.pod = nil
}
