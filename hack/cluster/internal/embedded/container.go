package embedded

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"
)

const (
	// minGracePeriod is the time between SIGTERM and SIGKILL that a kubelet grants even to a force-deleted pod.
	minGracePeriod = 2 * time.Second
	// maxBackOff bounds the delay before a restart. A kubelet's is five minutes.
	maxBackOff = 10 * time.Second
	// maxTerminationMessageBytes matches the kubelet's limit.
	maxTerminationMessageBytes = 4096
)

// superviseContainer runs and restarts a container according to the restart policy, and reports whether its last run
// succeeded.
func (w *podWorker) superviseContainer(ctx context.Context, c *corev1.Container, policy corev1.RestartPolicy) bool {
	for attempt := 0; ; attempt++ {
		exit := w.containerStatus(c.Name).State.Terminated
		succeeded := exit != nil && exit.ExitCode == 0
		if w.activeCtx.Err() != nil || exit != nil && policy == corev1.RestartPolicyNever || succeeded && policy == corev1.RestartPolicyOnFailure {
			return succeeded
		}
		// The first restart is immediate, as with a kubelet.
		if backOff := min(time.Duration(attempt-1)*time.Second, maxBackOff); backOff > 0 {
			if exit != nil {
				w.setWaiting(c.Name, "CrashLoopBackOff", fmt.Sprintf("back-off %s restarting failed container", backOff))
			}
			select {
			case <-w.activeCtx.Done():
				return false
			case <-time.After(backOff):
			}
		}
		if err := w.runContainer(ctx, c); errors.Is(err, errNoImage) {
			w.setWaiting(c.Name, "ErrImagePull", err.Error())
		} else if err != nil {
			w.setWaiting(c.Name, "CreateContainerConfigError", err.Error())
		}
	}
}

// runContainer runs a container's process once. It returns an error only if the process could not be started.
func (w *podWorker) runContainer(ctx context.Context, c *corev1.Container) error {
	cmd, err := w.buildCommand(ctx, c)
	if err != nil {
		return err
	}
	if err := os.WriteFile(w.terminationLog(c.Name), nil, 0o600); err != nil {
		return err
	}
	_ = os.Rename(w.logFile(c.Name, false), w.logFile(c.Name, true)) // there is no log before the first run
	log, err := os.Create(w.logFile(c.Name, false))
	if err != nil {
		return err
	}
	defer log.Close()
	cmd.Stdout = &timestampWriter{out: log}
	cmd.Stderr = cmd.Stdout
	// The kernel kills the container's process if the daemon dies.
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	if err := cmd.Start(); err != nil {
		return err
	}
	w.updateContainer(c.Name, func(s *corev1.ContainerStatus) {
		if s.ContainerID != "" {
			s.RestartCount++
		}
		setState(s, corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: now()}})
		s.ContainerID, s.Ready = fmt.Sprintf("process://%d", cmd.Process.Pid), c.ReadinessProbe == nil
	})
	w.waitForExit(ctx, c, cmd)
	exit := w.describeExit(c, cmd.ProcessState)
	w.updateContainer(c.Name, func(s *corev1.ContainerStatus) { setState(s, corev1.ContainerState{Terminated: exit}) })
	return nil
}

// waitForExit probes a process until it exits. It stops the process if the pod terminates or the liveness probe fails.
func (w *podWorker) waitForExit(ctx context.Context, c *corev1.Container, cmd *exec.Cmd) {
	stop := func() { // signals to a process that has been waited for are dropped
		pod := w.pod()
		seconds := ptr.Deref(pod.DeletionGracePeriodSeconds, ptr.Deref(pod.Spec.TerminationGracePeriodSeconds, 0))
		_ = cmd.Process.Signal(syscall.SIGTERM)
		time.AfterFunc(max(time.Duration(seconds)*time.Second, minGracePeriod), func() { _ = cmd.Process.Kill() })
	}
	defer context.AfterFunc(w.activeCtx, stop)()
	ctx, stopProbes := context.WithCancel(ctx)
	var probes sync.WaitGroup
	probes.Go(func() {
		w.runProbe(ctx, c, c.ReadinessProbe, false, func(ready bool) {
			w.updateContainer(c.Name, func(s *corev1.ContainerStatus) { s.Ready = ready })
		})
	})
	probes.Go(func() { w.runProbe(ctx, c, c.LivenessProbe, true, func(bool) { stop() }) })
	_ = cmd.Wait() // the exit code is read from cmd.ProcessState
	stopProbes()
	probes.Wait()
}

func (w *podWorker) describeExit(c *corev1.Container, state *os.ProcessState) *corev1.ContainerStateTerminated {
	status := w.containerStatus(c.Name)
	exit := &corev1.ContainerStateTerminated{
		ExitCode: int32(state.ExitCode()), Reason: "Error", ContainerID: status.ContainerID, StartedAt: status.State.Running.StartedAt, FinishedAt: now(),
	}
	if wait := state.Sys().(syscall.WaitStatus); wait.Signaled() {
		exit.ExitCode = 128 + int32(wait.Signal())
	}
	message, _ := os.ReadFile(w.terminationLog(c.Name))
	if state.Success() {
		exit.Reason = "Completed"
	} else if len(message) == 0 && c.TerminationMessagePolicy == corev1.TerminationMessageFallbackToLogsOnError {
		log, _ := os.ReadFile(w.logFile(c.Name, false))
		message = selectLines(log, &corev1.PodLogOptions{TailLines: new(int64(80))})
	}
	exit.Message = strings.ToValidUTF8(string(message[max(0, len(message)-maxTerminationMessageBytes):]), "")
	return exit
}

func (w *podWorker) terminationLog(container string) string {
	return filepath.Join(w.dir, container+".termination-log")
}
