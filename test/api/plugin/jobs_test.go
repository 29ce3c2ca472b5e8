//go:build envtest

package plugin

import (
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/quorate/quorate/internal/backup/backuppod"
	"github.com/quorate/quorate/test/freeport"
)

// runJobs plays the Job controller and the kubelet: it runs the real cmd/backup for each Job, on a store in dir. It counts the Jobs.
func (c *cluster) runJobs(dir string) *atomic.Int32 {
	if testing.Short() {
		c.t.Skip("it builds cmd/backup")
	}
	work := c.t.TempDir()
	program := filepath.Join(work, "backup")
	if out, err := exec.Command("go", "build", "-o", program, "github.com/quorate/quorate/cmd/backup").CombinedOutput(); err != nil {
		c.t.Fatalf("%v: %s", err, out)
	}
	var running sync.WaitGroup
	c.t.Cleanup(running.Wait)
	started, count := map[string]bool{}, &atomic.Int32{}
	startFakeController(c.t, &batchv1.Job{Namespace: c.namespace}, &batchv1.JobList{}, func(job *batchv1.Job) bool {
		if started[job.Name] {
			return false
		}
		started[job.Name] = true
		count.Add(1)
		template, result := job.Spec.Template.DeepCopy(), filepath.Join(work, job.Name)
		pod := &corev1.Pod{Namespace: c.namespace, Name: job.Name, Labels: template.Labels, Spec: template.Spec}
		pod.Spec.NodeName = nodeName
		request := backuppod.RequestOf(job)
		request.Store.URL, request.Paths.Scratch, request.Paths.Result = "file://"+dir, work, result
		request.Listen = freeport.Address(c.t)
		setPortHandler(pod, 2383, forwardTo(request.Listen))
		setState := func(state corev1.ContainerState) {
			pod.Status.Phase, pod.Status.ContainerStatuses = corev1.PodRunning, []corev1.ContainerStatus{{Name: pod.Spec.Containers[0].Name, State: state}}
			_ = server.Status().Update(c.t.Context(), pod) // It fails after the end of the test.
		}
		running.Go(func() {
			createObjects(c.t, pod)
			setState(corev1.ContainerState{Running: &corev1.ContainerStateRunning{}})
			_ = exec.CommandContext(c.t.Context(), program, request.Encode()).Run() // The result tells of a failure.
			message, _ := os.ReadFile(result)
			setState(corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Message: string(message)}})
		})
		return false
	})
	return count
}

// forwardTo returns a port handler that connects to a local address.
func forwardTo(address string) func(net.Conn) {
	return func(conn net.Conn) {
		defer func() { _ = conn.Close() }()
		if upstream, err := net.Dial("tcp", address); err == nil {
			go func() { _, _ = io.Copy(upstream, conn); _ = upstream.Close() }()
			_, _ = io.Copy(conn, upstream)
		}
	}
}
