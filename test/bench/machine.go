package main

import (
	"context"
	"fmt"
	"os"
	"runtime"
	"strconv"
	"strings"
	"sync"
	"time"
)

const machineSampleInterval = 100 * time.Millisecond

// machineCounters holds totals of the whole machine, or their rates per second. Times are in seconds.
type machineCounters struct {
	idle, stolen        float64
	cpuWait, diskWait   float64 // pressure: the time in which any task waited
	readKiB, majorFault float64
}

// busyCores derives the use of CPU from the rate of idle time, which the kernel measures. It only samples busy time.
func (c machineCounters) busyCores() float64 {
	return max(0, float64(runtime.NumCPU())-c.idle-c.stolen)
}

func (c machineCounters) String() string {
	return fmt.Sprintf("%.2f cores busy, %.2f stolen; tasks wait %.0f%% for CPU, %.0f%% for I/O; %.0f MiB/s read, %.0f major faults/s",
		c.busyCores(), c.stolen, 100*c.cpuWait, 100*c.diskWait, c.readKiB/1024, c.majorFault)
}

type machineSample struct {
	time time.Time
	machineCounters
}

func sampleMachine() machineSample {
	const ticksPerSecond = 100
	var other, idle, ioWait, stolen float64
	_, _ = fmt.Sscan(strings.TrimPrefix(readText("/proc/stat"), "cpu"), &other, &other, &other, &idle, &ioWait, &other, &other, &stolen)
	now, memory := time.Now(), readText("/proc/vmstat")
	return machineSample{now, machineCounters{
		idle: (idle + ioWait) / ticksPerSecond, stolen: stolen / ticksPerSecond,
		cpuWait: numberAfter(readText("/proc/pressure/cpu"), "total=") / 1e6, diskWait: numberAfter(readText("/proc/pressure/io"), "total=") / 1e6,
		readKiB: numberAfter(memory, "pgpgin "), majorFault: numberAfter(memory, "pgmajfault "),
	}}
}

// readText returns "" for an unreadable file, such as that of a process that has ended.
func readText(path string) string {
	text, _ := os.ReadFile(path)
	return string(text)
}

// numberAfter returns the number that follows the first occurrence of label, or zero.
func numberAfter(text, label string) float64 {
	_, rest, _ := strings.Cut(text, label)
	for field := range strings.FieldsSeq(rest) {
		number, _ := strconv.ParseFloat(field, 64)
		return number
	}
	return 0
}

// machineRecorder samples the machine continuously, because the windows of interest are known only afterwards.
type machineRecorder struct {
	stop    func()
	mu      sync.Mutex
	samples []machineSample
}

func recordMachine(ctx context.Context) *machineRecorder {
	r := &machineRecorder{samples: []machineSample{sampleMachine()}}
	r.stop = repeatInBackground(ctx, machineSampleInterval, func(context.Context) {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.samples = append(r.samples, sampleMachine())
	})
	return r
}

// repeatInBackground calls f after each interval. stop waits for a call in progress.
func repeatInBackground(ctx context.Context, interval time.Duration, f func(context.Context)) (stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	running.Go(func() {
		for sleep(ctx, interval) == nil {
			f(ctx)
		}
	})
	return func() {
		cancel()
		running.Wait()
	}
}

// usage returns the rates between the nearest samples that enclose w.
func (r *machineRecorder) usage(w window) machineCounters {
	r.mu.Lock()
	defer r.mu.Unlock()
	first, last := r.samples[0], sampleMachine()
	for _, sample := range r.samples[1:] {
		if !sample.time.After(w.from) {
			first = sample
		} else if !sample.time.Before(w.to) {
			last = sample
			break
		}
	}
	seconds := last.time.Sub(first.time).Seconds()
	return machineCounters{
		idle: (last.idle - first.idle) / seconds, stolen: (last.stolen - first.stolen) / seconds,
		cpuWait: (last.cpuWait - first.cpuWait) / seconds, diskWait: (last.diskWait - first.diskWait) / seconds,
		readKiB: (last.readKiB - first.readKiB) / seconds, majorFault: (last.majorFault - first.majorFault) / seconds,
	}
}
