package main

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/quorate/quorate/api/v1alpha1"
)

const (
	componentLabel       = "app.kubernetes.io/component"
	sizeProgressInterval = 30 * time.Second
)

// footprint holds the resources that an operation used, and its incidents.
type footprint struct {
	// PeakMiB is the most anonymous memory of one process, by component. It excludes the mapped database, which is page cache.
	PeakMiB map[string]float64 `json:"peakMiB,omitempty"`
	// JobCPURatio is the CPU time of the Jobs divided by that of an average member, when a Job was last seen running.
	JobCPURatio float64 `json:"jobCPURatio,omitempty"`
	// PeakDiskGiB is the disk space in use beyond that at the start of the run, including blocks that are not trimmed yet.
	PeakDiskGiB float64 `json:"peakDiskGiB"`
	// Restarts includes the failed pods of Jobs.
	Restarts int `json:"restarts"`
	OOMKills int `json:"oomKills"`
	// Trimmed is true if a shortage of space forced a trim, which slows the disk.
	Trimmed bool `json:"trimmed,omitempty"`
}

// sizeMonitor samples pods and disk once a second, and prints the progress.
type sizeMonitor struct {
	b            *bench
	abort        context.CancelCauseFunc
	freeAtStart  float64
	directIODirs map[string]bool
	lastStatus   string
	lastPrinted  time.Time

	mu             sync.Mutex
	current        footprint
	exits          map[string]int // by pod UID and container
	oomKillsBefore int
}

// takeFootprint returns the footprint since the previous call.
func (m *sizeMonitor) takeFootprint(ctx context.Context) footprint {
	m.samplePods(ctx)
	m.mu.Lock()
	defer m.mu.Unlock()
	taken, oomKills := m.current, int(numberAfter(readText("/proc/vmstat"), "oom_kill "))
	taken.OOMKills = oomKills - m.oomKillsBefore
	m.current, m.oomKillsBefore = footprint{}, oomKills
	return taken
}

func (m *sizeMonitor) sample(ctx context.Context) {
	free, err := m.b.readFreeGiB()
	if err == nil && free < abortBelowGiB {
		err = fmt.Errorf("only %.1f GiB of the disk are free. Free some space, or lower BENCH_SIZES", free)
	}
	if err != nil {
		m.abort(err)
		return
	}
	m.mu.Lock()
	m.current.PeakDiskGiB, m.current.Trimmed = max(m.current.PeakDiskGiB, m.freeAtStart-free), m.current.Trimmed || free < trimBelowGiB
	m.mu.Unlock()
	if free < trimBelowGiB {
		m.b.trimVolumes(ctx)
	}
	m.b.useDirectIO(ctx, m.directIODirs)
	m.samplePods(ctx)
	m.printStatus(ctx, free)
}

// listQuoratePods returns the members, Jobs and operator of the benchmark. It omits those that it cannot list.
func (b *bench) listQuoratePods(ctx context.Context) (pods []corev1.Pod) {
	for _, name := range []string{namespace, "quorate-system"} {
		list := &corev1.PodList{}
		_ = b.List(ctx, list, client.InNamespace(name), client.HasLabels{componentLabel})
		pods = append(pods, list.Items...)
	}
	return pods
}

func (m *sizeMonitor) samplePods(ctx context.Context) {
	pods := m.b.listQuoratePods(ctx)
	m.mu.Lock()
	defer m.mu.Unlock()
	m.countExits(pods)
	if m.current.PeakMiB == nil {
		m.current.PeakMiB = map[string]float64{}
	}
	processes, _ := filepath.Glob("/proc/[0-9]*")
	var jobSeconds, memberSeconds float64
	for _, process := range processes {
		cgroup := readText(process + "/cgroup")
		for _, pod := range pods {
			if component := pod.Labels[componentLabel]; strings.Contains(cgroup, string(pod.UID)) {
				m.current.PeakMiB[component] = max(m.current.PeakMiB[component], numberAfter(readText(process+"/status"), "RssAnon:")/1024)
				if component == "member" {
					memberSeconds += readCPUSeconds(process)
				} else if pod.Labels[batchv1.JobNameLabel] != "" {
					jobSeconds += readCPUSeconds(process)
				}
			}
		}
	}
	if jobSeconds > 1 && memberSeconds > 0 { // Less is the pod's sandbox, which can outlive the Job's process.
		m.current.JobCPURatio = jobSeconds / (memberSeconds / replicas)
	}
}

// countExits counts the containers that have restarted or failed since the previous call.
func (m *sizeMonitor) countExits(pods []corev1.Pod) {
	for _, pod := range pods {
		for _, c := range pod.Status.ContainerStatuses {
			key, exits, last := string(pod.UID)+c.Name, int(c.RestartCount), c.LastTerminationState.Terminated
			if ended := c.State.Terminated; ended != nil && ended.ExitCode != 0 && pod.DeletionTimestamp == nil {
				exits, last = exits+1, ended
			}
			if exits <= m.exits[key] {
				continue
			}
			m.current.Restarts += exits - m.exits[key]
			m.exits[key] = exits
			if last != nil {
				printProgress("  %s exited at %s with code %d (%s) %.300q", pod.Name, last.FinishedAt.Format(time.TimeOnly), last.ExitCode, last.Reason, last.Message)
			}
		}
	}
}

// printStatus prints the cluster's conditions when they change, and otherwise at intervals.
func (m *sizeMonitor) printStatus(ctx context.Context, free float64) {
	clusters := &v1alpha1.EtcdClusterList{}
	if m.b.List(ctx, clusters, client.InNamespace(namespace)) != nil {
		return
	}
	var status string
	for _, cluster := range clusters.Items {
		for _, kind := range []string{v1alpha1.ConditionReady, v1alpha1.ConditionReconciling, v1alpha1.ConditionStalled} {
			c := meta.FindStatusCondition(cluster.Status.Conditions, kind)
			if c == nil || kind != v1alpha1.ConditionReady && c.Status != metav1.ConditionTrue {
				continue
			}
			if status += fmt.Sprintf(" %s=%s", kind, c.Status); !strings.Contains(status, c.Message) {
				status += ": " + c.Message
			}
		}
	}
	if status != m.lastStatus || time.Since(m.lastPrinted) > sizeProgressInterval {
		m.lastStatus, m.lastPrinted = status, time.Now()
		printProgress("  disk %.1f GiB;%s", m.freeAtStart-free, status)
	}
}

// saveLogs writes the logs of all containers since a time to dir, because the next operation may delete their pods.
func (b *bench) saveLogs(ctx context.Context, dir string, since time.Time) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Minute)
	defer cancel()
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	for _, pod := range b.listQuoratePods(ctx) {
		for _, c := range pod.Spec.Containers {
			for suffix, previous := range map[string]bool{".log": false, ".previous.log": true} {
				options := &corev1.PodLogOptions{Container: c.Name, Previous: previous, SinceTime: &metav1.Time{Time: since}}
				log, err := b.clientset.CoreV1().Pods(pod.Namespace).GetLogs(pod.Name, options).DoRaw(ctx)
				if err != nil || len(log) == 0 {
					continue // The container has not run.
				}
				if err := os.WriteFile(filepath.Join(dir, pod.Name+"."+c.Name+suffix), log, 0o644); err != nil {
					return err
				}
			}
		}
	}
	return nil
}
